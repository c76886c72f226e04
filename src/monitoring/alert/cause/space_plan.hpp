// alert/cause/space_plan.hpp: decides what frees space in a database. Next steps print the plan,
// and repairs run it. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/ids.hpp"

namespace etcdmon::alert {

/// The database of a member that runs. Sizes are in bytes.
struct DatabaseFile {
  MemberId member{};
  bool is_learner = false;
  std::optional<std::int64_t> size{};
  std::optional<std::int64_t> in_use{};
  std::int64_t quota = 0;  ///< 0: unknown
};

/// What is known about the last compaction.
enum class Compaction : std::uint8_t {
  kNone,     ///< there has never been one, or that is unknown
  kEarlier,  ///< there have been writes since
  /// It has reached the present revision. etcd counts the space that it freed as used until its
  /// next writes, and a full database has none.
  kComplete,
  kMeasured,  ///< the same, and the members have written since, so `in_use` is exact
};
/// `compacted`: the revision of the last compaction; 0: none.
Compaction compaction_at(std::int64_t compacted, std::optional<std::int64_t> revision);

struct SpaceFacts {
  bool has_alarm = false;  ///< NOSPACE
  std::vector<DatabaseFile> files{};
  Compaction compaction = Compaction::kNone;
  /// The estimated size of all keys and their current values; 0: unknown, or a small part.
  std::int64_t live_bytes = 0;
};

struct SpacePlan {
  enum class Remedy : std::uint8_t {
    kReclaim,   ///< the steps below, and then disarm the alarm if there is one
    kDisarm,    ///< only the alarm is left
    kLessData,  ///< no command helps until keys are deleted or the quota is raised
  };
  Remedy remedy = Remedy::kReclaim;
  bool compacts = true;
  /// The history is compacted already, but the sizes do not show yet what that has freed.
  bool has_outdated_sizes = false;
  bool has_free_file = false;   ///< most of a large file is free space
  bool is_nearly_full = false;  ///< the file of a voter nears its quota
  /// etcd cannot defragment a learner, so these become voters first.
  std::vector<MemberId> promoted{};
  std::vector<MemberId> skipped{};  ///< a defragmentation would not help them; all others get one

  bool skips(MemberId member) const { return std::ranges::count(skipped, member) > 0; }
  bool operator==(const SpacePlan&) const = default;
};

SpacePlan plan_space(const SpaceFacts& facts);

}  // namespace etcdmon::alert
