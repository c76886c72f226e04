// Requests that fail although the member answers: missing permissions, reads, new connections,
// /metrics.
#include <algorithm>
#include <tuple>

#include <fmt/format.h>

#include "collect/judge/checks.hpp"
#include "collect/judge/links.hpp"
#include "etcd/client.hpp"
#include "model/slow_answer.hpp"

namespace etcdmon::collect {

using model::Check;
using model::Reach;
using model::Severity;

namespace {

// A single failure may come from an election or a restart.
constexpr std::uint32_t kConfirmedFailures = 2;

bool is_not_allowed(const std::optional<model::ProbeOutcome>& probe) {
  return probe && probe->error && etcd::is_not_authorised(*probe->error);
}

// A member forgets its tokens when it restarts, and learns new ones only once it has caught up.
bool is_lasting_refusal(const Error& error, std::uint32_t refusals, bool is_settled) {
  return !etcd::is_unknown_token(error) || (refusals >= kConfirmedFailures && is_settled);
}

// nullopt: the member accepts the monitor's requests.
std::optional<Error> refusal_of(const model::MemberFacts& facts, const MemberMemory& member,
                                SteadyTime now) {
  const auto& reach = member.reach;
  const bool is_settled = settled_at(member, now);
  if (reach.reach == Reach::kNotAuthorised &&
      (!facts.pulse || facts.pulse->ok() ||
       is_lasting_refusal(*facts.pulse->error, reach.requests.error_answers, is_settled)))
    return reach.error;
  for (const auto& [read, memory] : {std::tie(facts.linearizable_read, member.linearizable),
                                     std::tie(facts.serializable_read, member.serializable)}) {
    if (is_not_allowed(read) && is_lasting_refusal(*read->error, memory.refusals, is_settled))
      return read->error;
  }
  return std::nullopt;
}

// Counts only requests to a member that answers. An overloaded one misses a pulse now and then,
// which is no sign that its requests work again.
void count_failures(const std::optional<model::ProbeOutcome>& probe, const ReachMemory& reach,
                    bool answers, SteadyTime now, ReadMemory& memory) {
  if (!answers) {
    memory.counts_from = now;
    if (reach.reach == Reach::kUnreachable || now - reach.since >= kBusyTooLong)
      memory.failures = 0;
  }
  if (!probe || probe->sent == memory.sent) return;
  memory.sent = probe->sent;
  if (probe->ok()) memory.ok_sent = probe->sent;
  memory.refusals = is_not_allowed(probe) ? memory.refusals + 1 : 0;
  const bool failed = probe->error && !etcd::is_not_authorised(*probe->error) &&
                      !etcd::is_unsupported_for_learner(*probe->error);
  if (!failed) memory.failures = 0;
  if (!failed || !answers || probe->sent < memory.counts_from) return;
  if (memory.failures++ == 0) memory.failing_since = probe->sent;
}

bool keeps_failing(const JudgeInput& input, const ReadMemory& memory, Duration patience) {
  return memory.failures >= kConfirmedFailures &&
         input.now - memory.failing_since >= patience + input.two_election_timeouts();
}

// A follower's linearizable read waits for the leader, so it fails during each stall of the leader.
bool may_wait_for_leader(const CheckContext& context, std::size_t member) {
  const auto& id = context.leader.leader;
  const auto leader = id ? context.input.index_of(*id) : std::nullopt;
  if (!leader || *leader == member) return false;
  const auto& reach = context.memory.members[*leader].reach;
  return reach.reach != Reach::kReachable || reach.requests.window.is_slow(context.input.now);
}

bool was_reported(const CheckContext& context, Check check, const Subject& subject) {
  return std::ranges::any_of(context.memory.reported.verdicts, [&](const model::Verdict& earlier) {
    return earlier.check == check && earlier.subject == subject.label;
  });
}

// Linearizable reads fail on a member that is cut off: Partition reports that already.
bool is_cut_off(const CheckContext& context, MemberId id) {
  const auto& partition = context.partition;
  if (std::ranges::count(context.memory.links.cut_off, id) > 0) return true;
  return std::ranges::any_of(partition.cut_links, [id](const auto& link) {
    return link.first == id || link.second == id;
  });
}

void report_reads(const CheckContext& context, std::size_t i, const MemberMemory& member,
                  VerdictCollector& verdicts) {
  const auto& subject = context.input.subjects[i];
  const auto& facts = *subject.facts;
  if (!subject.listed || !is_alive(member.reach.reach)) return;
  // A read that was sent during an outage or an election may fail after it.
  const bool had_quorum = member.linearizable.sent > context.memory.quorum.unavailable_at;
  const bool local = keeps_failing(context.input, member.serializable, kReadsFailFor);
  const bool is_new = !was_reported(context, Check::kReadFailing, subject);
  const auto patience =
      is_new && may_wait_for_leader(context, i) ? model::kLongestStall : kReadsFailFor;
  const bool through_quorum = keeps_failing(context.input, member.linearizable, patience) &&
                              had_quorum && !subject.learner &&
                              !is_cut_off(context, facts.entry.id);
  if (!local && !through_quorum) return;
  const auto name = context.input.name_of(subject);
  const auto& error = local ? *facts.serializable_read->error : *facts.linearizable_read->error;
  verdicts.add({Check::kReadFailing, Severity::kWarning, facts.entry.id, subject.label,
                local ? fmt::format("{} is running, but cannot read its own data.", name)
                      : fmt::format("Reads through {} are failing, although it is running.", name),
                fmt::format("It responds to Status. Last error of a {} read: {}.",
                            local ? "serializable" : "linearizable", error.message),
                local ? member.serializable.failing_since : member.linearizable.failing_since});
}

// CertificateExpiry reports that already.
bool has_invalid_certificate(const model::MemberFacts& facts, WallTime now) {
  return std::ranges::any_of(facts.certificates, [now](const model::CertificateFacts& one) {
    return one.where != model::CertificateFacts::kMetricsUrl &&
           one.where != model::CertificateFacts::kPeerUrl &&
           (now < one.not_before || now >= one.not_after);
  });
}

// Connected clients do not need the name, and the others retry, so a short failure of DNS is none
// of the cluster.
void report_unresolved_name(const CheckContext& context, const Subject& subject, bool continues,
                            VerdictCollector& verdicts) {
  constexpr std::chrono::seconds kNameFailsFor{30};
  const auto& attempt = *subject.facts->new_connection;
  const auto since =
      context.memory.pending.observe(Check::kNewConnectionsFailing, subject.label, 0, attempt.sent)
          .since;
  if (!continues && attempt.sent - since < kNameFailsFor) return;
  verdicts.add(
      {Check::kNewConnectionsFailing, Severity::kWarning, subject.facts->entry.id, subject.label,
       fmt::format("The host name of {} no longer resolves for this monitor, so new "
                   "connections fail.",
                   context.input.name_of(subject)),
       fmt::format("Existing connections work. Last error: {}.", attempt.error->message), since});
}

void report_new_connections(const CheckContext& context, std::size_t i, const ReachMemory& reach,
                            VerdictCollector& verdicts) {
  const auto& subject = context.input.subjects[i];
  const auto& attempt = subject.facts->new_connection;
  if (!subject.listed || !attempt || attempt->ok()) return;
  // It may have failed because the member was down or busy, which other checks report.
  const bool answers = reach.reach == Reach::kReachable || reach.reach == Reach::kNotAuthorised;
  const bool continues =
      is_alive(reach.reach) && was_reported(context, Check::kNewConnectionsFailing, subject);
  if (!continues && (!answers || attempt->sent < reach.since)) return;
  if (attempt->error->cause == Cause::kDns) {
    report_unresolved_name(context, subject, continues, verdicts);
    return;
  }
  if (attempt->error->cause == Cause::kTls &&
      has_invalid_certificate(*subject.facts, context.input.observation.at.wall))
    return;
  verdicts.add({Check::kNewConnectionsFailing, Severity::kWarning, subject.facts->entry.id,
                subject.label,
                fmt::format("New connections to {} are failing, although existing ones work.",
                            context.input.name_of(subject)),
                attempt->error->cause == Cause::kTimeout
                    ? std::string("The last attempt timed out.")
                    : fmt::format("Last error: {}.", attempt->error->message),
                attempt->sent});
}

void report_metrics(const CheckContext& context, std::size_t i, const MemberMemory& member,
                    VerdictCollector& verdicts) {
  const auto& subject = context.input.subjects[i];
  const auto& facts = *subject.facts;
  if (!subject.listed || member.scrape.failures < kConfirmedFailures || !facts.scrape ||
      facts.scrape->ok())
    return;
  if (member.reach.reach != Reach::kReachable && member.reach.reach != Reach::kNotAuthorised)
    return;
  verdicts.add(
      {Check::kMetricsUnavailable, Severity::kWarning, facts.entry.id, subject.label,
       fmt::format("The metrics of {} cannot be read, so its disk and load are not checked.",
                   context.input.name_of(subject)),
       fmt::format("{}: {}.", facts.metrics_url, facts.scrape->error->message),
       member.scrape.failing_since});
}

std::string describe_refusal(const std::string& cluster, bool monitored, bool login_failed,
                             ErrorReason reason) {
  const std::string_view effect = monitored ? "some checks are missing" : "it is not monitored";
  if (login_failed) return fmt::format("This monitor cannot log in to {}, so {}.", cluster, effect);
  if (reason == ErrorReason::kNoUser)
    return fmt::format("{} requires a login, and this monitor has no credentials, so {}.", cluster,
                       effect);
  return fmt::format("This monitor's user lacks permissions on {}, so {}.", cluster, effect);
}

// One verdict for the cluster, since users and roles belong to the cluster.
void report_authorisation(const CheckContext& context, VerdictCollector& verdicts) {
  const auto& login = context.input.observation.login_error;
  std::vector<std::string> names;
  Error why;
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    const auto& facts = *subject.facts;
    if (subject.identified && !subject.listed) continue;
    auto refusal = refusal_of(facts, context.memory.members[i], context.input.now);
    if (!refusal) continue;
    // Its request failed for lack of a login, which has succeeded since.
    if (!login && refusal->is_from_login) continue;
    why = *std::move(refusal);
    names.push_back(subject.label);
  }
  if (names.empty() && !login) return;
  if (login) why = *login;
  const bool monitored = std::ranges::any_of(context.input.subjects, &Subject::identified);
  verdicts.add(Check::kNotAuthorised, monitored ? Severity::kWarning : Severity::kCritical,
               describe_refusal(context.input.cluster(), monitored, login.has_value(), why.reason),
               fmt::format("{}{}.", names.empty() ? "" : join_names(names) + ": ", why.message));
}

}  // namespace

void report_access(const CheckContext& context, VerdictCollector& verdicts) {
  auto& members = context.memory.members;
  const auto now = context.input.now;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto& facts = *context.input.subjects[i].facts;
    const auto& reach = members[i].reach;
    const bool is_prompt = reach.reach == Reach::kReachable || reach.reach == Reach::kNotAuthorised;
    const bool answers = is_prompt || reach.reach == Reach::kSuspect;
    count_failures(facts.linearizable_read, reach, answers, now, members[i].linearizable);
    count_failures(facts.serializable_read, reach, answers, now, members[i].serializable);
    // A late pulse causes a scrape with a short timeout.
    count_failures(facts.scrape, reach, is_prompt, now, members[i].scrape);
    report_reads(context, i, members[i], verdicts);
    report_new_connections(context, i, reach, verdicts);
    report_metrics(context, i, members[i], verdicts);
  }
  report_authorisation(context, verdicts);
}

}  // namespace etcdmon::collect
