// backup/majority.hpp: which members have the right data while a CORRUPT alarm is active. The alarm
// does not tell: etcd 3.5 raises it with the member ID 0, and a corrupt leader blames its
// followers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "async/task.hpp"
#include "base/ids.hpp"
#include "etcd/cluster_connection.hpp"

namespace etcdmon::backup {

struct DataHash {
  MemberId member{};
  std::int64_t revision = 0;
  std::int64_t compact_revision = 0;
  std::uint32_t hash = 0;
};

/// The members with equal data, if they are more than half of all `voters`. Otherwise empty.
std::vector<MemberId> find_majority(std::span<const DataHash> hashes, std::size_t voters);

/// At the latest revision, which is the same for all intact members: the alarm stops all writes.
/// nullopt: `member` did not answer.
/// Cost to etcd: one HashKV, which scans all keys.
Task<std::optional<DataHash>> read_data_hash(etcd::ClusterConnection& connection, MemberId member);

}  // namespace etcdmon::backup
