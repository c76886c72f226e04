// Rules on a member whose database is locked.
#include <algorithm>

#include <fmt/format.h>

#include "alert/rules/declare.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;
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
