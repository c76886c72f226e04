// notify/delivery_worker.hpp: sends the notifications of the outbox through their channels.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/event.hpp"
#include "async/task_scope.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/metrics.hpp"
#include "notify/channel.hpp"
#include "store/alert_history.hpp"
#include "store/outbox.hpp"

namespace etcdmon::notify {

class FormerPagers;

struct ChannelHealth {
  std::string channel;
  bool broken = false;  ///< failed for `broken_after`, or rejected a message
  std::optional<WallTime> failing_since;
  std::optional<WallTime> last_failed;
  std::string last_error;  ///< of the newest attempt that failed
  std::optional<WallTime> last_delivered;
  std::uint64_t delivered = 0;
  std::uint64_t failed = 0;  ///< attempts
  /// Messages in the outbox, also from before a restart. ChannelDelivery counts them.
  std::uint64_t waiting = 0;
  std::uint64_t dead = 0;
  /// Outcome::refused of the newest attempt: the channel works for its other recipients.
  std::vector<std::string> refused{};
};

/// Tries each notification until the receiver accepts it. Rejected and expired notifications become
/// dead letters.
///
/// Each channel has a lane of its own: a channel that hangs does not delay the others. ChannelPace
/// decides when it is tried. A new notification wakes only the lanes that have work, so its cost
/// does not grow with the number of channels.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the outbox outlives it.
class DeliveryWorker {
 public:
  struct Lane {
    std::string name;  ///< of the channel
    std::unique_ptr<Channel> channel;
    std::chrono::milliseconds timeout{15'000};
    ChannelHealth health{};  ///< as far as it is known from before
  };
  /// The alerts that a channel shows as firing: for services that forget alerts without a refresh.
  using Firing = std::function<std::vector<model::NotifiedAlert>(const std::string& channel)>;
  /// An alert with its present texts, for messages that waited. nullopt: it does not fire.
  using Present = std::function<std::optional<model::NotifiedAlert>(const std::string& alert_id)>;
  /// A message has arrived, or has been given up before any recipient got it.
  using OnSettled = std::function<void(const model::Notification&, bool is_delivered)>;
  /// Waits until this monitor may send a message.
  using Confirm = std::function<Task<>()>;
  struct Options {
    RetryOptions retry{};
    std::chrono::milliseconds broken_after{std::chrono::minutes(10)};
    std::chrono::milliseconds give_up_after{std::chrono::hours(24)};
    Firing firing{};
    Present present{};
    OnSettled on_settled{};
    Confirm confirm{};  ///< null: it always may
    store::AlertHistory history{};
    FormerPagers* former_pagers = nullptr;  ///< outlives the worker; null: there are none
  };
  DeliveryWorker(Executor executor, store::Outbox& outbox, const Clock& clock, Options options,
                 const Logger& logger);
  ~DeliveryWorker();
  DeliveryWorker(const DeliveryWorker&) = delete;
  DeliveryWorker& operator=(const DeliveryWorker&) = delete;

  void start(std::vector<Lane> lanes, metrics::Registry& registry);
  /// New notifications are in the outbox.
  void wake();
  /// Starts no more attempts and cancels those that still run at `deadline`. Their notifications
  /// are due again at once.
  Task<> stop(Deadline deadline);

  std::vector<ChannelHealth> health() const;
  /// A message that was not in the outbox was delivered.
  void note_delivered(std::string_view channel);
  /// Such a message was not. The channel counts as failing until its next delivery.
  void note_failed(std::string_view channel, const Outcome& outcome);

 private:
  struct LaneState;

  Task<bool> release_leases();
  Task<> wake_lanes_with_work();
  Task<> run(LaneState& lane);
  Task<Result<store::ClaimResult>> claim(LaneState& lane);
  Task<> refresh(LaneState& lane);
  Task<> deliver(LaneState& lane, store::Lease lease);
  /// Returns how long this message waits.
  std::chrono::milliseconds update_pace(LaneState& lane, const model::Notification& notification,
                                        const Outcome& outcome) const;
  Task<> settle(std::string channel, std::string lease_id, std::string message_id,
                store::Settlement settlement);
  Outcome reject_expired(const store::Lease& lease, Outcome outcome) const;
  void record_health(LaneState& lane, const Outcome& outcome);
  void record_delivery(ChannelHealth& health);

  store::Outbox& outbox_;
  const Clock& clock_;
  Options options_;
  Logger logger_;
  async::TaskScope scope_;
  std::vector<std::unique_ptr<LaneState>> lanes_;
  async::Event pushed_;
  async::Event idle_;
  std::size_t attempts_running_ = 0;
  std::map<std::string, std::string> leases_;  ///< not settled yet, with their channels
  /// Delivered, but the outbox could not record it and will return the notification again. By
  /// channel and message id.
  std::map<std::pair<std::string, std::string>, store::Settlement> unsettled_;
  bool stopping_ = false;
};

}  // namespace etcdmon::notify
