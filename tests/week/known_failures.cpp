#include "week/known_failures.hpp"

#include <algorithm>
#include <optional>

namespace etcdmon::week {

namespace {

using enum Action;

constexpr std::string_view kStill =
    "A resolved notification adds \"still\" to each remaining problem, also to one that began "
    "after the previous message.";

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
      // Missing messages.
      {"CorruptAlarmAfterADifferentHash",
       {"not sent: the alarm CORRUPT is active"},
       {{600s, kCorrupt, 2}, {1800s, kRaiseCorrupt, 0}},
       "The alarm joins the incident about wrong data, whose impact is already the highest, so "
       "no message says that all writes fail."},
      {"QuorumReturnsWhileAMemberHangs",
       {"no end: all writes fail"},
       {{906s, kCutLink, 2}, {2060s, kHang, 1}, {5549s, kHealNetwork, 0}, {6295s, kStart, 1}},
       "The partition and the missing leader are two incidents. That of the partition, which said "
       "that no writes are accepted, stays open until all members work."},
      {"MemberStopsWhenALinkReturns",
       {"no end: some requests fail"},
       {{1800s, kCutLink, 3}, {2400s, kHealNetwork, 0}, {2400s, kStop, 2}},
       "Without the metrics of a member that is down, the end of the partition is not seen until "
       "that member returns."},
      {"MemberReturnsAfterASlowDisk",
       {"no end: some requests fail"},
       {{0s, kHang, 1}, {1200s, kSlowDisk, 3}, {1800s, kRepairDisk, 3}, {1920s, kStart, 1}},
       "The return of the member is not sent until the alert about the disk of another one ends."},
      // Repeated messages.
      {"MemberStopsAgainDuringLeaderChanges",
       {"nothing new: {s3} of {shop} [is|are] down"},
       {{2400s, kStop, 3},
        {2400s, kElect, 2},
        {2400s, kElect, 1},
        {2454s, kElect, 2},
        {2514s, kElect, 1},
        {2634s, kElect, 2},
        {2634s, kStart, 3},
        {2934s, kStop, 3}},
       "A member that is known to be down is reported again."},
      // False statements about the present.
      {"MemberIsReplacedAfterTwoPartitions",
       {"untrue: Network fault in {shop}: {s2 and s3} do not reach each other",
        "untrue: Repair the network of {s3}: its [links|link] to {s1 and s2} [are|is] cut",
        "untrue: Restart nothing"},
       {{0s, kCutLink, 2},
        {0s, kHang, 2},
        {60s, kStart, 2},
        {709s, kStop, 1},
        {1211s, kHealNetwork, 0},
        {1371s, kIsolate, 3},
        {1562s, kHealNetwork, 0},
        {1567s, kReplace, 1}},
       "A resolved notification repeats the text and the next step of a partition that has ended."},
      {"LinkIsCutWhileTheDatabaseIsFull",
       {"untrue: The cluster still works"},
       {{600s, kFill, 100}, {1200s, kCutLink, 1}},
       "The summary of a partition considers the quorum, but not the alarms that refuse writes."},
      {"LinkIsCutDuringACorruptAlarm",
       {"untrue: The cluster still works"},
       {{600s, kCorrupt, 3}, {660s, kRaiseCorrupt, 0}, {1200s, kCutLink, 1}},
       "The summary of a partition considers the quorum, but not the alarms that refuse writes."},
      {"SlowMemberIsCutOff",
       {"untrue: {s1} of {shop} is fast again"},
       {{725s, kSlowDisk, 2}, {840s, kIsolate, 2}},
       "A member that is cut off writes nothing, and its alert treats the lack of slow writes as a "
       "recovery."},
      {"CorruptAlarmFollowsAFullDatabase",
       {"untrue: The cluster {shop} [works|accepts writes] again"},
       {{293s, kCorrupt, 3},
        {1506s, kFill, 100},
        {1693s, kFreeSpace, 0},
        {1695s, kRaiseCorrupt, 0}},
       "The end of NOSPACE checks the quorum, but not whether another alarm refuses writes."},
      {"MemberReturnsBehindACutLink",
       {"untrue: {s3} of {shop} [is|are] down"},
       {{872s, kStop, 2}, {1143s, kCutLink, 2}, {1240s, kStart, 2}, {1293s, kHang, 1}},
       "A resolved notification shows the last text of an alert that has not ended: \"Resolved: s2 "
       "of shop is down.\""},
      {"MemberHangsBehindACutLink",
       {"untrue: The members of {shop} [reach each other|are in contact] again"},
       {{194s, kCutLink, 2}, {309s, kHang, 2}, {389s, kStart, 2}},
       "After a member returns, the partition is resolved before the metrics can show its cut link "
       "again."},
      // "Still" about a problem that is new to the reader.
      {"QuorumIsLostDuringASilence",
       {"\"still\", but not at the previous message: {s3} of {shop} [is|are] down",
        "\"still\", but not at the previous message: {20} % of the requests to {s1} of {shop} "
        "fail"},
       {{478s, kStop, 2},
        {3621s, kSilence, 48},
        {3997s, kStop, 3},
        {5032s, kStart, 2},
        {5065s, kStart, 3}},
       kStill},
      {"DiskBecomesSlowDuringAPartition",
       {"\"still\", but not at the previous message: The disk of {s1} of {shop} is slow"},
       {{686s, kIsolate, 2}, {2524s, kSlowDisk, 1}, {3330s, kHealNetwork, 0}},
       kStill},
      {"CertificateExpiresDuringAReplacement",
       {"\"still\", but not at the previous message: The TLS certificate of {s1} of {shop} has "
        "expired, so connections fail"},
       {{2400s, kStop, 3},
        {2400s, kExpire, 89},
        {2460s, kRenew, 0},
        {2580s, kExpire, 12},
        {3180s, kRefusePages, 0},
        {3180s, kReplace, 3}},
       kStill},
      {"DiskBecomesSlowWhileRequestsFail",
       {"\"still\", but not at the previous message: {s1} of {shop} is slow"},
       {{600s, kFailRequests, 31}, {1080s, kSlowDisk, 2}, {1380s, kFailRequests, 0}},
       kStill},
      {"ThirdMemberStopsDuringAnOutage",
       {"\"still\", but not at the previous message: {s3} of {shop} [is|are] down"},
       {{1200s, kStop, 3},
        {1800s, kHang, 1},
        {2220s, kStop, 2},
        {2820s, kStart, 1},
        {4620s, kStart, 3}},
       kStill},
      // False durations.
      {"MonitorRestartsAfterAFullDatabase",
       {"untrue: It refused them for {10 min}"},
       {{600s, kFill, 100}, {609s, kFreeSpace, 0}, {644s, kRestart, 0}},
       "After a restart of the monitor, the duration ends at the restart, not with the alarm."},
      {"TwoPartitionsWhileAMemberIsDown",
       {"untrue: [They did not|That was in doubt] for {10 min}"},
       {{0s, kCutLink, 2}, {600s, kStop, 1}, {600s, kHealNetwork, 0}, {760s, kIsolate, 3}},
       "Two partitions count as one, with the time between them."},
      {"LastConnectedMemberHangs",
       {"untrue: It had none for {10 min}"},
       {{600s, kIsolate, 2}, {1800s, kStop, 3}, {2400s, kHang, 1}},
       "The time without a leader ends when a majority stops answering, although there is still no "
       "leader."},
      {"MemberWithALargeDatabaseIsReplaced",
       {"untrue: This problem lasted {10 min}"},
       {{600s, kFill, 85}, {3600s, kStop, 1}, {3600s, kReplace, 1}},
       "The duration is that of the alert of one member, while the problem of the cluster "
       "continues."},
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
      {"MonitorRestartsAfterASlowDisk",
       {"untrue: It was slow for {10 min}"},
       {{0s, kSlowDisk, 2}, {300s, kRepairDisk, 2}, {384s, kRestart, 0}},
       "The duration includes the time in which the restarted monitor had too few measurements."},
      {"SpaceIsFreedBehindACutLink",
       {"untrue: [Space was short|It was nearly full] for {1 h}"},
       {{600s, kFill, 99}, {780s, kCutLink, 3}, {780s, kFreeSpace, 0}},
       "The duration ignores the member that is cut off, whose database stays large."},
      {"MemberRestartsForFourMinutes",
       {"untrue: It kept restarting for {2 min}"},
       {{600s, kStop, 3},
        {610s, kStart, 3},
        {730s, kStop, 3},
        {790s, kStart, 3},
        {850s, kStop, 3},
        {875s, kStart, 3}},
       "The duration includes the quarter of an hour in which the rule still counts the restarts."},
      {"MemberStopsAfterASlowDiskAndIsReplaced",
       {"untrue: This problem lasted {10 min}"},
       {{1800s, kSlowDisk, 1}, {2400s, kRepairDisk, 1}, {2492s, kStop, 1}, {3092s, kReplace, 1}},
       "The duration includes the time in which a percentile of five minutes still showed the slow "
       "disk."},
      {"MemberReturnsWithALargeFile",
       {"untrue: [Space was short|It was nearly full] for {1 h}"},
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
