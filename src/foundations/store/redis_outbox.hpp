// store/redis_outbox.hpp: a queue in Redis that several monitors share.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/secret.hpp"
#include "net/stream.hpp"
#include "store/outbox.hpp"

namespace etcdmon::store {

struct RedisOutboxOptions {
  net::Endpoint endpoint;
  std::shared_ptr<net::TlsContext> tls{};  ///< needed when endpoint.tls
  std::string user{};                      ///< empty: the default user
  Secret password{};
  std::uint32_t database = 0;
  std::string prefix = "etcdmon";  ///< of all keys
  std::string consumer{};          ///< name of this process as a consumer; empty: host name and pid
  /// Name of this monitor, if several monitors see the same alerts: then only the first one's
  /// notification is queued, and a resolved message when no monitor sees the alert any more.
  std::string monitor{};
  /// A monitor that does not call report_firing() for so long no longer sees any alert.
  std::chrono::milliseconds monitor_expires_after{180'000};
  std::size_t max_waiting = 100'000;  ///< for each channel
};

/// An incident that this monitor sees.
struct SeenIncident {
  std::string dedup_key;
  std::vector<std::string> channels{};  ///< that show it as firing
  /// Time until the acknowledgement that this monitor received ends; zero: it does not end by
  /// itself; nullopt: there is none.
  std::optional<std::chrono::milliseconds> acknowledged_for{};
};

/// An acknowledgement of an alert, which has the same id on all monitors.
struct SharedAcknowledgement {
  std::string alert_id;
  WallTime at{};
  std::string body{};  ///< empty: the alert is resolved
};

struct SharedAcknowledgements {
  std::int64_t version = -1;  ///< changes with `all`; -1: not read yet
  std::vector<SharedAcknowledgement> all{};
};

/// Each channel has a stream with one consumer group. Every operation is one Lua script
/// (store/redis/*.lua), so that Redis runs it as a whole and by its own clock.
///
/// It is as durable as Redis: set `appendfsync always` if no notification may be lost.
class RedisOutbox final : public Outbox {
 public:
  RedisOutbox(net::Resolver& resolver, RedisOutboxOptions options);
  ~RedisOutbox() override;

  /// Reports the incidents that this monitor still sees. To be repeated before
  /// `monitor_expires_after` is over.
  Task<Result<void>> report_firing(std::vector<SeenIncident> incidents);
  /// Stores acknowledgements of this monitor for `monitor_expires_after`, and returns those of all
  /// monitors. If the version is still `known`, `all` is empty.
  Task<Result<SharedAcknowledgements>> share_acknowledgements(
      std::vector<SharedAcknowledgement> own, std::int64_t known);

  Task<Result<void>> push(std::vector<model::Notification> notifications) override;
  Task<Result<ClaimResult>> claim(std::string channel, std::size_t limit,
                                  std::chrono::milliseconds hold) override;
  Task<Result<void>> settle(std::string lease_id, Settlement settlement) override;
  Task<Result<std::vector<DeadLetter>>> dead_letters(std::size_t limit) override;
  Task<Result<void>> requeue(std::string dead_letter_id) override;
  Task<Result<void>> drop(std::string dead_letter_id) override;
  Task<Result<std::vector<QueueCount>>> counts() override;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace etcdmon::store
