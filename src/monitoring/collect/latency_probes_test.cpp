#include "collect/latency_probes.hpp"

#include <functional>

#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using model::MemberFacts;

constexpr std::uint64_t kGiB = 1U << 30U;

struct ProbeCase {
  const char* name;
  std::function<void(MemberFacts&)> adjust;  // one of three healthy members of etcd 3.5.16
  const char* against_empty;
  const char* against_put;
};

const ProbeCase kProbeCases[] = {
    {"Healthy", [](MemberFacts&) {}, "", ""},
    {"Nospace", [](MemberFacts& b) { b.status->errors = {"memberID:2 alarm:NOSPACE "}; }, "",
     "the NOSPACE alarm is active"},
    {"Corrupt", [](MemberFacts& b) { b.status->errors = {"memberID:2 alarm:CORRUPT "}; },
     "the CORRUPT alarm is active", "the CORRUPT alarm is active"},
    {"SlowToApply", [](MemberFacts& b) { b.status->raft_index = 7'000; },
     "b has 2000 raft entries to apply", "b has 2000 raft entries to apply"},
    {"FullByDefault", [](MemberFacts& b) { b.status->db_size = 2 * kGiB - 100'000'000; }, "",
     "the database of b uses 95 % of its quota"},
    {"FullByItsMetrics",
     [](MemberFacts& b) {
       b.status->db_size = 3 * kGiB;
       b.metrics.emplace().quota = 3 * kGiB;
     },
     "", "the database of b uses 100 % of its quota"},
    {"FullByItsStatus",
     [](MemberFacts& b) {
       b.status->db_size = 7 * kGiB;
       b.status->db_size_quota = 7 * kGiB;
     },
     "", "the database of b uses 100 % of its quota"},
    {"FullAndChecksEveryTransaction",
     [](MemberFacts& b) {
       b.status->db_size = 2 * kGiB;
       b.status->version = "3.5.6";
     },
     "the database of b uses 100 % of its quota", "the database of b uses 100 % of its quota"},
    {"LargeWithinItsQuota",
     [](MemberFacts& b) {
       b.status->db_size = 7 * kGiB;
       b.metrics.emplace().quota = 8 * kGiB;
     },
     "", ""},
    {"LargeWithoutQuota",
     [](MemberFacts& b) {
       b.status->db_size = 7 * kGiB;
       b.metrics.emplace();
     },
     "", ""},
    {"OldAnswerOfADeadMember",
     [](MemberFacts& b) {
       b.missed = 3;
       b.status->errors = {"memberID:2 alarm:NOSPACE ", "memberID:2 alarm:CORRUPT "};
       b.status->raft_index = 9'000;
     },
     "", ""},
    {"AnotherClusterAtAnEndpoint",
     [](MemberFacts& b) {
       b.entry = {};
       b.scrape.reset();
       b.status->errors = {"memberID:2 alarm:CORRUPT "};
     },
     "", ""},
    {"BeforeTheFirstScrape", [](MemberFacts& b) { b.scrape.reset(); }, "",
     "the quota of b is not known yet"},
    {"NoStatus", [](MemberFacts& b) { b.status.reset(); }, "", ""},
};

class LatencyProbe : public testing::TestWithParam<ProbeCase> {};

TEST_P(LatencyProbe, IsNotSentWhereItCouldDoHarm) {
  std::vector<MemberFacts> members(3);
  std::vector<const MemberFacts*> cluster;
  for (std::size_t i = 0; i < 3; ++i) {
    members[i].entry = {.id = MemberId{i + 1}, .name = std::string(1, static_cast<char>('a' + i))};
    auto& status = members[i].status.emplace();
    status.version = "3.5.16";
    status.raft_index = status.raft_applied_index = 5'000;
    status.db_size = 20'480;
    members[i].scrape.emplace();
    cluster.push_back(&members[i]);
  }
  GetParam().adjust(members[1]);
  EXPECT_EQ(reason_against(WriteProbe::kEmpty, cluster), GetParam().against_empty);
  EXPECT_EQ(reason_against(WriteProbe::kPut, cluster), GetParam().against_put);
}

INSTANTIATE_TEST_SUITE_P(Members, LatencyProbe, testing::ValuesIn(kProbeCases),
                         [](const auto& param_info) { return param_info.param.name; });

TEST(LatencyProbeInterval, LeavesTimeToCompareMembersBetweenTwoWrites) {
  const auto interval = [](std::chrono::milliseconds pulse) {
    return latency_probe_interval({.pulse_interval = pulse, .health_check_interval = 30s});
  };
  EXPECT_EQ(interval(1s), 6s);
  EXPECT_EQ(interval(100ms), 6s);
  EXPECT_EQ(interval(5s), 20s);
  EXPECT_EQ(interval(0s), 120s) << "without pulses, health checks call Status";
}

TEST(NowWindows, HoldSixScrapesAndThreeProbes) {
  EXPECT_EQ(now_windows_of({.metrics_interval = 1s}).probes, 1min);
  EXPECT_EQ(now_windows_of({.metrics_interval = 30s}).probes, 3min);
  EXPECT_EQ(now_windows_of({.pulse_interval = 0s}).probes, 6min);
}

}  // namespace
}  // namespace etcdmon::collect
