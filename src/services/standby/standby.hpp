// standby/standby.hpp: a monitor that waits until it must watch the clusters.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "alert/routing/notification_router.hpp"
#include "api/settings.hpp"
#include "api/standby_api.hpp"
#include "async/blocking_pool.hpp"
#include "base/log.hpp"
#include "net/resolver.hpp"
#include "store/fleet/monitor_facts.hpp"
#include "store/fleet/ownership.hpp"
#include "store/fleet/state_copy.hpp"

namespace etcdmon::standby {

/// Reads the lease in PostgreSQL every second, and keeps the local state.db as a copy of the
/// owner's. A take-over writes the ledger into this file, and is then a normal start.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction, also after a failed start().
class Standby {
 public:
  struct Options {
    std::string fleet;
    store::PostgresOptions postgres;
    std::string path;           ///< of state.db
    store::MonitorFacts facts;  ///< what this monitor says about itself
    std::vector<std::string> clusters;
    std::vector<std::string> addresses;  ///< see measure_connectivity()
    api::ApiSettings api;
    std::string external_url;
    std::string enter_container{};  ///< see api::LocalAccess
    alert::RoutingOptions routing;
  };

  Standby(Executor executor, Options options, const Logger& logger);

  /// Blocks while it opens the directory. Errors: another monitor uses it; those of
  /// StandbyApi::start().
  Result<void> start();
  /// Returns when this monitor must watch: it has the lease and everything that the last owner has
  /// stored, or PostgreSQL has been unavailable for too long.
  /// Errors: kFailedPrecondition: the fleet watches other clusters.
  Task<Result<store::TakenLease>> run();
  /// After run(): lets the monitor use state.db and the port of the API.
  Task<> stop(Deadline deadline);
  /// After stop().
  api::StandbyClients take_clients() { return api_.take_clients(); }

 private:
  using Finding = store::OwnerWatch::Finding;

  /// nullopt: this monitor remains a standby.
  Task<std::optional<store::TakenLease>> handle(store::Owner owner, SteadyTime asked);
  Task<std::optional<store::TakenLease>> take_with_copy(store::Owner owner);
  Task<std::optional<store::TakenLease>> take_with_own_state(store::Owner owner);
  Result<void> check_clusters(const store::Owner& owner) const;
  store::TakenLease watch_without_database(store::HeldLease lease);
  Task<> exchange_ledger();
  void drop_damaged_state();
  /// Before this monitor starts with state.db.
  Task<> apply_ledger(store::TakenLease& lease);
  /// After rows were copied: gives the API the users and tokens of the ledger.
  Task<Result<void>> update_accounts();
  /// Lets the owner resolve the alerts that were only sent with the state.db that is replaced.
  Task<> pass_on_orphans();
  /// The copy has all rows, and replaces state.db.
  Task<Result<void>> complete_copy(store::MonitorFacts owner);
  /// Before this monitor changes state.db.
  void save_origin(store::StateOrigin origin);
  /// True: the copy has all rows.
  Task<Result<bool>> copy_rows(store::Owner owner, SteadyTime until);
  /// Returns false, and shows why, if the owner's state.db cannot be copied.
  Task<bool> copy(store::Owner owner, SteadyTime until);
  api::StandbyApiParts api_parts(Executor executor);
  Task<> report(SteadyTime asked);
  void show(std::string owner, std::string detail);
  store::TakenLease taken(store::HeldLease lease);

  Options options_;
  Logger logger_;
  std::string holder_;
  struct Reports {
    SteadyTime next{};
    bool is_stored = false;  ///< PostgreSQL has accepted the last one
    bool is_ledger_failing = false;
  } reports_;
  store::StateOrigin origin_;
  std::unique_ptr<store::OwnerTable> table_;
  std::unique_ptr<store::SharedLedger> ledger_;
  std::optional<store::OwnerWatch> watch_;
  struct Copy {
    std::shared_ptr<store::StateCopy> file;
    store::CopyPosition position;
    int generation = 0;
    bool is_complete = false;
    bool has_new_accounts = false;
  } copy_;
  std::vector<model::Notification> orphans_;  ///< of a replaced state.db, until PostgreSQL has them
  net::Resolver resolver_;
  api::StandbyStatus status_;
  api::StandbyApi api_;
  async::BlockingPool files_{{.name = "state copy", .threads = 1}};
};

}  // namespace etcdmon::standby
