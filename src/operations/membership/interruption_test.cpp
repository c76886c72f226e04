// `member add`, `remove` and `replace` are interrupted at every point, and started again with the
// same arguments.
#include <functional>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "membership/join_settings.hpp"
#include "membership/plan.hpp"
#include "membership/testing/fake_cluster.hpp"

namespace etcdmon::membership {
namespace {

using test::FakeCluster;
using test::peer_url;
using Kind = ChangeRequest::Kind;

struct Operation {
  const char* name;
  ChangeRequest request;
  bool m2_is_down;
  std::size_t voters;  ///< at the end
};

const Operation kOperations[] = {
    {"Add", {Kind::kAdd, "m4", {.peer_urls = {peer_url(4)}}}, false, 4},
    {"RemoveTheLeader", {Kind::kRemove, "m2", {}}, false, 2},
    {"RemoveOneThatIsDown", {Kind::kRemove, "m2", {}}, true, 2},
    {"ReplaceOneThatIsDown", {Kind::kReplace, "m2", {}}, true, 3},
    {"ReplaceOneThatIsDownElsewhere",
     {Kind::kReplace, "m2", {.name = "m4", .peer_urls = {peer_url(4)}}},
     true,
     3},
    {"ReplaceTheLeader",
     {Kind::kReplace, "m2", {.name = "m4", .peer_urls = {peer_url(4)}}},
     false,
     3}};

/// Runs the command again and again, and ends it when it has begun `steps_of_run` steps.
class CommandRuns {
 public:
  CommandRuns(const Operation& operation, std::size_t steps_of_run)
      : operation_(operation), steps_of_run_(steps_of_run), cluster_(3, 2) {
    if (operation.m2_is_down) cluster_.set_up("m2", false);
  }

  /// Called before each step; true: the reply of etcd is lost, or the request.
  std::function<void(FakeCluster&, std::size_t step)> disturb = [](FakeCluster&, std::size_t) {};

  /// Returns why it stopped; empty: the goal is reached.
  std::string run() {
    for (int run = 0; run < 20; ++run) {
      auto goal = find_goal(request_, cluster_.state());
      if (!goal) return end_of(goal.error().message);
      for (std::size_t begun = 0; begun < steps_of_run_; ++begun) {
        const auto next = next_step(*goal, cluster_.state());
        if (!next) return next.error().message;
        if (!*next) return {};
        take(**next, *goal);
      }
    }
    return "it does not end";
  }

  const FakeCluster& cluster() const { return cluster_; }
  std::size_t steps() const { return steps_; }
  const std::vector<std::vector<JoinSetting>>& printed() const { return printed_; }

 private:
  // After the removal, the message at that step names the command to continue with.
  std::string end_of(const std::string& error) {
    // The reply to the last step was lost.
    if (error.find("there is nothing left to do") != std::string::npos) return {};
    const bool has_left = cluster_.member("m2") == nullptr;
    if (operation_.request.kind == Kind::kRemove && has_left) return {};
    if (operation_.request.kind != Kind::kReplace || !has_left || continues_as_add_) return error;
    continues_as_add_ = true;
    request_ = {Kind::kAdd, joining_.name, joining_};
    return run();
  }

  void take(const Step& step, const Goal& goal) {
    if (step.kind == Step::Kind::kRemove && goal.joining) joining_ = *goal.joining;
    if (step.kind == Step::Kind::kStart)
      printed_.push_back(join_settings(*goal.joining, cluster_.state(), "/data"));
    disturb(cluster_, steps_++);
    cluster_.take(step, goal);
    const auto& now = cluster_.state();
    EXPECT_GE(now.voters_up(), etcd::quorum_of(now.voters())) << "after \"" << step.text << "\"";
  }

  const Operation& operation_;
  ChangeRequest request_ = operation_.request;
  std::size_t steps_of_run_;
  FakeCluster cluster_;
  NewMember joining_{};
  bool continues_as_add_ = false;
  std::size_t steps_ = 0;
  std::vector<std::vector<JoinSetting>> printed_{};
};

TEST(InterruptedChange, EndsAsWithoutTheInterruption) {
  for (const auto& operation : kOperations) {
    CommandRuns undisturbed(operation, 100);
    ASSERT_EQ(undisturbed.run(), "") << operation.name;
    EXPECT_EQ(undisturbed.cluster().state().voters_up(), operation.voters) << operation.name;
    for (std::size_t steps_of_run = 1; steps_of_run <= undisturbed.steps(); ++steps_of_run) {
      SCOPED_TRACE(testing::Message() << operation.name << ", ended after " << steps_of_run);
      CommandRuns interrupted(operation, steps_of_run);
      EXPECT_EQ(interrupted.run(), "");
      const auto& state = interrupted.cluster().state();
      EXPECT_EQ(state.voters(), operation.voters);
      EXPECT_EQ(state.voters_up(), operation.voters);
      EXPECT_EQ(interrupted.steps(), undisturbed.steps());
      for (const auto& settings : interrupted.printed())
        EXPECT_EQ(settings, undisturbed.printed().front()) << "the flags of the first run";
    }
  }
}

// A member fails before a step, and another one answers again later.
TEST(InterruptedChange, NeverLosesTheQuorumIfAnotherMemberFails) {
  std::size_t stops = 0;
  for (const auto& operation : kOperations) {
    for (const auto* const failing : {"m1", "m2", "m3"}) {
      for (std::size_t at = 0; at < 5; ++at) {
        SCOPED_TRACE(testing::Message()
                     << operation.name << ", " << failing << " fails before step " << at);
        FakeCluster* last = nullptr;
        CommandRuns command(operation, 1);
        command.disturb = [&](FakeCluster& cluster, std::size_t step) {
          last = &cluster;
          const auto& state = cluster.state();
          const bool may_fail = state.voters_up() - 1 >= etcd::quorum_of(state.voters());
          if (step == at && may_fail) cluster.set_up(failing, false);
        };
        const auto why = command.run();
        if (!why.empty()) ++stops;
        ASSERT_NE(last, nullptr);
        EXPECT_GE(last->state().voters(), 2U);
      }
    }
  }
  EXPECT_GT(stops, 5U) << "nothing was disturbed, which proves nothing";
}

// Another operator acts, or a member fails, while the plan waits for its confirmation.
TEST(ConfirmedPlan, IsCarriedOutOnlyWhileItIsTrue) {
  const auto remove_m3 = [](FakeCluster& cluster) {
    EXPECT_TRUE(cluster.take({Step::Kind::kRemove, cluster.member("m3")->id}, {}));
  };
  const struct {
    const char* name;
    std::function<void(FakeCluster&)> meanwhile;
    std::string refusal;  // empty: none
  } table[] = {
      {"nothing", [](FakeCluster&) {}, ""},
      {"another leader",
       [](FakeCluster& cluster) {
         cluster.take({Step::Kind::kMoveLeader, cluster.member("m1")->id}, {});
       },
       ""},
      {"a removal", remove_m3, "another client has added or removed a voter"},
      {"a failure", [](FakeCluster& cluster) { cluster.set_up("m3", false); }, "has changed"}};
  for (const auto& operation : kOperations) {
    for (const auto& [name, meanwhile, refusal] : table) {
      SCOPED_TRACE(testing::Message() << operation.name << " after " << name);
      if (operation.m2_is_down && name == std::string_view("a removal")) continue;  // etcd refuses
      FakeCluster cluster(3, 2);
      if (operation.m2_is_down) cluster.set_up("m2", false);
      const auto goal = find_goal(operation.request, cluster.state());
      ASSERT_TRUE(goal);
      const auto plan = make_plan(*goal, cluster.state());
      meanwhile(cluster);
      const auto valid = check_plan(plan, *goal, cluster.state());
      EXPECT_EQ(valid.has_value(), refusal.empty());
      EXPECT_THAT(valid ? "" : valid.error().message, testing::HasSubstr(refusal));
    }
  }
}

TEST(ConfirmedPlan, StaysTrueWhenTheNewMemberStartsOrMissesAnAnswer) {
  FakeCluster cluster(3, 2);
  const auto goal = find_goal({Kind::kAdd, "m4", {.peer_urls = {peer_url(4)}}}, cluster.state());
  ASSERT_TRUE(goal);
  const auto take_step = [&] {
    return cluster.take(next_step(*goal, cluster.state()).value().value(), *goal);
  };
  ASSERT_TRUE(take_step());
  const auto plan = make_plan(*goal, cluster.state());
  ASSERT_EQ(plan.steps.front().step.kind, Step::Kind::kStart);
  ASSERT_TRUE(take_step());
  EXPECT_TRUE(check_plan(plan, *goal, cluster.state()));
  const auto rest = make_plan(*goal, cluster.state());
  cluster.set_up("m4", false);
  EXPECT_TRUE(check_plan(rest, *goal, cluster.state()));
}

TEST(InterruptedChange, EndsIfAnotherVoterIsRemovedBetweenItsSteps) {
  FakeCluster cluster(3, 2);
  const auto goal = find_goal({Kind::kRemove, "m2", {}}, cluster.state());
  ASSERT_TRUE(goal);
  ASSERT_TRUE(cluster.take(next_step(*goal, cluster.state()).value().value(), *goal));
  ASSERT_TRUE(cluster.take({Step::Kind::kRemove, cluster.member("m3")->id}, {}));
  const auto next = next_step(*goal, cluster.state());
  ASSERT_FALSE(next);
  EXPECT_EQ(next.error().code, ErrorCode::kAborted);
}

}  // namespace
}  // namespace etcdmon::membership
