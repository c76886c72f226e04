#include "repair/safety.hpp"

#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "repair/decision.hpp"
#include "repair/testing/clusters.hpp"
#include "repair/testing/plans.hpp"

namespace etcdmon::repair {
namespace {

using testing::HasSubstr;
using What = Decision::What;

TEST(RepairSafety, AsksForAnApprovalOfAJudgementCall) {
  const struct {
    std::function<void(etcd::ClusterState&)> change;
    const char* risk;
  } cases[] = {
      {[](etcd::ClusterState& s) { s = test::fragmented(1); }, "only voter"},
      {[](etcd::ClusterState& s) { s = test::fragmented(2); }, "2 voters loses quorum"},
      {[](etcd::ClusterState& s) { s.members[1].version = "3.5.17"; }, "different versions"},
      {[](etcd::ClusterState& s) {
         s = test::full();
         s.members[1].db_size_quota = 0;
       },
       "the quota of m2 is unknown"},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.risk);
    ClusterFacts facts{.state = test::fragmented()};
    c.change(facts.state);
    Memory memory;
    const auto next = [&] {
      return decide(test::settings(Mode::kAuto), memory, facts, test::now());
    };
    memory.current = next().plan;
    auto& plan = *memory.current;
    EXPECT_EQ(plan.state, Plan::State::kProposed);
    EXPECT_THAT(plan.reason, HasSubstr(c.risk));
    EXPECT_EQ(next().reason, Wait::kApproval);
    EXPECT_EQ(parse_memory(to_json(memory))->current->risks, plan.risks);
    plan.state = Plan::State::kRunning;
    EXPECT_EQ(next().what, What::kStep);
    plan.risks.clear();
    EXPECT_EQ(next().what, What::kWait) << "the approval did not name this risk";
    plan.state = Plan::State::kProposed;
    EXPECT_THAT(next().why, HasSubstr("There is a new risk"));
  }
}

TEST(RepairSafety, AnApprovalDoesNotCarryOverToOtherMembers) {
  for (const auto state : {Plan::State::kProposed, Plan::State::kRunning}) {
    auto plan = test::running(Kind::kRecoverSpace);
    plan.state = state;
    plan.members = {MemberId{7}, MemberId{8}, MemberId{9}};
    const auto decision =
        decide(test::all_repairs(), {.current = plan}, {.state = test::full()}, test::now());
    EXPECT_EQ(decision.what, What::kEnd);
    EXPECT_THAT(decision.why, HasSubstr("no longer in the cluster"));
  }
}

}  // namespace
}  // namespace etcdmon::repair
