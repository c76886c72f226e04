// Events: what happened since the last judgement. Each one is reported once.
#include <algorithm>

#include <fmt/format.h>

#include "base/units.hpp"
#include "collect/judge/steps.hpp"

namespace etcdmon::collect {

using model::Check;
using model::Event;
using model::EventKind;
using model::Reach;
using model::Severity;

namespace {

class EventRecorder {
 public:
  EventRecorder(const JudgeInput& input, std::vector<Event>& events)
      : input_(input), events_(events) {}

  void add(EventKind kind, Severity severity, MemberId member, std::string subject,
           std::string text, int count = 1) {
    events_.push_back({kind, severity, input_.observation.cluster, member, std::move(subject),
                       std::move(text), input_.observation.at.wall, nullptr, count});
  }
  void add_for(EventKind kind, Severity severity, const Subject& subject, std::string text) {
    add(kind, severity, subject.facts->entry.id, subject.label, std::move(text));
  }

 private:
  const JudgeInput& input_;
  std::vector<Event>& events_;
};

std::string signed_duration(Duration duration) {
  return (duration < Duration(0) ? "-" : "+") + human_duration(std::chrono::abs(duration));
}

void add_clock_events(const JudgeInput& input, const EventMemory& reported,
                      EventRecorder& recorder) {
  if (!reported.at) return;
  const auto step = (input.observation.at.wall - reported.at->wall) -
                    (input.observation.at.steady - reported.at->steady);
  if (std::chrono::abs(step) < kClockStep) return;
  recorder.add(
      EventKind::kClockStepped, Severity::kInfo, {}, {},
      fmt::format("The clock of this monitor's host was adjusted by {}.", signed_duration(step)));
}

void add_membership_events(const JudgeInput& input, EventMemory& reported,
                           EventRecorder& recorder) {
  const auto& now = input.observation.membership.members;
  if (now.empty() || now == reported.members) return;
  if (!reported.members.empty()) {
    // Removals come first, because a replacement often has the same name.
    for (const auto& entry : reported.members) {
      if (std::ranges::find(now, entry.id, &model::MemberEntry::id) != now.end()) continue;
      const auto label = input.label_of(entry.id);
      recorder.add(EventKind::kMemberRemoved, Severity::kInfo, entry.id, label,
                   fmt::format("The member {} was removed.", label));
    }
    for (const auto& entry : now) {
      const auto before = std::ranges::find(reported.members, entry.id, &model::MemberEntry::id);
      const auto label = input.label_of(entry.id);
      if (before == reported.members.end()) {
        recorder.add(
            EventKind::kMemberAdded, Severity::kInfo, entry.id, label,
            fmt::format("The {} {} was added.", entry.learner ? "learner" : "member", label));
        continue;
      }
      if (before->learner && !entry.learner) {
        recorder.add(EventKind::kMemberPromoted, Severity::kInfo, entry.id, label,
                     fmt::format("The learner {} was promoted to a voting member.", label));
      }
      if (before->name != entry.name && !before->name.empty() && !entry.name.empty()) {
        recorder.add(EventKind::kMemberRenamed, Severity::kInfo, entry.id, label,
                     fmt::format("The member {} was renamed to {}.", before->name, label));
      }
    }
  }
  reported.members = now;
}

std::string describe_down(const Subject& subject, const ReachMemory& reach, bool only_for_monitor) {
  if (only_for_monitor)
    return fmt::format("This monitor cannot reach {}, but the other members can.", subject.label);
  // Only later pages of its peers show whether it hangs.
  const auto what = reach.reach == Reach::kHung ? "is not responding" : describe(reach);
  return fmt::format("{} {}.", subject.label, what);
}

void add_reach_events(const Subject& subject, MemberMemory& member, EventRecorder& recorder) {
  const auto& reach = member.reach;
  const bool down = is_unresponsive(reach.reach);
  const auto connects = subject.facts->connection.connects;
  const bool reconnected = connects > member.reported.connects && member.reported.connects > 0 &&
                           subject.facts->connection.last_ended;
  const bool only_for_monitor = reach.witness.is_heard && !reach.is_own_silence;
  const bool news = !member.reported.down || (only_for_monitor && !member.reported.peers_see_it);
  if (down && news) {
    recorder.add_for(EventKind::kMemberDown, Severity::kWarning, subject,
                     describe_down(subject, reach, only_for_monitor));
    member.reported.down = true;
    member.reported.peers_see_it = only_for_monitor;
  } else if (!down && member.reported.down && is_alive(reach.reach)) {
    recorder.add_for(EventKind::kMemberUp, Severity::kInfo, subject,
                     fmt::format("{} is responding again.", subject.label));
    member.reported.down = false;
    member.reported.peers_see_it = false;
  } else if (reconnected && !down && reach.reach == Reach::kReachable) {
    recorder.add_for(
        EventKind::kMemberReconnected, Severity::kInfo, subject,
        fmt::format("The connection to {} was closed and re-established.", subject.label));
  }
  // Reconnects are not reported while the member is down.
  if (down || reach.reach == Reach::kReachable || member.reported.connects == 0)
    member.reported.connects = connects;
}

void add_member_events(const Subject& subject, MemberMemory& member, EventRecorder& recorder) {
  const auto& facts = *subject.facts;
  if (member.starts.total > member.reported.starts) {
    recorder.add_for(EventKind::kMemberRestarted, Severity::kInfo, subject,
                     fmt::format("{} was restarted.", subject.label));
    member.reported.starts = member.starts.total;
  }
  if (member.starts.clock_step) {
    recorder.add_for(EventKind::kClockStepped, Severity::kInfo, subject,
                     fmt::format("The clock on the host of {} was adjusted by {}.", subject.label,
                                 signed_duration(*member.starts.clock_step)));
  }
  if (facts.status && facts.status->version != member.reported.version) {
    if (!member.reported.version.empty()) {
      recorder.add_for(EventKind::kVersionChanged, Severity::kInfo, subject,
                       fmt::format("{} went from etcd {} to {}.", subject.label,
                                   member.reported.version, facts.status->version));
    }
    member.reported.version = facts.status->version;
  }
  const bool defrag = member.reach.reach == Reach::kDefragmenting ||
                      (facts.metrics && facts.metrics->defrag_inflight.value_or(false) &&
                       is_alive(member.reach.reach));
  if (defrag != member.reported.defragmenting) {
    recorder.add_for(defrag ? EventKind::kDefragStarted : EventKind::kDefragEnded, Severity::kInfo,
                     subject,
                     defrag ? fmt::format("{} is defragmenting its database.", subject.label)
                            : fmt::format("{} has defragmented its database.", subject.label));
    member.reported.defragmenting = defrag;
  }
}

void add_leader_events(const JudgeInput& input, const model::LeaderAssessment& leader,
                       const LeaderMemory& memory, EventMemory& reported, EventRecorder& recorder) {
  const bool lost = memory.leaderless_since && memory.reported_leaderless &&
                    input.now - *memory.leaderless_since >= input.two_election_timeouts();
  if (lost && !reported.leader_lost) {
    recorder.add(EventKind::kLeaderLost, Severity::kWarning, memory.last,
                 input.label_of(memory.last),
                 memory.loss_reason.empty()
                     ? "The cluster has no leader."
                     : fmt::format("The cluster has no leader: {}.", memory.loss_reason));
  }
  // The first leader after a restart of the monitor may be the old one, but it ends a reported
  // loss.
  const bool is_first =
      memory.since == input.now && (leader.changes == 0 || leader.history.back().from.none());
  if (reported.leader_lost && leader.leader && is_first) {
    reported.leader_changes = leader.changes;
    recorder.add(
        EventKind::kLeaderChanged, Severity::kInfo, *leader.leader, leader.name,
        fmt::format("The cluster has a leader again: {} (term {}).", leader.name, leader.term));
  }
  reported.leader_lost = lost || (reported.leader_lost && memory.current.none());
  const auto news =
      std::min<std::uint64_t>(leader.changes - reported.leader_changes, leader.history.size());
  const auto end = leader.history.end();
  for (auto change = end - static_cast<std::ptrdiff_t>(news); change != end; ++change) {
    // Changes that only the counters show cannot be told apart.
    const auto first = change;
    while (change->from.none() && std::next(change) != end && std::next(change)->from.none())
      ++change;
    const auto to = input.label_of(change->to);
    const auto count = static_cast<int>(std::distance(first, change)) + 1;
    std::string text = count > 1 ? fmt::format("The leader changed {} times, last to {}", count, to)
                       : change->from == change->to ? fmt::format("{} was re-elected leader", to)
                       : change->from.none()        ? fmt::format("The leader changed to {}", to)
                                             : fmt::format("The leader changed from {} to {}",
                                                           input.label_of(change->from), to);
    text += fmt::format(" (term {})", change->term);
    if (!change->reason.empty() && change->from != change->to) text += ": " + change->reason;
    text += '.';
    recorder.add(EventKind::kLeaderChanged, Severity::kInfo, change->to, to, std::move(text),
                 count);
  }
  reported.leader_changes = leader.changes;
}

void add_compaction_event(const JudgeInput& input, EventMemory& reported, EventRecorder& recorder) {
  std::optional<double> revision;
  for (const auto& member : input.observation.members) {
    const auto compacted = member.metrics ? member.metrics->compact_revision : std::nullopt;
    if (compacted && (!revision || *compacted > *revision)) revision = compacted;
  }
  if (!revision || revision == reported.compact_revision) return;
  const bool is_compaction = reported.compact_revision && *revision > *reported.compact_revision;
  reported.compact_revision = revision;
  const auto& last = reported.compaction;
  if (!is_compaction || (last && input.now - *last < kBetweenCompactions)) return;
  reported.compaction = input.now;
  recorder.add(EventKind::kCompacted, Severity::kInfo, {}, {},
               fmt::format("The history before revision {:.0f} was compacted.", *revision));
}

std::string describe_restore(const std::string& cluster, std::int64_t before, std::int64_t now) {
  auto text = fmt::format("{} was restored: revision {} → {}.", cluster, before, now);
  if (now < before) text += " Restart clients that use watches.";
  return text;
}

// A cluster that was restored or created again has another id, or at least a new raft log.
void add_restore_event(const JudgeInput& input, const model::LeaderAssessment& leader,
                       JudgeState& state, EventMemory& reported, EventRecorder& recorder) {
  const model::StatusSample* status = nullptr;
  for (std::size_t i = 0; i < state.members.size(); ++i) {
    const auto& subject = input.subjects[i];
    if (leader.leader == subject.facts->entry.id &&
        has_fresh_status(input, subject, state.members[i]))
      status = &*subject.facts->status;
  }
  if (status == nullptr || !status->is_leader()) return;
  const LogPosition now{status->cluster_id, status->raft_index, status->revision};
  auto& known = reported.position;
  // A loss has the event of its verdict.
  const auto change = std::exchange(state.cluster.unreported, DataChange::kNone);
  if (change == DataChange::kReturned) {
    recorder.add(EventKind::kClusterRestored, Severity::kWarning, {}, {},
                 fmt::format("{} has its earlier data again, at revision {}.", input.cluster(),
                             now.revision));
  }
  if (change != DataChange::kNone) known = now;
  const bool is_other = known && now.cluster != known->cluster;
  const bool is_behind =
      known && now.raft_index < known->raft_index / 2 && now.revision != known->revision;
  if (!is_other && is_behind) {
    const auto since = reported.restored_since.value_or(input.now);
    reported.restored_since = since;
    if (input.now - since < kNewLeaderLags) return;
  }
  // It is not decided yet whether this was a restore.
  if ((is_other || is_behind) && (state.cluster.is_interrupted || state.cluster.first_lower))
    return;
  reported.restored_since.reset();
  if (is_other && state.identity.is_stranger()) {
    recorder.add(
        EventKind::kClusterRestored, Severity::kWarning, {}, {},
        fmt::format("Another cluster answers at the endpoints of {}: its ID is {}, not {}.",
                    input.cluster(), to_hex(now.cluster), to_hex(known->cluster)));
  } else if (is_other || is_behind) {
    recorder.add(EventKind::kClusterRestored, Severity::kWarning, {}, {},
                 describe_restore(input.cluster(), known->revision, now.revision));
  }
  known = now;
}

// Other checks are reported as a verdict that was raised or cleared.
bool has_own_event(Check check) {
  switch (check) {
    case Check::kMemberUnreachable:
    case Check::kMemberHung:
    case Check::kDefragmenting:
    case Check::kMemberRestarted:
    case Check::kNoLeader:
      return true;
    default:
      return false;
  }
}

// These changes are reported for a day, and remain.
bool has_no_end(Check check) {
  return check == Check::kDataRolledBack || check == Check::kMajorityRemoved;
}

bool is_alarm(Check check) {
  return check == Check::kAlarmNospace || check == Check::kAlarmCorrupt;
}

bool holds(const std::vector<model::Verdict>& verdicts, const model::Verdict& verdict) {
  return std::ranges::any_of(verdicts, [&](const model::Verdict& other) {
    return other.check == verdict.check && other.subject == verdict.subject;
  });
}

std::string describe_cleared(const model::Verdict& verdict,
                             const std::vector<model::Verdict>& now) {
  const auto where = verdict.subject.empty() ? "" : " on " + verdict.subject;
  if (!is_alarm(verdict.check))
    return fmt::format("{}{} has ended.", name_of(verdict.check), where);
  // Lists of distinct events and the resolution of an incident show only the last of these events.
  const bool remains = std::ranges::find(now, verdict.check, &model::Verdict::check) != now.end();
  return fmt::format("The {} alarm{} was cleared.{}",
                     verdict.check == Check::kAlarmNospace ? "NOSPACE" : "CORRUPT", where,
                     remains ? "" : " No member has it any more.");
}

void add_cleared_event(const model::Verdict& verdict, const std::vector<model::Verdict>& now,
                       EventRecorder& recorder) {
  recorder.add(is_alarm(verdict.check) ? EventKind::kAlarmCleared : EventKind::kVerdictCleared,
               Severity::kInfo, verdict.member, verdict.subject, describe_cleared(verdict, now));
}

// The evidence of most checks takes time, so only an outage is known to be over at once.
void settle_earlier_verdicts(const model::Assessment& assessment, EventMemory& reported,
                             EventRecorder& recorder) {
  constexpr std::chrono::seconds kFoundAgainWithin{90};
  std::erase_if(reported.before_restart, [&](const model::Verdict& verdict) {
    if (holds(assessment.verdicts, verdict)) return true;
    if (verdict.check != Check::kQuorumLost && !is_alarm(verdict.check))
      return assessment.at.steady - verdict.since >= kFoundAgainWithin;
    if (assessment.quorum.has_quorum != true || (is_alarm(verdict.check) && !assessment.alarms))
      return false;
    add_cleared_event(verdict, assessment.verdicts, recorder);
    return true;
  });
}

void add_verdict_events(const std::vector<model::Verdict>& now, const EventMemory& reported,
                        EventRecorder& recorder) {
  for (const auto& verdict : now) {
    if (has_own_event(verdict.check) || holds(reported.verdicts, verdict) ||
        holds(reported.before_restart, verdict))
      continue;
    recorder.add(is_alarm(verdict.check) ? EventKind::kAlarmRaised : EventKind::kVerdictRaised,
                 verdict.severity, verdict.member, verdict.subject, verdict.summary);
  }
  for (const auto& verdict : reported.verdicts) {
    if (has_own_event(verdict.check) || has_no_end(verdict.check) || holds(now, verdict)) continue;
    add_cleared_event(verdict, now, recorder);
  }
}

}  // namespace

std::vector<Event> find_events(const JudgeInput& input, const model::Assessment& assessment,
                               JudgeState& state) {
  std::vector<Event> events;
  EventRecorder recorder(input, events);
  auto& reported = state.reported;
  add_clock_events(input, reported, recorder);
  add_membership_events(input, reported, recorder);
  for (std::size_t i = 0; i < state.members.size(); ++i) {
    if (!input.subjects[i].listed) continue;
    add_reach_events(input.subjects[i], state.members[i], recorder);
    add_member_events(input.subjects[i], state.members[i], recorder);
  }
  // While a login times out, requests are refused although nothing has changed.
  const auto& login = input.observation.login_error;
  const bool is_refused = input.observation.auth_required &&
                          std::ranges::count(assessment.verdicts, model::Check::kNotAuthorised,
                                             &model::Verdict::check) > 0;
  if (is_refused && !reported.auth_required && !(login && is_lack_of_quorum(*login))) {
    recorder.add(EventKind::kAuthRequired, Severity::kInfo, {}, {},
                 "The cluster requires authentication.");
  }
  add_leader_events(input, assessment.leader, state.leader, reported, recorder);
  add_restore_event(input, assessment.leader, state, reported, recorder);
  add_compaction_event(input, reported, recorder);
  add_verdict_events(assessment.verdicts, reported, recorder);
  settle_earlier_verdicts(assessment, reported, recorder);
  reported.at = input.observation.at;
  reported.auth_required = is_refused;
  if (reported.verdicts != assessment.verdicts) reported.verdicts = assessment.verdicts;
  return events;
}

}  // namespace etcdmon::collect
