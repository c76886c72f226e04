#include "bench/cluster/preflight.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::bench {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

constexpr std::uint64_t kMiB = 1U << 20U;

// A healthy cluster of three members with little traffic, which uses a tenth of its quota.
model::ClusterView idle_cluster() {
  model::ClusterView view;
  view.cluster = "prod";
  view.assessment.healthy = true;
  view.assessment.quorum = {.voters = 3, .quorum_size = 2, .available = 3, .has_quorum = true};
  view.metrics.request_rate = 20;
  view.metrics.db_size = 200 * kMiB;
  view.metrics.db_quota = 2'048 * kMiB;
  return view;
}

RunSpec small_run() {
  return spec_of(Options{}, "write", 10'000);
}

TEST(Preflight, AcceptsAnIdleHealthyCluster) {
  const auto result = check_cluster(idle_cluster(), {}, small_run());
  EXPECT_THAT(result.objections, IsEmpty());
  EXPECT_THAT(result.unknowns, IsEmpty());
}

TEST(Preflight, ObjectionsAndWhetherTheyCanBeForced) {
  const struct {
    const char* about;
    void (*change)(model::ClusterView&, SafetyOptions&, RunSpec&);
    const char* text;
    bool can_be_forced;
  } cases[] = {
      {"no quorum", [](auto& view, auto&, auto&) { view.assessment.quorum.has_quorum = false; },
       "no quorum", false},
      {"no member is responding",
       [](auto& view, auto&, auto&) { view.assessment.quorum.available = 0; },
       "no member is responding", false},
      {"too few members respond, and has_quorum is not known yet",
       [](auto& view, auto&, auto&) {
         view.assessment.quorum.available = 1;
         view.assessment.quorum.has_quorum.reset();
       },
       "no quorum", false},
      {"health not known", [](auto& view, auto&, auto&) { view.assessment.healthy.reset(); },
       "could not be determined", true},
      {"a member is unreachable",
       [](auto& view, auto&, auto&) {
         view.assessment.healthy = false;
         view.assessment.verdicts.push_back({.check = model::Check::kMemberUnreachable,
                                             .severity = model::Severity::kWarning,
                                             .subject = "m3",
                                             .summary = "m3 is unreachable"});
       },
       "MemberUnreachable: m3 is unreachable", true},
      {"near the quota", [](auto& view, auto&, auto&) { view.metrics.db_size = 1'900 * kMiB; },
       "of its quota of 2.1 GB", true},
      {"near the quota after the run", [](auto&, auto&, auto& spec) { spec.ops = 10'000'000; },
       "the run would write about", true},
      {"near the quota after an hour of load",
       [](auto&, auto&, auto& spec) {
         spec.ops = 0;
         spec.load.rate = 2'000;
         spec.duration = std::chrono::hours(1);
       },
       "the run would write about", true},
      {"near the quota after a search, which ignores --ops",
       [](auto& view, auto&, auto& spec) {
         view.metrics.db_size = 1'400 * kMiB;
         spec.search.emplace();
       },
       "the run would write about", true},
      {"near the default quota, which is all that is known",
       [](auto& view, auto&, auto&) {
         view.metrics.db_quota.reset();
         view.metrics.db_size = 1'900 * kMiB;
       },
       "of its quota of 2.1 GB", true},
      {"more than a little, without a quota",
       [](auto& view, auto&, auto& spec) {
         view.metrics.db_quota.reset();
         view.metrics.db_size = 1 * kMiB;
         spec.ops = 200'000;
       },
       "may add only 17 MB while the quota is unknown", true},
      {"near the smaller quota of one member",
       [](auto& view, auto&, auto&) {
         view.members.emplace_back().values.set(model::Metric::kDbQuota, 220.0 * kMiB);
       },
       "the database uses", true},
      {"busy", [](auto& view, auto&, auto&) { view.metrics.request_rate = 501; },
       "is serving 501 other requests per second", true},
      {"above a lower limit of traffic", [](auto&, auto& safety, auto&) { safety.busy_above = 10; },
       "requests per second", true},
  };
  for (const auto& each : cases) {
    auto view = idle_cluster();
    SafetyOptions safety;
    auto spec = small_run();
    each.change(view, safety, spec);
    const auto result = check_cluster(view, safety, spec);
    ASSERT_EQ(result.objections.size(), 1U) << each.about;
    EXPECT_THAT(result.objections[0].text, HasSubstr(each.text)) << each.about;
    EXPECT_EQ(result.objections[0].can_be_forced, each.can_be_forced) << each.about;
  }
}

TEST(Preflight, ExpectsNoMoreWritesThanOperations) {
  auto spec = small_run();
  spec.ops = 5;
  spec.values.min = spec.values.max = 2 * kMiB;
  EXPECT_THAT(check_cluster(idle_cluster(), {}, spec).objections, IsEmpty());
  spec.workload = "read";  // writes all keys before
  EXPECT_EQ(check_cluster(idle_cluster(), {}, spec).objections.size(), 1U);
}

TEST(Preflight, ARunStopsAtFourFifthsOfTheQuota) {
  EXPECT_EQ(db_size_limit(1'000), 800U);
  EXPECT_EQ(db_size_limit(1'000, 800), 800U);
  EXPECT_EQ(db_size_limit(1'000, 801), 950U) << "only --force starts such a run";
}

TEST(Preflight, WithoutAQuotaARunAddsLittle) {
  EXPECT_EQ(db_size_limit(std::nullopt, 1 * kMiB), 17 * kMiB);
  EXPECT_EQ(db_size_limit(std::nullopt, 4'000 * kMiB), 4'200 * kMiB);
  auto view = idle_cluster();
  view.metrics.db_quota.reset();
  EXPECT_EQ(quota_of(view, {.force = true}), std::nullopt);
  EXPECT_EQ(quota_of(view, {.test_cluster = true}), 2'048 * kMiB);
  view.metrics.db_size = 4'000 * kMiB;
  EXPECT_THAT(check_cluster(view, {}, small_run()).objections, IsEmpty());
}

TEST(Preflight, ATestClusterMayBeBusy) {
  auto view = idle_cluster();
  view.metrics.request_rate = 50'000;
  EXPECT_THAT(check_cluster(view, {.test_cluster = true}, small_run()).objections, IsEmpty());
}

TEST(Preflight, WarnsWithoutMetricsAndKeepsTheOtherGuards) {
  auto view = idle_cluster();
  view.members.emplace_back();
  view.metrics.request_rate.reset();
  view.metrics.db_quota.reset();
  const auto result = check_cluster(view, {}, small_run());
  EXPECT_THAT(result.objections, IsEmpty());
  EXPECT_THAT(result.unknowns,
              testing::ElementsAre(testing::StartsWith("the quota is unknown"),
                                   testing::HasSubstr("other traffic is unknown")));
  view.assessment.healthy = false;
  EXPECT_EQ(check_cluster(view, {}, small_run()).objections.size(), 1U);
}

TEST(Preflight, WarnsIfReadableMetricsGiveNoRate) {
  auto view = idle_cluster();
  view.metrics.request_rate.reset();
  view.members.emplace_back().scrapes = 1;
  const auto result = check_cluster(view, {}, small_run());
  EXPECT_THAT(result.objections, IsEmpty());
  EXPECT_EQ(result.unknowns.size(), 1U);
}

}  // namespace
}  // namespace etcdmon::bench
