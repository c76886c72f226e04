#include <tuple>
#include <vector>

#include <gtest/gtest.h>

#include "collect/scrape/derive.hpp"
#include "model/periods.hpp"
#include "model/service.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::collect {
namespace {

using enum model::Metric;

model::MemberView member(const std::vector<std::pair<model::Metric, double>>& values) {
  model::MemberView view;
  for (const auto& [metric, value] : values) view.values.set(metric, value);
  return view;
}

TEST(Combine, NothingKnownIsNull) {
  const auto metrics = combine({}, std::vector<model::MemberView>(3));
  EXPECT_EQ(metrics.request_rate, std::nullopt);
  EXPECT_EQ(metrics.error_ratio, std::nullopt);
  EXPECT_EQ(metrics.read_latency_p50_ms, std::nullopt);
  EXPECT_EQ(metrics.read_latency_source, "");
  EXPECT_EQ(metrics.db_size, std::nullopt);
  EXPECT_EQ(metrics.totals.get(kKeys), std::nullopt);
}

TEST(Combine, SumsOwnWorkAndTakesTheLargestOfTheRest) {
  model::Observation seen;
  seen.at.wall = WallTime{} + std::chrono::seconds(7);
  const auto metrics = combine(seen, std::vector{member({{kRequestRate, 10},
                                                         {kPutRate, 5},
                                                         {kWatchers, 2},
                                                         {kWalFsyncP99, 0.01},
                                                         {kDbSize, 100},
                                                         {kDbQuota, 900},
                                                         {kUp, 1}}),
                                                 member({{kRequestRate, 30},
                                                         {kPutRate, 6},
                                                         {kWatchers, 3},
                                                         {kWalFsyncP99, 0.5},
                                                         {kDbSize, 300},
                                                         {kDbSizeInUse, 200},
                                                         {kDbGrowthRate, -1},
                                                         {kUp, 0}}),
                                                 member({})});
  EXPECT_EQ(metrics.at, seen.at.wall);
  EXPECT_EQ(metrics.request_rate, 10) << "a member that is down serves no requests now";
  EXPECT_EQ(metrics.totals.get(kRequestRate), 40);
  EXPECT_EQ(metrics.totals.get(kPutRate), 6);
  EXPECT_EQ(metrics.totals.get(kWatchers), 5);
  EXPECT_EQ(metrics.totals.get(kWalFsyncP99), 0.5);
  EXPECT_EQ(metrics.totals.get(kUp), 1);
  // The member with the larger database is down.
  EXPECT_EQ(metrics.db_size, 100U);
  EXPECT_EQ(metrics.db_size_in_use, std::nullopt);
  EXPECT_EQ(metrics.db_quota, 900U);
}

TEST(ApplyReach, MembersThatAreJudgedAliveAreUp) {
  using model::Reach;
  const std::vector<std::pair<Reach, std::optional<double>>> table = {
      {Reach::kUnknown, std::nullopt},
      {Reach::kReachable, 1},
      {Reach::kSuspect, 1},
      {Reach::kUnreachable, 0},
      {Reach::kHung, 0},
      {Reach::kBackendBusy, 1},
      {Reach::kDefragmenting, 1},
      {Reach::kUnstarted, 0},
      {Reach::kNotAuthorised, 1},
      {Reach::kMisAddressed, std::nullopt},
  };
  model::Assessment judged;
  std::vector<model::MemberView> members(table.size());
  for (const auto& [reach, up] : table) model::set_reach(judged.members.emplace_back(), reach);
  model::copy_states(judged, members);
  for (std::size_t i = 0; i < table.size(); ++i)
    EXPECT_EQ(members[i].values.get(kUp), table[i].second) << model::name_of(table[i].first);
}

TEST(ApplyReach, TheStateCodeTellsOutOfReachFromDown) {
  using enum model::State;
  for (const auto& [state, code] :
       std::vector<std::pair<model::State, std::optional<double>>>{{kUnknown, std::nullopt},
                                                                   {kServing, 1},
                                                                   {kSlow, 2},
                                                                   {kOutOfReach, 3},
                                                                   {kStarting, 4},
                                                                   {kFailing, 5},
                                                                   {kDown, 6}}) {
    model::Assessment judged;
    judged.members.emplace_back().state = {.kind = state, .contact = model::Contact::kLost};
    std::vector<model::MemberView> members(1);
    model::copy_states(judged, members);
    EXPECT_EQ(members[0].values.get(kStateCode), code) << model::name_of(state);
    EXPECT_EQ(members[0].values.get(kUp), 0);
  }
}

TEST(Combine, RequestsThatFailHaveNoLatency) {
  using model::Check;
  model::Observation seen;
  for (const auto& [check, reads, writes] :
       std::vector<std::tuple<Check, bool, bool>>{{Check::kQuorumLost, false, false},
                                                  {Check::kNoLeader, false, false},
                                                  {Check::kAlarmNospace, true, false},
                                                  {Check::kVersionSkew, true, true}}) {
    model::Assessment judged;
    model::set_reach(judged.members.emplace_back(), model::Reach::kReachable);
    judged.verdicts.emplace_back().check = check;
    judged.quorum.has_quorum = check != Check::kQuorumLost;
    judged.service = model::service_of(seen, judged);
    std::vector members{
        member({{kServerReadP50, 0.001}, {kProbeReadP50, 0.002}, {kProbeWriteP50, 0.002}})};
    model::copy_states(judged, members);
    const auto metrics = combine(seen, members);
    EXPECT_EQ(metrics.read_latency_p50_ms.has_value(), reads) << model::name_of(check);
    EXPECT_EQ(metrics.write_latency_p50_ms.has_value(), writes) << model::name_of(check);
  }
}

TEST(Combine, ErrorRatiosAreWeightedByRequests) {
  const auto metrics = combine({}, std::vector{member({{kRequestRate, 90}, {kErrorRatio, 0}}),
                                               member({{kRequestRate, 10}, {kErrorRatio, 0.5}}),
                                               member({{kRequestRate, 1000}})});
  EXPECT_DOUBLE_EQ(*metrics.error_ratio, 0.05);
  EXPECT_DOUBLE_EQ(*metrics.totals.get(kErrorRatio), 0.05);
}

TEST(Combine, LatenciesAreThoseOfTheSlowestMember) {
  auto fast = member({{kServerReadP50, 0.001}, {kServerReadP99, 0.002}, {kProbeReadP50, 9}});
  fast.read_latency_source = "etcd_server_request_duration_seconds";
  auto slow = member({{kServerReadP50, 0.0005}, {kServerReadP95, 0.003}, {kServerReadP99, 0.004}});
  slow.read_latency_source = "grpc_server_handling_seconds";
  const auto metrics = combine({}, std::vector{fast, slow});
  EXPECT_EQ(metrics.read_latency_p50_ms, 1);
  EXPECT_EQ(metrics.read_latency_p95_ms, 3);
  EXPECT_EQ(metrics.read_latency_p99_ms, 4);
  EXPECT_EQ(metrics.read_latency_source, "server: grpc_server_handling_seconds");
}

TEST(Combine, ProbesReplaceLatenciesThatMembersDoNotMeasure) {
  const auto metrics =
      combine({}, std::vector{member({{kProbeWriteP50, 0.002}, {kProbeWriteP95, 0.004}}),
                              member({{kProbeWriteP50, 0.001}, {kProbeWriteP95, 0.005}})});
  EXPECT_EQ(metrics.write_latency_p50_ms, 2);
  EXPECT_EQ(metrics.write_latency_p95_ms, 5);
  EXPECT_EQ(metrics.write_latency_p99_ms, std::nullopt);
  EXPECT_EQ(metrics.write_latency_source, "probe");
  EXPECT_EQ(metrics.read_latency_source, "");
}

TEST(Combine, APercentileHasOneValueInAllOutputs) {
  const auto fast = member({{kProbeReadP50, 0.001}, {kProbeReadP95, 0.002}, {kProbeReadP99, 0.06}});
  for (const auto& [other, p99] : std::vector<std::pair<model::MemberView, double>>{
           {member({{kProbeReadP50, 0.001}, {kProbeReadP99, 0.09}}), 0.09},
           {member({{kProbeReadP50, 0.3}}), 0.3},
           {member({{kProbeReadP50, 0.001}, {kProbeReadP95, 0.2}}), 0.2}}) {
    model::ClusterView view;
    view.members = {fast, other};
    view.metrics = combine({}, view.members);
    EXPECT_EQ(view.metrics.read_latency_p99_ms, p99 * 1e3);
    for (const auto period : {model::Period::kNow, model::Period::kLastInterval})
      EXPECT_EQ(model::totals_in(period, view).get(kProbeReadP99), p99);
  }
}

TEST(Combine, AMixedClusterUsesProbes) {
  const auto upgraded = member({{kServerWriteP50, 0.001}, {kProbeWriteP50, 0.002}});
  model::Observation seen;
  seen.members.resize(2);
  for (const auto& [version, source] : std::vector<std::pair<const char*, const char*>>{
           {"3.7.0", "server: "}, {"3.6.14", "probe"}, {"3.10.0", "probe"}}) {
    seen.members[0].status.emplace().version = "3.7.1";
    seen.members[1].status.emplace().version = version;
    EXPECT_EQ(combine(seen, std::vector{upgraded, member({})}).write_latency_source, source)
        << version;
  }
}

}  // namespace
}  // namespace etcdmon::collect
