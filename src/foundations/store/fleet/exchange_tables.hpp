// store/fleet/exchange_tables.hpp: requests and replies between the monitors of a fleet, in
// PostgreSQL.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "store/history/postgres_history.hpp"

namespace etcdmon::store {

/// A request that a standby sends to the owner.
struct FleetRequest {
  std::string id{};
  std::string sender{};   ///< the holder of the standby, as in the lease
  std::string message{};  ///< empty: the sender no longer waits for the reply `id`
};

/// A reply, or a part of it: an event stream has any number.
struct FleetReply {
  std::string id{};  ///< of the request
  std::string receiver{};
  std::int64_t part = 0;
  bool is_last = true;
  std::string message{};
};

/// The tables `fleet_request` and `fleet_reply` in the schema of the history. Nothing in them
/// survives a crash of PostgreSQL. A request is deleted by the monitor that takes it, so it is
/// answered at most once, and never after its sender has given up.
///
/// Threads:  the loop only; libpq runs on its own thread.
/// Lifetime: must outlive the loop's last run(). Call close() after all users have stopped.
/// Errors:   kUnavailable: no answer in time. What was sent may still arrive.
class ExchangeTables {
 public:
  explicit ExchangeTables(PostgresOptions options);
  ~ExchangeTables();
  ExchangeTables(const ExchangeTables&) = delete;
  ExchangeTables& operator=(const ExchangeTables&) = delete;

  /// A request that no owner has taken by then is void.
  static constexpr std::chrono::seconds kTakenWithin{3};

  struct FromStandby {
    std::vector<FleetRequest> requests{};
    std::vector<std::string> withdrawn{};  ///< ids
  };
  struct ToStandby {
    std::vector<FleetReply> replies{};     ///< in their order
    std::vector<std::string> withdrawn{};  ///< those that no owner has taken, and none will
  };
  /// Sends, then waits up to `wait` for replies to `receiver`. Returns earlier after wake().
  Task<Result<ToStandby>> exchange(std::string receiver, FromStandby sent,
                                   std::chrono::milliseconds wait);

  /// The same for the owner, which takes all requests while it has the lease under this name.
  Task<Result<std::vector<FleetRequest>>> exchange(std::string holder, std::vector<FleetReply> sent,
                                                   std::chrono::milliseconds wait);

  /// For the exchanges that follow.
  void use_password(Secret password);
  /// There is something to send.
  void wake();
  Task<bool> close(Deadline deadline);

 private:
  struct Connection;
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace etcdmon::store
