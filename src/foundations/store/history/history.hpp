// store/history/history.hpp: the interface of all backends for metrics history and event log.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "base/secret.hpp"
#include "model/durations.hpp"
#include "model/metric.hpp"
#include "store/history/events.hpp"

namespace etcdmon::store {

/// All values of one member at one time. Values of the whole cluster have the id MemberId::none().
struct MetricsRow {
  std::string cluster;
  MemberId member;
  std::string member_name{};
  WallTime at;  ///< rounded to the millisecond
  model::MetricValues values{};
  /// Durations that were counted since the last row with any; null: none.
  std::shared_ptr<const model::Durations> durations{};
  /// Time between two rows of this monitor. Rows of other monitors that are closer are the same
  /// values. 0: unknown.
  std::chrono::milliseconds interval{0};
};

/// Raw values are kept as they were collected; later they are summarised by minute and by hour.
enum class HistoryResolution : std::uint8_t { kRaw, kMinute, kHour };
inline constexpr std::size_t kHistoryResolutions = 3;
std::string_view name_of(HistoryResolution resolution);

/// A summary of the values in one time interval.
struct MetricsPoint {
  WallTime at;  ///< start of the interval
  double min = 0;
  double max = 0;
  double average = 0;  ///< for quantiles over a minute or more: the quantile of all durations
  double last = 0;
  std::uint64_t count = 0;  ///< number of raw values

  bool operator==(const MetricsPoint&) const = default;
};

struct MetricsQuery {
  std::string cluster;
  model::Metric metric = model::Metric::kUp;
  WallTime from;
  WallTime to;  ///< not included
  /// Length of an interval, at least 1 ms. It is increased if there would be more than
  /// kMaxMetricsPoints intervals.
  std::chrono::milliseconds step{60'000};
  std::optional<MemberId> member{};  ///< nullopt: all members, and the cluster itself
};
inline constexpr std::size_t kMaxMetricsPoints = 2'000;

/// The points of one member, oldest first. An interval without values has no point.
struct MetricsSeries {
  MemberId member;
  std::string member_name;
  std::vector<MetricsPoint> points;
};

struct MetricsResult {
  std::chrono::milliseconds step{0};                   ///< that was used
  HistoryResolution finest = HistoryResolution::kRaw;  ///< of the data that was read
  HistoryResolution coarsest = HistoryResolution::kRaw;
  std::vector<MetricsSeries> series;  ///< by member id
};

struct HistoryRetention {
  std::chrono::hours raw{48};
  std::chrono::hours minutes{30 * 24};
  std::chrono::hours hours{2 * 365 * 24};
  std::chrono::hours events{90 * 24};
};

/// Describes the database, for users and the API.
struct HistoryDatabase {
  std::string type;     ///< "sqlite", "postgres", "timescaledb", "memory"
  std::string layout;   ///< "one file", "partitions", "hypertables", "blocks"
  std::string where;    ///< a path, or user@host/database; never a password
  std::string version;  ///< of the server and its extension; empty: not known yet
};

/// What a history in memory holds.
struct HistoryInMemory {
  std::optional<WallTime> since{};         ///< of the oldest metrics; nullopt: there are none
  std::optional<WallTime> events_since{};  ///< of the oldest event
  std::size_t bytes = 0;
};
/// For the log, the API and commands.
inline constexpr std::string_view kHistoryInMemoryNotice =
    "the history is in memory and is lost when the monitor stops: set storage.directory to keep it";
/// Why a monitor has no metrics history.
inline constexpr std::string_view kNoHistoryReason =
    "metrics history is not stored: storage.history.enabled is false, or the disk of "
    "storage.directory was full at startup";

struct HistoryStatus {
  HistoryDatabase database;
  std::optional<WallTime> unavailable_since{};  ///< since then rows wait on disk
  std::string why{};                            ///< the error while it is unavailable
  std::uint64_t spooled = 0;                    ///< rows and events that wait on disk
  std::uint64_t spool_dropped = 0;              ///< those that were lost because the disk was full
  /// Why the file was replaced, and the new name of the old one. Empty: it was not damaged.
  std::string damage_report{};
  std::optional<HistoryInMemory> memory{};  ///< nullopt: the history outlives the process
};

/// Stores metrics history and event log.
///
/// Threads: one at a time; functions block.
/// Errors:  kUnavailable, kResourceExhausted: temporary. The same rows may be written again, which
///          replaces existing ones. kDataLoss: the data is damaged.
class HistoryBackend {
 public:
  virtual ~HistoryBackend() = default;

  virtual Result<void> write(std::span<const MetricsRow> rows) = 0;
  virtual Result<MetricsResult> query(const MetricsQuery& range) = 0;
  virtual Result<void> write_events(std::span<const EventLogEntry> events) = 0;
  /// Newest first, at most `limit`.
  virtual Result<std::vector<EventLogEntry>> events(const EventQuery& query) = 0;
  /// Summarises and deletes old data, for some tenths of a second. True: there is more to do.
  virtual Result<bool> maintain(WallTime now, const HistoryRetention& retention) = 0;
  /// For the next connection to a server.
  // NOLINTNEXTLINE(performance-unnecessary-value-param): overrides keep it
  virtual void use_password(Secret /*password*/) {}
  virtual HistoryStatus status() const = 0;
  /// Ends all waiting for a server, because the monitor stops. Threads: any.
  virtual void stop_waiting() {}
};

}  // namespace etcdmon::store
