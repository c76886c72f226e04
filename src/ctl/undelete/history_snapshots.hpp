// ctl/undelete/history_snapshots.hpp: the snapshots with which `undelete` protects the history of
// a cluster from the next compaction.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "ctl/context/command_context.hpp"
#include "recovery/history/key_history.hpp"

namespace etcdmon::ctl {

/// The saved snapshots of one cluster. A file that cannot be used is named on standard error.
class HistorySnapshots {
 public:
  /// Those in --snapshot-dir. Deletes the expired snapshots of all clusters.
  HistorySnapshots(const FlagValues& flags, std::uint64_t cluster_id);

  /// Adds a snapshot that reaches at least `revision`, and returns the history that ends with it.
  /// Errors: those of save_snapshot() and open_database().
  Task<Result<recovery::KeyHistory>> save(CommandContext& context, std::int64_t revision) const;
  /// The history that ends with the newest snapshot that `fits` the cluster. It may have no parts.
  recovery::KeyHistory read(const std::function<bool(const snapshot::KeyLog&)>& fits) const;

  /// Deletes snapshots above the size limit, except for the `needed` paths and the last file. The
  /// `fresh` one goes first, since the cluster still has its history; then the oldest ones.
  void limit_size(const recovery::KeyHistory::Part& fresh,
                  const std::set<std::string>& needed) const;
  /// Says where the snapshots are and for how long, if there are any.
  void print_location() const;
  /// Oldest first.
  std::vector<std::string> paths() const;

 private:
  std::filesystem::path directory_;  ///< empty: the user has no home
  std::string name_prefix_;
};

/// Adds what a snapshot needs, and what to do without one.
Error snapshot_failure(const Error& error);

}  // namespace etcdmon::ctl
