// store/fleet/shared_ledger.hpp: the ledger of one monitor, between its state.db and PostgreSQL.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "async/blocking_pool.hpp"
#include "base/result.hpp"
#include "store/fleet/owner_table.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store {

/// The ledger is saved in "state.db.ledger", which stays when a copy replaces state.db. While that
/// file cannot be written, the ledger is kept in memory.
///
/// Threads:  the loop only; the files are used on another thread.
/// Lifetime: must outlive the loop's last run(). Call close() after all users have stopped.
class SharedLedger {
 public:
  explicit SharedLedger(std::string state_path);

  /// Blocks while it reads the saved ledger and state.db. If the files are not from this fleet,
  /// it deletes the former and ignores the latter.
  /// Errors: those of the files. It works without what they have.
  Result<void> open(bool is_of_fleet);

  /// Adds what state.db has, and saves the ledger. Afterwards, state.db may be replaced.
  /// Errors: the ledger cannot be saved; state.db cannot be read at the moment.
  Task<Result<void>> read_state();
  /// Stores what PostgreSQL lacks, and adds what is new there. Needs no lease.
  Task<Result<void>> exchange(OwnerTable& table);
  /// Writes the ledger into state.db, which no monitor may use. True: the file has changed.
  Task<Result<bool>> apply();
  /// Whether exchange() has received something since apply() that a running monitor lacks.
  Task<Result<bool>> is_state_outdated();

  /// Whether a user or token may have changed since the last accounts().
  bool has_new_accounts() const { return has_new_accounts_; }
  Task<Result<std::vector<Record>>> accounts();

  Task<bool> close(Deadline deadline) { return pool_.close(deadline); }

 private:
  struct Files;

  std::shared_ptr<Files> files_;  ///< shared with the jobs
  bool has_new_accounts_ = true;
  async::BlockingPool pool_{{.name = "fleet ledger", .threads = 1}};
};

/// The versions among rows of state.db.
LedgerEntries versions_in(const std::vector<StateRow>& rows);
/// Whether this row of state.db may change a user or a token.
bool concerns_accounts(const StateRow& row);

}  // namespace etcdmon::store
