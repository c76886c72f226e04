// repair/testing/clusters.hpp: constructed clusters for the tests of repairs.
#pragma once

#include <chrono>
#include <string>

#include "etcd/cluster_state.hpp"
#include "repair/settings.hpp"

namespace etcdmon::repair::test {

using namespace std::chrono_literals;

inline constexpr std::int64_t kMiB = 1 << 20;

/// A Monday, 03:00 UTC.
inline WallTime now() {
  return WallTime(std::chrono::sys_days(2026y / 3 / 2)) + 3h;
}

/// Healthy members m1, m2, …, with 60 % free space; m1 leads.
inline etcd::ClusterState fragmented(std::uint64_t members = 3) {
  etcd::ClusterState state;
  for (std::uint64_t id = 1; id <= members; ++id) {
    state.members.push_back({.id = MemberId{id},
                             .name = "m" + std::to_string(id),
                             .up = true,
                             .leader = id == 1,
                             .follows = MemberId{1},
                             .applied_index = 100'000,
                             .revision = 500,
                             .version = "3.5.16",
                             .db_size = 1'000 * kMiB,
                             .db_size_in_use = 400 * kMiB,
                             .db_size_quota = 2'048 * kMiB});
  }
  return state;
}

/// The same with a database at its quota.
inline etcd::ClusterState full(std::uint64_t members = 3) {
  auto state = fragmented(members);
  for (auto& member : state.members) member.db_size = member.db_size_quota;
  state.alarms = {{MemberId{2}, model::AlarmType::kNospace}};
  return state;
}

inline RemediationSettings settings(Mode mode) {
  RemediationSettings out;
  out.mode = mode;
  return out;
}

}  // namespace etcdmon::repair::test
