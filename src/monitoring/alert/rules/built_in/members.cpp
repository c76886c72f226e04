// Rules on one member that does not work as it should, or whose database is locked.
#include <algorithm>

#include <fmt/format.h>

#include "alert/rules/built_in/declare.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;
using model::Check;
using model::Impact;
using model::Metric;
using std::chrono::duration;

namespace {

// etcd copies the part in use; a normal disk writes this many bytes a second.
constexpr double kDefragBytesPerSecond = 50e6;
constexpr double kShortestDefrag = 20;

double predicted_defrag(const RuleInput& input, std::size_t member) {
  const auto& values = input.members[member].values;
  const auto bytes = values.get(Metric::kDbSizeInUse).value_or(0);
  return std::max(kShortestDefrag, bytes / kDefragBytesPerSecond);
}

// Duration of a defragmentation as a multiple of the expected duration.
void defrag_overrun(const RuleInput& input, RuleMemory& /*memory*/,
                    std::vector<Reading>& readings) {
  for (std::size_t i = 0; i < input.members.size(); ++i)
    readings.push_back({.member = i, .value = 0});
  for (const auto& verdict : input.assessment.verdicts) {
    if (verdict.check != model::Check::kDefragmenting) continue;
    for (auto& reading : readings) {
      if (input.seen.members[reading.member].entry.id != verdict.member) continue;
      const double took = duration<double>(input.seen.at.steady - verdict.since).count();
      reading.value = took / predicted_defrag(input, reading.member);
    }
  }
}

void say_defrag_overrun(const Breach& breach, Finding& out) {
  const double predicted = predicted_defrag(breach.input, breach.member);
  out.summary = fmt::format(
      "{} is not serving requests: its defragmentation is taking much longer than expected.",
      full_name(breach));
  out.detail = fmt::format("It has taken {} so far; about {} was expected.",
                           human_duration(duration<double>(breach.value * predicted)),
                           human_duration(duration<double>(predicted)));
}

}  // namespace

std::vector<Rule> member_rules() {
  return {
      {.check = Check::kMemberUnreachable,
       .help = "A member is not responding.",
       .tuning = after(60s, 10s),
       .absence = true,
       .problem = ProblemKind::kMemberDown,
       .meaning = {.kind = HeadlineKind::kMemberDown},
       .ended = {Condition::kMemberWorks,
                 "{subject} of {cluster} is responding again. It was down for {duration}."},
       .next = {Procedure::kStartMember},
       .chart = only(Metric::kUp),
       .relations = {.muted_by = Muted::kWithoutQuorum | Muted::kWhileMonitorIsInTrouble,
                     .caused_by_stopped_member = true,
                     .cause = CauseKind::kMember}},
      {.check = Check::kMemberHung,
       .help = "The connection to a member is open, but the member is not responding.",
       .tuning = after(60s, 10s),
       .absence = true,
       .problem = ProblemKind::kMemberHung,
       .meaning = {.kind = HeadlineKind::kMemberNotServing},
       .ended = {Condition::kMemberWorks,
                 "{subject} of {cluster} is responding again. It was unresponsive for {duration}."},
       .next = {Procedure::kLookAtHungMember},
       .chart = only(Metric::kUp),
       .relations = {.muted_by = Muted::kWithoutQuorum | Muted::kWhileMemberIsBusy |
                                 Muted::kWhileMonitorIsInTrouble,
                     .caused_by_repairs = true,
                     .caused_by_stopped_member = true,
                     .cause = CauseKind::kMember}},
      {.check = Check::kCrashLoop,
       .aliases = {"MemberCrashLoop"},
       .help = "A member restarts repeatedly.",
       .tuning = after(0s, 240s),
       .problem = ProblemKind::kCrashLoop,
       .meaning = {.headline = "{number} {keep} restarting.",
                   .level = Impact::kSomeFail,
                   .impact = "Requests to {it} have failed during each restart since {since}.",
                   .past = {"One member kept restarting.",
                            "Requests to it failed during each restart."}},
       .ended = {Condition::kMemberWorks,
                 "{subject} of {cluster} has stopped restarting. It was restarting or down for "
                 "{duration}."},
       .next = {Procedure::kFindCrashReason},
       .chart = only(Metric::kUp),
       .relations = {.cause = CauseKind::kMember},
       .gap = Gap::kHistory},
      {.check = Check::kMemberFlapping,
       .help = "A member repeatedly stops responding for less than a minute.",
       .tuning = after(0s, 120s),
       .problem = ProblemKind::kFlapping,
       .meaning = {.headline = "{number} {keep} dropping out.",
                   .level = Impact::kSomeFail,
                   .impact = "Requests to {it} have failed repeatedly since {since}.",
                   .past = {"{number} kept dropping out.",
                            "Requests to it failed repeatedly for {lasted}."}},
       .ended = {Condition::kMemberWorks,
                 "{subject} of {cluster} is stable again. It kept failing for {duration}."},
       .next = {Procedure::kFindWhyMemberFails},
       .chart = only(Metric::kUp),
       .relations = {.cause = CauseKind::kMember},
       .gap = Gap::kHistory},
      {.check = Check::kNewConnectionsFailing,
       .help = "A member is running, but new connections to it fail.",
       .tuning = after(30s, 20s),
       .problem = ProblemKind::kRejectedConnections,
       .meaning = {.headline = "New connections to a member are failing.",
                   .level = Impact::kSomeFail,
                   .impact = "Attempts to connect to its client port have failed since {since}.",
                   .past = {"New connections to a member failed.",
                            "Attempts to connect to its client port failed for {lasted}."}},
       .ended = {Condition::kMemberWorks,
                 "{subject} of {cluster} accepts new connections again. They failed for "
                 "{duration}."},
       .next = {Procedure::kFindWhyConnectionsFail},
       .chart = only(Metric::kOpenFds),
       .relations = {.muted_by = Muted::kWhileMonitorIsInTrouble, .cause = CauseKind::kErrors}},
      {.check = Check::kMemberUnstarted,
       .help = "An added member has never started; it counts as a voter.",
       .tuning = after(300s, 30s),
       .problem = ProblemKind::kMemberUnstarted,
       .meaning = {.kind = HeadlineKind::kMemberUnstarted},
       .ended = {Condition::kMemberWorks,
                 "{subject} of {cluster} has started. It was missing for {duration}."},
       .next = {Procedure::kStartOrRemoveUnstarted}},
      {.check = Check::kLearnerLagging,
       .aliases = {"LearnerStuck"},
       .help = "A learner is not catching up.",
       .tuning = after(300s, 60s),
       .meaning = {.headline = "A learner is not catching up.",
                   .past = {"A learner was not catching up."}},
       .ended =
           {Condition::kMemberHasLoad,
            "{subject} of {cluster} is catching up again. It made no progress for {duration}."},
       .next = on_member("Check the disk of {member} and its connection to the leader. Promote it "
                         "when it has caught up.",
                         kLoadCommand),
       .gap = Gap::kHistory},
      {.check = Check::kLearnerNotPromoted,
       .help = "A learner has caught up, but was not promoted to a voting member.",
       .tuning = after(1h, 60s),
       .meaning = {.headline = "A learner is waiting to be promoted.",
                   .past = {"A learner was waiting to be promoted."}},
       .ended = {Condition::kMemberWorks,
                 "{subject} of {cluster} is no longer waiting to be promoted. It waited for "
                 "{duration}."},
       .next = {Procedure::kPromoteLearner},
       .relations = {.cause = kNoCause}},
      {.check = Check::kMajorityRemoved,
       .help = "Most voters have left the member list.",
       .tuning = after(0s, 60s),
       .problem = ProblemKind::kRemovedMembers,
       .meaning = {.headline = "The cluster has lost most of its members.",
                   .past = {"The cluster had lost most of its members."}},
       .ended = {Condition::kClusterWorks,
                 "The loss of members of {cluster} is no longer reported. The alert lasted "
                 "{duration}."},
       .next = {Procedure::kAddMembersAgain},
       .relations = {.cause = CauseKind::kChange},
       .gap = Gap::kHistory},
      {.check = Check::kReadFailing,
       .help = "A member responds to Status, but not to reads.",
       .tuning = after(30s, 10s),
       .problem = ProblemKind::kCutOffMember,
       .meaning = {.kind = HeadlineKind::kMemberNotServing},
       .ended = {Condition::kMemberHasLoad,
                 "Reads through {subject} of {cluster} work again. They failed for {duration}."},
       .next = {Procedure::kTestReads},
       .relations = {.muted_by = Muted::kWithoutQuorum | Muted::kWhileMemberIsBusy,
                     .caused_by_repairs = true,
                     .caused_by_stopped_member = true,
                     .cause = CauseKind::kErrors}},
      {.check = Check::kMemberListDisagreement,
       .aliases = {"ViewDivergence"},
       .help = "Members see different member lists.",
       .tuning = after(30s, 30s),
       .problem = ProblemKind::kMemberMismatch,
       .meaning = {.headline = "Members have different member lists.",
                   .past = {"Members had different member lists."}},
       .ended = {Condition::kMemberWorks,
                 "{subject} of {cluster} has the same list of members as the others again. It "
                 "differed for {duration}."},
       .next = with_command(
           "Do not add or remove members until {member} has caught up with the others.",
           as_table(Verb::kCtlEndpointStatus))}};
}

std::vector<Rule> busy_member_rules() {
  return {
      {.check = model::Check::kBackendBusy,
       .help = "A member's database blocks Status calls for a long time, although the process "
               "responds.",
       .tuning = after(60s, 10s),
       .problem = ProblemKind::kLockedDatabase,
       .meaning = {.kind = HeadlineKind::kMemberNotServing},
       .ended =
           {Condition::kMemberWorks,
            "{subject} of {cluster} is responding again. Its database was busy for {duration}."},
       .next = on_member("Wait, and do not restart {member}: a backup, a hash check or a slow disk "
                         "is keeping its database busy.",
                         kDiskCommand),
       .chart = only(Metric::kBackendCommitP99),
       .relations = {.mutes = Muted::kWhileMemberIsBusy,
                     .caused_by_repairs = true,
                     .cause = CauseKind::kDisk}},
      {.name = "DefragInProgress",
       .help = "A defragmentation is taking three times longer than expected.",
       .tuning = beyond({kOff, 3.0, kOff}, 0s),
       .measure = &defrag_overrun,
       .say = &say_defrag_overrun,
       .values = {.look_back = 10min},
       .problem = ProblemKind::kLockedDatabase,
       .meaning = {.headline = "A defragmentation is taking too long.",
                   .level = model::Impact::kSomeFail,
                   .impact = "Requests to this member have failed since {since}.",
                   .past = {"A defragmentation took too long.",
                            "Requests to this member failed for {lasted}."}},
       .ended = {Condition::kMemberWorks,
                 "The defragmentation of {subject} of {cluster} has ended. It was overdue for "
                 "{duration}."},
       .next =
           on_member("Wait, and do not restart {member}. Check whether its disk is full or slow.",
                     "df -h {data_dir}; vmstat 1 5"),
       .relations = {.mutes = Muted::kWhileMemberIsBusy,
                     .caused_by_repairs = true,
                     .cause = CauseKind::kDefragmentation}},
  };
}

}  // namespace etcdmon::alert
