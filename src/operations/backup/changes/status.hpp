// backup/changes/status.hpp: the state of a change log, as the API and `backup list` show it, and
// as the capture reports it to the monitor. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "backup/catalogue.hpp"
#include "backup/changes/backlog.hpp"
#include "backup/changes/coverage.hpp"
#include "backup/changes/room.hpp"
#include "backup/settings.hpp"
#include "base/result.hpp"

namespace etcdmon::backup {

enum class CaptureState : std::uint8_t {
  kOff,
  kStarting,
  kCapturing,
  kCatchingUp,
  kAwaitingBackup,
  kStalled,
};
std::string_view name_of(CaptureState state);  ///< "off", "catching_up", …

/// A restorable Stretch, or its part between two LateSpans.
struct CoveredTime {
  WallTime from{};
  WallTime until{};
  std::int64_t first_revision = 0;  ///< of `backup`
  std::int64_t last_revision = 0;
  std::string backup{};
  std::string proof{};  ///< "proven", "not_proven" or "failed"
  std::optional<WallTime> proven_until{};
  std::string proof_detail{};

  bool operator==(const CoveredTime&) const = default;
};

/// A foreign History.
struct OtherCluster {
  std::string id{};
  WallTime until{};
  std::string newest_backup{};  ///< empty: it has none

  bool operator==(const OtherCluster&) const = default;
};

/// The schema ChangeLog in openapi.json describes the fields.
struct ChangeLogStatus {
  std::optional<CaptureState> state{};  ///< nullopt: only the storage was read
  std::string why{};
  std::string member{};
  std::optional<std::int64_t> revision{};
  std::optional<std::int64_t> stored_revision{};
  std::optional<std::int64_t> lag_revisions{};
  std::optional<Duration> lag{};
  std::vector<CoveredTime> covered{};
  std::vector<ChangeGap> gaps{};
  std::optional<ChangeGap> open_gap{};
  std::uint64_t segments = 0;
  std::uint64_t bytes = 0;
  std::uint64_t max_bytes = 0;
  Duration keep_for{0};
  bool is_encrypted = false;
  std::vector<LateSpan> late{};
  std::optional<std::int64_t> bytes_per_day{};  ///< nullopt: the log is too young to tell
  std::vector<OtherCluster> other_clusters{};

  bool operator==(const ChangeLogStatus&) const = default;
};

/// Why the change log is not being continued, for the commands that use its end.
struct Stall {
  std::string why{};
  /// The last revision that the monitor holds but has not stored. 0: none; nullopt: unknown.
  std::optional<std::int64_t> unstored_revision{};
};

/// What the storage shows.
ChangeLogStatus status_of(const Coverage& coverage, std::span<const BackupRecord> backups,
                          const ChangeLogSettings& settings);

/// If it is unknown which cluster is meant, each one is.
std::vector<OtherCluster> other_clusters_in(const Catalogue& catalogue);
/// `covered`, joined across the late spans: the log has all revisions of each.
std::vector<CoveredTime> stored_stretches(const ChangeLogStatus& status);

/// The newest revision that can be restored from this backup and the log after it.
std::int64_t last_revision_from(const BackupRecord& backup, const ChangeLogStatus& status);

/// The room does not last for `keep_for` at the measured rate.
struct Shortfall {
  Duration lasts{0};
  std::uint64_t needed_bytes = 0;  ///< the `max_size` that would
};
std::optional<Shortfall> shortfall_of(const ChangeLogStatus& status);
/// Sentences with the rate and the setting.
std::string describe_remedy(const ChangeLogStatus& status, const Shortfall& shortfall);

/// For settings without a change log. Earlier changes may still be stored.
void set_off(ChangeLogStatus& status, const BackupSettings& settings);

/// One line of `backup capture`.
struct CaptureReport {
  ChangeLogStatus log{};
  BackupNeed need = BackupNeed::kNone;
  std::optional<std::int64_t> base_revision{};  ///< see RoomPlan
  std::optional<WallTime> stored_until{};       ///< of the last segment
  WallTime listed_at{};                         ///< `need` ignores backups that ended later
  BacklogBasis basis{};                         ///< at about the last stored revision
  bool has_unsaved = false;
  bool lacks_cluster = false;  ///< it is stalled because no member serves the watch
  bool is_refused = false;     ///< it is stalled because etcd refuses its login
  /// The last stored revision from before this process began, if the cluster no longer has it
  /// although it has kept its ID. Otherwise 0.
  std::int64_t lost_revision = 0;
  std::string listing{};  ///< changes when a backup in the folder is added or deleted

  bool operator==(const CaptureReport&) const = default;
};

/// With the newest 50 covered times and gaps.
std::string to_json_text(const ChangeLogStatus& status);
std::string to_json_text(const CaptureReport& report);
/// Errors: kInvalidArgument.
Result<ChangeLogStatus> parse_change_log_status(std::string_view text);
Result<CaptureReport> parse_capture_report(std::string_view text);

/// The lines of `backup list`.
std::string to_text(const ChangeLogStatus& status);

}  // namespace etcdmon::backup
