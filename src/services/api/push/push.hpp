// api/push/push.hpp: sends all metrics to a receiver at a fixed interval.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/metrics/exposition.hpp"
#include "async/retry.hpp"
#include "async/task.hpp"
#include "base/log.hpp"
#include "base/metrics.hpp"
#include "base/secret.hpp"
#include "config/schema.hpp"
#include "net/http_client.hpp"
#include "notify/outcome.hpp"
#include "notify/webhook/webhook.hpp"

namespace etcdmon::api {

struct PushOptions {
  bool enabled = false;
  Secret url;
  std::string instance;         ///< empty: the host name
  std::vector<Secret> headers;  ///< "Name: value"
  std::string username;
  Secret password;
  notify::ClientTlsOptions tls;
  std::chrono::milliseconds interval{15'000};
  std::chrono::milliseconds timeout{10'000};

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

/// Encodes metrics for a receiver.
class PushWriter : public ExpositionWriter {
 public:
  /// The request bodies, to be sent in this order. To be called once, at the end.
  virtual std::vector<std::string> take() = 0;
};

/// The time of the samples, and the monitor that took them.
struct PushOrigin {
  WallTime at;
  std::string instance;
  WallTime counted_since{};  ///< when counters and histograms were zero
};

struct PushFormat {
  std::string name;  ///< "remote_write"
  std::vector<std::pair<std::string, std::string>> headers;
  std::function<std::unique_ptr<PushWriter>(PushOrigin)> writer;
  /// Whether the protocol allows sending a request again after this HTTP status.
  bool (*is_temporary)(int status) = nullptr;
};

/// If the receiver fails, requests wait and are repeated, oldest first, after a growing delay or
/// the one that it asks for. Requests that it refuses for good are dropped, and so are the oldest
/// ones if they need too much memory. Only the first failure is logged, and the recovery.
///
/// Threads:  the loop only.
/// Lifetime: outlives run(); so do `http` and `registry`.
class Push {
 public:
  struct Parts {
    std::function<Task<>(ExpositionWriter&)> write_series;
    net::HttpClient& http;
    metrics::Registry& registry;
    Logger logger;
  };

  Push(PushOptions options, PushFormat format, Parts parts);

  /// Until cancelled.
  Task<> run();

 private:
  Task<> collect();
  Task<> send();
  net::HttpRequest request_of(const std::string& body) const;
  notify::Outcome outcome_of(const Result<net::HttpReply>& reply, WallTime now) const;
  void back_off(const notify::Outcome& outcome);
  void count(const notify::Outcome& outcome);
  void log_change(const notify::Outcome& outcome);

  PushOptions options_;
  PushFormat format_;
  Parts parts_;
  WallTime started_at_ = SystemClock{}.now().wall;  ///< a push is created when the monitor starts
  std::deque<std::string> waiting_;
  std::size_t waiting_bytes_ = 0;
  metrics::Counter& dropped_;
  async::Random random_;
  int failures_ = 0;       ///< in a row
  SteadyTime retry_at_{};  ///< no request before
  bool failing_ = false;
};

}  // namespace etcdmon::api
