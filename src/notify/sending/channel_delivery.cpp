#include "notify/sending/channel_delivery.hpp"

#include <algorithm>
#include <utility>

namespace etcdmon::notify {

namespace {

using namespace std::chrono_literals;

constexpr std::chrono::milliseconds kReloadTimeout = 2s;
constexpr std::chrono::milliseconds kCountEvery = 5s;

}  // namespace

std::vector<std::string> enabled_channels(const ChannelOptions& options) {
  std::vector<std::string> names;
  for (const auto& row : registry()) {
    if (row.common(options).enabled) names.emplace_back(row.name);
  }
  return names;
}

ChannelDelivery::ChannelDelivery(Dependencies dependencies, DeliveryOptions options)
    : parts_(std::move(dependencies)),
      options_(std::move(options)),
      http_(parts_.outbound),
      mail_(parts_.outbound),
      worker_(make_worker()),
      scope_(parts_.executor, parts_.logger) {}

std::unique_ptr<DeliveryWorker> ChannelDelivery::make_worker() {
  return std::make_unique<DeliveryWorker>(
      parts_.executor, parts_.outbox, clock_,
      DeliveryWorker::Options{.broken_after = options_.broken_after,
                              .give_up_after = options_.give_up_after,
                              .firing = parts_.firing,
                              .present = parts_.present,
                              .confirm = parts_.confirm,
                              .history = parts_.history},
      parts_.logger);
}

void ChannelDelivery::start_worker(const std::vector<ChannelHealth>& known) {
  std::vector<DeliveryWorker::Lane> lanes;
  const ChannelDependencies dependencies{http_, mail_, parts_.executor, clock_,
                                         options_.external_url};
  for (const auto& row : registry()) {
    const auto& common = row.common(options_.channels);
    if (!common.enabled) continue;
    const auto health = std::ranges::find(known, row.name, &ChannelHealth::channel);
    lanes.push_back({.name = std::string(row.name),
                     .channel = row.make(options_.channels, dependencies),
                     .timeout = common.timeout,
                     .health = health == known.end() ? ChannelHealth{} : *health});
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
  co_await worker_->stop(clock_.now().steady + kReloadTimeout);
  const auto known = worker_->health();
  const auto before = enabled_channels(options_.channels);
  options_ = std::move(options);
  const auto enabled = enabled_channels(options_.channels);
  for (const auto& channel : before) {
    if (std::ranges::find(enabled, channel) == enabled.end())
      parts_.registry.remove("channel", channel);
  }
  worker_ = make_worker();
  start_worker(known);
}

// Notifications for disabled channels are not counted: they wait until the channel is enabled.
Task<> ChannelDelivery::count_waiting() {
  while (true) {
    const auto counts = co_await parts_.outbox.counts();
    for (const auto& channel : enabled_channels(options_.channels)) {
      if (!counts) break;
      const auto found = std::ranges::find(*counts, channel, &store::QueueCount::channel);
      const auto count = found == counts->end() ? store::QueueCount{} : *found;
      const metrics::Labels labels = {{"channel", channel}};
      parts_.registry
          .gauge("etcdmon_outbox_waiting", "Notifications waiting to be delivered.", labels)
          .set(static_cast<double>(count.waiting));
      parts_.registry
          .gauge("etcdmon_outbox_dead_letters",
                 "Undeliverable notifications that are kept as dead letters.", labels)
          .set(static_cast<double>(count.dead));
    }
    co_await async::sleep_for(kCountEvery);
  }
}

Task<Result<TestMessageResult>> ChannelDelivery::send_test_message(std::string channel,
                                                                   std::string cluster) {
  const auto row = find_channel(channel);
  if (!row) co_return row.error();
  if (testing_) co_return Error{ErrorCode::kUnavailable, "another test is running", Cause::kLocal};
  struct Testing {
    bool& flag;
    ~Testing() { flag = false; }
  } testing{testing_};
  testing_ = true;
  // A reload may replace the options while the message is sent.
  const auto options = options_;
  auto message = make_test_message(channel, cluster, clock_.now().wall);
  auto result = co_await notify::send_test_message(**row, options.channels, options.external_url,
                                                   parts_.outbound, std::move(message));
  if (result && result->outcome.delivered()) worker_->note_delivered(channel);
  if (result && !result->outcome.delivered()) worker_->note_failed(channel, result->outcome);
  co_return result;
}

}  // namespace etcdmon::notify
