// recovery/history/monitor_data.hpp: what the monitor has stored about a cluster. The program
// implements it, since only the program knows the monitor's configuration.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/changes/reader.hpp"
#include "backup/changes/status.hpp"
#include "backup/record.hpp"
#include "base/result.hpp"
#include "recovery/history/revision_times.hpp"
#include "snapshot/bolt_file.hpp"

namespace etcdmon::recovery {

struct StoredFiles {
  std::vector<backup::BackupRecord> backups{};  ///< the newest first
  std::vector<backup::StoredSegment> segments{};
  std::string scratch_directory{};  ///< for temporary files
  /// After how long the monitor stores a change at the latest; nullopt: its change log is off,
  /// or it does not run.
  std::optional<Duration> segment_interval{};
  backup::ClusterIdentity cluster{};     ///< as configured, for a backup::Catalogue
  bool has_unread_records = false;       ///< so `backups` may lack some
  std::optional<backup::Stall> stall{};  ///< of the change log of a monitor on this host
};

/// The settings of the backups that apply to every file with values.
struct StoragePolicy {
  std::vector<std::string> recipients{};  ///< empty: backups are not encrypted
  std::uint64_t min_free_space = 0;       ///< see SpaceRequest
};

/// Whether a command can answer without the monitor's files. If so, it waits only seconds for them.
enum class Listing : std::uint8_t { kRequired, kOptional };

/// Threads: one; the calls block.
/// Errors:  kCancelled: the user pressed Ctrl-C.
class MonitorData {
 public:
  virtual ~MonitorData() = default;

  /// With which printed commands find the same monitor: " --config=monitor.yaml". Empty: the user
  /// did not name one.
  virtual std::string flags() const = 0;
  /// Whether the configuration has set this connection flag of `ctl`.
  virtual bool sets_flag(std::string_view name) const = 0;

  virtual StoragePolicy storage_policy() const { return {}; }

  /// Maps the snapshot that a path or the name of a backup stands for.
  /// Errors: also those of snapshot::map_database().
  virtual Result<snapshot::MappedFile> map(const std::string& name) const = 0;
  /// nullopt: no backups are configured.
  virtual Result<std::optional<StoredFiles>> list(Listing listing) const = 0;
  /// For backup::walk_segments() and backup::resolve(). Requires that list() has found files.
  virtual backup::HistoryFiles& files() const = 0;
  /// Lets a monitor on this host store its newest changes now. False: none has done so. Requires
  /// that list() has found files.
  virtual bool ask_to_store() const { return false; }
  /// Adds the revisions that the running monitor has observed, if it can be asked.
  virtual void add_observed_times(RevisionTimes& times) const = 0;
};

}  // namespace etcdmon::recovery
