// Cut links, alone and beside other faults.
#include "week/fault_cases.hpp"

namespace etcdmon::week {
namespace {

using enum Action;

const FaultCase kNetworkCases[] = {
    {"MemberIsIsolated", {{600s, kIsolate, 3}, {1200s, kHealNetwork, 0}}},
    {"FollowersAreCutFromEachOther", {{600s, kCutLink, 2}, {4200s, kHealNetwork, 0}}},
    {"QuorumReturnsWhileAMemberHangs",
     {{906s, kCutLink, 2}, {2060s, kHang, 1}, {5549s, kHealNetwork, 0}, {6295s, kStart, 1}}},
    {"MemberStopsWhenALinkReturns",
     {{1800s, kCutLink, 3}, {2400s, kHealNetwork, 0}, {2400s, kStop, 2}}},
    {"MemberIsReplacedAfterTwoPartitions",
     {{0s, kCutLink, 2},
      {0s, kHang, 2},
      {60s, kStart, 2},
      {709s, kStop, 1},
      {1211s, kHealNetwork, 0},
      {1371s, kIsolate, 3},
      {1562s, kHealNetwork, 0},
      {1567s, kReplace, 1}}},
    {"LinkIsCutWhileTheDatabaseIsFull", {{600s, kFill, 100}, {1200s, kCutLink, 1}}},
    {"LinkIsCutDuringACorruptAlarm",
     {{600s, kCorrupt, 3}, {660s, kRaiseCorrupt, 0}, {1200s, kCutLink, 1}}},
    {"SlowMemberIsCutOff", {{725s, kSlowDisk, 2}, {840s, kIsolate, 2}}},
    {"MemberReturnsBehindACutLink",
     {{872s, kStop, 2}, {1143s, kCutLink, 2}, {1240s, kStart, 2}, {1293s, kHang, 1}}},
    {"DiskBecomesSlowDuringAPartition",
     {{686s, kIsolate, 2}, {2524s, kSlowDisk, 1}, {3330s, kHealNetwork, 0}}},
    {"LastConnectedMemberHangs", {{600s, kIsolate, 2}, {1800s, kStop, 3}, {2400s, kHang, 1}}},
    {"IsolatedMemberStopsDuringAnOutage",
     {{1800s, kStop, 3}, {2400s, kIsolate, 1}, {2434s, kStop, 1}}},
    {"SpaceIsFreedBehindACutLink", {{600s, kFill, 99}, {780s, kCutLink, 3}, {780s, kFreeSpace, 0}}},
};

INSTANTIATE_TEST_SUITE_P(Network, FaultCases, testing::ValuesIn(kNetworkCases),
                         [](const auto& fault) { return fault.param.name; });

}  // namespace
}  // namespace etcdmon::week
