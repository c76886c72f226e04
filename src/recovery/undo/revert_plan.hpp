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
  /// For --at, if that state is from before a restore, where revisions are ambiguous. Else empty.
  std::string time_before_restore{};
  std::string ctl{};           ///< the program with its flags, for printed commands
  std::string source_flags{};  ///< with which `undelete` finds the same snapshots
  std::filesystem::path patch_directory{};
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

/// Lifetime: has views of the files of both states.
struct RevertPlan {
  std::vector<PlannedWrite> writes{};
  std::vector<LeftOutKey> left_out{};  ///< kIntended, or kBlocked if the user can still revert it
  std::vector<ChangedObject> objects{};
  std::vector<std::string_view> newer{};  ///< keys that were created since, and stay
  std::size_t unchanged = 0;
  std::size_t lose_lease = 0;  ///< writes that detach a key from its lease

  /// Call it for each key in order. nullptr: the key does not exist at that time.
  void add(const snapshot::KeyEntry* then, const snapshot::KeyEntry* now,
           const KubernetesRoots& roots, const RevertOptions& options);

  /// How many keys keep a newer value, or stay missing, against the user's wish.
  std::size_t unreverted() const;
  /// How many writes destroy a present value.
  std::size_t replacing() const;
};

/// Whether an argument without --prefix stands for one key. `exists`: as a key, then or now.
bool is_single_key(std::string_view word, bool exists, const RevertOptions& options);

/// Compares the keys in `range` at the last revisions of both logs.
Result<RevertPlan> plan_revert(const JoinedLog& then, const JoinedLog& now,
                               const etcd::KeyRange& range, const KubernetesRoots& roots,
                               RevertOptions options);

/// For people, without `objects`. Each list has at most `max_keys` keys.
std::vector<std::string> describe(const RevertPlan& plan, std::string_view target,
                                  std::size_t max_keys);
std::vector<std::string> describe(const ChangedObject& object, bool shows_secrets);

}  // namespace etcdmon::recovery
