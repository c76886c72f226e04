// backup/changes/key_balance.hpp: finds mass deletions in the change log, so that a restore does
// not repeat one unnoticed. backup/mass_deletion.hpp has the rule. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_set>

#include "base/clock.hpp"
#include "snapshot/segment.hpp"

namespace etcdmon::backup {

/// Its numbers are those of lasting keys.
struct MassDeletion {
  WallTime began{};
  std::int64_t intact_revision = 0;  ///< the last one before it
  std::int64_t keys = 0;             ///< less those that were created meanwhile
  std::int64_t keys_before = 0;
  std::int64_t undone_at = 0;  ///< the revision at which all deleted keys were back; 0: none

  bool is_undone() const { return undone_at != 0; }
};
/// "a mass deletion: 50 of 52 keys were deleted, beginning at TIME".
std::string describe(const MassDeletion& deletion,
                     const std::function<std::string(WallTime)>& format_time);

/// Of the keys at the last revision of `log`. `on_leased` gets those that only a lease leaves out.
Result<std::int64_t> count_lasting_keys(
    const snapshot::KeyLog& log, const std::function<void(std::string_view key)>& on_leased = {});

/// How the number of lasting keys changed after a backup. A stored deletion does not say whether
/// its key had a lease, so a key counts as leased if any of its changes, or the backup, shows one.
///
/// Takes 32 bytes for each creation and deletion.
class KeyBalance {
 public:
  /// Each revision once, in any order.
  void add(const snapshot::Segment& segment, std::int64_t first, std::int64_t last);
  /// The largest mass deletion that was not undone, or else the largest one, if the backup has that
  /// many lasting keys. It may include leased keys of the backup, so only nullopt is certain.
  std::optional<MassDeletion> estimate(std::int64_t lasting_keys);
  /// The same with the keys of the backup. Errors: kDataLoss.
  Result<std::optional<MassDeletion>> find(const snapshot::KeyLog& backup);

 private:
  struct Step {
    std::int64_t revision = 0;
    WallTime time{};
    std::size_t key = 0;                 ///< its hash
    const std::string* queue = nullptr;  ///< of a deleted key; null: the key was created
  };

  /// See MassDeletion. `last`: the revision at which the fewest keys were left.
  std::int64_t find_undo(const MassDeletion& deletion, std::int64_t last) const;

  std::deque<Step> steps_;
  std::unordered_set<std::size_t> leased_;
  std::set<std::string, std::less<>> queues_;
};

}  // namespace etcdmon::backup
