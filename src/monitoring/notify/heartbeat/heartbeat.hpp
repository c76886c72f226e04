// notify/heartbeat/heartbeat.hpp: a dead man's switch: a URL that is called while the monitor
// works.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/log.hpp"
#include "base/metrics.hpp"
#include "base/result.hpp"
#include "base/secret.hpp"
#include "config/schema.hpp"
#include "net/http_client.hpp"
#include "notify/heartbeat/cluster_status.hpp"

namespace etcdmon::notify {

struct HeartbeatOptions {
  bool enabled = false;
  Secret url;
  Secret blind_url;  ///< empty: `url`
  std::chrono::milliseconds interval{60'000};
  std::chrono::milliseconds timeout{10'000};
  std::string ca_file{};

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

/// {"status": "ok" or "blind", "clusters": […]}.
std::string heartbeat_body(const std::vector<ClusterStatus>& clusters, WallTime now);

/// Sends a heartbeat each `interval`. The service behind the URL raises the alarm when it receives
/// none. No heartbeat is sent while a cluster is not watched: the process runs, but does not work.
///
/// Threads:  the loop only.
/// Lifetime: `outbound` and the registry outlive it.
class Heartbeat {
 public:
  Heartbeat(HeartbeatOptions options, net::OutboundTransport& outbound, metrics::Registry& registry,
            const Logger& logger);
  Heartbeat(const Heartbeat&) = delete;
  Heartbeat& operator=(const Heartbeat&) = delete;

  /// Until cancelled. The first one is sent after a few seconds.
  Task<> run(std::function<std::vector<ClusterStatus>()> clusters);
  /// Sends one now. After run() has begun. Errors: it was withheld, or not accepted.
  Task<Result<void>> beat();

 private:
  void log_change(const char* problem, const std::string& why);

  HeartbeatOptions options_;
  std::function<std::vector<ClusterStatus>()> clusters_;
  net::HttpClient http_;
  Logger logger_;
  metrics::Counter& delivered_;
  metrics::Counter& failed_;
  metrics::Counter& withheld_;
  const char* problem_ = nullptr;  ///< that was logged last
};

}  // namespace etcdmon::notify
