// recovery/notices/key_counts.hpp: finds sudden falls in the number of keys. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "model/cluster_view.hpp"

namespace etcdmon::recovery {

/// A smaller fall is never a mass deletion, however small the cluster is.
inline constexpr std::int64_t kFewestKeys = 20;

struct KeyCount {
  Now at{};
  std::int64_t keys = 0;
  std::int64_t revision = 0;  ///< known before the scrape, so it precedes any later deletion
  std::optional<double> leases{};
};

struct Fall {
  KeyCount from{};
  KeyCount to{};
  /// The lowest count of the five minutes before. A queue that fills and drains returns to it.
  std::int64_t baseline = 0;

  std::int64_t keys() const { return from.keys - to.keys; }
  /// How far the count is below the baseline, if only `deleted` of the missing keys matter.
  double percent(std::int64_t deleted) const;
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
  /// Makes the newest count the baseline, so that a fall is found only once.
  void accept();

  std::int64_t keys() const { return counts_.empty() ? 0 : counts_.back().keys; }
  /// Otherwise revision() may lag.
  bool is_of_leader() const { return is_of_leader_; }
  std::int64_t revision() const { return revision_; }
  std::int64_t compact_revision() const { return compact_revision_; }

 private:
  std::vector<KeyCount> counts_;  ///< the last of each run of equal counts, oldest first
  SteadyTime scraped_at_{};
  bool has_fallen_ = false;  ///< in the last scrape
  bool is_of_leader_ = false;
  MemberId member_{};
  std::optional<double> member_started_;
  std::int64_t revision_ = 0;
  std::int64_t compact_revision_ = 0;
};

}  // namespace etcdmon::recovery
