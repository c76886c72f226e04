// recovery/undo/revert_plan.hpp: what `revert` writes to give keys their earlier values, and what
// it leaves alone. Pure.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "recovery/undo/object_patch.hpp"
#include "recovery/undo/undelete_plan.hpp"

namespace etcdmon::recovery {

struct RevertOptions {
  std::int64_t revision = 0;  ///< of the earlier state
  bool deletes_newer = false;
  std::string history_flag{};  ///< as in PrintedCommands, for that revision
  std::string ctl{};           ///< the program with its flags, for printed commands
  std::string source_flags{};  ///< with which `undelete` finds the same cluster and snapshots
  std::filesystem::path patch_directory{};
  /// Of a key that was deleted in the period and is missing now: whether it was written in between.
  std::function<bool(std::string_view key)> was_written_later{};
  /// Whether an object of the same resource that is not to be reverted has the encryption key of an
  /// old value. plan_revert() sets it.
  std::function<bool(const snapshot::KeyEntry& old)> is_key_in_use{};
  /// Whether a HorizontalPodAutoscaler targets the object. plan_revert() sets it.
  std::function<bool(const snapshot::KeyEntry& now)> is_autoscaled{};
};

/// A Kubernetes object that has changed. Only the API server may update it, since it validates the
/// change and keeps the object's status and generation consistent.
struct ChangedObject {
  KeyVersion old{};
  std::string manifest{};  ///< JSON
  bool is_secret = false;
  ObjectPatch patch{};
  std::string command{};  ///< applies the patch with kubectl
  /// What the command reads, by path: patches that are too long or too secret for a command line.
  std::map<std::filesystem::path, std::string> files{};
};

/// A key that was changed in the period or by a revert, and again after it.
struct LaterChange {
  std::string_view key{};
  std::int64_t revision = 0;  ///< of its last change; 0: it is deleted
};

/// Lifetime: has views of the files of all states.
struct RevertPlan {
  std::vector<PlannedWrite> writes{};
  std::vector<KeyVersion> replaced{};  ///< the present values that `writes` destroy; sorted
  std::vector<LaterChange> changed_again{};
  std::vector<LeftOutKey> left_out{};  ///< kIntended, or kBlocked if the user can still revert it
  std::vector<ChangedObject> objects{};
  std::vector<std::string_view> newer{};  ///< keys that were created since, and stay
  std::size_t unchanged = 0;
  std::size_t lose_lease = 0;              ///< writes that detach a key from its lease
  std::string_view undone = "the period";  ///< what `changed_again` came after

  /// Call it for each key in order. nullptr: the key does not exist at that time.
  void add(const snapshot::KeyEntry* then, const snapshot::KeyEntry* now,
           const KubernetesRoots& roots, const RevertOptions& options);
  /// The same if only the change from `then` to `end` is reverted.
  void add_for_period(const snapshot::KeyEntry* then, const snapshot::KeyEntry* end,
                      const snapshot::KeyEntry* now, const KubernetesRoots& roots,
                      const RevertOptions& options);

  /// False: no key matches, or none was changed in the period.
  bool has_keys() const;
  /// How many keys keep a newer value, or stay missing, against the user's wish.
  std::size_t unreverted() const;
  /// What one of `writes` changes in the value.
  std::vector<std::string> difference_of(const PlannedWrite& write, bool shows_secrets) const;
};

/// The cluster at the last revisions of these logs.
struct RevertStates {
  const JoinedLog& then;
  const JoinedLog* end;  ///< of the period; nullptr: all changes since `then` are reverted
  const JoinedLog& now;
};

/// nullptr: the key does not exist.
bool have_same_content(const snapshot::KeyEntry* one, const snapshot::KeyEntry* other);

Result<RevertPlan> plan_revert(const RevertStates& states, const KeyTarget& target,
                               RevertOptions options);

/// For people, without `objects`. Each list has at most `max_keys` keys.
std::vector<std::string> describe(const RevertPlan& plan, std::string_view target,
                                  std::size_t max_keys, bool shows_secrets = false);
std::vector<std::string> describe(const ChangedObject& object, bool shows_secrets);

}  // namespace etcdmon::recovery
