#include "notify/delivery_worker.hpp"

#include <algorithm>
#include <random>
#include <set>

#include <fmt/format.h>

#include "async/shielded.hpp"
#include "async/timeout.hpp"
#include "async/when_all.hpp"
#include "base/printable_text.hpp"
#include "notify/channel_pace.hpp"
#include "notify/former_pagers.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

using namespace std::chrono_literals;
using std::chrono::milliseconds;
using store::Settlement;

// After an attempt, the time to record its result before the lease expires.
constexpr milliseconds kLeaseMargin = 30s;
// Another monitor that shares the outbox cannot wake this one.
constexpr milliseconds kPollEvery = 5s;
constexpr milliseconds kOutboxRetryAfter = 1s;
constexpr int kMaxSettleAttempts = 5;
// A message that has waited for this long is sent with present values.
constexpr milliseconds kOutdated = 10s;
constexpr milliseconds kReleaseFor = 200ms;

Settlement::Kind to_settlement(Outcome::Kind kind) {
  switch (kind) {
    case Outcome::Kind::kDelivered:
      return Settlement::Kind::kDelivered;
    case Outcome::Kind::kRetry:
      return Settlement::Kind::kRetry;
    case Outcome::Kind::kRejected:
      return Settlement::Kind::kDead;
  }
  return Settlement::Kind::kDead;
}

// Values and commands of alerts that still fire, as they are now.
void renew_texts(const DeliveryWorker::Present& present, model::Notification& notification) {
  for (auto& alert : notification.alerts) {
    if (alert.resolved) continue;
    const auto now = present(alert.id);
    if (!now) continue;
    alert.summary = now->summary;
    alert.detail = now->detail;
    alert.value = now->value;
    alert.next = now->next;
  }
}

}  // namespace

struct DeliveryWorker::LaneState {
  LaneState(Lane given, const RetryOptions& retry)
      : lane(std::move(given)), pace(retry, std::random_device{}()), health(lane.health) {
    health.channel = lane.name;
  }

  Lane lane;
  ChannelPace pace;
  ChannelHealth health;
  async::Event pushed;
  bool outbox_failing = false;
  bool has_only_failed_tests = false;
  metrics::Counter* delivered = nullptr;
  metrics::Counter* failed = nullptr;
  metrics::Counter* dead = nullptr;
  metrics::Histogram* seconds = nullptr;
};

DeliveryWorker::DeliveryWorker(Executor executor, store::Outbox& outbox, const Clock& clock,
                               Options options, const Logger& logger)
    : outbox_(outbox),
      clock_(clock),
      options_(std::move(options)),
      logger_(logger),
      scope_(executor, logger) {}

DeliveryWorker::~DeliveryWorker() = default;

void DeliveryWorker::start(std::vector<Lane> lanes, metrics::Registry& registry) {
  for (auto& lane : lanes) {
    auto state = std::make_unique<LaneState>(std::move(lane), options_.retry);
    const auto& name = state->lane.name;
    const auto counter = [&](const char* outcome) {
      return &registry.counter("etcdmon_notification_attempts_total",
                               "Attempts to deliver a notification, by channel and outcome.",
                               {{"channel", name}, {"outcome", outcome}});
    };
    state->delivered = counter("delivered");
    state->failed = counter("retry");
    state->dead = counter("rejected");
    state->seconds = &registry.histogram("etcdmon_notification_seconds",
                                         "Duration of an attempt to deliver a notification.",
                                         metrics::duration_bounds(), {{"channel", name}});
    lanes_.push_back(std::move(state));
  }
  for (const auto& lane : lanes_) {
    scope_.spawn("lane of " + lane->lane.name, run(*lane));
    if (lane->lane.channel->refresh_interval() > 0ms && options_.firing)
      scope_.spawn("refresh of " + lane->lane.name, refresh(*lane));
  }
  if (!lanes_.empty()) scope_.spawn("work for the lanes", wake_lanes_with_work());
}

void DeliveryWorker::wake() {
  pushed_.set();
}

// If the outbox cannot be counted, each lane looks for itself: a part of it may still work.
Task<> DeliveryWorker::wake_lanes_with_work() {
  while (!stopping_) {
    co_await pushed_.wait();
    pushed_.reset();
    const auto counts = co_await outbox_.counts();
    std::set<std::string> with_work;
    for (const auto& count : counts.value_or(std::vector<store::QueueCount>())) {
      if (count.waiting > 0) with_work.insert(count.channel);
    }
    for (const auto& lane : lanes_) {
      if (!counts || with_work.contains(lane->lane.name)) lane->pushed.set();
    }
  }
}

Task<> DeliveryWorker::stop(Deadline deadline) {
  stopping_ = true;
  idle_.reset();
  if (attempts_running_ > 0) co_await idle_.wait_until(deadline);
  co_await scope_.close();
  // A disk that does not answer must not prevent the stop.
  const auto least = clock_.now().steady + kReleaseFor;
  co_await async::with_deadline(release_leases(), std::max(deadline, least));
}

// The next worker can claim them at once.
Task<bool> DeliveryWorker::release_leases() {
  const auto leases = std::exchange(leases_, {});
  for (const auto& [lease_id, channel] : leases) {
    Settlement released{.kind = Settlement::Kind::kReleased};
    co_await settle(channel, lease_id, {}, std::move(released));
  }
  co_return true;
}

std::vector<ChannelHealth> DeliveryWorker::health() const {
  std::vector<ChannelHealth> all;
  for (const auto& lane : lanes_) all.push_back(lane->health);
  return all;
}

Task<> DeliveryWorker::run(LaneState& lane) {
  const auto& name = lane.health.channel;
  while (!stopping_) {
    co_await async::sleep_until(lane.pace.next_attempt());
    // The claim sees everything that was pushed before. Later pushes set the event again.
    lane.pushed.reset();
    auto claimed = co_await claim(lane);
    if (!claimed) {
      if (!std::exchange(lane.outbox_failing, true))
        logger_.error("the outbox cannot be read: notifications are delayed",
                      {{"channel", name}, {"why", claimed.error().message}});
      co_await async::sleep_for(kOutboxRetryAfter);
      continue;
    }
    if (std::exchange(lane.outbox_failing, false)) logger_.info("the outbox can be read again");
    if (claimed->leases.empty()) {
      const auto pause = std::min(claimed->next_in.value_or(kPollEvery), kPollEvery);
      co_await lane.pushed.wait_until(clock_.now().steady + pause);
      continue;
    }
    std::vector<Task<>> attempts;
    for (auto& lease : claimed->leases) attempts.push_back(deliver(lane, std::move(lease)));
    co_await async::when_all(std::move(attempts));
  }
}

Task<Result<store::ClaimResult>> DeliveryWorker::claim(LaneState& lane) {
  const auto& name = lane.health.channel;
  const auto size = lane.pace.claim_size(lane.lane.channel->max_parallel_sends());
  auto claimed = co_await outbox_.claim(name, size, lane.lane.timeout + kLeaseMargin);
  if (!claimed) co_return claimed;
  auto& leases = claimed->leases;
  for (const auto& lease : leases) leases_.emplace(lease.id, name);
  while (lane.pace.is_failing() && leases.size() > 1) {
    auto unused = std::move(leases.front().id);
    leases.erase(leases.begin());
    Settlement released{.kind = Settlement::Kind::kReleased};
    co_await settle(name, std::move(unused), {}, std::move(released));
  }
  co_return claimed;
}

Task<> DeliveryWorker::refresh(LaneState& lane) {
  while (true) {
    if (options_.confirm) co_await options_.confirm();
    auto firing = options_.firing(lane.lane.name);
    for (auto& alert : firing) alert = with_texts(std::move(alert), &printable_line);
    const auto outcome = co_await lane.lane.channel->refresh(
        std::move(firing), clock_.now().steady + lane.lane.timeout);
    if (!outcome.delivered())
      logger_.debug("a refresh failed", {{"channel", lane.lane.name}, {"why", outcome.why}});
    co_await async::sleep_for(lane.lane.channel->refresh_interval());
  }
}

Task<> DeliveryWorker::deliver(LaneState& lane, store::Lease lease) {
  struct Running {
    DeliveryWorker& worker;
    explicit Running(DeliveryWorker& w) : worker(w) { ++worker.attempts_running_; }
    ~Running() {
      if (--worker.attempts_running_ == 0) worker.idle_.set();
    }
  };
  if (stopping_) co_return;
  const Running running(*this);
  auto id = message_id(lease.notification);
  Settlement settlement;
  if (auto sent = unsettled_.extract({lane.health.channel, id}); !sent.empty()) {
    settlement = std::move(sent.mapped());
  } else if (auto* const former = options_.former_pagers;
             former != nullptr && former->takes(lease.notification)) {
    const auto handled = co_await former->handle(lease.notification);
    if (!handled) settlement = {.kind = Settlement::Kind::kRetry, .backoff = kPollEvery};
    wake();
  } else {
    if (options_.confirm) co_await options_.confirm();
    if (stopping_) co_return;
    const auto started = clock_.now();
    lane.pace.start_attempt(started.steady, lane.lane.channel->min_send_interval());
    auto current = lease.notification;
    if (options_.present && started.wall - current.created_at >= kOutdated)
      renew_texts(options_.present, current);
    auto notification = with_texts(std::move(current), &printable_line);
    auto outcome = co_await lane.lane.channel->send(std::move(notification),
                                                    started.steady + lane.lane.timeout);
    const auto took = clock_.now().steady - started.steady;
    settlement.backoff = update_pace(lane, lease.notification, outcome);
    outcome = reject_expired(lease, std::move(outcome));
    settlement.kind = to_settlement(outcome.kind);
    lane.seconds->observe(std::chrono::duration<double>(took).count());
    record_health(lane, outcome);
    store::Attempt attempt{.channel = lane.health.channel,
                           .message_id = id,
                           .dedup_key = lease.notification.dedup_key,
                           .number = lease.attempt,
                           .at = started.wall,
                           .took = std::chrono::duration_cast<milliseconds>(took),
                           .outcome = std::string(name_of(outcome.kind)),
                           .status = outcome.status,
                           .why = outcome.why};
    options_.history.record(lease.notification, std::move(attempt), settlement);
    const bool is_final = outcome.kind != Outcome::Kind::kRetry && outcome.undelivered.empty();
    if (options_.on_settled && is_final)
      options_.on_settled(lease.notification, outcome.delivered());
    if (!outcome.undelivered.empty()) {
      settlement.notification = lease.notification;
      settlement.notification->undelivered = std::move(outcome.undelivered);
    }
  }
  // Also while the monitor stops: the receiver has accepted the message.
  auto settling = settle(lane.health.channel, lease.id, std::move(id), std::move(settlement));
  co_await async::shielded(std::move(settling));
}

milliseconds DeliveryWorker::update_pace(LaneState& lane, const model::Notification& notification,
                                         const Outcome& outcome) const {
  const auto id = message_id(notification);
  if (outcome.kind == Outcome::Kind::kRetry) {
    const bool is_critical = severity_of(notification) == model::Severity::kCritical;
    return lane.pace.note_failed(id, outcome, is_critical, clock_.now().steady);
  }
  if (outcome.delivered())
    lane.pace.note_delivered(id);
  else
    lane.pace.forget(id);
  return 0ms;
}

Task<> DeliveryWorker::settle(std::string channel, std::string lease_id, std::string message_id,
                              Settlement settlement) {
  leases_.erase(lease_id);
  for (int i = 1; true; ++i) {
    const auto settled = co_await outbox_.settle(lease_id, settlement);
    // After its lease expired, another worker claimed the notification and settles it.
    if (settled || settled.error().code == ErrorCode::kNotFound) co_return;
    if (i == kMaxSettleAttempts || stopping_) {
      logger_.error(
          "the result of a delivery was not saved: the message may be repeated after a restart",
          {{"channel", channel}, {"why", settled.error().message}});
      if (settlement.kind == Settlement::Kind::kDelivered)
        unsettled_.emplace(std::pair(channel, std::move(message_id)), std::move(settlement));
      co_return;
    }
    co_await async::sleep_for(kOutboxRetryAfter);
  }
}

Outcome DeliveryWorker::reject_expired(const store::Lease& lease, Outcome outcome) const {
  const auto age = clock_.now().wall - lease.notification.created_at;
  if (outcome.kind != Outcome::Kind::kRetry || age < options_.give_up_after) return outcome;
  outcome.kind = Outcome::Kind::kRejected;
  outcome.why =
      fmt::format("gave up after {} attempts; last error: {}", lease.attempt, outcome.why);
  return outcome;
}

void DeliveryWorker::record_health(LaneState& lane, const Outcome& outcome) {
  auto& health = lane.health;
  const auto now = clock_.now().wall;
  const auto& name = health.channel;
  if (outcome.delivered()) {
    lane.delivered->add();
    ++health.delivered;
    record_delivery(health);
    return;
  }
  ++health.failed;
  health.last_failed = now;
  health.last_error = outcome.why;
  health.refused = outcome.refused;
  // A test is not retried, so nothing is known about the time since then.
  const bool first = std::exchange(lane.has_only_failed_tests, false) || !health.failing_since;
  if (first) health.failing_since = now;
  if (outcome.kind == Outcome::Kind::kRejected) {
    lane.dead->add();
    health.broken = true;
    logger_.error("a notification was rejected: it is kept as a dead letter",
                  {{"channel", name}, {"why", outcome.why}});
    return;
  }
  lane.failed->add();
  if (first)
    logger_.warn("a notification was not delivered: it will be retried",
                 {{"channel", name}, {"why", outcome.why}});
  if (now - *health.failing_since >= options_.broken_after) health.broken = true;
}

void DeliveryWorker::record_delivery(ChannelHealth& health) {
  health.last_delivered = clock_.now().wall;
  health.broken = false;
  health.refused.clear();
  if (std::exchange(health.failing_since, std::nullopt))
    logger_.info("notifications are being delivered again", {{"channel", health.channel}});
}

void DeliveryWorker::note_delivered(std::string_view channel) {
  for (const auto& lane : lanes_) {
    if (lane->lane.name == channel) record_delivery(lane->health);
  }
}

void DeliveryWorker::note_failed(std::string_view channel, const Outcome& outcome) {
  for (const auto& lane : lanes_) {
    if (lane->lane.name != channel) continue;
    auto& health = lane->health;
    health.last_failed = clock_.now().wall;
    health.last_error = outcome.why;
    health.refused = outcome.refused;
    lane->has_only_failed_tests |= !health.failing_since;
    if (!health.failing_since) health.failing_since = health.last_failed;
  }
}

}  // namespace etcdmon::notify
