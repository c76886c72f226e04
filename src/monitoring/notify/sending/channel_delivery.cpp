#include "notify/sending/channel_delivery.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::notify {

namespace {

using namespace std::chrono_literals;

constexpr std::chrono::milliseconds kReloadTimeout = 2s;
constexpr std::chrono::milliseconds kCountEvery = 5s;

std::set<std::string> enabled_names(const ChannelList& list) {
  std::set<std::string> names;
  for (const auto& channel : list.enabled_channels()) names.insert(channel.name);
  return names;
}

}  // namespace

ChannelDelivery::ChannelDelivery(Dependencies dependencies, DeliveryOptions options)
    : parts_(std::move(dependencies)),
      options_(std::move(options)),
      http_(parts_.outbound),
      mail_(parts_.outbound),
      former_pagers_({.outbox = parts_.outbox,
                      .routing = parts_.routing,
                      .is_outbox_shared = parts_.is_outbox_shared,
                      .clock = clock_,
                      .logger = parts_.logger}),
      worker_(make_worker()),
      scope_(parts_.executor, parts_.logger) {}

std::unique_ptr<DeliveryWorker> ChannelDelivery::make_worker() {
  return std::make_unique<DeliveryWorker>(
      parts_.executor, parts_.outbox, clock_,
      DeliveryWorker::Options{.broken_after = options_.broken_after,
                              .give_up_after = options_.give_up_after,
                              .firing = parts_.firing,
                              .present = parts_.present,
                              .on_settled = parts_.on_settled,
                              .confirm = parts_.confirm,
                              .history = parts_.history,
                              .former_pagers = &former_pagers_},
      parts_.logger);
}

ChannelDependencies ChannelDelivery::channel_dependencies() {
  return {http_, mail_, parts_.executor, clock_, options_.external_url};
}

void ChannelDelivery::start_worker(const std::vector<ChannelHealth>& known) {
  std::vector<DeliveryWorker::Lane> lanes;
  const auto dependencies = channel_dependencies();
  std::map<std::string, ChannelHealth> health;
  for (const auto& each : known) health.emplace(each.channel, each);
  for (const auto& channel : options_.channels.enabled_channels()) {
    lanes.push_back({.name = channel.name,
                     .channel = channel.type->make(*channel.options, dependencies),
                     .timeout = channel.common().timeout,
                     .health = health[channel.name]});
    parts_.registry.gauge("etcdmon_channel_broken",
                          "1 if a channel has rejected a notification or failed for "
                          "`broken_after`, until it delivers one.",
                          {{"channel", channel.name}}, [this, name = channel.name] {
                            const auto all = worker_->health();
                            const auto found =
                                std::ranges::find(all, name, &ChannelHealth::channel);
                            return found != all.end() && found->broken ? 1.0 : 0.0;
                          });
  }
  worker_->start(std::move(lanes), parts_.registry);
}

void ChannelDelivery::start(const std::vector<ChannelHealth>& known) {
  start_worker(known);
  scope_.spawn("counts of the outbox", count_waiting());
}

Task<> ChannelDelivery::stop(Deadline deadline) {
  co_await worker_->stop(deadline);
  co_await scope_.close();
}

Task<> ChannelDelivery::reload(DeliveryOptions options) {
  for (const auto& channel : options_.channels.enabled_channels()) {
    auto destination = channel.type->pager(*channel.options).destination;
    if (destination.empty() || parts_.routing.leads_to(channel.name, destination)) continue;
    former_pagers_.remember(std::move(destination),
                            channel.type->make(*channel.options, channel_dependencies()));
  }
  co_await worker_->stop(clock_.now().steady + kReloadTimeout);
  const auto known = worker_->health();
  const auto before = enabled_names(options_.channels);
  options_ = std::move(options);
  const auto enabled = enabled_names(options_.channels);
  for (const auto& channel : before) {
    if (!enabled.contains(channel)) parts_.registry.remove("channel", channel);
  }
  worker_ = make_worker();
  start_worker(known);
}

std::vector<ChannelHealth> ChannelDelivery::health() const {
  auto channels = worker_->health();
  for (auto& health : channels) {
    const auto queue = queues_.find(health.channel);
    if (queue == queues_.end()) continue;
    health.waiting = queue->second.waiting;
    health.dead = queue->second.dead;
  }
  return channels;
}

Task<> ChannelDelivery::count_waiting() {
  while (true) {
    auto counts = co_await parts_.outbox.counts();
    if (counts) {
      co_await drain_former_pagers(*counts);
      report(*counts);
    }
    co_await async::sleep_until_tick(kCountEvery);
  }
}

// A channel that is gone has no lane. Subtracts what has left its queue.
Task<> ChannelDelivery::drain_former_pagers(std::vector<store::QueueCount>& counts) {
  const auto enabled = enabled_names(options_.channels);
  for (auto& count : counts) {
    while (count.waiting > 0 && !enabled.contains(count.channel)) {
      const std::uint64_t drained = co_await former_pagers_.drain(count.channel);
      if (drained == 0) break;
      count.waiting -= std::min(count.waiting, drained);
      wake();
    }
  }
}

// Notifications for a channel that is gone have no metric: they wait until it is back.
void ChannelDelivery::report(const std::vector<store::QueueCount>& counts) {
  std::map<std::string, store::QueueCount> queues;
  for (const auto& count : counts) queues.emplace(count.channel, count);
  queues_ = queues;
  for (const auto& channel : enabled_names(options_.channels)) {
    const auto count = std::exchange(queues[channel], {});
    const metrics::Labels labels = {{"channel", channel}};
    parts_.registry
        .gauge("etcdmon_outbox_waiting", "Notifications waiting to be delivered.", labels)
        .set(static_cast<double>(count.waiting));
    parts_.registry
        .gauge("etcdmon_outbox_dead_letters",
               "Undeliverable notifications that are kept as dead letters.", labels)
        .set(static_cast<double>(count.dead));
  }
  const auto logged = std::exchange(stranded_, {});
  for (const auto& [channel, count] : queues) {
    if (count.waiting == 0) continue;
    stranded_.insert(channel);
    if (logged.contains(channel)) continue;
    parts_.logger.warn(
        "notifications are waiting for a channel that was removed, renamed or disabled: they are "
        "sent only if a channel gets this name again",
        {{"channel", channel}, {"waiting", count.waiting}});
  }
}

Task<Result<TestMessageResult>> ChannelDelivery::send_test_message(std::string channel,
                                                                   std::string cluster,
                                                                   Deadline deadline) {
  // A reload may replace the options while the message is sent.
  const auto options = options_;
  const auto tested = options.channels.find_channel(channel);
  if (!tested) co_return tested.error();
  if (!testing_.insert(channel).second)
    co_return Error{ErrorCode::kUnavailable,
                    fmt::format("a test of {} is already running", channel), Cause::kLocal};
  struct Testing {
    std::set<std::string>& channels;
    const std::string& channel;
    ~Testing() { channels.erase(channel); }
  } testing{testing_, channel};
  const auto message = make_test_message(channel, cluster, clock_.now().wall);
  auto result = co_await notify::send_test_message(*tested, options.external_url, parts_.outbound,
                                                   message, deadline);
  if (result && result->outcome.delivered()) {
    worker_->note_delivered(channel);
    if (parts_.on_settled) parts_.on_settled(message, true);
  }
  if (result && !result->outcome.delivered()) worker_->note_failed(channel, result->outcome);
  co_return result;
}

}  // namespace etcdmon::notify
