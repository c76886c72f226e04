// notify/sending/channel_delivery.hpp: runs the enabled channels on what the outbox holds.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "async/task_scope.hpp"
#include "base/log.hpp"
#include "base/metrics.hpp"
#include "net/http_client.hpp"
#include "net/mailer.hpp"
#include "notify/channel_list.hpp"
#include "notify/delivery_worker.hpp"
#include "notify/former_pagers.hpp"
#include "notify/test_message.hpp"

namespace etcdmon::notify {

struct DeliveryOptions {
  ChannelList channels;
  std::chrono::milliseconds broken_after{std::chrono::minutes(10)};
  std::chrono::milliseconds give_up_after{std::chrono::hours(24)};
  std::string external_url;
};

/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the dependencies outlive it.
class ChannelDelivery {
 public:
  struct Dependencies {
    Executor executor;
    net::OutboundTransport& outbound;
    store::Outbox& outbox;
    store::AlertHistory history;
    DeliveryWorker::Firing firing;
    DeliveryWorker::Present present;
    DeliveryWorker::OnSettled on_settled{};  ///< also gets the test messages that arrive
    DeliveryWorker::Confirm confirm;         ///< null: no other monitor may send the same messages
    const alert::RoutingOptions& routing;    ///< the current ones, also after a reload
    bool is_outbox_shared = false;
    metrics::Registry& registry;
    Logger logger;
  };

  ChannelDelivery(Dependencies dependencies, DeliveryOptions options);

  /// `known` has what is known about channels from before.
  void start(const std::vector<ChannelHealth>& known);
  Task<> stop(Deadline deadline);
  /// Gives running attempts a moment to end.
  Task<> reload(DeliveryOptions options);

  /// New notifications are in the outbox.
  void wake() { worker_->wake(); }
  std::vector<ChannelHealth> health() const;
  /// `cluster` is named in the message. Errors: kUnavailable: a test of this channel is running;
  /// those of ChannelList::find_channel() and notify::send_test_message().
  Task<Result<TestMessageResult>> send_test_message(std::string channel, std::string cluster,
                                                    Deadline deadline);

 private:
  std::unique_ptr<DeliveryWorker> make_worker();
  void start_worker(const std::vector<ChannelHealth>& known);
  ChannelDependencies channel_dependencies();
  Task<> count_waiting();
  Task<> drain_former_pagers(std::vector<store::QueueCount>& counts);
  void report(const std::vector<store::QueueCount>& counts);

  Dependencies parts_;
  DeliveryOptions options_;
  SystemClock clock_;
  net::HttpClient http_;
  net::Mailer mail_;
  FormerPagers former_pagers_;
  std::unique_ptr<DeliveryWorker> worker_;
  std::map<std::string, store::QueueCount> queues_;  ///< by channel, as last counted
  std::set<std::string> stranded_;  ///< channels that are gone, and whose queue has been logged
  std::set<std::string> testing_;   ///< channels with a running test
  async::TaskScope scope_;
};

}  // namespace etcdmon::notify
