// app/state_database.hpp: state.db with its writer, and the lease that lets a fleet share it.
#pragma once

#include <memory>
#include <string>

#include "app/settings.hpp"
#include "base/metrics.hpp"
#include "store/fleet/ownership.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::app {

/// Threads:  the loop only.
/// Lifetime: close() must have completed before destruction.
class StateDatabase {
 public:
  /// Blocks until state.db is open. `ownership` is null if there is no fleet.
  /// Errors: those of StateStore::open(); kDataLoss.
  static Result<std::unique_ptr<StateDatabase>> open(const Settings& settings,
                                                     std::unique_ptr<store::Ownership> ownership,
                                                     const Executor& executor,
                                                     const Logger& logger);

  /// Starts to copy the state to the fleet. Call it before the writer starts.
  Result<void> start(metrics::Registry& registry);
  /// Saves the changes that are waiting.
  Task<> flush(Deadline deadline);
  /// Stops the writer, releases the lease and closes the file.
  Task<> close(Deadline deadline);

  /// kInMemory: there is no file.
  const std::string& path() const { return path_; }
  store::StateStore& store() { return *store_; }
  store::StateWriter& writer() { return *writer_; }

  /// Waits until all changes are in state.db. In a fleet, also in PostgreSQL. Errors: those of
  /// StateWriter::saved() and Ownership::stored().
  Task<Result<void>> saved();

  /// Null: there is no fleet.
  store::Ownership* fleet() { return ownership_.get(); }
  /// Why another monitor may be the owner of the clusters; empty: this one is.
  std::string fleet_obstacle() const { return ownership_ ? ownership_->repair_obstacle() : ""; }
  /// As PostgresOptions::fleet_holder.
  std::string fleet_holder() const { return ownership_ ? ownership_->row().holder : ""; }

 private:
  StateDatabase(std::unique_ptr<store::Ownership> ownership, Logger logger)
      : ownership_(std::move(ownership)), logger_(std::move(logger)) {}

  std::unique_ptr<store::Ownership> ownership_;
  Logger logger_;
  std::string path_;
  std::unique_ptr<store::StateStore> store_;
  std::unique_ptr<store::StateWriter> writer_;
};

}  // namespace etcdmon::app
