// ctl/undelete/selection.hpp: finds the keys that `undelete` may bring back in a file.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "etcd/key_log.hpp"

namespace etcdmon::ctl {

/// What the user asked for.
struct UndeleteTarget {
  enum class Match : std::uint8_t {
    kAny,  ///< "namespace/NAME", else the key if the file has it, else a prefix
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

/// A key since it was last created.
struct Candidate {
  std::string_view key{};
  std::vector<etcd::KeyEntry> versions{};  ///< oldest first; empty: they were compacted
  std::int64_t deleted_at = 0;             ///< 0: it exists at the selected revision
  bool was_recreated = false;
};

/// Lifetime: has views of the file's bytes.
struct Selection {
  std::vector<Candidate> keys{};   ///< sorted
  std::int64_t revision = 0;       ///< at which they existed; 0: each one's last version
  std::int64_t last_deletion = 0;  ///< the revision at which the newest deletion began; 0: none
  std::size_t recreated = 0;       ///< other keys that were deleted, and exist again in the file
  std::string namespace_key{};     ///< if the target is a namespace
  std::vector<std::string> notes{};
};

/// Errors: kOutOfRange: the revision was compacted; kFailedPrecondition: the user must name one.
Result<Selection> select_keys(const etcd::KeyLog& log, const UndeleteTarget& target);

/// The keys in `range` that have entries up to `revision`, sorted; 0: the newest revision.
Result<std::vector<Candidate>> candidates_in(const etcd::KeyLog& log, const etcd::KeyRange& range,
                                             std::int64_t revision);

/// The prefix under which the file has objects of a resource, also deleted ones. Empty: none.
Result<std::string> resource_prefix_in(const etcd::KeyLog& log, std::string_view resource);

}  // namespace etcdmon::ctl
