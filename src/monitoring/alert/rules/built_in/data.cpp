// Rules on alarms of etcd, on members whose data differs, and on deleted keys.
#include <algorithm>

#include <fmt/format.h>

#include "alert/rules/built_in/declare.hpp"
#include "alert/rules/reported.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

namespace {

// The member's name, also of one that has left the cluster: its verdict keeps the name.
std::string subject_of_alarm(const RuleInput& input, MemberId member) {
  const auto facts = std::ranges::find(input.seen.members, member,
                                       [](const auto& known) { return known.entry.id; });
  if (facts != input.seen.members.end()) return subject_of(*facts);
  const auto verdict = std::ranges::find_if(input.assessment.verdicts, [member](const auto& one) {
    return one.member == member &&
           (one.check == model::Check::kAlarmNospace || one.check == model::Check::kAlarmCorrupt);
  });
  return verdict == input.assessment.verdicts.end() ? to_hex(member) : verdict->subject;
}

void active_alarms(const RuleInput& input, std::vector<Finding>& findings) {
  if (!input.seen.alarms) return;
  for (const auto& alarm : *input.seen.alarms) {
    const auto subject = subject_of_alarm(input, alarm.member);
    const auto* kind = alarm.type == model::AlarmType::kNospace   ? "The NOSPACE alarm"
                       : alarm.type == model::AlarmType::kCorrupt ? "The CORRUPT alarm"
                                                                  : "An unknown alarm";
    findings.push_back(
        {.subject = subject,
         .member = alarm.member,
         .severity = model::Severity::kCritical,
         .summary = fmt::format("{} is active on {} of {}.", kind, subject, input.seen.cluster)});
  }
}

// One check finds both: its verdict is critical if the cluster started empty.
template <bool IsLost>
void older_data(const RuleInput& input, std::vector<Finding>& findings) {
  for (const auto& verdict : input.assessment.verdicts) {
    if (verdict.check != model::Check::kDataRolledBack ||
        (verdict.severity == model::Severity::kCritical) != IsLost)
      continue;
    auto& finding = findings.emplace_back(to_finding(verdict));
    finding.value = verdict.value;
    finding.threshold = verdict.threshold;
  }
}

void deleted_share(const RuleInput& input, RuleMemory& /*memory*/, std::vector<Reading>& readings) {
  const auto deletions = input.reported_for(kKeysDeleted);
  readings.push_back({.value = deletions.empty() ? 0 : deletions.front().value.value_or(0)});
}

void say_deleted_share(const Breach& breach, Finding& out) {
  const auto deletions = breach.input.reported_for(kKeysDeleted);
  if (deletions.empty()) return;
  out.summary = deletions.front().summary;
  out.detail = deletions.front().detail;
  out.next = deletions.front().next;
}

}  // namespace

std::vector<Rule> data_rules() {
  return {
      {.check = model::Check::kAlarmCorrupt,
       .help = "etcd raised CORRUPT.",
       .tuning = after(0s, 30s),
       .problem = ProblemKind::kCorruptAlarm,
       .meaning = {.kind = HeadlineKind::kCorruptAlarm},
       .ended = {Condition::kAnyMemberAnswers,
                 "The CORRUPT alarm on {cluster} has been cleared. It lasted {duration}."},
       .next = {Procedure::kFindCorruptMember},
       .relations = {.cause = CauseKind::kData}},
      {.check = model::Check::kDataDivergence,
       .aliases = {"HashMismatch"},
       .help = "Members have different hashes for the same revision, in two checks.",
       .tuning = after(0s, 300s),
       .problem = ProblemKind::kDifferentData,
       .meaning = {.kind = HeadlineKind::kDifferentData},
       .ended = {Condition::kMemberWorks,
                 "The data of {subject} of {cluster} matches the majority. The alert lasted "
                 "{duration}."},
       .next = {Procedure::kSaveMemberWithOtherData},
       .relations = {.cause = CauseKind::kData},
       .gap = Gap::kData},
      {.check = model::Check::kRevisionDivergence,
       .help = "Members at the same raft index have different revisions.",
       .tuning = after(0s, 30s),
       .problem = ProblemKind::kDifferentData,
       .meaning = {.kind = HeadlineKind::kDifferentData},
       .ended = {Condition::kMemberWorks,
                 "{subject} of {cluster} has the same revision as the majority. The alert lasted "
                 "{duration}."},
       .next = {Procedure::kSaveMemberWithOtherData},
       .relations = {.cause = CauseKind::kData}},
      {.name = kDataLost,
       .help = "The cluster came back empty.",
       .tuning = after(0s, 0s),
       .find = &older_data<true>,
       .scope = Scope::kCluster,
       .meaning = {.headline = "The cluster has lost its data.",
                   .level = model::Impact::kWrongData,
                   .impact = "Applications have been missing their keys since {since}.",
                   .past = {"The cluster had lost its data.",
                            "Applications were missing their keys."}},
       .ended = {Condition::kNone,
                 "The data loss in {cluster} is no longer reported. The alert lasted {duration}."},
       .next = {Procedure::kRecoverData},
       .relations = {.cause = CauseKind::kData}},
      {.name = "DataRolledBack",
       .help = "The revision went backwards: the cluster has older data than before.",
       .tuning = after(0s, 0s),
       .find = &older_data<false>,
       .scope = Scope::kCluster,
       .meaning = {.headline = "The cluster has older data than before.",
                   .level = model::Impact::kWrongData,
                   .impact = "Clients that cache keys may have had wrong values since {since}.",
                   .past = {"The cluster had older data than before.",
                            "Clients that cache keys may have had wrong values."}},
       .ended = {Condition::kClusterWorks,
                 "The older data in {cluster} is no longer reported. The alert lasted {duration}."},
       .next = {Procedure::kRestartClients},
       .relations = {.cause = CauseKind::kData},
       .gap = Gap::kHistory},
      {.name = kKeysDeleted,
       .help = "The number of keys fell suddenly.",
       .tuning = beyond({kOff, 20.0, kOff}, 0s),
       .measure = &deleted_share,
       .say = &say_deleted_share,
       .unit = Unit::kPercent,
       .problem = ProblemKind::kDeletedKeys,
       .meaning = {.headline = "Many keys have been deleted.",
                   .impact = "Applications that need these keys may fail.",
                   .past = {"Many keys were deleted.",
                            "Applications that needed these keys may have failed."}},
       .ended = {Condition::kNone,
                 "The deletion in {cluster} is no longer reported. If its keys are still missing, "
                 "`etcd-monitor ctl deletions` shows how to undo it."},
       .next = without_command("If this was an accident, `etcd-monitor ctl deletions` shows what "
                               "can be restored."),
       .chart = only(model::Metric::kKeys),
       .relations = {.cause = kNoCause},
       .gap = Gap::kHistory},
      {.name = kNamespaceDeleted,
       .help = "A Kubernetes namespace was deleted.",
       .tuning = after(0s, 60s),
       .meaning = {.headline = "A namespace has been deleted.",
                   .impact = "Kubernetes removes the applications in it.",
                   .past = {"A namespace was deleted.",
                            "Kubernetes removed the applications in it."}},
       // The daily digest has only this text.
       .ended = {Condition::kNone,
                 "The deletion of the namespace {subject} from {cluster} is no longer reported. "
                 "`etcd-monitor ctl deletions` shows how to undo it."},
       .next = without_command("If this was an accident, `etcd-monitor ctl deletions` shows what "
                               "can be restored."),
       .relations = {.cause = kNoCause},
       .gap = Gap::kHistory},
      {.check = model::Check::kAlarmNospace,
       .help = "etcd raised NOSPACE: writes are refused.",
       .tuning = after(0s, 30s),
       .problem = ProblemKind::kFullDatabase,
       .meaning = {.kind = HeadlineKind::kDatabaseFull},
       .ended = {Condition::kWritesWork,
                 "The cluster {cluster} accepts writes again. It refused them for {duration}."},
       .next = {Procedure::kFreeSpaceAndDisarm},
       .chart = only(model::Metric::kDbSize),
       .relations = {.cause = CauseKind::kDatabase}},
      {.name = "AlarmActive",
       .help = "etcd has raised an alarm of any kind.",
       .tuning = after(60s, 60s),
       .find = &active_alarms,
       .problem = ProblemKind::kAnyAlarm,
       .meaning = {.headline = "etcd has raised an alarm.",
                   .level = model::Impact::kSomeFail,
                   .impact = "Writes may have failed since {since}.",
                   .past = {"etcd had raised an alarm.", "Writes may have failed for {lasted}."}},
       .ended = {Condition::kAnyMemberAnswers,
                 "The etcd alarm on {cluster} has been cleared. It lasted {duration}."},
       .next = with_command("Find out what this alarm means before you disarm it.",
                            {Verb::kCtlAlarmList}),
       .relations = {.yields_to = {"AlarmNospace", "AlarmCorrupt"}}},
  };
}

}  // namespace etcdmon::alert
