// model/cluster_view.hpp: the published state of a cluster: one immutable value for each version.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/ids.hpp"
#include "base/shared_list.hpp"
#include "model/alert.hpp"
#include "model/conclusion.hpp"
#include "model/durations.hpp"
#include "model/forecast.hpp"
#include "model/maintenance.hpp"
#include "model/metric.hpp"
#include "model/observation.hpp"
#include "model/verdict.hpp"

namespace etcdmon::alert {
struct Circumstances;  // alert/rules/circumstances.hpp
struct Problem;        // alert/problem/problem.hpp
}  // namespace etcdmon::alert

namespace etcdmon::model {

// The string_views here refer to string literals, so they are always valid.

/// Quantiles of one kind of operation against one member.
struct LatencySummary {
  enum class Source : std::uint8_t { kProbe, kServer };
  /// "linearizable_read", "serializable_read", "status", "write", "wal_fsync", …
  std::string_view operation;
  Source source = Source::kProbe;
  std::string_view origin;  ///< "probe", or the metric family the numbers come from
  std::uint64_t count = 0;  ///< samples in the window
  Duration window{0};
  std::optional<double> p50_ms, p95_ms, p99_ms;
};

/// How long the operations of the last minute took, in seconds.
struct RecentTimes {
  double count = 0;  ///< at least 1
  double p50 = 0, p90 = 0, p95 = 0, p99 = 0;
};

/// What has happened since a member last completed a sync of its log. A sync that does not return
/// is in no histogram.
struct SinceLastSync {
  Duration lasted{0};         ///< at least: between the first and the last page without one
  double received_bytes = 0;  ///< raft messages
  double sent_bytes = 0;      ///< raft messages, and the heartbeats of its streams
  Duration proposals_pending_for{0};
};

/// Values of the last minute, or between the last two pages if these are further apart. Those in
/// MemberView::values cover five minutes.
struct RecentRates {
  std::optional<double> error_ratio;        ///< 0 without requests
  std::optional<double> failed_proposals;   ///< per second
  std::optional<double> failed_heartbeats;  ///< per second
  std::optional<double> cpu_cores{};
  std::optional<double> client_sent_bytes{};      ///< per second
  std::optional<double> client_received_bytes{};  ///< per second
  std::optional<double> read_requests{};          ///< per second
  std::optional<double> requests{};               ///< per second
  std::optional<double> events{};                 ///< per second, to watchers
  std::optional<RecentTimes> syncs{}, commits{}, reads{}, writes{};
  SinceLastSync since_last_sync{};
  /// The gRPC method with over half of the latest failures, which may be old. Empty: there is none.
  std::string_view failing_method{};
};

/// Rates and quantiles for people and for the history. Read them through model/periods.hpp.
struct ShortValues {
  MetricValues now;
  MetricValues last_interval;
};

/// How long "now" is.
struct NowWindows {
  Duration rates{0};
  Duration quantiles{0};
  Duration probes{0};  ///< quantiles of the monitor's probes, and of etcd's probes of its peers

  /// `source`: as ClusterMetrics::read_latency_source.
  Duration of_source(std::string_view source) const {
    return source == "probe" ? probes : quantiles;
  }
};

struct MemberCounters;  // model/counters.hpp
struct MemberTrends;    // model/trends.hpp

struct MemberView {
  MetricValues values;  ///< rates and quantiles as rules read them: Period::kRules
  RecentRates recent;
  SharedList<LatencySummary> latencies;  ///< of Period::kNow
  /// The median of the linearizable reads of the last minute: compared with `--max-latency-ms`.
  std::optional<double> read_probe_median_1m_ms;
  /// Seconds until the member had sent its metrics: the 75th percentile of the last minute.
  std::optional<double> metrics_time_1m;
  /// Of the last minute in which anything was counted; nullptr: there was none.
  std::shared_ptr<const Durations> durations;
  std::uint64_t scrapes = 0;
  std::uint64_t scrape_failures = 0;
  std::uint64_t malformed_lines = 0;
  std::string_view read_latency_source;  ///< metric family of kServerRead*; empty if they are null
  std::string_view write_latency_source;
  std::string_view client_connections_source;
  /// nullptr: `values` stands for all periods, as in a simulated cluster.
  std::shared_ptr<const ShortValues> short_values{};
  /// By the judgement. Such requests have no latency.
  bool reads_fail = false;
  bool writes_fail = false;
  bool has_lossy_link = false;  ///< as in MemberAssessment: the latency of probes is not etcd's
  std::shared_ptr<const MemberTrends> trends{};      ///< nullptr: it has no baseline yet
  std::shared_ptr<const MemberCounters> counters{};  ///< nullptr: nothing was counted yet
};

/// Metrics of the whole cluster: of Period::kNow, except for `totals`.
struct ClusterMetrics {
  WallTime at;
  std::optional<double> request_rate;  ///< per second, all members
  std::optional<double> error_ratio;
  std::optional<double> read_latency_p50_ms, read_latency_p95_ms, read_latency_p99_ms;
  std::optional<double> write_latency_p50_ms, write_latency_p95_ms, write_latency_p99_ms;
  std::string read_latency_source, write_latency_source;  ///< "probe", "server: <family>" or empty
  std::optional<std::uint64_t> db_size, db_size_in_use, db_quota;  ///< bytes, the largest member's
  std::optional<double> db_growth_rate;                            ///< bytes per second
  MetricValues totals;                                             ///< of MemberView::values
  NowWindows windows{};
  std::string_view failing_method{};  ///< as in RecentRates; empty also if no request fails now
  std::optional<double> rejected_ratio{};
};

/// What is known about the backups of a cluster.
struct BackupFacts {
  std::optional<WallTime> last;  ///< time of the newest valid backup; nullopt: unknown
  std::string source;            ///< the file, or "reported"; empty: unknown
  std::string trouble;           ///< why newer ones are not valid; empty: there are none
  /// If there is a backup directory without a valid backup: since when, at least.
  std::optional<WallTime> none_since;
  /// Of a backup that this monitor made: "restored", or "not verified: " and the reason. Empty for
  /// others.
  std::string verification{};
  std::optional<Duration> restore_time{};  ///< measured when a backup was last restored
  /// A clause: what could not be read, and may be a newer valid backup. Empty: everything was read.
  std::string unread{};

  bool operator==(const BackupFacts&) const = default;
};

/// The state of a cluster's change log.
struct ChangeLogFacts {
  bool is_whole = false;          ///< changes are being stored, and they continue a backup
  std::optional<Duration> lag{};  ///< changes of this time may not be stored yet
  std::optional<std::int64_t> lag_revisions{};  ///< not received yet
  std::optional<WallTime> covered_from{};       ///< of the newest time without a gap
  std::optional<WallTime> covered_until{};
  std::uint64_t gaps = 0;
  std::uint64_t bytes = 0;
  std::uint64_t max_bytes = 0;
};

using RecordedCausesPtr = std::shared_ptr<const std::vector<RecordedCause>>;

/// Threads: immutable once published; shared_ptr copies may be read from any thread.
struct ClusterView {
  std::uint64_t version = 0;  ///< grows with every published view of this cluster
  std::string cluster;
  Observation observation;
  Assessment assessment;
  std::vector<MemberView> members;  ///< same order as observation.members
  ClusterMetrics metrics;
  BackupFacts backup;
  Forecasts forecasts;
  AlertList alerts;              ///< pending and firing, most severe first
  MaintenancePtr maintenance{};  ///< the one that runs; null: none
  /// What other modules know, for the diagnosis alone; null: nothing.
  std::shared_ptr<const alert::Circumstances> circumstances{};
  /// Those whose end is not in the event log yet; null: none. A change replaces the pointer.
  RecordedCausesPtr causes{};
  std::optional<ChangeLogFacts> changes{};  ///< nullopt: the change log is off
  /// The records of problems that last or have just ended; null: none.
  std::shared_ptr<const std::vector<alert::Problem>> problems{};
  SharedValue<std::map<std::string, std::string>> labels{};  ///< from its configuration
  Conclusion conclusion{};
};

using ClusterViewPtr = std::shared_ptr<const ClusterView>;

}  // namespace etcdmon::model
