// recovery/undo/undelete_plan.hpp: which values `undelete` writes, and what it leaves out. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "recovery/history/helm_records.hpp"
#include "recovery/history/stored_object.hpp"
#include "recovery/undo/selection.hpp"

namespace etcdmon::recovery {

struct PlannedWrite {
  struct Details {
    std::optional<StoredObject> object{};
    ObjectPath path{};
  };

  enum class Action : std::uint8_t { kPut, kPutKeepingLease, kDelete };

  KeyVersion entry{};
  std::unique_ptr<const Details> details{};  ///< null for a plain key, to save memory
  std::int64_t seen_revision = 0;  ///< of the key's last change when it was planned; 0: missing
  Action action = Action::kPut;

  /// nullptr: not a Kubernetes object, or encrypted.
  const StoredObject* object() const {
    return details && details->object ? &*details->object : nullptr;
  }
  ObjectPath path() const { return details ? details->path : ObjectPath(); }
  bool is_kubernetes() const { return object() != nullptr || has_kubernetes_mark(entry.value); }
  bool may_have_owner() const { return object() ? !object()->owners.empty() : is_kubernetes(); }
};

struct LeftOutKey {
  enum class Kind : std::uint8_t {
    kIntended,  ///< the key must not come back
    kOptional,  ///< it is unknown whether the key should come back, so the user decides
    kLost,      ///< the file has no usable value
    kBlocked,   ///< the user can remove the obstacle, and run the command again
  };

  std::string_view key{};
  Kind kind = Kind::kIntended;
  std::string reason{};
  std::string command{};  ///< what the reason announces; empty: none
};

/// A key that the cluster has with another value.
struct DifferentKey {
  std::string_view key{};
  std::int64_t revision = 0;  ///< at which the source has the old value
  std::string command{};      ///< prints the old value

  static DifferentKey of(const KeyVersion& old, const KeyHistory& history);
};

/// Lifetime: has views of the file's bytes.
struct UndeletePlan {
  std::vector<PlannedWrite> writes{};
  std::vector<LeftOutKey> left_out{};
  std::size_t existing = 0;               ///< keys that the cluster has
  std::vector<DifferentKey> different{};  ///< some of those
  bool may_be_incomplete = false;         ///< the deletion may have had more keys
  bool may_be_outdated = false;           ///< some keys may have had newer values
  std::vector<std::string> notes{};
  std::vector<DoubtfulRelease> releases{};
  std::map<std::size_t, std::chrono::seconds> pauses{};  ///< before the write with that index
  /// When to check that Kubernetes has kept the objects; 0: never.
  std::chrono::seconds recheck_after{};
  /// The uids of the objects that the cluster will lack, and why.
  std::map<std::string, LeftOutKey::Kind> absent_uids{};

  /// Plans a key that the cluster does not have.
  void add(const Candidate& candidate, const KubernetesRoots& roots,
           ObjectCache* objects = nullptr);
  /// Compares a key that is counted in `existing` with its value in the cluster.
  void compare(const Candidate& candidate, std::string_view live, const KeyHistory& history);
  /// Leaves out the writes for which `obstacle` returns a reason.
  void block(const std::function<std::string(const PlannedWrite&)>& obstacle);
  /// Leaves out the objects that the garbage collector would delete, as all their owners are
  /// absent.
  void leave_out_orphans(const KeyHistory& history);
  /// Adds a note about the volumes and load balancers that the written objects may have had.
  void note_external_data();

  std::size_t count(LeftOutKey::Kind kind) const;
  bool has_kubernetes_objects() const;
  std::chrono::seconds total_pause() const;
};

/// The command that prints `old`.
std::string command_to_read(const PrintedCommands& commands, const ValueSource& source,
                            const KeyVersion& old);

/// The command that restores `old` alone.
std::string command_to_undelete(const KeyHistory& history, const KeyVersion& old);

/// "1 key", "2 keys".
std::string key_count(std::size_t keys);

/// Appends at most `max_keys` of `count` indented lines.
void append_limited(std::vector<std::string>& lines, std::size_t count, std::size_t max_keys,
                    const std::function<std::string(std::size_t)>& line);
/// If there are more than `max_keys` writes, appends all their folders, as deep as fits a screen.
/// `target`: the key, prefix or name that the user gave.
void append_folders(std::vector<std::string>& lines, const std::vector<PlannedWrite>& writes,
                    std::string_view target, std::size_t max_keys);
/// Appends the keys or their commands, grouped by reason.
void append_left_out(std::vector<std::string>& lines, const std::vector<LeftOutKey>& left_out,
                     std::size_t max_keys, std::string_view verb = "Will not write");

enum class PlanStage : std::uint8_t {
  kDryRun,  ///< lists every key
  kQuestion,
  kResult,  ///< the lines follow the one that counts the written keys
};

/// For people. Apart from a dry run, it shortens lists to `max_keys`, and only counts the keys that
/// need no writing.
std::vector<std::string> describe(const UndeletePlan& plan, std::string_view target,
                                  PlanStage stage, std::size_t max_keys = 30);

}  // namespace etcdmon::recovery
