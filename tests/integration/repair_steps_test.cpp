// Each step of a repair, on a real cluster.
#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "etcd/kv.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/run.hpp"
#include "net/endpoint.hpp"
#include "net/resolver.hpp"
#include "repair/steps.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::repair {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

class RepairSteps : public testing::Test {
 protected:
  RepairSteps() {
    etcd::ClusterConnections::Options options;
    for (const auto& url : cluster_.endpoints())
      options.connection.endpoints.push_back(*net::parse_endpoint(url));
    connections_ = std::make_unique<etcd::ClusterConnections>(loop_.get_executor(), resolver_,
                                                              std::move(options), Logger());
  }
  void TearDown() override { call(connections_->close()); }

  template <class T>
  T call(Task<T> task) {
    return kit::run(loop_, std::move(task));
  }

  etcd::ClusterState state() {
    auto state = call(read_state(*connections_, 2s));
    EXPECT_TRUE(state) << state.error().message;
    return state.value_or(etcd::ClusterState());
  }

  /// The error of the step; empty: it succeeded.
  std::string run(Step step) {
    const auto done = call(run_step(*connections_, std::move(step), state()));
    return done ? std::string() : done.error().message;
  }

  MemberId follower() {
    const auto members = state().members;
    return std::ranges::find(members, false, &etcd::MemberState::leader)->id;
  }

  /// 2 MB of old revisions, which a compaction and a defragmentation remove.
  void overwrite_a_key() {
    etcd::Kv kv(connections_->cluster());
    for (int i = 0; i < 20; ++i)
      ASSERT_TRUE(
          call(kv.put({.key = "k", .value = std::string(100'000, 'x')}, connections_->deadline())));
  }

  kit::EtcdCluster cluster_{};
  Loop loop_{1};
  net::Resolver resolver_{loop_.get_executor()};
  std::unique_ptr<etcd::ClusterConnections> connections_;
};

TEST_F(RepairSteps, TakeEffect) {
  overwrite_a_key();
  const auto revision = state().members.front().revision;
  ASSERT_EQ(run({.kind = Step::Kind::kCompact, .revision = revision}), "");
  EXPECT_EQ(run({.kind = Step::Kind::kCompact, .revision = revision}), "") << "after a restart";

  const auto member = follower();
  const auto size = state().find(member)->db_size;
  ASSERT_EQ(run({.kind = Step::Kind::kDefragment, .member = member}), "");
  EXPECT_LT(state().find(member)->db_size, size / 2);

  ASSERT_EQ(run({.kind = Step::Kind::kMoveLeader, .member = member}), "");
  ASSERT_NE(state().leader(), nullptr);
  EXPECT_EQ(state().leader()->id, member);

  cluster_.raise_alarm(1, "NOSPACE");
  ASSERT_TRUE(state().has_alarm(model::AlarmType::kNospace));
  ASSERT_EQ(run({.kind = Step::Kind::kDisarm}), "");
  EXPECT_FALSE(state().has_alarm(model::AlarmType::kNospace));

  const auto learner = cluster_.id(cluster_.add_learner());
  // etcd refuses until the learner has caught up.
  EXPECT_TRUE(kit::eventually(
      [&] { return run({.kind = Step::Kind::kPromote, .member = learner}).empty(); }));
  EXPECT_FALSE(state().find(learner)->learner);
}

TEST_F(RepairSteps, ReportWhyTheyFail) {
  EXPECT_THAT(run({.kind = Step::Kind::kCompact, .revision = 1'000'000}),
              HasSubstr("future revision"));
  EXPECT_THAT(run({.kind = Step::Kind::kDefragment, .member = MemberId{7}}),
              HasSubstr("no longer exists"));
  const auto member = follower();
  auto before = state();
  for (std::size_t i = 0; i < cluster_.size(); ++i)
    if (cluster_.id(i) == member) cluster_.kill(i);
  const auto done = call(run_step(
      *connections_, {.kind = Step::Kind::kDefragment, .member = member}, std::move(before)));
  ASSERT_FALSE(done);
  EXPECT_THAT(done.error().message, HasSubstr("refused"));
}

}  // namespace
}  // namespace etcdmon::repair
