// recovery/history/key_history.hpp: the history of a cluster, joined from snapshots of different
// times.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "recovery/history/database_file.hpp"

namespace etcdmon::recovery {

/// Revisions that etcd compacted between two snapshots are a gap: changes in it are unknown.
struct KeyHistory {
  struct Part {
    SharedDatabase file{};
    std::string path{};  ///< for --file
    bool is_backup = false;
  };

  std::vector<Part> parts{};  ///< oldest first

  static KeyHistory of(const SharedDatabase& file) { return {{Part{file, file->name}}}; }

  /// Calls `visit` once for each entry of the keys in `range`, oldest first.
  Result<void> visit(const etcd::KeyRange& range, const snapshot::KeyLog::Visitor& visit) const;
  /// The last revision of the last gap; 0: there is no gap.
  std::int64_t end_of_gaps() const;

  // These need at least one part.
  const snapshot::KeyLog& newest() const { return parts.back().file->log; }
  /// The oldest part that reaches `revision`; else, or for 0, the newest one.
  const Part& part_at(std::int64_t revision) const;
  /// The part whose bytes `key` refers to.
  const Part& part_of(std::string_view key) const;
  /// Adds an earlier state. Returns false if the file is from another history.
  bool insert(Part part);
};

/// Whether `newer` can be a later state of `older`. The cluster ID does not prove that: it is the
/// same after a restore, and in clusters that were set up alike.
bool is_continuation(const snapshot::KeyLog& older, const snapshot::KeyLog& newer);

}  // namespace etcdmon::recovery
