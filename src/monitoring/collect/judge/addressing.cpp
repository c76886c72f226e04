// Which member answers at which address: wrong members, load balancers, duplicate and unusable
// endpoints, members that never started.
#include <algorithm>

#include <fmt/format.h>

#include "collect/judge/checks.hpp"
#include "collect/judge/steps.hpp"
#include "collect/membership.hpp"
#include "model/peer_finding.hpp"
#include "model/wrong_port.hpp"

namespace etcdmon::collect {

using model::Check;
using model::EndpointFacts;
using model::Reach;
using model::Severity;

namespace {

void report_unstarted(const CheckContext& context, const Subject& subject, SteadyTime since,
                      VerdictCollector& verdicts) {
  const auto& entry = subject.facts->entry;
  const auto* const finding =
      model::peer_finding_of(context.input.observation.peer_findings, entry.id);
  const bool runs = finding != nullptr && finding->waits();
  const bool is_stuck =
      context.input.now - since >= kTimeToStart || (runs && !finding->fault.empty());
  const bool costs = subject.voter && (is_stuck || context.quorum.failures_tolerated == 0);
  // `member add` takes no name, so a member with a name is one of the first ones.
  const std::string what = runs                 ? describe_waiting(*finding)
                           : entry.name.empty() ? "was added, but has never started"
                                                : "has never joined the cluster";
  const auto url = entry.peer_urls.empty() ? std::string() : entry.peer_urls.front();
  verdicts.add(with_effect_of_loss(
      context, subject,
      {Check::kMemberUnstarted, costs ? Severity::kWarning : Severity::kInfo, entry.id,
       subject.label, fmt::format("{} {}.", context.input.name_of(subject), what),
       runs ? evidence_of(*finding) : fmt::format("It is expected at {}.", url), since}));
}

void report_member(const CheckContext& context, std::size_t i, VerdictCollector& verdicts) {
  const auto& subject = context.input.subjects[i];
  const auto& facts = *subject.facts;
  const auto& reach = context.memory.members[i].reach;
  const MemberId id = facts.entry.id;
  if (!subject.listed) return;
  const auto name = context.input.name_of(subject);
  if (reach.reach == Reach::kMisAddressed) {
    // For another cluster there is ClusterIdMismatch.
    if (!is_in_other_cluster(context.input.observation.membership, facts)) {
      verdicts.add(
          {Check::kMisAddressed, Severity::kWarning, id, subject.label,
           fmt::format("{} is not monitored: its address points to {}.", name,
                       context.input.label_of(facts.answered_by)),
           fmt::format("{} is a load balancer, or an advertised client URL such as localhost.",
                       facts.endpoint),
           reach.since});
    }
  }
  if (facts.fallback) {
    verdicts.add(
        {Check::kAdvertisedUnreachable,
         Severity::kInfo,
         id,
         subject.label,
         fmt::format("{} advertises a client URL that cannot be reached.", name),
         fmt::format("This monitor uses {} instead: {}.", facts.endpoint, facts.fallback_reason),
         {}});
  }
  if (facts.endpoint.empty() && reach.reach == Reach::kUnknown && reach.witness.has_run) {
    verdicts.add(
        {Check::kAdvertisedUnreachable, Severity::kInfo, id, subject.label,
         fmt::format("{} is not monitored: {}.", name, reach.reason),
         is_from_pages(context.input.observation.membership.members)
             ? "Without a login, only the addresses in the endpoints are known."
             : "etcd 3.6 lists members that ran 3.5 without a client URL until they restart. Add "
               "the member's address to the endpoints.",
         reach.since});
  }
  if (reach.reach == Reach::kUnstarted) report_unstarted(context, subject, reach.since, verdicts);
}

bool in_list(const CheckContext& context, MemberId id) {
  const auto& list = context.input.observation.membership.members;
  return list.empty() || std::ranges::find(list, id, &model::MemberEntry::id) != list.end();
}

bool is_grpc_proxy(const CheckContext& context, const std::string& url) {
  return std::ranges::any_of(context.input.subjects, [&url](const Subject& subject) {
    return subject.facts->grpc_proxy && same_authority(subject.facts->endpoint, url);
  });
}

// False: a member may still answer at its own address.
bool report_hidden_members(const CheckContext& context, const EndpointFacts& endpoint,
                           VerdictCollector& verdicts) {
  const auto& input = context.input;
  const auto* const balancer = find_only_load_balancer(input);
  if (balancer == nullptr || !same_authority(balancer->facts->endpoint, endpoint.url)) return false;
  const Error* error = nullptr;
  for (std::size_t i = 0; i < input.subjects.size(); ++i) {
    const auto& facts = *input.subjects[i].facts;
    if (!input.subjects[i].listed || facts.endpoint.empty()) continue;
    if (context.memory.members[i].reach.reason != kBehindLoadBalancer) return false;
    if (error == nullptr && facts.connection.last_error) error = &*facts.connection.last_error;
  }
  if (error == nullptr) return false;
  const auto& read = balancer->facts->linearizable_read;
  verdicts.add({Check::kEndpointUnusable,
                Severity::kCritical,
                {},
                endpoint.url,
                fmt::format("The members of {} are not monitored: they can be reached only through "
                            "the load balancer {}.",
                            input.cluster(), endpoint.url),
                fmt::format("{} Their own addresses fail: {}.",
                            read && read->ok() ? "A read through it succeeded."
                                               : "It is not known whether the cluster works.",
                            error->message),
                {}});
  return true;
}

// Several members answer at one endpoint. Members that were replaced since do not count.
void report_load_balancer(const CheckContext& context, const EndpointFacts& endpoint,
                          VerdictCollector& verdicts) {
  if (is_grpc_proxy(context, endpoint.url) || report_hidden_members(context, endpoint, verdicts))
    return;
  std::vector<std::string> names;
  for (const auto id : endpoint.answered) {
    if (in_list(context, id)) names.push_back(context.input.label_of(id));
  }
  if (names.size() < 2) return;
  verdicts.add({Check::kLoadBalancer,
                Severity::kInfo,
                {},
                endpoint.url,
                fmt::format("{} is a load balancer: it forwards to {} of {}.", endpoint.url,
                            join_names(names), context.input.cluster()),
                "Members are checked at their own client URLs, never through this endpoint.",
                {}});
}

void report_duplicates(const CheckContext& context, VerdictCollector& verdicts) {
  const auto& observation = context.input.observation;
  // Separate servers may have the same ids, which only a health check finds out.
  if (!observation.last_health_check || !observation.rivals.empty()) return;
  const auto& endpoints = observation.endpoints;
  for (std::size_t a = 0; a < endpoints.size(); ++a) {
    if (endpoints[a].answered.size() != 1) continue;
    const MemberId id = endpoints[a].answered.front();
    const auto is_same = [&](const EndpointFacts& other) {
      return other.answered == endpoints[a].answered;
    };
    const auto first = std::ranges::find_if(endpoints, is_same);
    if (&*first == &endpoints[a] || endpoints[a].url == first->url) continue;
    verdicts.add({Check::kDuplicateEndpoint,
                  Severity::kInfo,
                  id,
                  endpoints[a].url,
                  fmt::format("{} and {} are the same member: {} of {}.", endpoints[a].url,
                              first->url, context.input.label_of(id), context.input.cluster()),
                  "One of them is enough.",
                  {}});
  }
}

// The verdicts about a known member also cover its endpoints.
bool belongs_to_member(const CheckContext& context, const std::string& url) {
  return std::ranges::any_of(context.input.subjects, [&](const Subject& subject) {
    const auto is_here = [&](const std::string& other) { return same_endpoint(url, other); };
    return subject.identified && (is_here(subject.facts->endpoint) ||
                                  std::ranges::any_of(subject.facts->entry.client_urls, is_here));
  });
}

std::string describe_fault(const std::string& url, const Error& error) {
  constexpr std::string_view kBeforeReason = ": TLS: ";
  switch (error.cause) {
    case Cause::kRefused:
      return "nothing is listening at " + url;
    case Cause::kProtocol:
      if (const auto port = model::wrong_port_of(error.reason))
        return fmt::format("{} is {}, not its client port", url, port->name());
      return fmt::format("the server at {} is not etcd", url);
    case Cause::kTls: {
      // "the server's certificate (CN=etcd) expired on 2026-12-22T10:52:32Z"
      // lint: allow(message-search): only shortens the text that is shown
      const auto at = error.message.find(kBeforeReason);
      return fmt::format("TLS fails at {}{}", url,
                         at == std::string::npos
                             ? std::string()
                             : ", since " + error.message.substr(at + kBeforeReason.size()));
    }
    case Cause::kDns:
      return fmt::format("the host name in {} does not resolve", url);
    case Cause::kTimeout:
      return url + " is not responding";
    case Cause::kUnreachable:
      return url + " cannot be reached";
    default:
      return url + " does not respond like etcd";
  }
}

bool has_failed(const EndpointFacts& endpoint) {
  return endpoint.tried && endpoint.last_error && endpoint.answered.empty();
}

void report_unusable(const CheckContext& context, const std::string& url, const Error& error,
                     VerdictCollector& verdicts) {
  const bool none_identified = std::ranges::none_of(context.input.subjects, &Subject::identified);
  const auto& endpoints = context.input.observation.endpoints;
  const bool none_works = endpoints.size() > 1 && error.cause != Cause::kTls &&
                          std::ranges::all_of(endpoints, has_failed);
  const auto* const finding = model::peer_finding_at(context.input.observation.peer_findings, url);
  const bool waits = finding != nullptr && finding->waits();
  // MemberUnstarted reports it.
  if (waits && !finding->member.none()) return;
  auto fault = describe_fault(url, error);
  if (waits) {
    const auto place = finding->name.ends_with(url) ? "" : " at " + url;
    fault = fmt::format("{}{} {}", finding->name, place, describe_waiting(*finding));
  }
  auto detail = waits ? evidence_of(*finding) : fmt::format("Last error: {}.", error.message);
  if (finding != nullptr && !waits) detail += " " + finding->evidence;
  verdicts.add(
      {Check::kEndpointUnusable,
       none_identified ? Severity::kCritical : Severity::kWarning,
       {},
       url,
       fmt::format("{} {} {}: {}.", none_identified ? "The cluster" : "An endpoint of",
                   context.input.cluster(), none_identified ? "is not monitored" : "cannot be used",
                   none_identified && none_works && !waits
                       ? fmt::format("none of its {} endpoints works ({})", endpoints.size(), fault)
                       : fault),
       std::move(detail),
       {}});
}

// A learner refuses MemberList, so the monitor cannot find the other members through it.
void report_learner_only(const CheckContext& context, VerdictCollector& verdicts) {
  const auto& observation = context.input.observation;
  if (!observation.membership.members.empty() || !observation.last_health_check) return;
  for (const auto& subject : context.input.subjects) {
    const auto& status = subject.facts->status;
    if (!status || !status->learner) continue;
    const auto& url = subject.facts->endpoint;
    verdicts.add({Check::kEndpointUnusable,
                  Severity::kCritical,
                  {},
                  url,
                  fmt::format("The other members of {} are not monitored: {} is a learner, which "
                              "does not list them.",
                              context.input.cluster(), url),
                  "Add the address of a voting member to the endpoints.",
                  {}});
  }
}

// etcd's gRPC proxy names itself, or other proxies, as the members.
void report_grpc_proxies(const CheckContext& context, VerdictCollector& verdicts) {
  const auto& observation = context.input.observation;
  if (!observation.membership.members.empty()) return;
  for (const auto& subject : context.input.subjects) {
    const auto& facts = *subject.facts;
    if (!facts.grpc_proxy) continue;
    const bool reads = facts.linearizable_read && facts.linearizable_read->ok();
    verdicts.add({Check::kEndpointUnusable,
                  Severity::kCritical,
                  {},
                  facts.endpoint,
                  fmt::format("The members of {} are not monitored: {} is etcd's gRPC proxy, which "
                              "does not list them.",
                              context.input.cluster(), facts.endpoint),
                  reads ? "The cluster works: a read through the proxy succeeded."
                        : "It is not known whether the cluster works.",
                  {}});
  }
}

void report_former_member(const CheckContext& context, const EndpointFacts& endpoint,
                          VerdictCollector& verdicts) {
  const auto is_listed = [&context](MemberId id) { return in_list(context, id); };
  if (!endpoint.last_error || endpoint.answered.empty() ||
      std::ranges::any_of(endpoint.answered, is_listed) || belongs_to_member(context, endpoint.url))
    return;
  verdicts.add({Check::kEndpointUnusable,
                Severity::kInfo,
                {},
                endpoint.url,
                fmt::format("The endpoint {} belonged to {}, which is no longer a member of {}.",
                            endpoint.url, context.input.label_of(endpoint.answered.back()),
                            context.input.cluster()),
                "Remove it from `endpoints`.",
                {}});
}

void report_endpoints(const CheckContext& context, VerdictCollector& verdicts) {
  const auto& observation = context.input.observation;
  const auto& endpoints = observation.endpoints;
  // After a start, a stopped member refuses before the others have answered and named it.
  const bool is_too_early = observation.membership.members.empty() &&
                            !observation.last_health_check &&
                            !std::ranges::all_of(endpoints, has_failed);
  for (const auto& endpoint : endpoints) {
    report_load_balancer(context, endpoint, verdicts);
    report_former_member(context, endpoint, verdicts);
    if (is_too_early || !has_failed(endpoint)) continue;
    if (endpoint.last_error->code == ErrorCode::kCancelled ||
        belongs_to_member(context, endpoint.url))
      continue;
    report_unusable(context, endpoint.url, *endpoint.last_error, verdicts);
  }
  // Endpoints that were not configured: found by DNS, or of a removed member.
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    const auto& reach = context.memory.members[i].reach;
    const auto& url = subject.facts->endpoint;
    if (subject.identified || reach.reach != Reach::kUnreachable) continue;
    const bool configured = std::ranges::any_of(endpoints, [&](const EndpointFacts& endpoint) {
      return same_authority(endpoint.url, url);
    });
    if (configured) continue;
    report_unusable(context, url, Error{ErrorCode::kUnavailable, reach.reason, reach.cause},
                    verdicts);
  }
}

}  // namespace

const Subject* find_only_load_balancer(const JudgeInput& input) {
  const auto& seen = input.observation;
  const auto has_connected = [](const Subject& subject) {
    return subject.listed && subject.facts->connection.last_up;
  };
  if (std::ranges::any_of(input.subjects, has_connected)) return nullptr;
  const auto is_member = [&seen](MemberId id) { return is_listed(seen.membership, id); };
  for (const auto& subject : input.subjects) {
    const auto& status = subject.facts->status;
    // Some requests fail while a member behind it is down.
    if (subject.identified || !status || status->cluster_id != seen.membership.cluster_id ||
        input.now - status->received > input.max_status_age() + kReconnectTakes)
      continue;
    const auto is_this_balancer = [&](const EndpointFacts& endpoint) {
      return std::ranges::count_if(endpoint.answered, is_member) > 1 &&
             same_authority(endpoint.url, subject.facts->endpoint);
    };
    if (std::ranges::any_of(seen.endpoints, is_this_balancer)) return &subject;
  }
  return nullptr;
}

void report_addressing(const CheckContext& context, VerdictCollector& verdicts) {
  for (std::size_t i = 0; i < context.memory.members.size(); ++i)
    report_member(context, i, verdicts);
  report_endpoints(context, verdicts);
  report_learner_only(context, verdicts);
  report_grpc_proxies(context, verdicts);
  report_duplicates(context, verdicts);
}

}  // namespace etcdmon::collect
