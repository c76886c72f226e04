#include "notify/heartbeat/cluster_status.hpp"

#include <ostream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "model/testing/states.hpp"

namespace etcdmon::notify {
namespace {

using namespace std::chrono_literals;
using model::Check;
using model::Reach;
using State = ClusterStatus::State;

constexpr SteadyTime kStart{1'000s};

std::shared_ptr<model::ClusterView> view_of(std::vector<Cause> causes,
                                            std::optional<Check> check = std::nullopt) {
  auto view = std::make_shared<model::ClusterView>();
  view->version = 1;
  view->observation.pulse_rounds = 1;
  for (const auto cause : causes) {
    model::MemberAssessment member;
    member.cause = cause;
    model::set_reach(member, cause == Cause::kNone ? Reach::kReachable : Reach::kUnreachable);
    view->assessment.members.push_back(member);
  }
  view->assessment.healthy = std::ranges::all_of(causes, [](Cause c) { return c == Cause::kNone; });
  if (check) view->assessment.verdicts.push_back({.check = *check, .summary = "summary"});
  return view;
}

struct Case {
  const char* name;
  std::vector<Cause> causes;
  std::optional<Check> check;
  bool other_cluster_answers;
  const char* at_fault;
  const char* why;
  friend std::ostream& operator<<(std::ostream& os, const Case& c) { return os << c.name; }
};

class WithoutAnswers : public testing::TestWithParam<Case> {};

TEST_P(WithoutAnswers, OneSideIsAtFault) {
  const auto& row = GetParam();
  std::vector<std::string> names = {"prod"};
  std::vector<model::ClusterViewPtr> views = {view_of(row.causes, row.check)};
  if (row.other_cluster_answers) {
    names.emplace_back("test");
    views.push_back(view_of({Cause::kNone}));
  }
  ClusterStatusTracker tracker;
  const auto statuses = tracker.update(names, views, 1s, kStart);
  EXPECT_EQ(statuses[0].state, State::kUnknown);
  EXPECT_EQ(statuses[0].at_fault, row.at_fault);
  EXPECT_THAT(statuses[0].why, testing::HasSubstr(row.why));
  EXPECT_EQ(all_unknown(statuses), !row.other_cluster_answers);
}

INSTANTIATE_TEST_SUITE_P(
    Table, WithoutAnswers,
    testing::Values(
        Case{"AllRefuse",
             {Cause::kRefused, Cause::kRefused},
             {},
             false,
             "cluster",
             "reject connections"},
        Case{"OneRefuses",
             {Cause::kTimeout, Cause::kRefused},
             {},
             false,
             "cluster",
             "reject connections"},
        Case{"AllSilent",
             {Cause::kTimeout, Cause::kTimeout},
             {},
             false,
             "monitor",
             "responding or refusing connections"},
        Case{"AllSilentAtOnce",
             {Cause::kTimeout},
             Check::kMonitorIsolated,
             false,
             "monitor",
             "summary"},
        Case{"SilentButOthersAnswer",
             {Cause::kTimeout},
             Check::kMonitorIsolated,
             true,
             "cluster",
             "other clusters are"},
        Case{"NoNames", {Cause::kDns, Cause::kDns}, {}, false, "monitor", "resolved"},
        Case{"NoWay", {Cause::kUnreachable}, {}, false, "monitor", "no route"},
        Case{"NoDescriptors", {Cause::kLocal}, {}, false, "monitor", "cannot open"},
        Case{"Stalled", {Cause::kRefused}, Check::kMonitorStalled, true, "monitor", "summary"}),
    testing::PrintToStringParamName());

TEST(ClusterStatusTracker, AClusterIsWatchedWhileChecksComplete) {
  ClusterStatusTracker tracker;
  const auto view = view_of({Cause::kNone});
  const auto state = [&](Duration after) {
    return tracker.update({"prod"}, {view}, 10s, kStart + after)[0].state;
  };
  EXPECT_EQ(state(0s), State::kHealthy);
  EXPECT_EQ(state(30s), State::kHealthy);
  EXPECT_EQ(state(31s), State::kUnwatched);
  ++view->observation.pulse_rounds;
  EXPECT_EQ(state(32s), State::kHealthy);
  EXPECT_EQ(state(63s), State::kUnwatched);
  view->observation.last_health_check = kStart + 63s;
  EXPECT_EQ(state(64s), State::kHealthy);
}

TEST(ClusterStatusTracker, AnUnhealthyClusterIsNotUnknown) {
  ClusterStatusTracker tracker;
  const auto statuses = tracker.update(
      {"prod"}, {view_of({Cause::kNone, Cause::kRefused}, Check::kMemberUnreachable)}, 1s, kStart);
  EXPECT_EQ(statuses[0].state, State::kUnhealthy);
  EXPECT_EQ(statuses[0].why, "summary");
  EXPECT_EQ(statuses[0].at_fault, "");
}

TEST(ClusterStatusTracker, WithoutAViewTheClusterIsUnwatchedAfterAWhile) {
  ClusterStatusTracker tracker;
  EXPECT_EQ(tracker.update({"prod"}, {nullptr}, 1s, kStart)[0].state, State::kUnknown);
  EXPECT_EQ(tracker.update({"prod"}, {nullptr}, 1s, kStart + 16s)[0].state, State::kUnwatched);
}

}  // namespace
}  // namespace etcdmon::notify
