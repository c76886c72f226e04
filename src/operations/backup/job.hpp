// backup/job.hpp: one command on the backups of one cluster.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "async/interruptible.hpp"
#include "backup/catalogue.hpp"
#include "backup/settings.hpp"
#include "launcher/scratch_dir.hpp"

namespace etcdmon::backup {

/// What all steps of a command share: its loop, its time limit, its temporary directories and its
/// way to the user. The steps block, so a job needs a process or a thread of its own.
class Job {
 public:
  using Say = std::function<void(const std::string&)>;
  struct Options {
    BackupSettings settings{};
    std::string cluster{};
    ClusterIdentity identity{};
    std::string default_scratch{};  ///< is used if `settings.scratch_directory` is empty
    /// Where a running capture keeps its own files; empty: below local_work_directory().
    std::string state_directory{};
    const std::atomic<bool>* stop = nullptr;  ///< null: it cannot be interrupted
    bool has_timeout = true;                  ///< `settings.timeout` applies
    Say warn{};
    Say announce{};  ///< a step that takes long
    /// `total` is 0 until it is known. Both are 0 when the step has ended.
    std::function<void(std::uint64_t done, std::uint64_t total)> progress{};
  };

  explicit Job(Options options);

  const Options& options() const { return options_; }
  const BackupSettings& settings() const { return options_.settings; }
  /// As they were before use_retention().
  const BackupSettings& given_settings() const { return given_settings_; }
  void use_retention(const BackupSettings& other) { options_.settings.take_retention_from(other); }
  const std::string& cluster() const { return options_.cluster; }
  Loop& loop() { return loop_; }
  void warn(const std::string& text) const { options_.warn(text); }
  void end_progress() const { options_.progress(0, 0); }
  /// The cluster has answered.
  void identify(ClusterId id) { options_.identity.id = id; }
  /// The user has named one of its backups.
  void identify(const BackupRecord& backup) {
    options_.identity.id = backup.cluster_id.value_or(options_.identity.id);
    options_.identity.backup = backup.name;
  }

  const std::atomic<bool>& stop() const { return *options_.stop; }
  Deadline deadline() const { return deadline_; }
  /// For a step with a time limit of its own. Without an argument: `backup.timeout`.
  void restart_timeout(std::optional<Duration> limit = std::nullopt);
  /// Errors: kCancelled; kDeadlineExceeded.
  Result<void> check() const;
  /// Runs the loop until `task` has ended. Errors: also those of check().
  template <class T>
  Result<T> wait(Task<Result<T>> task) {
    auto result = run_interruptible(loop_, std::move(task), stop(), deadline_);
    if (result) return *std::move(result);
    return why_ended();
  }

  /// For snapshots that are not uploaded or encrypted yet. It need not exist.
  std::string local_work_directory() const;
  /// For snapshot::UnpackOptions::directory.
  std::string unpack_directory() const;
  /// For decrypted data: the directory of the backups may be on another machine.
  Result<launcher::ScratchDir> make_local_scratch() const;
  /// The parent of those folders.
  std::string local_scratch_directory() const;
  /// grant_space() for a temporary file or a new backup, with the floor of the settings.
  Result<void> grant_space(const std::string& directory, std::uint64_t bytes,
                           std::uint64_t database_bytes);

 private:
  Error why_ended() const;

  Options options_;
  BackupSettings given_settings_;
  Loop loop_{1};
  Deadline deadline_ = Deadline::max();
  std::optional<std::uint64_t> largest_database_;  ///< read on first use
};

}  // namespace etcdmon::backup
