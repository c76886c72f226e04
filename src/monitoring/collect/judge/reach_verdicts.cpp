// Verdicts about members that do not answer, and whether the fault is theirs or the monitor's.
#include <fmt/format.h>

#include "collect/judge/checks.hpp"
#include "collect/judge/links.hpp"
#include "collect/judge/steps.hpp"
#include "model/peer_finding.hpp"
#include "model/slow_answer.hpp"
#include "model/texts.hpp"

namespace etcdmon::collect {

using model::Check;
using model::Reach;
using model::Severity;

namespace {

std::string last_error(const std::string& reason) {
  return reason.empty() ? std::string() : fmt::format("Last error: {}.", reason);
}

// The peer port adds nothing about a member that the monitor has seen stop responding.
std::string detail_of_silence(const CheckContext& context, std::size_t i) {
  const auto& member = context.memory.members[i];
  const auto& reach = member.reach;
  const auto* const finding =
      model::peer_finding_of(context.input.observation.peer_findings, member.id);
  const bool explains = finding != nullptr && !reach.witness.is_heard &&
                        reach.cause == Cause::kTimeout &&
                        (finding->waits() || !finding->has_served);
  if (explains) return evidence_of(*finding);
  const auto& endpoint = context.input.subjects[i].facts->endpoint;
  if (reach.cause == Cause::kRefused && !endpoint.empty())
    return endpoint + " refuses connections.";
  return last_error(reach.reason);
}

// The next pages of its peers show whether it works.
void report_undecided(const CheckContext& context, std::size_t i, VerdictCollector& verdicts) {
  const auto& subject = context.input.subjects[i];
  const auto& reach = context.memory.members[i].reach;
  const bool hangs = reach.reach == Reach::kHung && !reach.witness.worked;
  verdicts.add({hangs ? Check::kMemberHung : Check::kMemberUnreachable, Severity::kWarning,
                subject.facts->entry.id, subject.label,
                fmt::format("{} is not responding to this monitor. It is not known yet whether the "
                            "other members can reach it.",
                            context.input.name_of(subject)),
                last_error(reach.reason), reach.absence.not_well_since, true});
}

// Its address accepts connections and leaves them unanswered. That affects every client of this
// address, whether etcd is at fault or the path behind a published port.
bool fails_new_connections(const JudgeInput& input, const model::MemberFacts& facts,
                           const ReachMemory& reach) {
  const bool may_be_stall =
      facts.connection.last_up && input.now - reach.absence.not_well_since < model::kLongestStall;
  return reach.witness.worked && reach.witness.has_broken_path && !may_be_stall &&
         only_host_answers(input, facts, reach.cause);
}

// Of a silent member that its peers have not lost. False: the monitor's path may be at fault.
bool report_failing_clients(const CheckContext& context, std::size_t i,
                            VerdictCollector& verdicts) {
  const auto& subject = context.input.subjects[i];
  const auto& facts = *subject.facts;
  const auto& reach = context.memory.members[i].reach;
  const auto name = context.input.name_of(subject);
  const bool may_be_overloaded =
      facts.connection.last_up ||
      is_slow_for_all_peers(context.input, context.memory.members, facts.entry.id);
  if (reach.is_own_silence && may_be_overloaded) {
    verdicts.add({Check::kMemberHung, Severity::kWarning, facts.entry.id, subject.label,
                  fmt::format("{} is not responding to requests in time{}.", name,
                              reach.witness.is_heard ? ", although it can reach its peers" : ""),
                  reach.requests.is_forwarded
                      ? "Its peers also wait for its responses."
                      : "Its host responds to TCP handshakes, so the network to it works.",
                  reach.absence.not_well_since});
    return true;
  }
  if (!fails_new_connections(context.input, facts, reach)) return false;
  verdicts.add(
      {Check::kNewConnectionsFailing, Severity::kWarning, facts.entry.id, subject.label,
       fmt::format("New connections to {} are failing{}.", name,
                   reach.witness.is_heard ? ", although it communicates with its peers" : ""),
       reach.requests.is_forwarded
           ? fmt::format("This monitor uses {}, which accepts connections but does not respond. "
                         "Clients that use another address may still work.",
                         facts.endpoint)
           : "They are accepted, but get no response.",
       reach.absence.not_well_since});
  return true;
}

void report_unreachable(const CheckContext& context, std::size_t i, VerdictCollector& verdicts) {
  const auto& subject = context.input.subjects[i];
  const auto& reach = context.memory.members[i].reach;
  const auto name = context.input.name_of(subject);
  const auto id = subject.facts->entry.id;
  const bool catches_up =
      reach.is_starting && receives_snapshot(context.input, context.memory.members, id);
  const auto what = catches_up ? "is starting: it is receiving a snapshot" : describe(reach);
  auto summary = reach.witness.is_heard
                     ? fmt::format("{} is up, but this monitor cannot reach it.", name)
                     : fmt::format("{} {}.", name, what);
  model::Verdict verdict{Check::kMemberUnreachable,
                         Severity::kWarning,
                         id,
                         subject.label,
                         std::move(summary),
                         detail_of_silence(context, i),
                         reach.absence.not_well_since,
                         reach.witness.is_heard};
  if (!reach.witness.is_heard) verdict = with_effect_of_loss(context, subject, std::move(verdict));
  verdicts.add(std::move(verdict));
}

}  // namespace

model::Verdict with_effect_of_loss(const CheckContext& context, const Subject& subject,
                                   model::Verdict verdict) {
  // Another verdict says that all writes fail.
  if (has_alarm(context) || context.quorum.has_quorum == false) return verdict;
  if (!subject.voter) {
    verdict.summary += " It is a learner: the cluster works without it.";
  } else if (context.quorum.has_quorum.has_value()) {
    verdict.summary_after_outage =
        verdict.summary + ' ' + model::describe_margin(context.quorum, model::kWorksAgain);
    verdict.summary += ' ' + model::describe_margin(context.quorum);
  }
  return verdict;
}

void report_reach(const CheckContext& context, VerdictCollector& verdicts) {
  for (std::size_t i = 0; i < context.memory.members.size(); ++i) {
    const auto& subject = context.input.subjects[i];
    const auto& reach = context.memory.members[i].reach;
    const MemberId id = subject.facts->entry.id;
    // addressing.cpp reports endpoints without a known member.
    if (!subject.listed) continue;
    // CertificateExpiry reports that clients cannot connect, but not that the cluster has lost it.
    if (reach.cause == Cause::kTls && reach.absence.expired_at &&
        context.input.now - *reach.absence.expired_at < kReconnectTakes &&
        !is_lost_by_peers(context.input, context.memory.members, id))
      continue;
    const auto name = context.input.name_of(subject);
    // Without an open connection, its peers must have heard from it first.
    const bool may_run =
        reach.witness.is_heard ||
        (reach.witness.undecided && (reach.reach == Reach::kHung || reach.witness.worked));
    if (may_run && report_failing_clients(context, i, verdicts)) continue;
    if (reach.witness.undecided && !reach.witness.is_heard) {
      report_undecided(context, i, verdicts);
    } else if (reach.reach == Reach::kUnreachable || reach.witness.is_heard) {
      report_unreachable(context, i, verdicts);
    } else if (reach.reach == Reach::kHung) {
      auto summary = reach.shown_by_peer_port.empty()
                         ? fmt::format("{} is hanging: it is running, but not responding.", name)
                         : fmt::format("{} {}.", name, reach.shown_by_peer_port);
      verdicts.add(with_effect_of_loss(
          context, subject,
          {Check::kMemberHung, Severity::kWarning, id, subject.label, std::move(summary),
           detail_of_silence(context, i), reach.absence.not_well_since}));
    } else if (reach.reach == Reach::kBackendBusy) {
      const bool long_busy = context.input.now - reach.since >= kBusyTooLong;
      verdicts.add({Check::kBackendBusy, long_busy ? Severity::kWarning : Severity::kInfo, id,
                    subject.label,
                    fmt::format("{} is not serving requests: its database is busy.", name),
                    "/metrics responds, but Status does not. A hash check, a defragmentation or "
                    "a slow disk is blocking the database.",
                    reach.since});
    } else if (reach.reach == Reach::kDefragmenting) {
      const auto summary =
          name + " is defragmenting its database and cannot serve requests until it is done.";
      verdicts.add(
          {Check::kDefragmenting, Severity::kInfo, id, subject.label, summary, {}, reach.since});
    }
  }
}

}  // namespace etcdmon::collect
