// recovery/history/bursts.hpp: groups changes into bursts, so that an accident stands out from the
// usual work of a cluster. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "recovery/history/key_target.hpp"
#include "recovery/history/revision_times.hpp"

namespace etcdmon::recovery {

/// Where a change is, relative to the period that the user has asked for.
enum class Placement : std::uint8_t { kInside, kUncertain, kOutside };

/// All changes of `scope` from the revision `first` to `last`, apart from routine ones. Reverting
/// that period therefore undoes the burst, and no other one.
struct Burst {
  std::int64_t first = 0;
  std::int64_t last = 0;
  std::optional<ChangeTime> began{};
  std::optional<ChangeTime> ended{};
  KeyTarget scope{};

  // Numbers of keys, by the result of all their changes in the burst.
  std::size_t created = 0;
  std::size_t overwritten = 0;
  std::size_t deleted = 0;
  std::vector<std::string> first_keys{};  ///< a few, sorted
  std::map<std::string, std::size_t> resources{};

  bool has_revertible_keys = false;  ///< `revert` writes them, or prints their patches
  bool has_new_plain_keys = false;
  bool is_gap = false;  ///< its single changes are unknown; the states around them differ this way
  Placement placement = Placement::kInside;  ///< of all its changes
  bool is_cut_by_period = false;     ///< changes outside the period adjoin it without a pause
  std::int64_t object_deletion = 0;  ///< where it first deletes a Kubernetes object; 0: nowhere

  std::size_t keys() const { return created + overwritten + deleted; }
};

/// What is left out of all bursts.
struct RoutineChanges {
  std::size_t of_kubernetes = 0;  ///< updates of a status, and changes of events, pods and the like
  std::size_t of_busy_keys = 0;   ///< of keys that change all the time
  std::string busy_key{};         ///< one of those
};

/// A pause ends a burst. If steady traffic in one folder leaves no pause, each folder gets bursts
/// of its own. A command must not undo the good write that came just before an accident, so a burst
/// also ends before one of its new keys changes; where times are vague, before any key does.
///
/// It takes a history piece by piece, the newest first, and keeps no values.
///
/// Lifetime: the target must outlive it.
class BurstFinder {
 public:
  explicit BurstFinder(const KeyTarget& target) : target_(target) {}

  /// In any order. Changes with different placements are never joined.
  void add(const snapshot::KeyEntry& entry, const std::optional<ChangeTime>& time,
           Placement placement = Placement::kInside);
  /// No burst has changes both up to `revision` and after it.
  void cut_after(std::int64_t revision) { cuts_.insert(revision); }
  /// Of the changes that it holds.
  std::size_t size() const { return changes_.size(); }
  /// Removes the bursts that reach `revision`, and returns them, the newest first. Add some minutes
  /// of older changes before, which show where these bursts begin and what they have changed.
  std::vector<Burst> take_since(std::int64_t revision);
  /// For a gap in the history: all differences between two states, which it takes for one burst.
  /// nullopt: there are none, apart from routine ones.
  static Result<std::optional<Burst>> between(const JoinedLog& before, const JoinedLog& after,
                                              const KeyTarget& target);
  const RoutineChanges& routine() const { return routine_; }

  struct Change {
    enum class Kind : std::uint8_t { kCreated, kOverwritten, kDeleted };

    std::string key{};
    std::int64_t revision = 0;
    std::optional<ChangeTime> time{};
    std::size_t fingerprint = 0;  ///< of an object without its status; 0: none
    Kind kind = Kind::kOverwritten;
    bool is_object = false;
    Placement placement = Placement::kInside;
    bool is_taken = false;
  };

 private:
  bool is_maintained(const ObjectPath& path);
  std::vector<Change*> without_routine(std::int64_t revision);

  const KeyTarget& target_;
  std::vector<Change> changes_;
  std::set<std::int64_t> cuts_;
  RoutineChanges routine_;
  std::map<std::string, bool, std::less<>> maintained_;  ///< by the prefix of a resource
};

}  // namespace etcdmon::recovery
