// recovery/undo/revert_plan.hpp: what `revert` writes to give keys their earlier values, and what
// it leaves alone. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "recovery/undo/undelete_plan.hpp"

namespace etcdmon::recovery {

struct RevertOptions {
  std::int64_t revision = 0;  ///< of the earlier state
  bool deletes_newer = false;
  /// For --at, if that state is from before a restore, where revisions are ambiguous. Else empty.
  std::string time_before_restore{};
  std::string ctl{};  ///< the program with its flags, for printed commands
};

/// A Kubernetes object that has changed. Only the API server may update it, since it validates the
/// change and keeps the object's status and generation consistent.
struct ChangedObject {
  KeyVersion old{};
  std::string manifest{};  ///< JSON
  std::string command{};   ///< replaces the object with kubectl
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
                               const RevertOptions& options);

/// For people, without `objects`. Each list has at most `max_keys` keys.
std::vector<std::string> describe(const RevertPlan& plan, std::size_t max_keys);

}  // namespace etcdmon::recovery
