// ctl/undelete/selection.hpp: finds the keys that `undelete` may bring back in a history.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "ctl/undelete/kubernetes_roots.hpp"

namespace etcdmon::ctl {

/// What the user asked for.
struct UndeleteTarget {
  enum class Match : std::uint8_t {
    kAny,  ///< the first that exists: "namespace/NAME", a key, a prefix, "RESOURCE/NAME"
    kKey,
    kPrefix,
  };

  std::string word{};
  Match match = Match::kAny;
  std::int64_t revision = 0;  ///< take the keys that existed then; 0: not given
  /// The file is a snapshot from after the deletion, so its history has the keys. Otherwise the
  /// keys that exist in the file are taken, if there are any.
  bool from_history = false;
};

/// A key from one creation to its deletion.
struct Candidate {
  std::string_view key{};
  std::vector<etcd::KeyEntry> versions{};  ///< oldest first; empty: they were compacted
  std::int64_t deleted_at = 0;             ///< 0: it exists at the selected revision
  bool was_recreated = false;              ///< it exists again, so it is compared and never written

  /// The last version from before Kubernetes began to delete it; nullptr: none.
  const etcd::KeyEntry* last_intact_version() const;
};

/// Lifetime: has views of the files' bytes.
struct Selection {
  std::vector<Candidate> keys{};  ///< sorted
  std::int64_t revision = 0;      ///< at which they existed; 0: each one's last version
  std::string namespace_key{};    ///< if the target is a namespace
  KubernetesRoots roots{};
  std::vector<std::string> notes{};
};

/// Errors: kOutOfRange: the revision was compacted; kFailedPrecondition: the user must name a
///         revision, or a key.
Result<Selection> select_keys(const KeyHistory& history, UndeleteTarget target);

/// The keys in `range` that have entries up to `revision`, each since its last creation, sorted; 0:
/// the newest revision.
Result<std::vector<Candidate>> candidates_in(const KeyHistory& history, const etcd::KeyRange& range,
                                             std::int64_t revision);

}  // namespace etcdmon::ctl
