// Uses all that etcdmon/monitor_service.hpp declared in this release.
//   library_user http://127.0.0.1:2379
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include <etcdmon/monitor_service.hpp>

namespace {

using std::chrono::milliseconds;
using std::chrono::system_clock;

// Fails to compile where a member has another type.
template <class Expected, class Actual>
void same(const Actual&) {
  static_assert(std::is_same_v<Expected, Actual>);
}

etcdmon::MonitorConfig configuration(const char* endpoint) {
  etcdmon::MonitorConfig config;
  config.name = "prod";
  config.endpoints = {endpoint};
  config.dial_timeout = milliseconds(2'000);
  config.pulse_interval = milliseconds(200);
  config.health_check_interval = milliseconds(1'000);
  config.metrics_interval = milliseconds(1'000);
  config.election_timeout = milliseconds(1'000);
  for (auto* text : {&config.ca_file, &config.cert_file, &config.key_file, &config.server_name,
                     &config.user, &config.password, &config.metrics_url})
    text->clear();
  config.insecure_skip_tls_verify = false;
  return config;
}

void log_line(etcdmon::LogLevel level, std::string_view line) {
  const char* name = "";
  switch (level) {
    case etcdmon::LogLevel::kDebug:
      name = "debug";
      break;
    case etcdmon::LogLevel::kInfo:
      name = "info";
      break;
    case etcdmon::LogLevel::kWarn:
      name = "warn";
      break;
    case etcdmon::LogLevel::kError:
      name = "error";
      break;
  }
  std::fprintf(stderr, "%s %.*s\n", name, static_cast<int>(line.size()), line.data());
}

bool check_status(const etcdmon::ClusterStatus& status) {
  same<std::optional<bool>>(status.healthy);
  same<std::optional<std::uint64_t>>(status.leader_id);
  same<std::string>(status.leader_name);
  same<std::optional<int>>(status.member_count);
  same<std::optional<int>>(status.quorum_size);
  same<std::optional<int>>(status.failures_tolerated);
  same<std::optional<bool>>(status.has_quorum);
  same<bool>(status.has_leader);
  same<std::uint64_t>(status.leader_changes);
  same<bool>(status.network_partition);
  same<bool>(status.split_brain);
  same<std::vector<etcdmon::Finding>>(status.findings);
  same<std::optional<system_clock::time_point>>(status.last_check);
  for (const auto& finding : status.findings) {
    for (const std::string* text :
         {&finding.check, &finding.severity, &finding.subject, &finding.summary, &finding.detail})
      std::printf("%s\n", text->c_str());
  }
  return status.healthy == true && status.member_count == 1 && status.has_leader;
}

void check_metrics(const etcdmon::CurrentMetrics& metrics) {
  same<system_clock::time_point>(metrics.timestamp);
  same<std::optional<double>>(metrics.request_rate);
  same<std::optional<double>>(metrics.error_ratio);
  same<std::optional<double>>(metrics.read_latency_p50);
  same<std::optional<double>>(metrics.read_latency_p95);
  same<std::optional<double>>(metrics.read_latency_p99);
  same<std::optional<double>>(metrics.write_latency_p50);
  same<std::optional<double>>(metrics.write_latency_p95);
  same<std::optional<double>>(metrics.write_latency_p99);
  same<std::optional<std::uint64_t>>(metrics.db_size);
  same<std::optional<std::uint64_t>>(metrics.db_size_in_use);
  same<std::chrono::nanoseconds>(metrics.rate_window);
  same<std::chrono::nanoseconds>(metrics.read_latency_window);
  same<std::chrono::nanoseconds>(metrics.write_latency_window);
}

}  // namespace

int main(int, char** argv) {
  const etcdmon::LogFunction log = log_line;
  etcdmon::MonitorService service(configuration(argv[1]), log);
  if (!service.start() || !service.wait_for_verdict(milliseconds(10'000))) {
    std::fprintf(stderr, "no verdict: %s\n", service.error().c_str());
    return 1;
  }
  const bool healthy = check_status(service.cluster_status());
  check_metrics(service.current_metrics());
  service.stop();
  std::printf("%s\n", healthy ? "one healthy member" : "the cluster is not healthy");
  return healthy ? 0 : 1;
}
