// ctl/undelete/undelete_plan.hpp: which values `undelete` writes, in which order, and what it
// leaves out. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ctl/undelete/selection.hpp"
#include "ctl/undelete/stored_object.hpp"

namespace etcdmon::ctl {

struct PlannedWrite {
  struct Details {
    std::optional<StoredObject> object{};
    ObjectPath path{};
  };

  KeyVersion entry{};
  std::unique_ptr<const Details> details{};  ///< null for a plain key, to save memory

  /// nullptr: not a Kubernetes object, or encrypted.
  const StoredObject* object() const {
    return details && details->object ? &*details->object : nullptr;
  }
  ObjectPath path() const { return details ? details->path : ObjectPath(); }
  bool is_kubernetes() const { return object() != nullptr || has_kubernetes_mark(entry.value); }
};

struct LeftOutKey {
  enum class Kind : std::uint8_t {
    kIntended,  ///< the key must not come back
    kLost,      ///< the file has no usable value
    kBlocked,   ///< the user can remove the obstacle, and run the command again
  };

  std::string_view key{};
  Kind kind = Kind::kIntended;
  std::string reason{};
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
  std::vector<std::string> notes{};

  /// Plans a key that the cluster does not have.
  void add(const Candidate& candidate, const KubernetesRoots& roots);
  /// Leaves out the writes for which `obstacle` returns a reason.
  void block(const std::function<std::string(const PlannedWrite&)>& obstacle);
  /// Orders the writes so that Kubernetes can act on each part before the next one is written, and
  /// notes what it may do then.
  void finish();

  std::size_t count(LeftOutKey::Kind kind) const;
  bool has_kubernetes_objects() const;
};

/// The command that prints `old`. `ctl`: the program with its flags. `file`: empty for the cluster.
std::string command_to_read(const std::string& ctl, const std::string& file, const KeyVersion& old);

/// "1 key", "2 keys".
std::string key_count(std::size_t keys);

/// For people. Each list has at most `max_keys` keys, except for that of the different keys.
std::vector<std::string> describe(const UndeletePlan& plan, std::size_t max_keys);

}  // namespace etcdmon::ctl
