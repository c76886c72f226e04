// ctl/undelete/history_snapshots.hpp: the snapshots with which `undelete` protects the history of
// a cluster from the next compaction.
#pragma once

#include <filesystem>
#include <string>
#include <utility>

#include "ctl/context/command_context.hpp"
#include "ctl/files/database_file.hpp"

namespace etcdmon::ctl {

/// The snapshots of one job: a cluster, and what to undelete. One of them is kept until the job is
/// finished, however a run ends. Those of abandoned jobs are deleted after a week.
class HistorySnapshots {
 public:
  /// Saves a new snapshot in `directory`, which is created if necessary.
  /// Errors: those of save_snapshot() and open_database().
  static Task<Result<HistorySnapshots>> save(CommandContext& context,
                                             std::filesystem::path directory, std::string job);

  const SharedDatabase& fresh() const { return fresh_; }
  /// That of an unfinished run, if it has history that fresh() lacks; else null.
  const SharedDatabase& earlier() const { return earlier_; }

  /// Keeps fresh() or earlier() at path(). If that replaces earlier(), it returns where that is
  /// now.
  Result<std::string> keep(const SharedDatabase& file) const;
  /// Whether a run began to write keys, and did not reach the last one.
  bool is_half_written() const;
  void set_half_written(bool is_half) const;
  /// The job is finished.
  void remove() const;
  std::string path() const { return stem_ + ".db"; }

 private:
  explicit HistorySnapshots(std::string stem) : stem_(std::move(stem)) {}
  std::string fresh_path() const { return stem_ + ".new"; }
  std::string marker_path() const { return stem_ + ".writing"; }

  std::string stem_;
  SharedDatabase fresh_;
  SharedDatabase earlier_;
};

}  // namespace etcdmon::ctl
