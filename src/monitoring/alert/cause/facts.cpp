#include "alert/cause/facts.hpp"

#include <algorithm>
#include <chrono>
#include <set>

#include <fmt/format.h>

#include "alert/cause/address.hpp"
#include "alert/rules/rule.hpp"
#include "base/connection_fix.hpp"
#include "base/printable_text.hpp"
#include "model/equal_hashes.hpp"
#include "model/loss_id.hpp"
#include "model/wrong_port.hpp"

namespace etcdmon::alert {

namespace {

using model::Reach;

// Just less than the wait of the alert, since no later message would name the replacement.
constexpr std::chrono::seconds kStaysAwayFor{45};
constexpr std::chrono::hours kGoneLong{1};

// Peer URLs come first: a client URL may be that of a load balancer.
std::string host_of_member(const model::MemberFacts& facts, const std::string& name) {
  for (const auto* urls : {&facts.entry.peer_urls, &facts.entry.client_urls}) {
    for (const auto& url : *urls) {
      auto host = address_of(url).host;
      if (!is_local_host(host)) return host;
    }
  }
  auto host = address_of(facts.endpoint).host;
  return is_local_host(host) ? name : host;
}

bool was_never_compacted(const model::Observation& seen) {
  bool is_known = false;
  for (const auto& member : seen.members) {
    if (!member.metrics || !member.metrics->compact_revision) continue;
    if (*member.metrics->compact_revision > 0) return false;
    is_known = true;
  }
  return is_known;
}

AdvisedMember member_of(const model::MemberFacts& facts, const model::MemberAssessment& judged,
                        const model::Assessment& assessment) {
  AdvisedMember member;
  member.id = facts.entry.id;
  member.name = printable_line(subject_of(facts));
  member.host = host_of_member(facts, member.name);
  member.url = facts.endpoint;
  if (member.url.empty() && !facts.entry.client_urls.empty())
    member.url = facts.entry.client_urls.front();
  member.advertises_url = std::ranges::any_of(facts.entry.client_urls, [&member](const auto& url) {
    const auto [advertised, used] = std::pair(address_of(url), address_of(member.url));
    return advertised.host == used.host && advertised.port == used.port;
  });
  member.metrics_url = facts.metrics_url;
  member.peer_urls = facts.entry.peer_urls;
  member.reach = judged.reach;
  member.state = judged.state;
  member.cause = judged.cause;
  member.voter = judged.voter;
  member.leader = judged.leader;
  member.runs = judged.state.is_up() && judged.state != model::State::kStarting;
  member.is_undecided =
      !member.runs && std::ranges::any_of(assessment.verdicts, [&member](const auto& verdict) {
        return verdict.monitor_only && verdict.member == member.id;
      });
  member.has_other_data = std::ranges::any_of(assessment.verdicts, [&member](const auto& verdict) {
    return verdict.member == member.id && (verdict.check == model::Check::kDataDivergence ||
                                           verdict.check == model::Check::kRevisionDivergence);
  });
  member.claims_leadership = judged.state.responds() && facts.status && facts.status->is_leader();
  const bool host_silent = judged.state != model::State::kStarting &&
                           judged.reach == Reach::kUnreachable &&
                           (judged.cause == Cause::kTimeout || judged.cause == Cause::kUnreachable);
  if (facts.new_connection && facts.new_connection->error)
    member.new_connection = facts.new_connection->error->cause;
  member.stopped_while_full =
      judged.state == model::State::kDown && judged.cause == Cause::kRefused &&
      std::ranges::any_of(assessment.verdicts, [&judged](const model::Verdict& verdict) {
        return verdict.check == model::Check::kAlarmNospace && verdict.since < judged.since;
      });
  const auto away = !member.runs && host_silent ? assessment.at.steady - judged.since : Duration();
  member.stays_away = away >= kStaysAwayFor;
  member.may_be_lost = away >= kGoneLong;
  return member;
}

std::string_view fix_of_login(const Error& error) {
  const bool has_no_answer =
      error.cause == Cause::kTimeout ||
      (error.cause == Cause::kNone &&
       (error.code == ErrorCode::kUnavailable || error.code == ErrorCode::kDeadlineExceeded));
  if (!has_no_answer) return connection_fix(error.reason);
  return "Fix the other problems of the cluster first. etcd did not reject the login, but did not "
         "complete it in time: a login needs a quorum.";
}

// `setting`: what has the wrong port.
std::string fix_of_port(const model::WrongPort& port, std::string_view setting) {
  if (!port.client_url.empty())
    return fmt::format("In {}, replace {} with its client URL, {}.", setting, port.name(),
                       printable_line(port.client_url));
  return fmt::format(
      "In {}, replace {} with its client port. That is 2379, unless etcd's `--listen-client-urls` "
      "names another one.",
      setting, port.name());
}

std::string fix_of_endpoint(const model::EndpointFacts& endpoint, const Error& error) {
  auto port = model::wrong_port_of(error.reason);
  if (!port) return std::string(connection_fix(error.reason));
  port->client_url = endpoint.client_url;
  return fix_of_port(*port, "`--endpoints` or the monitor's configuration");
}

bool hides_members(const model::EndpointFacts& endpoint, const model::Assessment& assessment) {
  return endpoint.answered.size() > 1 && assessment.quorum.voters > 0 &&
         std::ranges::any_of(assessment.verdicts, [&endpoint](const model::Verdict& verdict) {
           return verdict.check == model::Check::kEndpointUnusable &&
                  verdict.severity == model::Severity::kCritical && verdict.subject == endpoint.url;
         });
}

void add_endpoint(const model::EndpointFacts& endpoint, const model::Assessment& assessment,
                  AdviceFacts& facts) {
  facts.endpoints.push_back(endpoint.url);
  if (hides_members(endpoint, assessment))
    facts.endpoint_fixes.emplace_back(
        endpoint.url,
        "Run the monitor where it can reach the members' client URLs, or add a separate address "
        "for each member to its endpoints.");
  if (!endpoint.last_error) return;
  if (const auto fix = fix_of_endpoint(endpoint, *endpoint.last_error); !fix.empty())
    facts.endpoint_fixes.emplace_back(endpoint.url, fix);
  const auto cause = endpoint.last_error->cause;
  if (cause == Cause::kTls) facts.tls_faults.push_back(endpoint.url);
  if (cause == Cause::kRefused || cause == Cause::kTimeout || cause == Cause::kUnreachable ||
      cause == Cause::kDns)
    facts.dead_endpoints.push_back(endpoint.url);
}

std::optional<std::pair<model::RejectionReason, MemberId>> rejection_in(
    const model::Observation& seen, const model::Assessment& assessment) {
  if (!assessment.has_verdict(model::Check::kRequestsRejected)) return std::nullopt;
  model::Rejections all;
  double most = 0;
  MemberId member;
  for (std::size_t i = 0; i < std::min(seen.members.size(), assessment.members.size()); ++i) {
    const auto& page = seen.members[i].metrics;
    if (!page || !page->rejections || assessment.members[i].state.is_silent()) continue;
    all.add(*page->rejections);
    // A clear lead keeps the step from alternating between members.
    if (page->rejections->per_second() <= 2 * most) continue;
    most = page->rejections->per_second();
    member = seen.members[i].entry.id;
  }
  return member.none() ? std::nullopt : std::optional(std::pair(all.leading_reason(), member));
}

}  // namespace

AdviceFacts advice_facts(const model::Observation& seen, const model::Assessment& assessment) {
  AdviceFacts facts;
  facts.cluster = printable_line(seen.cluster);
  facts.cluster_id = seen.membership.cluster_id.value_or(ClusterId{});
  const auto count = std::min(seen.members.size(), assessment.members.size());
  for (std::size_t i = 0; i < count; ++i) {
    if (seen.members[i].entry.id.none()) continue;
    facts.members.push_back(member_of(seen.members[i], assessment.members[i], assessment));
    if (const auto port = model::wrong_port_of(assessment.members[i].error_reason)) {
      const auto& name = facts.members.back().name;
      facts.endpoint_fixes.emplace_back(name,
                                        fix_of_port(*port, "`--advertise-client-urls` of " + name));
    }
  }
  std::ranges::sort(facts.members, {}, &AdvisedMember::name);
  for (const auto& member : seen.members) {
    if (member.grpc_proxy) facts.grpc_proxies.push_back(member.endpoint);
  }
  std::set<std::string_view> rival_leaders;
  for (const auto& rival : seen.rivals) {
    if (!rival_leaders.insert(rival.leader).second) continue;
    auto& server = facts.rivals.emplace_back();
    server.name = printable_line(rival.name);
    server.url = rival.url;
  }
  for (const auto& cluster : seen.clusters) {
    auto& server = facts.clusters.emplace_back();
    // Both clusters may have a member with this name.
    server.name = (cluster.members.empty() ? "" : printable_line(cluster.members.front()) + "-") +
                  to_hex(cluster.id);
    server.url = cluster.url;
  }
  for (const auto& endpoint : seen.endpoints) add_endpoint(endpoint, assessment, facts);
  facts.peer_findings = seen.peer_findings;
  if (seen.login_error) facts.login_fix = fix_of_login(*seen.login_error);
  facts.run_by = &distribution::find(seen.distribution);
  facts.rejection = rejection_in(seen, assessment);
  facts.never_compacted = was_never_compacted(seen);
  facts.voters = assessment.quorum.voters;
  facts.quorum_size = assessment.quorum.quorum_size;
  facts.has_quorum = assessment.quorum.has_quorum;
  facts.corrupt = std::ranges::any_of(assessment.verdicts, [](const model::Verdict& verdict) {
    return verdict.check == model::Check::kAlarmCorrupt;
  });
  facts.is_corruption_repaired = model::is_corruption_repaired(seen, assessment);
  for (const auto& verdict : assessment.verdicts) {
    if (verdict.check == model::Check::kDataRolledBack &&
        verdict.severity == model::Severity::kCritical)
      facts.loss.recovery = model::Advice{};
    if (!verdict.is_data_at_risk) continue;
    facts.loss.rule = rule_of(verdict);
    facts.loss.id = model::loss_id(verdict);
  }
  facts.cut_links = assessment.partition.cut_links;
  return facts;
}

std::int64_t common_revision(const model::Observation& seen) {
  std::int64_t common = 0;
  for (const auto& member : seen.members) {
    if (!member.status || member.status->learner || member.missed > 0) continue;
    const auto revision = member.status->revision;
    if (common == 0 || revision < common) common = revision;
  }
  return common;
}

}  // namespace etcdmon::alert
