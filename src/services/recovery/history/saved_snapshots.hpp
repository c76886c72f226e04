// recovery/history/saved_snapshots.hpp: the snapshots with which `undelete` and `revert` protect
// the history of a cluster from the next compaction.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "async/blocking_pool.hpp"
#include "etcd/cluster_connection.hpp"
#include "recovery/history/key_history.hpp"

namespace etcdmon::recovery {

/// The saved snapshots of one cluster. A file that cannot be used is named in a note.
class SavedSnapshots {
 public:
  using Progress = std::function<void(std::uint64_t done, std::uint64_t total)>;

  /// Deletes the expired snapshots of all clusters in `directory`.
  SavedSnapshots(const MonitorData& monitor, std::filesystem::path directory,
                 std::uint64_t cluster_id, Notes note);

  /// Adds a snapshot that reaches at least `revision`, and returns the history that ends with it.
  /// Errors: those of save_snapshot() and open_database().
  Task<Result<KeyHistory>> save(etcd::ClusterConnection& cluster, async::BlockingPool& pool,
                                std::int64_t revision, Progress on_progress) const;
  /// The history that ends with the newest snapshot that `fits` the cluster. It may have no parts.
  KeyHistory read(const std::function<bool(const snapshot::KeyLog&)>& fits) const;

  /// Deletes snapshots above the size limit, except for the `needed` paths and the last file. The
  /// `fresh` one goes first, since the cluster still has its history; then the oldest ones.
  void limit_size(const KeyHistory::Part& fresh, const std::set<std::string>& needed) const;
  /// A sentence that says where the snapshots are, and for how long. Empty: there are none.
  std::string describe_location() const;

 private:
  /// Oldest first.
  std::vector<std::string> paths() const;
  /// `fits` judges the snapshots as long as `history` has no parts.
  void prepend(const std::vector<std::string>& paths,
               const std::function<bool(const snapshot::KeyLog&)>& fits, KeyHistory& history) const;

  const MonitorData& monitor_;
  std::filesystem::path directory_;  ///< empty: the user has no home
  std::string name_prefix_;
  Notes note_;
};

/// A file with this name in the directory of the snapshots expires like them.
std::string patch_file_name(std::string_view id);

/// Adds what a snapshot needs.
Error snapshot_failure(const Error& error);
bool is_snapshot_failure(const Error& error);

}  // namespace etcdmon::recovery
