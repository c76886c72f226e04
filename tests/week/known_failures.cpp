#include "week/known_failures.hpp"

#include <algorithm>
#include <optional>

namespace etcdmon::week {

namespace {

using enum Action;

constexpr std::string_view kStill =
    "A symptom that began while its cause was known is first named when that cause is resolved.";

// Actions with the same effect count as one type. nullopt: the action ends a fault, as play() does
// in every sequence.
std::optional<Action> type_of(Action action) {
  switch (action) {
    case kStop:
    case kHang:
      return kStop;
    case kIsolate:
    case kCutLink:
      return kCutLink;
    case kStart:
    case kRepairDisk:
    case kFreeSpace:
    case kRenew:
    case kAcceptPages:
    case kHealNetwork:
    case kRepairData:
      return std::nullopt;
    default:
      return action;
  }
}

bool has_faults_of(const KnownFailure& failure, const Steps& steps) {
  return std::ranges::all_of(failure.steps, [&](const Step& needed) {
    const auto type = type_of(needed.action);
    return !type || std::ranges::any_of(
                        steps, [&](const Step& step) { return type_of(step.action) == type; });
  });
}

}  // namespace

std::span<const KnownFailure> known_failures() {
  static const std::vector<KnownFailure> kFailures{
      // Messages without a new fact.
      {"MemberCatchesUpBesideASlowDisk",
       {"nothing new: {s3} of {shop} has caught up with the leader"},
       {{1200s, kSlowDisk, 3}, {1560s, kIsolate, 2}, {2100s, kHealNetwork, 0}},
       "The lag of a member that is cut off joins the incident of the disk, and has its own end."},
      // "Still" about a problem that is new to the reader.
      {"DiskBecomesSlowWhileRequestsFail",
       {"\"still\", but not at the previous message: {s1} of {shop} is slow"},
       {{600s, kFailRequests, 31}, {1080s, kSlowDisk, 2}, {1380s, kFailRequests, 0}},
       kStill},
      {"DiskBecomesSlowAgainDuringAPartition",
       {"\"still\", but not at the previous message: The disk of {s1} of {shop} is slow"},
       {{600s, kSlowDisk, 3}, {1185s, kRepairDisk, 3}, {1425s, kIsolate, 1}, {1485s, kSlowDisk, 3}},
       "The alert of a disk that is fast for only five minutes does not resolve in between."},
      {"MemberIsReplacedAsAnotherOneReturns",
       {"\"still\", but not at the previous message: {s3} of {shop} [is|are] down"},
       {{3000s, kIsolate, 3}, {3540s, kStop, 1}, {3540s, kCorrupt, 2}, {7740s, kHealNetwork, 0}},
       "QuorumAtRisk continues with another member, which a resolved notification names first."},
      // False durations.
      {"CorruptMemberWithALargeDatabaseIsReplaced",
       {"untrue: This problem lasted {10 min}"},
       {{3000s, kFill, 80},
        {3095s, kCorrupt, 2},
        {3695s, kFill, 100},
        {4295s, kRaiseCorrupt, 0},
        {4304s, kRepairData, 0}},
       "The duration is that of the alert of one member, while the problem of the cluster "
       "continues."},
      {"TwoPartitionsWhileAMemberIsDown",
       {"untrue: [The partition lasted|A partition was suspected for] {10 min}"},
       {{0s, kCutLink, 2}, {600s, kStop, 1}, {600s, kHealNetwork, 0}, {760s, kIsolate, 3}},
       "Two partitions count as one, with the time between them."},
      {"MonitorRestartsWhileDataDiffers",
       {"untrue: This problem lasted {10 min}"},
       {{3000s, kCorrupt, 3}, {3360s, kRestart, 0}},
       "After a restart of the monitor, the duration no longer begins when the data began to "
       "differ."},
      {"CorruptAlarmEndsWhileTheDatabaseIsFull",
       {"untrue: It refused them for {10 min}"},
       {{3000s, kCorrupt, 1},
        {3000s, kFill, 100},
        {3000s, kRaiseCorrupt, 0},
        {3060s, kRepairData, 0}},
       "The duration is that of the alarm that ended first."},
      {"MemberStopsAfterASlowDiskAndIsReplaced",
       {"untrue: This problem lasted {10 min}"},
       {{1800s, kSlowDisk, 1}, {2400s, kRepairDisk, 1}, {2492s, kStop, 1}, {3092s, kReplace, 1}},
       "The duration includes the time in which a percentile of five minutes still showed the slow "
       "disk."},
      {"MemberReturnsWithALargeFile",
       {"untrue: [It was low on space|It was nearly full] for {1 h}"},
       {{540s, kFill, 86}, {579s, kStop, 2}, {999s, kFreeSpace, 0}, {999s, kStart, 2}},
       "The message is about the cluster, but has the duration of the member whose alert ended "
       "first."},
  };
  return kFailures;
}

std::vector<Mistake> without_known_failures(std::vector<Mistake> mistakes, const Steps& steps,
                                            std::span<const KnownFailure> known) {
  std::erase_if(mistakes, [&](const Mistake& mistake) {
    return std::ranges::any_of(known, [&](const KnownFailure& failure) {
      return std::ranges::count(failure.kinds, mistake.kind) > 0 && has_faults_of(failure, steps);
    });
  });
  return mistakes;
}

}  // namespace etcdmon::week
