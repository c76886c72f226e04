// api/standby_api.hpp: the HTTP API of a standby, which passes requests on to the active monitor.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "api/fleet/standby_clients.hpp"
#include "api/settings.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/result.hpp"
#include "store/history/postgres_history.hpp"
#include "store/state_store.hpp"

namespace etcdmon::api {

struct StandbyStatus {
  std::string owner{};      ///< host of the monitor that watches the clusters; empty: unknown
  std::string detail{};     ///< "host-a watches the clusters; this monitor is a standby"
  bool is_ready = false;    ///< it can take over at once
  SteadyTime owner_seen{};  ///< when the owner has last renewed its lease
};

struct StandbyApiParts {
  Executor executor;
  Logger logger;
  store::PostgresOptions postgres;    ///< of the fleet
  std::string holder;                 ///< this monitor, as in the lease
  std::vector<std::string> clusters;  ///< the configured names
  std::string external_url;           ///< as in ApiServerOptions
  std::string enter_container;        ///< the same
  std::function<StandbyStatus()> status;
};

/// Authenticates clients with the users, tokens and issuers that the active monitor has too, and
/// sends it their requests with their identity. It asks the active monitor about browser sessions.
/// It answers /health and /metrics itself, for this monitor only.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction.
class StandbyApi {
 public:
  StandbyApi(StandbyApiParts parts, const ApiSettings& settings);
  ~StandbyApi();
  StandbyApi(const StandbyApi&) = delete;
  StandbyApi& operator=(const StandbyApi&) = delete;

  /// Errors: those of server_options() and HttpServer::listen().
  Result<void> start();
  Task<> stop(Deadline deadline);
  /// The users and tokens in the copy of state.db. Until the first call, only the local token
  /// works; with `api.auth.enabled`, nothing does.
  void set_accounts(std::vector<store::Record> records);
  /// Ends the requests that the last active monitor has not answered.
  void on_new_owner();
  /// After stop(), for the API of the active monitor.
  StandbyClients take_clients();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace etcdmon::api
