// app/settings.hpp: all settings with their defaults.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "alert/routing/settings.hpp"
#include "alert/rules/rule_settings.hpp"
#include "api/push/push.hpp"
#include "api/settings.hpp"
#include "app/report_settings.hpp"
#include "backup/settings.hpp"
#include "base/log.hpp"
#include "base/secret.hpp"
#include "base/units.hpp"
#include "bench/settings.hpp"
#include "collect/monitoring_options.hpp"
#include "config/schema.hpp"
#include "insight/anomalies/watched_metric.hpp"
#include "insight/objectives/settings.hpp"
#include "model/known_cluster.hpp"
#include "net/tls.hpp"
#include "notify/channel_list.hpp"
#include "notify/heartbeat/heartbeat.hpp"
#include "notify/queue_settings.hpp"
#include "prefixes/settings.hpp"
#include "repair/settings.hpp"
#include "store/settings.hpp"

namespace etcdmon::app {

using Milliseconds = std::chrono::milliseconds;

/// Limits are inclusive: a value beyond one raises an alert.
struct ThresholdSettings {
  Milliseconds max_latency{100};
  Bytes max_db_size{std::uint64_t{8} << 30U};
  std::uint32_t min_available_nodes = 2;
  std::uint32_t max_leader_changes = 3;  ///< per hour

  static const config::Schema& schema();
};

/// Thresholds of one cluster, which replace the common ones.
struct ThresholdOverrides {
  std::optional<Milliseconds> max_latency;
  std::optional<Bytes> max_db_size;
  std::optional<std::uint32_t> min_available_nodes;
  std::optional<std::uint32_t> max_leader_changes;

  static const config::Schema& schema();
};

struct PrivilegedSettings {
  std::string user;  ///< empty: the ordinary user is used for everything
  Secret password;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

/// One monitored etcd cluster.
struct ClusterSettings {
  std::string name = "default";
  config::StringMap labels;
  std::vector<std::string> endpoints;
  std::string discovery_srv;
  std::string discovery_srv_name;
  std::string metrics_url;
  std::string node_exporter_url;
  std::string data_dir = "/var/lib/etcd";
  std::string distribution;
  std::string backup_directory;
  Milliseconds dial_timeout{5'000};
  net::TlsOptions tls;
  std::string user;
  Secret password;
  PrivilegedSettings privileged;
  ThresholdOverrides thresholds;
  std::vector<alert::RuleSettings> rules;
  bench::BenchmarkOverrides benchmark;
  repair::RemediationSettings remediation;
  insight::ObjectiveOverrides objectives;
  model::KnownCluster known{};  ///< what a command has found in state.db; not an option

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

struct MonitoringSettings : collect::MonitoringOptions {
  ThresholdSettings thresholds;

  static const config::Schema& schema();
};

struct ConsoleSettings {
  bool enabled = true;

  static const config::Schema& schema();
};

/// Delivery of notifications, for all channels.
struct DeliverySettings {
  Milliseconds broken_after{std::chrono::minutes(10)};
  Milliseconds give_up_after{std::chrono::hours(24)};
  std::string digest_at = "09:00";  ///< "off": no digest
  std::string digest_location;      ///< time zone of `digest_at`; empty: that of this process

  static const config::Schema& schema();
};

struct AlertSettings : notify::ChannelList {
  std::vector<alert::RuleSettings> rules;
  std::vector<std::string> rule_files;
  std::vector<alert::UserRuleText> file_rules;  ///< the contents of the rule files; not an option
  /// A copy of the labels in `clusters`, by name; not an option.
  std::map<std::string, config::StringMap> cluster_labels;
  ConsoleSettings console;
  DeliverySettings delivery;
  alert::RoutingSettings routing;
  notify::HeartbeatOptions heartbeat;
  std::string external_url;

  /// The options of the NotificationRouter. Errors: those of routing_options().
  Result<alert::RoutingOptions> routes() const;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

/// Receivers of the monitor's metrics.
struct ExportSettings {
  api::PushOptions otlp;
  api::PushOptions remote_write;

  static const config::Schema& schema();
};

struct LoggingSettings {
  log::Level level = log::Level::kInfo;
  log::Format format = log::Format::kConsole;

  static const config::Schema& schema();
};

struct Settings {
  std::vector<ClusterSettings> clusters;  ///< never empty after loading
  api::ApiSettings api;
  MonitoringSettings monitoring;
  AlertSettings alerts;
  store::StorageSettings storage;
  store::FleetSettings fleet;
  notify::QueueSettings queue;
  bench::BenchmarkSettings benchmark;
  backup::BackupSettings backup;
  insight::ObjectiveSettings objectives;
  ReportSettings reports;
  prefixes::KeyUsageSettings key_usage;
  insight::AnomalySettings anomalies;
  ExportSettings exports;
  LoggingSettings logging;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

/// The effective thresholds of `cluster`.
ThresholdSettings thresholds_of(const Settings& settings, const ClusterSettings& cluster);

/// The interval of scheduled benchmarks by cluster name; 0: none.
std::vector<std::pair<std::string, Milliseconds>> benchmark_intervals(const Settings& settings);

/// True if endpoints without a scheme use TLS, as in etcdctl.
bool wants_tls(const net::TlsOptions& tls);

}  // namespace etcdmon::app

template <>
struct etcdmon::config::SchemaOf<etcdmon::net::TlsOptions> {
  static const Schema& schema();
};
