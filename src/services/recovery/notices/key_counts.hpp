// recovery/notices/key_counts.hpp: finds sudden falls in the number of keys. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "backup/mass_deletion.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::recovery {

inline constexpr std::int64_t kFewestKeys = backup::kFewestDeletedKeys;
/// The leases of so few keys are found by reading all of them.
inline constexpr std::int64_t kKeysOfSmallCluster = 40;

struct KeyCount {
  Now at{};
  std::int64_t keys = 0;
  std::int64_t revision = 0;  ///< not newer than the scrape, so it precedes any later deletion
  std::optional<double> leases{};
};

struct Fall {
  KeyCount from{};
  KeyCount to{};
  std::int64_t baseline = 0;  ///< see backup::FallCounts
  /// The keys before the fall that are not meant to disappear; nullopt: unknown.
  std::optional<std::int64_t> lasting{};

  std::int64_t keys() const { return from.keys - to.keys; }
  /// The share of the lasting keys that is missing from the baseline, if `deleted` of the missing
  /// keys are lasting ones. While their number is unknown, all keys count as lasting.
  double percent(std::int64_t deleted) const;
  /// Whether percent() can be above `limit`, so that the keys must be read.
  bool may_exceed(double limit) const;
};

/// Follows the scrapes of the leader, and starts over after a restore.
class KeyCounts {
 public:
  /// Takes each view of the cluster. True: it has a new count.
  bool add(const model::Observation& seen, const std::vector<model::MemberView>& members);
  /// Skips the scrapes until `time`. The next count is compared with the last one before.
  void skip_until(SteadyTime time) {
    if (!counts_.empty()) scraped_at_ = time;
  }
  /// Since the highest count of the last two minutes; nullopt: there is none below the baseline.
  std::optional<Fall> fall() const;
  /// Takes what reading the keys has shown: `fall` has its `lasting` keys, and `deleted` of them
  /// are gone. A fall is found only once, unless it is small enough to be the start of a deletion.
  void accept(const Fall& fall, std::int64_t deleted, double limit);

  std::int64_t keys() const { return counts_.empty() ? 0 : counts_.back().keys; }
  /// Otherwise revision() may lag.
  bool is_of_leader() const { return is_of_leader_; }
  std::int64_t revision() const { return revision_; }
  std::int64_t compact_revision() const { return compact_revision_; }

 private:
  std::vector<KeyCount> counts_;         ///< the last of each run of equal counts, oldest first
  std::optional<std::int64_t> lasting_;  ///< after the last accept()
  SteadyTime accepted_at_{};
  SteadyTime scraped_at_{};
  bool has_fallen_ = false;  ///< in the last scrape
  bool is_of_leader_ = false;
  MemberId member_{};
  std::optional<double> member_started_;
  std::int64_t revision_ = 0;
  std::int64_t compact_revision_ = 0;
};

}  // namespace etcdmon::recovery
