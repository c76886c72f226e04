// backup/majority.hpp: which members have the right data. A CORRUPT alarm does not tell: it may
// come late or never, etcd 3.5 raises it with the member ID 0, and a corrupt leader blames its
// followers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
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

/// `revision` 0: the latest, which is the same for all intact members while CORRUPT stops writes.
/// nullopt: `member` did not answer, or does not have that revision.
/// Cost to etcd: one HashKV, which scans all keys.
Task<std::optional<DataHash>> read_data_hash(etcd::ClusterConnection& connection, MemberId member,
                                             std::int64_t revision = 0);

struct Voter {
  MemberId id{};
  std::string name{};
  std::string endpoint{};
  std::string version{};  ///< empty: unknown
};

/// The members that can vouch for a snapshot.
struct Witnesses {
  Voter source{};               ///< that sends it
  std::vector<Voter> others{};  ///< in the order in which they are asked
  std::size_t voters = 0;       ///< of the cluster
};

struct HashComparison {
  enum class Result : std::uint8_t {
    kUnknown,    ///< too few hashes could be compared
    kConfirmed,  ///< a majority has the data of the snapshot
    kDisputed,   ///< another member has other data, and there is no majority
    kOutvoted,   ///< a majority has other data
  };

  Result result = Result::kUnknown;
  std::string why{};  ///< a clause for kDisputed and kOutvoted
};

/// Both are for the revision of the snapshot. nullopt: the hash is not available.
struct HashReaders {
  std::function<std::optional<DataHash>(const Voter&)> of_member{};
  std::function<std::optional<std::uint32_t>(std::int64_t compact_revision)> of_snapshot{};
};

/// Asks one member at a time, and only until a majority agrees with the snapshot: one member of
/// three, and two of five. A difference counts only if etcd's own hash of the source shows it too,
/// for the same version and compaction.
HashComparison compare_with_majority(const Witnesses& witnesses, const HashReaders& read);

}  // namespace etcdmon::backup
