#include "app/settings.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include <fmt/format.h>

#include "config/log_names.hpp"
#include "config/names.hpp"
#include "config/time_zones.hpp"
#include "distribution/distribution.hpp"
#include "net/endpoint.hpp"
#include "notify/sending/digest_time.hpp"
#include "os/platform.hpp"

namespace etcdmon::config {

const Schema& SchemaOf<net::TlsOptions>::schema() {
  using Tls = net::TlsOptions;
  static const auto kSchema = Schema::of<Tls>(
      "Connection",
      {field("cert_file", &Tls::cert_file, "Client certificate (PEM). Reloaded when it changes.")
           .flag_named("cert"),
       field("key_file", &Tls::key_file, "Private key of the client certificate (PEM).")
           .flag_named("key"),
       field("ca_file", &Tls::ca_file,
             "CA bundle for verifying the members' certificates (PEM). Empty: the system CAs.")
           .flag_named("cacert"),
       field("server_name", &Tls::server_name,
             "Name that the members' certificates must be valid for. Empty: the host of the "
             "endpoint."),
       field("insecure_skip_verify", &Tls::insecure_skip_verify,
             "Do not verify the members' certificates. For testing only.")
           .flag_named("insecure-skip-tls-verify")});
  return kSchema;
}

}  // namespace etcdmon::config

namespace etcdmon::app {

using config::field;
using config::Schema;
using config::ValidationError;
using config::ValueError;
using namespace std::chrono_literals;
using namespace literals;

namespace {

constexpr std::uint32_t kMostMembers = 100;
constexpr std::uint32_t kMostLeaderChanges = 1'000;

ValueError endpoint_fault(const std::string& text) {
  const auto endpoint = net::parse_endpoint(text);
  if (endpoint) return std::nullopt;
  return endpoint.error().message;
}

ValueError distribution_fault(const std::string& name) {
  if (distribution::find(name).name == name) return std::nullopt;
  return distribution::describe_unknown(name);
}

// A URL with {host}, {port}, {name} and {id} as placeholders for the member's values.
ValueError pattern_fault(const std::string& pattern) {
  // Checked first and without the text in the message, since the part before @ may be a password.
  if (pattern.find('@') != std::string::npos) return "a URL must not contain a user or password";
  if (pattern.find_first_of(" \t\n#") != std::string::npos)
    return fmt::format("\"{}\" is not a URL", pattern);
  const auto scheme = pattern.find("://");
  if (scheme != std::string::npos && !pattern.starts_with("http://") &&
      !pattern.starts_with("https://")) {
    return fmt::format("\"{}\" must begin with http:// or https://", pattern);
  }
  std::string_view rest = pattern;
  while (true) {
    const auto brace = rest.find_first_of("{}");
    if (brace == std::string_view::npos) return std::nullopt;
    rest.remove_prefix(brace);
    const auto hole = rest.substr(0, rest.find('}') + 1);
    if (hole != "{host}" && hole != "{port}" && hole != "{name}" && hole != "{id}") {
      return fmt::format(
          "\"{}\": only {{host}}, {{port}}, {{name}} and {{id}} are allowed in braces", pattern);
    }
    rest.remove_prefix(hole.size());
  }
}

void check_login(std::vector<ValidationError>& complaints, const std::string& user,
                 const Secret& password) {
  if (user.empty() && !password.empty()) complaints.push_back({"password", "needs `user`"});
  if (password.empty() && user.find(':') != std::string::npos) {
    complaints.push_back(
        {"user", "must contain only the user name; set the password in `password`"});
  }
}

void check_labels(std::vector<ValidationError>& complaints, const config::StringMap& labels) {
  // Those of built-in alerts and of the series of a cluster, and those that Prometheus adds.
  constexpr auto kReserved = std::to_array<std::string_view>(
      {"alertname", "alertstate", "check",       "cluster",   "code",  "endpoint", "from",
       "from_id",   "grpc_code",  "grpc_method", "instance",  "job",   "kind",     "le",
       "member",    "member_id",  "method",      "objective", "reach", "rule",     "severity",
       "state",     "subject",    "to",          "to_id",     "type",  "version",  "where"});
  constexpr std::string_view kAllowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
  for (const auto& [name, value] : labels) {
    if (name.empty() || name.find_first_not_of(kAllowed) != std::string::npos ||
        (name.front() >= '0' && name.front() <= '9') || name.starts_with("__")) {
      complaints.push_back({"labels", fmt::format("\"{}\" is not a valid label name; use letters, "
                                                  "digits and underscores, beginning with a letter",
                                                  name)});
    } else if (std::ranges::count(kReserved, name) > 0) {
      complaints.push_back(
          {"labels", fmt::format("the monitor sets the label \"{}\"; choose another name", name)});
    } else if (value.empty()) {
      complaints.push_back({"labels", fmt::format("the label \"{}\" needs a value", name)});
    }
  }
}

void check_rules(std::vector<ValidationError>& complaints,
                 const std::vector<alert::RuleSettings>& rules) {
  for (std::size_t i = 0; i < rules.size(); ++i) {
    for (std::size_t j = 0; j < i; ++j) {
      if (rules[i].name.empty() || rules[i].name != rules[j].name) continue;
      complaints.push_back({fmt::format("rules[{}].name", i),
                            fmt::format("{} is also the name of rules[{}]", rules[i].name, j)});
      break;
    }
  }
}

// A cluster's limits are combined with the common ones, so neither list can be checked alone.
void check_limits(std::vector<ValidationError>& complaints, const Settings& settings) {
  for (std::size_t i = 0; i < settings.clusters.size(); ++i) {
    for (auto& complaint :
         alert::check_limit_order(settings.alerts.rules, "alerts.rules", settings.clusters[i].rules,
                                  fmt::format("clusters[{}].rules", i))) {
      if (std::ranges::find(complaints, complaint.key, &ValidationError::key) == complaints.end())
        complaints.push_back(std::move(complaint));
    }
  }
}

}  // namespace

const Schema& ThresholdSettings::schema() {
  using T = ThresholdSettings;
  static const auto kSchema = Schema::of<T>(
      "Alert thresholds",
      {field("max_latency", &T::max_latency,
             "Maximum median latency of a linearizable read over one minute.")
           .min(1ms)
           .max(1h)
           .applies_live()
           .flag_named("max-latency-ms", "ms"),
       field("max_db_size", &T::max_db_size,
             "Maximum database size of a member, or etcd's quota if that is smaller. The flag's "
             "value is in MiB.")
           .min(1_MiB)
           .applies_live()
           .flag_named("max-db-size-mb", "MiB"),
       field("min_available_nodes", &T::min_available_nodes,
             "Minimum number of available voting members; at least the quorum, at most all voters.")
           .max(kMostMembers)
           .applies_live()
           .flag_named("min-available-nodes"),
       field("max_leader_changes", &T::max_leader_changes,
             "Maximum number of leader changes within an hour.")
           .max(kMostLeaderChanges)
           .applies_live()
           .flag_named("max-leader-changes")});
  return kSchema;
}

const Schema& ThresholdOverrides::schema() {
  using T = ThresholdOverrides;
  static const auto kSchema = Schema::of<T>(
      "Alert thresholds",
      {field("max_latency", &T::max_latency, "Replaces `monitoring.thresholds.max_latency`.")
           .min(1ms)
           .max(1h)
           .applies_live(),
       field("max_db_size", &T::max_db_size, "Replaces `monitoring.thresholds.max_db_size`.")
           .min(1_MiB)
           .applies_live(),
       field("min_available_nodes", &T::min_available_nodes,
             "Replaces `monitoring.thresholds.min_available_nodes`.")
           .max(kMostMembers)
           .applies_live(),
       field("max_leader_changes", &T::max_leader_changes,
             "Replaces `monitoring.thresholds.max_leader_changes`.")
           .max(kMostLeaderChanges)
           .applies_live()});
  return kSchema;
}

const Schema& PrivilegedSettings::schema() {
  using T = PrivilegedSettings;
  static const auto kSchema = Schema::of<T>(
      "Connection",
      {field("user", &T::user, "A user with the root role. Empty: the regular user is used."),
       field("password", &T::password, "Password of that user.")
           .env_named("PRIVILEGED_PASSWORD")
           .applies_live()});
  return kSchema;
}

std::vector<ValidationError> PrivilegedSettings::check() const {
  std::vector<ValidationError> complaints;
  check_login(complaints, user, password);
  return complaints;
}

const Schema& ClusterSettings::schema() {
  using T = ClusterSettings;
  static const auto kSchema = Schema::of<T>(
      "Connection",
      {field("name", &T::name,
             "Name of the cluster in the API, in alerts and in the history: letters, digits, dots, "
             "dashes and underscores.")
           .rule(config::name_error)
           .flag_named("cluster-name"),
       field("labels", &T::labels,
             "Labels for the alerts and metrics of this cluster, for example {team: shop, env: "
             "prod}. Routes and silences can match them."),
       field("endpoints", &T::endpoints,
             "Initial members to connect to, as host:port or URL; the others are discovered "
             "automatically. "
             "Default, if no file configures a cluster: 127.0.0.1:2379.")
           .rule(endpoint_fault)
           .flag_named("endpoints")
           .applies_live(),
       field("discovery_srv", &T::discovery_srv, "Domain whose SRV records list the endpoints.")
           .flag_named("discovery-srv"),
       field("discovery_srv_name", &T::discovery_srv_name,
             "Suffix of the service name in the SRV records.")
           .flag_named("discovery-srv-name"),
       field("metrics_url", &T::metrics_url,
             "URL of the members' /metrics, if it is not on the client URL. {host}, {port}, {name} "
             "and {id} are substituted for each member, for example http://{host}:2381/metrics.")
           .rule(pattern_fault)
           .flag_named("metrics-url"),
       field("node_exporter_url", &T::node_exporter_url,
             "URL of node_exporter on the members' hosts, for example http://{host}:9100/metrics.")
           .rule(pattern_fault)
           .flag_named("node-exporter-url"),
       field("data_dir", &T::data_dir,
             "The members' data directory on their hosts. It selects the disk in node_exporter's "
             "metrics."),
       field("distribution", &T::distribution,
             "How etcd is run, for the commands in next steps: " + distribution::names() +
                 ". Empty: detected if possible. If set, it also selects the defaults of "
                 "`metrics_url`, `monitoring.election_timeout` and `monitoring.max_body`.")
           .rule(distribution_fault)
           .flag_named("distribution")
           .applies_live(),
       field(
           "backup_directory", &T::backup_directory,
           "Directory that contains the cluster's snapshots; subdirectories are searched too. The "
           "newest intact one counts as the last backup for the rule BackupAge. Empty: unknown, "
           "unless backups are reported with POST /api/v1/cluster/backup."),
       field("dial_timeout", &T::dial_timeout, "Maximum time to open a connection.")
           .min(100ms)
           .max(5min)
           .flag_named("dial-timeout"),
       field("tls", &T::tls, "Certificates for the connections to the members."),
       field("user", &T::user, "User for etcd authentication. The flag also accepts name:password.")
           .flag_named("user"),
       field("password", &T::password, "Password of the user.")
           .flag_named("password")
           .applies_live(),
       field("privileged", &T::privileged,
             "A second user for hash checks, backups and repairs, which require the root role."),
       field("thresholds", &T::thresholds,
             "Thresholds for this cluster only; null: the global ones."),
       field("rules", &T::rules,
             "Overrides of built-in rules, and custom rules, for this cluster, in addition to "
             "`alerts.rules`.")
           .identified_by_key("name", "alert")
           .applies_live(),
       field("benchmark", &T::benchmark, "Scheduled benchmarks of this cluster."),
       field("objectives", &T::objectives,
             "Objectives for this cluster only; null: the global ones.")
           .applies_live(),
       field("remediation", &T::remediation, "Repairs of this cluster.").applies_live()});
  return kSchema;
}

std::vector<ValidationError> ClusterSettings::check() const {
  std::vector<ValidationError> complaints;
  if (endpoints.empty() && discovery_srv.empty())
    complaints.push_back({{}, "needs `endpoints` or `discovery_srv`"});
  if (discovery_srv.empty() && !discovery_srv_name.empty()) {
    complaints.push_back({"discovery_srv_name", "needs `discovery_srv`"});
  }
  if (tls.cert_file.empty() != tls.key_file.empty()) {
    complaints.push_back({tls.cert_file.empty() ? "tls.key_file" : "tls.cert_file",
                          "`cert_file` and `key_file` must be set together"});
  }
  check_labels(complaints, labels);
  check_login(complaints, user, password);
  check_rules(complaints, rules);
  return complaints;
}

const Schema& MonitoringSettings::schema() {
  using T = MonitoringSettings;
  static const auto kSchema = [] {
    auto fields = config::inherited<T, collect::MonitoringOptions>(
        collect::MonitoringOptions::schema().fields());
    fields.push_back(field("thresholds", &T::thresholds, "Alert thresholds for all clusters."));
    return Schema::of<T>("Monitoring", std::move(fields));
  }();
  return kSchema;
}

const Schema& ConsoleSettings::schema() {
  using T = ConsoleSettings;
  static const auto kSchema = Schema::of<T>(
      "Alerts", {field("enabled", &T::enabled,
                       "Print events and alerts to standard output. With `logging.format: json`, "
                       "they are written to the log on standard error instead.")
                     .applies_live()});
  return kSchema;
}

const Schema& DeliverySettings::schema() {
  using T = DeliverySettings;
  static const auto kSchema = Schema::of<T>(
      "Alerts",
      {field(
           "broken_after", &T::broken_after,
           "A channel that has been failing for this long is reported through the other channels.")
           .min(10s)
           .max(24h),
       field("give_up_after", &T::give_up_after,
             "A notification that cannot be delivered within this time is moved to the dead-letter "
             "queue.")
           .min(1min)
           .max(30 * 24h),
       field("digest_at", &T::digest_at,
             "When chat and email channels receive a digest of the last day's info alerts: a time "
             "of day, or off. Channels with their own `min_severity` do not receive it.")
           .rule(notify::digest_time_error),
       field("digest_location", &T::digest_location,
             "Time zone of `digest_at`, for example Europe/Berlin. Empty: the local time zone.")
           .rule(config::time_zone_error)});
  return kSchema;
}

const Schema& AlertSettings::schema() {
  using T = AlertSettings;
  static const auto kSchema = [] {
    std::vector<config::Field> fields{
        field("rules", &T::rules,
              "Overrides of built-in rules, and custom rules, for all clusters.")
            .identified_by_key("name", "alert")
            .applies_live(),
        field("rule_files", &T::rule_files,
              "Rule files in Prometheus format; * is a wildcard. They are read again on every "
              "reload.")
            .applies_live(),
        field("console", &T::console, "Alerts on the terminal.")};
    for (auto& channel : config::inherited<T, notify::ChannelList>(channel_fields()))
      fields.push_back(std::move(channel));
    fields.push_back(field("routing", &T::routing, "Which channels are notified, and how often.")
                         .applies_live());
    fields.push_back(field("delivery", &T::delivery, "Delivery of notifications.").applies_live());
    fields.push_back(
        field("heartbeat", &T::heartbeat,
              "Heartbeats that tell an external service that the monitor is working."));
    fields.push_back(field("external_url", &T::external_url,
                           "Public URL of this monitor, for links in messages."));
    return Schema::of<T>("Alerts", std::move(fields));
  }();
  return kSchema;
}

Result<alert::RoutingOptions> AlertSettings::routes() const {
  std::map<std::string, alert::ChannelFilter> filters;
  for (const auto& each : all_channels()) {
    const auto& channel = each.common();
    const auto audience = each.type->audience;
    auto pager = each.type->pager(*each.options);
    filters.emplace(
        each.name, alert::ChannelFilter{
                       .min_severity = channel.min_severity.value_or(model::Severity::kWarning),
                       .send_resolved = channel.send_resolved,
                       .enabled = channel.enabled,
                       .takes_updates = each.type->takes_updates(*each.options),
                       .keeps_groups = audience == notify::Audience::kProgram,
                       .keeps_incidents = audience == notify::Audience::kPager,
                       .has_digest = !channel.min_severity && audience == notify::Audience::kPeople,
                       .destination = std::move(pager.destination),
                       .shares_keys = pager.shares_keys});
  }
  ETCDMON_TRY(auto options, routing_options(routing, std::move(filters)));
  options.cluster_labels = cluster_labels;
  return options;
}

std::vector<ValidationError> AlertSettings::check() const {
  auto complaints = check_channels();
  check_rules(complaints, rules);
  if (const auto routed = routes(); !routed)
    complaints.push_back({"routing", routed.error().message});
  return complaints;
}

const Schema& ExportSettings::schema() {
  using T = ExportSettings;
  static const auto kSchema =
      Schema::of<T>("Export", {field("otlp", &T::otlp, "OpenTelemetry's OTLP over HTTP, as JSON."),
                               field("remote_write", &T::remote_write,
                                     "Prometheus' remote-write protocol, which Mimir, "
                                     "VictoriaMetrics and Thanos also accept.")});
  return kSchema;
}

const Schema& LoggingSettings::schema() {
  using T = LoggingSettings;
  static const auto kSchema = Schema::of<T>(
      "Logging",
      {field("level", &T::level, "Minimum level of log lines.")
           .applies_live()
           .flag_named("log-level"),
       field("format", &T::format, "console: human-readable text; json: one object per line.")
           .flag_named("log-format")});
  return kSchema;
}

const Schema& Settings::schema() {
  using T = Settings;
  static const auto kSchema = Schema::of<T>(
      "",
      {field("clusters", &T::clusters, "The monitored etcd clusters.")
           .allow_single_as("etcd")
           .identified_by_key("name")
           .applies_live(),
       field("monitoring", &T::monitoring, "Intervals and methods of the checks."),
       field("api", &T::api, "The HTTP server."),
       field("alerts", &T::alerts, "Rules, channels and routing."),
       field("storage", &T::storage, "Stored data."),
       field("fleet", &T::fleet, "Standby monitors."),
       field("queue", &T::queue, "Queue of undelivered notifications."),
       field("benchmark", &T::benchmark, "Defaults and schedule of benchmarks."),
       field("backup", &T::backup, "Backups of the clusters.").applies_live(),
       field("objectives", &T::objectives, "Service level objectives of the clusters.")
           .applies_live(),
       field("reports", &T::reports, "Reports by email.").applies_live(),
       field("key_usage", &T::key_usage, "Scheduled counts of the keys and bytes of each prefix.")
           .applies_live(),
       field("anomalies", &T::anomalies, "Detection of unusual values.").applies_live(),
       field("export", &T::exports, "Receivers of the monitor's metrics."),
       field("logging", &T::logging, "The log on standard error.")});
  return kSchema;
}

std::vector<ValidationError> Settings::check() const {
  std::vector<ValidationError> complaints;
  check_limits(complaints, *this);
  if (fleet.enabled && !os::supports(os::kStandby))
    complaints.push_back({"fleet.enabled", os::refusal(os::kStandby)});
  if (fleet.enabled && storage.type != store::StorageType::kPostgres)
    complaints.push_back(
        {"fleet.enabled",
         "requires `storage.type: postgres`, where the monitors share their state"});
  for (std::size_t i = 0; i < clusters.size(); ++i) {
    for (std::size_t j = 0; j < i; ++j) {
      if (clusters[i].name != clusters[j].name) continue;
      complaints.push_back(
          {fmt::format("clusters[{}].name", i),
           fmt::format("\"{}\" is also the name of clusters[{}]", clusters[i].name, j)});
      break;
    }
  }
  if (reports.schedule != ReportSchedule::kOff &&
      (alerts.email.smtp_server.empty() || alerts.email.from.empty() ||
       (reports.to.empty() && alerts.email.to.empty())))
    complaints.push_back({"reports.schedule",
                          "requires `smtp_server`, `from` and `to` in `alerts.email`, even if that "
                          "channel is not enabled"});
  for (std::size_t i = 0; i < clusters.size(); ++i) {
    const auto& remediation = clusters[i].remediation;
    if (remediation.mode != repair::Mode::kAuto || remediation.only_monitor || fleet.enabled ||
        queue.type == notify::QueueType::kRedis)
      continue;
    complaints.push_back(
        {fmt::format("clusters[{}].remediation.mode", i),
         "auto requires `only_monitor: true`, `fleet.enabled`, or `queue.type: redis` with a Redis "
         "server that all monitors share: two monitors must not repair a "
         "cluster at the same time"});
  }
  const bool scheduled = std::ranges::any_of(
      benchmark_intervals(*this), [](const auto& cluster) { return cluster.second > 0ms; });
  if (!scheduled) return complaints;
  for (const auto& [key, message] : benchmark.schedule_errors())
    complaints.push_back({"benchmark." + key, message});
  return complaints;
}

ThresholdSettings thresholds_of(const Settings& settings, const ClusterSettings& cluster) {
  const auto& common = settings.monitoring.thresholds;
  const auto& own = cluster.thresholds;
  return ThresholdSettings{
      .max_latency = own.max_latency.value_or(common.max_latency),
      .max_db_size = own.max_db_size.value_or(common.max_db_size),
      .min_available_nodes = own.min_available_nodes.value_or(common.min_available_nodes),
      .max_leader_changes = own.max_leader_changes.value_or(common.max_leader_changes)};
}

std::vector<std::pair<std::string, Milliseconds>> benchmark_intervals(const Settings& settings) {
  std::vector<std::pair<std::string, Milliseconds>> intervals;
  for (const auto& cluster : settings.clusters) {
    intervals.emplace_back(cluster.name,
                           cluster.benchmark.interval.value_or(settings.benchmark.interval));
  }
  return intervals;
}

bool wants_tls(const net::TlsOptions& tls) {
  return !tls.ca_file.empty() || !tls.cert_file.empty() || !tls.server_name.empty() ||
         tls.insecure_skip_verify;
}

}  // namespace etcdmon::app
