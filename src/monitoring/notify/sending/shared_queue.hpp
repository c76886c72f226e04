// notify/sending/shared_queue.hpp: the outbox in Redis that several monitors share, behind the one
// in state.db.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <vector>

#include "alert/routing/notification_router.hpp"
#include "async/event.hpp"
#include "async/task.hpp"
#include "base/log.hpp"
#include "base/metrics.hpp"
#include "net/resolver.hpp"
#include "notify/queue_settings.hpp"
#include "notify/sending/alert_notifier.hpp"
#include "store/redis_outbox.hpp"
#include "store/relay_outbox.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::notify {

/// How to connect to the configured Redis. Errors: kInvalidArgument: a certificate cannot be used.
Result<store::RedisOutboxOptions> redis_options(const RedisSettings& settings);

/// Threads:  the loop only.
/// Lifetime: the store and the writer outlive it; it outlives the delivery worker.
class SharedQueue {
 public:
  /// Redis may be unavailable. Blocks while it reads the monitor's name from state.db.
  /// Errors: kInvalidArgument: a certificate cannot be used; kDataLoss.
  static Result<std::unique_ptr<SharedQueue>> make(const RedisSettings& settings,
                                                   store::StateStore& store,
                                                   store::StateWriter& writer, Executor executor,
                                                   const Logger& logger);

  store::Outbox& outbox() { return relay_; }
  store::Outbox& redis() { return redis_; }
  /// Why Redis is unavailable; empty: it is available.
  const std::string& failure() const { return relay_.shared_failure(); }
  void add_to(metrics::Registry& registry);
  using OpenIncidents = std::function<std::vector<alert::NotificationRouter::OpenIncident>()>;
  /// Reports every minute, and at report_now(), which incidents this monitor keeps open. The
  /// resolved message is sent when no monitor reports the incident any more.
  Task<> report_open_incidents(OpenIncidents open_incidents);
  /// An alert was acknowledged.
  void report_now() { report_due_.set(); }
  /// Makes acknowledgements at any monitor valid for all that see the alert.
  /// Lifetime: the notifier outlives the task.
  Task<> share_acknowledgements(AlertNotifier& notifier);

 private:
  SharedQueue(store::RedisOutboxOptions options, store::Outbox& spool,
              store::RelayOutbox::Options relay_options, Executor executor, const Logger& logger);

  store::RelayOutbox::Options with_report(store::RelayOutbox::Options options);

  SystemClock clock_;
  net::Resolver resolver_;
  store::RedisOutbox redis_;
  store::RelayOutbox relay_;
  async::Event report_due_;
};

}  // namespace etcdmon::notify
