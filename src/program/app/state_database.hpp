// app/state_database.hpp: state.db with its writer, and the lease that lets a fleet share it.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "app/settings.hpp"
#include "base/metrics.hpp"
#include "store/fleet/ownership.hpp"
#include "store/open_state.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::app {

/// If the file is unusable, the state is in memory, and saved() fails. The monitor then does not
/// take part in its fleet, whose copy of the state it would overwrite.
///
/// Threads:  the loop only.
/// Lifetime: close() must have completed before destruction.
class StateDatabase {
 public:
  /// Blocks until state.db is open. `ownership` is null if there is no fleet. `file_error`: why the
  /// file must not be used. Errors: those of open_state_or_memory(); kDataLoss.
  static Result<std::unique_ptr<StateDatabase>> open(const Settings& settings,
                                                     std::unique_ptr<store::Ownership> ownership,
                                                     std::optional<Error> file_error,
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
  /// False: the state is in memory.
  bool has_file() const;
  const std::optional<store::UnusableState>& unusable() const { return opened_.unusable; }
  /// Why changes are not saved; nullopt: they are, or no directory is configured.
  std::optional<store::WriteFailure> failure() const;
  store::StateStore& store() { return *opened_.store; }
  store::StateWriter& writer() { return *writer_; }

  /// Waits until all changes are in state.db. In a fleet, also in PostgreSQL. Errors: those of
  /// StateWriter::saved() and Ownership::stored().
  Task<Result<void>> saved();

  /// Null: there is no fleet.
  store::Ownership* fleet() { return unusable() ? nullptr : ownership_.get(); }
  /// Why another monitor may be the owner of the clusters; empty: this one is.
  std::string fleet_obstacle() const { return ownership_ ? ownership_->repair_obstacle() : ""; }
  /// As PostgresOptions::fleet_holder.
  std::string fleet_holder() const {
    return ownership_ && !unusable() ? ownership_->row().holder : "";
  }

 private:
  StateDatabase(std::unique_ptr<store::Ownership> ownership, Logger logger)
      : ownership_(std::move(ownership)), logger_(std::move(logger)) {}

  std::unique_ptr<store::Ownership> ownership_;
  Logger logger_;
  std::string path_;
  WallTime opened_at_ = SystemClock{}.now().wall;
  store::OpenedState opened_;
  std::unique_ptr<store::StateWriter> writer_;
};

}  // namespace etcdmon::app
