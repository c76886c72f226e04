// store/outbox.hpp: the interface of the durable queue of notifications.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "model/notification.hpp"

namespace etcdmon::store {

/// One attempt to deliver a notification.
struct Attempt {
  std::string channel;
  std::string message_id;
  std::string dedup_key;
  int number = 1;  ///< 1 for the first attempt with this message
  WallTime at;
  std::chrono::milliseconds took{0};
  std::string outcome;                ///< "delivered", "retry", "rejected"
  int status = 0;                     ///< HTTP status or SMTP code; 0: there was no answer
  std::string why;                    ///< empty when delivered; never carries a secret
  std::vector<std::string> alerts{};  ///< ids of the alerts in the message
  std::int64_t id = 0;                ///< assigned by the store, in ascending order
};

struct AttemptQuery {
  std::string about{};  ///< id of an alert, or a deduplication key; empty: all
  std::int64_t before = std::numeric_limits<std::int64_t>::max();  ///< only smaller ids
  std::size_t limit = 1'000;
};

/// Gives one worker the exclusive right to send one notification until `expires`.
struct Lease {
  std::string id;
  model::Notification notification;
  int attempt = 1;     ///< 1 for the first one
  SteadyTime expires;  ///< afterwards another worker may lease it
};

struct ClaimResult {
  std::vector<Lease> leases;
  /// Time until the next notification may be due; nullopt: none waits.
  std::optional<std::chrono::milliseconds> next_in;
};

/// What happened to a leased notification.
struct Settlement {
  enum class Kind : std::uint8_t {
    kDelivered,  ///< it leaves the queue
    kRetry,      ///< due again after `backoff`
    kDead,       ///< rejected for good: it becomes a dead letter
    kReleased,   ///< not sent, because the monitor stops: due at once, without a counted attempt
  };
  Kind kind = Kind::kDelivered;
  std::chrono::milliseconds backoff{0};
  std::optional<Attempt> attempt;
  /// Stored instead of the leased one, for the next attempt.
  std::optional<model::Notification> notification{};
};

/// A notification that could not be delivered. It is kept until an operator requeues or drops
/// it.
struct DeadLetter {
  std::string id;
  model::Notification notification;
  int attempts = 0;
  WallTime died_at;
  std::string why;
};

/// Numbers of one channel's notifications.
struct QueueCount {
  std::string channel;
  std::uint64_t waiting = 0;
  std::uint64_t dead = 0;
  std::optional<WallTime> oldest;  ///< time at which the oldest waiting one was created
};

/// A durable queue between the alert engine and the workers that send notifications.
///
/// Delivery is at least once: after a crash or an expired lease, a notification is leased again.
/// Services can recognise it by its `dedup_key`. Notifications of one channel with the same key are
/// sent in order: one is leased only after the older ones have left the queue.
///
/// Threads:  the loop only; disk and network work happens elsewhere.
/// Lifetime: must outlive the workers.
class Outbox {
 public:
  virtual ~Outbox() = default;

  /// Stores all of them or none; they are on disk when this returns. If the newest waiting
  /// notification of the same channel and key has the same status, it is replaced and keeps its
  /// place, because only the newest state matters. It keeps its kind if that is more urgent. It is
  /// not replaced if later messages would not repeat its news: the end of an alert, or the page of
  /// a problem that a worse one now hides.
  /// Errors: kResourceExhausted: the queue or the disk is full; kUnavailable: the backend cannot be
  ///         reached. Retrying is safe.
  virtual Task<Result<void>> push(std::vector<model::Notification> notifications) = 0;

  /// Leases up to `limit` notifications of `channel` that are due, for the time `hold`: those with
  /// critical alerts first, then the oldest.
  virtual Task<Result<ClaimResult>> claim(std::string channel, std::size_t limit,
                                          std::chrono::milliseconds hold) = 0;

  /// Ends a lease. Errors: kNotFound: it has expired, and another worker has leased or settled the
  /// notification.
  virtual Task<Result<void>> settle(std::string lease_id, Settlement settlement) = 0;

  /// Newest first.
  virtual Task<Result<std::vector<DeadLetter>>> dead_letters(std::size_t limit) = 0;
  /// Puts a dead letter back at the end of its queue. Errors: kNotFound.
  virtual Task<Result<void>> requeue(std::string dead_letter_id) = 0;
  /// Deletes a dead letter. Errors: kNotFound.
  virtual Task<Result<void>> drop(std::string dead_letter_id) = 0;

  virtual Task<Result<std::vector<QueueCount>>> counts() = 0;
};

}  // namespace etcdmon::store
