// store/fleet/fleet_client.hpp: sends requests of a standby to the owner of the fleet.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "async/event.hpp"
#include "async/task_scope.hpp"
#include "base/log.hpp"
#include "store/fleet/exchange_tables.hpp"

namespace etcdmon::store {

/// Uses PostgreSQL only while a request waits for its reply.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction.
class FleetClient {
 public:
  /// Receives the further parts of a reply. The last one may be empty.
  using OnPart = std::function<void(std::string part, bool is_last)>;

  /// `name`: the holder of this monitor, as in the lease.
  FleetClient(Executor executor, PostgresOptions options, std::string name, const Logger& logger);

  void start();
  /// All requests that still wait get an error.
  Task<> stop(Deadline deadline);

  struct Reply {
    std::string id{};  ///< for cancel()
    std::string message{};
    bool is_last = true;
  };
  /// Errors: kUnavailable: no monitor has received the request, and none will;
  /// kDeadlineExceeded: it may have been executed, but there is no reply;
  /// kResourceExhausted: too many requests wait.
  Task<Result<Reply>> send(std::string message, Deadline deadline, OnPart on_part = {});
  /// Ends a reply that has further parts.
  void cancel(const std::string& id);
  /// Another monitor is the owner now: what the last one has received will not be answered.
  void on_new_owner();

 private:
  struct Request {
    async::Event done{};
    std::optional<Result<Reply>> outcome{};
    OnPart on_part{};
    std::int64_t next_part = 0;
    bool is_taken = false;  ///< the owner has received it

    bool has_more_parts() const { return outcome && *outcome && !(*outcome)->is_last; }
  };

  Task<> run();
  void handle(FleetReply reply);
  void handle_withdrawal(const std::vector<std::string>& asked,
                         const std::vector<std::string>& withdrawn);
  void finish(const std::string& id, Result<Reply> outcome);
  /// Those that the owner has received, or all.
  void fail(bool only_taken, const std::string& why);

  ExchangeTables tables_;
  std::string name_;
  Logger logger_;
  std::map<std::string, std::shared_ptr<Request>> requests_;  ///< by id
  ExchangeTables::FromStandby unsent_;
  async::Event changed_;
  async::TaskScope scope_;
};

}  // namespace etcdmon::store
