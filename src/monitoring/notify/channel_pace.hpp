// notify/channel_pace.hpp: when a channel is tried again, and when a message that it did not
// accept: pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "async/retry.hpp"
#include "base/clock.hpp"
#include "notify/outcome.hpp"

namespace etcdmon::notify {

/// A channel that accepts no message is probed with one at a time, after a quarter of the time
/// since it began to fail. When it accepts one, all others are sent at once. A message that fails
/// while the channel accepts others has a backoff of its own.
class ChannelPace {
 public:
  ChannelPace(const RetryOptions& options, std::uint64_t seed) : options_(options), random_(seed) {}

  /// No attempt may start before.
  SteadyTime next_attempt() const { return next_attempt_; }
  bool is_failing() const { return failing_since_.has_value(); }
  /// How many messages to claim, of which `parallel` may be sent at the same time. While the
  /// channel fails, only the last of them is sent: each probe is another message, because the
  /// service may refuse one for its content.
  std::size_t claim_size(std::size_t parallel) const;

  /// `min_interval` is the shortest time between the starts of two attempts.
  void start_attempt(SteadyTime now, std::chrono::milliseconds min_interval);
  /// The message will not be tried again.
  void forget(const std::string& message_id) { failures_.erase(message_id); }
  void note_delivered(const std::string& message_id);
  /// After a temporary error. Returns how long this message waits.
  std::chrono::milliseconds note_failed(const std::string& message_id, const Outcome& outcome,
                                        bool is_critical, SteadyTime now);

 private:
  std::chrono::milliseconds pause(Duration failing_for);

  RetryOptions options_;
  async::Random random_;
  SteadyTime next_attempt_{};
  std::optional<SteadyTime> failing_since_;
  std::size_t probes_ = 0;  ///< since then
  /// By message: how often it failed while the channel accepted others.
  std::map<std::string, int> failures_;
};

}  // namespace etcdmon::notify
