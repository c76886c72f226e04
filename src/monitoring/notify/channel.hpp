// notify/channel.hpp: the interface of a notification channel.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "model/notification.hpp"
#include "net/http_client.hpp"
#include "net/mailer.hpp"
#include "notify/outcome.hpp"

namespace etcdmon::notify {

/// Sends notifications to one service.
///
/// Threads:  the loop only.
/// Lifetime: must outlive its coroutines.
/// Cancel:   an attempt ends at once; whether it was delivered is then unknown.
class Channel {
 public:
  virtual ~Channel() = default;

  /// One attempt, which ends at `deadline`. The caller decides about retries.
  virtual Task<Outcome> send(model::Notification notification, Deadline deadline) = 0;

  virtual std::size_t max_parallel_sends() const { return 1; }
  /// Between the starts of two attempts: for services with a rate limit.
  virtual std::chrono::milliseconds min_send_interval() const {
    return std::chrono::milliseconds(0);
  }

  /// How often to call refresh(); 0: never. For services that expire alerts.
  virtual std::chrono::milliseconds refresh_interval() const {
    return std::chrono::milliseconds(0);
  }
  /// Sends all firing alerts again. A failed call is not retried: the next one follows anyway.
  virtual Task<Outcome> refresh(std::vector<model::NotifiedAlert> firing, Deadline deadline);
};

/// What the constructor of a channel needs.
struct ChannelDependencies {
  net::HttpClient& http;
  net::Mailer& mail;
  Executor executor;
  const Clock& clock;
  std::string external_url;  ///< of this monitor, for links; empty: no links
  std::string ca_file{};     ///< of the channel; empty: the system's, or those of each request

  /// Sends a request of the channel.
  Task<Result<net::HttpReply>> send(net::HttpRequest request, Deadline deadline) const {
    if (!ca_file.empty()) request.tls.ca_file = ca_file;
    return http.send(std::move(request), deadline);
  }
};

}  // namespace etcdmon::notify
