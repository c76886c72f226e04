// notify/outcome.hpp: the result of an attempt to send, and the time of the next one: pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/retry.hpp"
#include "base/clock.hpp"
#include "base/error.hpp"
#include "net/http_client.hpp"

namespace etcdmon::notify {

struct Outcome {
  enum class Kind : std::uint8_t {
    kDelivered,
    kRetry,     ///< a temporary error
    kRejected,  ///< a permanent error: the service will not accept this message
  };
  Kind kind = Kind::kDelivered;
  int status = 0;   ///< HTTP status or SMTP code; 0: there was none
  std::string why;  ///< error message without secrets; empty when delivered
  std::optional<std::chrono::seconds> retry_after;  ///< as the service asked
  /// Notification::undelivered after this attempt.
  std::map<std::string, std::string> undelivered{};
  /// The recipients that the server has refused, if it has accepted the mail for the others.
  std::vector<std::string> refused{};
  /// What the service or program answered to a failed attempt. It may contain secrets, so only
  /// SecretMask::apply() reads it.
  std::string answer{};

  bool delivered() const { return kind == Kind::kDelivered; }
  bool operator==(const Outcome&) const = default;
};
std::string_view name_of(Outcome::Kind kind);  ///< "delivered", "retry", "rejected"

/// 2xx is delivered; 408, 425, 429 and 5xx are temporary errors, with Retry-After as the service
/// asked; everything else, also a redirect, is permanent.
Outcome outcome_of_reply(const net::HttpReply& reply, WallTime now);

/// There was no answer: always a temporary error, because the operator can correct the settings.
Outcome outcome_of_error(const Error& error);

/// The first 200 characters without line breaks and control characters, for logs and
/// terminals.
std::string one_line(std::string_view text);

/// `value` is a number of seconds, or a date. nullopt: neither, or a date in the past.
std::optional<std::chrono::seconds> parse_retry_after(std::string_view value, WallTime now);

struct RetryOptions {
  std::chrono::milliseconds first{1'000};      ///< longest wait before the second attempt
  std::chrono::milliseconds longest{300'000};  ///< longest wait between two attempts
};

/// Exponential backoff with full jitter: a random time up to first × 2^(attempt-1), at most
/// `longest`, but at least `retry_after` (an hour at most). `attempt` is the one that failed,
/// from 1.
std::chrono::milliseconds backoff(const RetryOptions& options, int attempt, const Outcome& outcome,
                                  async::Random& random);

}  // namespace etcdmon::notify
