// recovery/history/key_history.hpp: the history of a cluster, joined from snapshots of different
// times.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "recovery/history/database_file.hpp"
#include "recovery/history/stored_object.hpp"

namespace etcdmon::recovery {

/// Shows a line to the user.
using Notes = std::function<void(std::string_view line)>;

/// The beginnings of the commands that are printed for the user to run.
struct PrintedCommands {
  std::string ctl = "etcd-monitor ctl";            ///< with the flags for the same cluster
  std::string ctl_for_files = "etcd-monitor ctl";  ///< with those for the same backups
  std::string source_flags{};                      ///< " --file=backup.db", " --snapshot-dir=saved"
  std::string history_flag{};  ///< " --history=TIME" if the revisions are from before a restore
  /// " --cluster-id=ID", for the commands that change something. Empty: the ID is unknown.
  std::string cluster_flag{};
};

/// Makes a printed command refuse all other clusters.
std::string cluster_id_flag(ClusterId id);

/// Where a command can read a value again.
struct ValueSource {
  std::string file{};  ///< for --file; empty: the cluster, or the change log
  bool is_change_log = false;
  std::int64_t compact_revision = 0;
};

/// Revisions that etcd compacted between two snapshots are a gap: changes in it are unknown.
struct KeyHistory {
  struct Part {
    SharedDatabase file{};
    std::string path{};  ///< for --file; empty: the cluster
    bool is_backup = false;
    bool is_excerpt = false;  ///< the change log continues it, but the question does not need more
    /// Saved values. They say nothing about other keys, or about a key after its last deletion.
    bool is_partial = false;
  };
  /// What this command has saved of the last part.
  struct Saved {
    std::string path{};
    std::vector<std::string_view> keys{};        ///< sorted
    std::vector<std::int64_t> last_revisions{};  ///< that are saved of each of `keys`
    bool has_failed = false;
  };

  std::vector<Part> parts{};  ///< oldest first
  PrintedCommands commands{};
  Saved saved{};
  mutable ObjectCache objects{};

  static KeyHistory of(const SharedDatabase& file) { return {{Part{file, file->name}}}; }

  /// Calls `visit` once for each entry of the keys in `range`, each key's oldest first.
  Result<void> visit(const etcd::KeyRange& range, const snapshot::KeyLog::Visitor& visit) const;
  /// The last revision of the last gap; 0: there is no gap.
  std::int64_t end_of_gaps() const;
  /// The last revision before `revision` whose changes no part has; 0: there is none.
  std::int64_t unknown_before(std::int64_t revision) const;
  /// Whether one part that is not partial has all revisions from `first` to `last`.
  bool contains(std::int64_t first, std::int64_t last) const;
  bool has(std::int64_t revision) const { return contains(revision, revision); }
  /// Drops the parts that it contains. Returns false if the file is from another history.
  bool insert(Part part);

  // These need at least one part.
  const JoinedLog& newest() const { return parts.back().file->log; }
  /// The oldest part that reaches `revision`; else, or for 0, the newest one.
  const Part& part_at(std::int64_t revision) const;
  /// The part whose bytes `key` refers to.
  const Part& part_of(std::string_view key) const;
  ValueSource source_of(std::string_view key) const;
};
/// It keeps its files open, so views of them are valid as long as it is held.
using SharedHistory = std::shared_ptr<const KeyHistory>;

/// Whether `newer` can be a later state of `older`. The cluster ID does not prove that: it is the
/// same after a restore, and in clusters that were set up alike.
bool is_continuation(const snapshot::KeyLog& older, const snapshot::KeyLog& newer);

}  // namespace etcdmon::recovery
