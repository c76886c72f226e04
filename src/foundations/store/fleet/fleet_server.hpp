// store/fleet/fleet_server.hpp: receives the requests of standbys at the owner of the fleet.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "async/event.hpp"
#include "async/task_scope.hpp"
#include "base/log.hpp"
#include "store/fleet/exchange_tables.hpp"
#include "store/fleet/ownership.hpp"

namespace etcdmon::store {

/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction.
class FleetServer {
 public:
  /// The reply to one request.
  class Writer {
   public:
    Writer(FleetServer& server, FleetRequest request)
        : server_(server), id_(std::move(request.id)), receiver_(std::move(request.sender)) {}

    /// Has no effect after the client has stopped waiting.
    void write(std::string part, bool is_last);
    /// Called when the reply must end: the client stops waiting, or this monitor stops.
    void on_cancel(std::function<void()> end) { on_cancel_ = std::move(end); }
    /// Waits until PostgreSQL has all parts. False: the client no longer waits for them.
    Task<bool> flush();

   private:
    friend class FleetServer;

    FleetServer& server_;
    std::string id_;
    std::string receiver_;
    std::int64_t next_part_ = 0;
    bool is_cancelled_ = false;
    std::function<void()> on_cancel_{};
  };
  using Handler = std::function<Task<>(std::string message, Writer& reply)>;

  /// `fleet` outlives it.
  FleetServer(Executor executor, PostgresOptions options, const Ownership& fleet, Handler handler,
              const Logger& logger);

  void start();
  /// Takes no more requests, which the next owner answers, and ends the running ones.
  Task<> stop(Deadline deadline);

 private:
  Task<> run();
  void handle(FleetRequest request);
  Task<> answer(std::string message, std::shared_ptr<Writer> reply);

  ExchangeTables tables_;
  const Ownership& fleet_;
  Handler handler_;
  Logger logger_;
  std::vector<FleetReply> unsent_;
  std::map<std::string, std::shared_ptr<Writer>> running_;  ///< by id of the request
  std::uint64_t added_ = 0;                                 ///< parts of replies
  std::uint64_t stored_ = 0;                                ///< those that PostgreSQL has
  async::Event exchanged_;
  bool is_stopping_ = false;
  async::TaskScope scope_;
};

}  // namespace etcdmon::store
