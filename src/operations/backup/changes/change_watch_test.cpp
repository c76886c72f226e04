#include "backup/changes/change_watch.hpp"

#include <gtest/gtest.h>

namespace etcdmon::backup {
namespace {

TEST(ChangeWatch, PrefersAFollowerThatIsUpToDate) {
  using Cluster = etcd::ClusterState;
  // 1 is the leader. 0: none.
  const struct {
    void (*change)(Cluster&);
    std::uint64_t failed;
    std::uint64_t chosen;
    std::vector<MemberId> majority{};
  } table[] = {
      {[](Cluster&) {}, 0, 2},
      {[](Cluster&) {}, 2, 3},
      {[](Cluster& c) { c.members[1].up = false; }, 0, 3},
      {[](Cluster& c) { c.members[1].learner = true; }, 0, 3},
      {[](Cluster& c) { c.members[1].follows = {}; }, 0, 3},
      {[](Cluster& c) { c.members[1].applied_index = 1; }, 3, 1},
      {[](Cluster& c) { c.alarms = {{.member = MemberId{2}, .type = model::AlarmType::kCorrupt}}; },
       0,
       3,
       {MemberId{1}, MemberId{3}}},
      {[](Cluster& c) { c.alarms = {{.member = {}, .type = model::AlarmType::kCorrupt}}; },
       0,
       3,
       {MemberId{1}, MemberId{3}}},
      {[](Cluster& c) { c.alarms = {{.member = {}, .type = model::AlarmType::kCorrupt}}; }, 0, 0},
      {[](Cluster& c) { c.members.resize(1); }, 1, 1},
      {[](Cluster& c) { c.members.clear(); }, 0, 0},
  };
  for (const auto& row : table) {
    Cluster cluster;
    for (std::uint64_t id = 1; id <= 3; ++id) {
      cluster.members.push_back({.id = MemberId{id},
                                 .up = true,
                                 .leader = id == 1,
                                 .follows = MemberId{1},
                                 .applied_index = 90'000});
    }
    row.change(cluster);
    const auto* const member = member_to_watch(cluster, MemberId{row.failed}, row.majority);
    EXPECT_EQ(member == nullptr ? 0 : member->id.value, row.chosen) << &row - table;
  }
}

}  // namespace
}  // namespace etcdmon::backup
