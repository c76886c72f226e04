#include "repair/slow_leader.hpp"

#include <memory>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "repair/testing/plans.hpp"

namespace etcdmon::repair {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using namespace std::chrono_literals;

constexpr Duration kWindow = 10min;

// A minute in which 90 % of the syncs of m1, m2, … took these milliseconds; 0: there were none.
struct Minute {
  std::uint64_t leader = 1;
  std::vector<double> syncs{};
};

model::ClusterView view_of(const Minute& minute) {
  model::ClusterView view{.version = 1};
  if (minute.leader != 0) view.assessment.leader.leader = MemberId{minute.leader};
  std::uint64_t id = 0;
  for (const auto ms : minute.syncs) {
    view.assessment.members.push_back({.id = MemberId{++id}, .voter = true});
    // All of them are in one narrow bucket.
    const model::Durations durations{
        {model::Timed::kWalFsync, static_cast<float>(ms * 0.999e-3), 0},
        {model::Timed::kWalFsync, static_cast<float>(ms * 1e-3), ms > 0 ? 60U : 0U}};
    view.members.push_back({.durations = std::make_shared<const model::Durations>(durations)});
  }
  return view;
}

std::vector<FasterMember> after(const std::vector<Minute>& minutes) {
  SlowLeaderWatch watch;
  SteadyTime now{24h};
  for (const auto& minute : minutes) {
    for (int i = 0; i < 12; ++i, now += 5s) watch.add(view_of(minute), kWindow, now);
  }
  return watch.faster_members();
}

std::vector<Minute> operator+(std::vector<Minute> all, const std::vector<Minute>& more) {
  all.insert(all.end(), more.begin(), more.end());
  return all;
}

std::vector<Minute> minutes(std::size_t count, const Minute& minute) {
  return std::vector(count, minute);
}

TEST(SlowLeader, IsFoundByAShareOfTheLastMinutes) {
  const Minute slow{.syncs = {480, 12, 15}};
  const Minute well{.syncs = {8, 12, 15}};
  const struct {
    const char* name;
    std::vector<Minute> minutes;
    std::vector<std::uint64_t> members;  ///< those that may take over
  } cases[] = {
      {"AllIsWell", minutes(10, well), {}},
      {"SlowAllTheTime", minutes(11, slow), {2, 3}},
      {"SlowFor8Of10Minutes", minutes(5, slow) + minutes(2, well) + minutes(3, slow), {2, 3}},
      {"SlowFor6Of10Minutes", minutes(4, well) + minutes(6, slow), {}},
      {"TheMonitorHasJustStarted", minutes(6, slow), {}},
      {"AllDisksAreSlow", minutes(11, {.syncs = {480, 300, 250}}), {}},
      {"TheOthersAreBusyToo", minutes(11, {.syncs = {1'900, 128, 250}}), {2, 3}},
      {"ASlowFollower", minutes(11, {.syncs = {8, 480, 15}}), {}},
      {"AFollowerThatWasSlowOnce", minutes(1, {.syncs = {8, 480, 15}}) + minutes(9, slow), {3}},
      {"AFollowerWithoutValues", minutes(11, {.syncs = {480, 0, 15}}), {3}},
      {"NoWrites", minutes(11, {.syncs = {0, 0, 0}}), {}},
      {"AFastDiskThatIsOnlySlowerThanTheOthers", minutes(11, {.syncs = {20, 1, 1}}), {}},
      {"ANewLeader", minutes(8, slow) + minutes(2, {.leader = 2, .syncs = {480, 12, 15}}), {}},
      {"NoLeader", minutes(9, slow) + minutes(1, {.leader = 0, .syncs = {480, 12, 15}}), {}},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.name);
    std::vector<std::uint64_t> members;
    for (const auto& member : after(c.minutes))
      if (member.percent >= 70) members.push_back(member.id.value);
    EXPECT_EQ(members, c.members);
  }
}

TEST(SlowLeader, HasTheMeasuredTimes) {
  const auto faster = after(minutes(11, {.syncs = {480, 12}}));
  ASSERT_EQ(faster.size(), 1U);
  EXPECT_NEAR(faster[0].leader_sync, 0.48, 0.01);
  EXPECT_NEAR(faster[0].sync, 0.012, 0.001);
}

TEST(SlowLeader, TimeWithoutTheMonitorDoesNotCount) {
  const auto slow = view_of({.syncs = {480, 12, 15}});
  SlowLeaderWatch watch;
  for (const auto at : {0min, 4min, 8min, 10min}) watch.add(slow, kWindow, SteadyTime{24h} + at);
  for (const auto& member : watch.faster_members()) EXPECT_LT(member.percent, 10U);
}

TEST(SlowLeader, LeadershipDoesNotReturnWithinADay) {
  const auto left = [](const Memory& memory) {
    std::vector<FasterMember> members{{.id = MemberId{2}}};
    exclude_former_leaders(members, memory, test::now());
    return members.size();
  };
  auto moved = test::past(Kind::kMoveLeader, Plan::State::kDone, 23h);
  moved.requested = false;
  moved.members = {MemberId{2}};
  EXPECT_EQ(left({}), 1U);
  EXPECT_EQ(left({.ended = {moved}}), 0U);
  auto requested = moved;
  requested.requested = true;
  EXPECT_EQ(left({.ended = {requested}}), 1U) << "it was restarted since, not slow";
  moved.ended = test::now() - 25h;
  EXPECT_EQ(left({.ended = {moved}}), 1U);
}

}  // namespace
}  // namespace etcdmon::repair
