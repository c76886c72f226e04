// store/fleet/owner_table.hpp: the lease, the copy of the owner's state.db, and the ledger in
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
#include "model/notification.hpp"
#include "store/fleet/changed_rows.hpp"
#include "store/fleet/fleet_member.hpp"
#include "store/fleet/lease.hpp"
#include "store/fleet/ledger.hpp"
#include "store/history/postgres_history.hpp"

namespace etcdmon::store {

struct Owner {
  OwnerRow row;
  std::string about;  ///< what the owner says about itself: MonitorFacts as JSON
};

/// What happened to a change of the lease.
struct LeaseReply {
  bool accepted = false;
  OwnerRow row;  ///< as it is now
  bool is_hand_over_requested = false;
};

struct OwnerWrite {
  std::vector<StateRow> rows{};
  LedgerEntries ledger{};  ///< is stored first, also if the write is refused
  bool release = false;    ///< any monitor may take the lease then
  /// Also deletes rows that were last stored before this beat, except logs. 0: none.
  std::int64_t remove_before = 0;
  std::string about = "{}";  ///< JSON: the fields of Owner::about that have changed
};

/// How far a copy has come.
struct CopyPosition {
  std::int64_t beat = 0;
  std::string table{};
  std::string key{};
};

struct CopiedRows {
  std::vector<StateRow> rows;  ///< empty: there are no more
  CopyPosition position;       ///< behind them
};

/// The resolved notification for alerts that were sent by a monitor whose state.db was replaced.
struct Orphan {
  std::int64_t id = 0;
  model::Notification notification{};
};

/// The tables `fleet_owner`, `fleet_state`, `fleet_monitor` and `fleet_orphan` of one fleet, in the
/// schema of the history. They are created at the first use, and do not change the version of the
/// schema. No transaction stays open between two statements, so a lost machine cannot block a
/// take-over.
///
/// Threads:  the loop only; libpq runs on its own thread.
/// Lifetime: must outlive the loop's last run(). Call close() after all users have stopped.
/// Errors:   kUnavailable: no answer in time. The statement may still be executed later.
class OwnerTable {
 public:
  explicit OwnerTable(PostgresOptions options);
  ~OwnerTable();
  OwnerTable(const OwnerTable&) = delete;
  OwnerTable& operator=(const OwnerTable&) = delete;

  /// For the statements that follow.
  void use_password(Secret password);

  /// A row with beat 0: no monitor has ever been the owner.
  Task<Result<Owner>> read();
  /// The only write of an owner: renews the lease, proves it, and stores rows.
  Task<Result<LeaseReply>> write(OwnerRow known, OwnerWrite write);
  /// Succeeds only if the row is still the one that was seen. The new beat is above that of
  /// `seen` and above `last_beat`, which PostgreSQL may have lost.
  Task<Result<LeaseReply>> take(OwnerRow seen, std::string holder, std::string about,
                                std::int64_t last_beat = 0);

  Task<Result<Ledger::Checksums>> ledger_checksums();
  Task<Result<LedgerEntries>> ledger_entries(std::vector<std::size_t> buckets);
  /// Stores those of `added` that win, and deletes `forgotten` unless a later version is stored.
  /// Any monitor may call it.
  Task<Result<void>> update_ledger(LedgerEntries added, LedgerEntries forgotten);

  /// Asks `holder` to let a standby take over. False: it does not have the lease.
  Task<Result<bool>> request_hand_over(std::string holder);
  /// Whether the entry of the audit log with this time is among the newest that are stored.
  Task<Result<bool>> has_audit_entry(WallTime at);

  /// The next rows of the copy.
  Task<Result<CopiedRows>> rows_after(CopyPosition position);
  /// The newest entry of each log, without its body.
  Task<Result<std::vector<StateRow>>> newest_logs();
  /// Reports this monitor to the others, and returns all that have reported in the last hour: the
  /// owner first.
  Task<Result<std::vector<FleetMember>>> report(MemberReport own);
  Task<Result<std::vector<FleetMember>>> members();
  /// The monitor `holder` stops.
  Task<Result<void>> leave(std::string holder);

  /// Leaves resolved notifications to the owner, which decides when they are due.
  Task<Result<void>> add_orphans(const std::vector<model::Notification>& notifications);
  /// At most 100, chosen at random: those that are not due yet must not hold up the others.
  Task<Result<std::vector<Orphan>>> orphans();
  Task<Result<void>> remove_orphans(std::vector<std::int64_t> ids);

  /// Renews the lease between the writes while the loop is busy, for `kMaxBusy` at most. Else a
  /// storm of alerts would move the lease from one overloaded monitor to the next.
  void renew_while_busy();
  static constexpr std::chrono::seconds kMaxBusy{30};

  /// Forgets which rows were deleted before `beat`.
  Task<Result<void>> forget_deleted(std::int64_t beat);

  Task<bool> close(Deadline deadline);

 private:
  struct Connection;
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace etcdmon::store
