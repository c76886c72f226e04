// store/fleet/ownership.hpp: renews the lease of the monitor that is the owner, and copies each
// change of its state.db to PostgreSQL.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/blocking_pool.hpp"
#include "async/event.hpp"
#include "async/task_scope.hpp"
#include "base/log.hpp"
#include "store/fleet/monitor_facts.hpp"
#include "store/fleet/owner_table.hpp"
#include "store/fleet/shared_ledger.hpp"
#include "store/fleet/state_copy.hpp"

namespace etcdmon::store {

/// A new name for a process that wants the lease: "host-1c9f27b2".
std::string new_holder(const std::string& host);

/// The result of a take-over.
struct TakenLease {
  std::unique_ptr<OwnerTable> table;
  std::unique_ptr<SharedLedger> ledger;
  HeldLease lease;
  /// The copy in PostgreSQL may lack rows of the local state.db, which is newer.
  bool copies_all = false;
  /// When the last owner was seen to work, which may still run. nullopt: there was no other one.
  std::optional<WallTime> owner_seen{};
  bool is_first = false;  ///< of a new fleet, so no other monitor can have begun a repair
  StateOrigin origin{};   ///< as it is saved
  SteadyTime at{};
};

/// Threads:  the loop only.
/// Lifetime: release() must have completed before destruction; the store outlives it.
class Ownership {
 public:
  struct Options {
    MonitorFacts facts;
    Secret password;  ///< of PostgreSQL
    std::string state_path;
    /// Another monitor is the owner now. Must end this process or stop all its work.
    std::function<void(const Owner&)> on_replaced;
    /// Must stop this monitor, which calls release(), and start it again as a standby.
    std::function<void()> restart;
  };

  Ownership(Executor executor, TakenLease taken, Options options, const Logger& logger);

  /// Blocks while it prepares `store`. Errors: those of StateStore::record_changes().
  Result<void> start(StateStore& store);
  /// After a reload: takes the configuration and the clusters of `facts`.
  void reload(MonitorFacts facts, Secret password);
  /// Asks the standbys to measure theirs too; nullopt: this monitor is not isolated.
  void set_connectivity(std::optional<Connectivity> own) { options_.facts.connectivity = own; }
  /// Lets a standby take over. Further calls have no effect.
  void hand_over(std::string_view why);
  /// state.db has changed: stores it soon.
  void wake() { changed_.set(); }
  /// Stores the rest. Unless this monitor restarts to apply the ledger, another one may take the
  /// lease at once.
  Task<> release(Deadline deadline);

  /// Returns when a message may be sent: this monitor is still the owner, or PostgreSQL does not
  /// answer. Takes two seconds at most.
  Task<> confirm_for_message();
  /// Returns when PostgreSQL has everything that is in state.db now. Errors: kUnavailable.
  Task<Result<void>> stored(Deadline deadline);
  /// Why no step of a repair may begin; empty: it may.
  std::string repair_obstacle() const;

  Task<Result<std::vector<Orphan>>> orphans() { return taken_.table->orphans(); }
  Task<Result<void>> remove_orphans(std::vector<std::int64_t> ids) {
    return taken_.table->remove_orphans(std::move(ids));
  }

  const OwnerRow& row() const { return taken_.lease.row(); }
  const Secret& password() const { return options_.password; }
  std::optional<WallTime> last_owner_seen() const { return taken_.owner_seen; }
  /// All monitors of the fleet, as of some seconds ago. Empty: PostgreSQL does not answer.
  const std::vector<FleetMember>& members() const { return members_; }
  /// Whether PostgreSQL has not answered for some seconds.
  bool is_unavailable() const;
  /// Of the last write; empty: it was answered.
  const std::string& failure() const { return failure_; }

 private:
  Task<> renew();
  Task<> report();
  Task<> follow_ledger();
  MemberReport own_report() const;
  /// False: it was not accepted.
  Task<bool> write(bool release);
  void note_answer(std::string failure, SteadyTime asked);
  Task<> on_refused(OwnerRow found);
  Task<> take_again(OwnerRow found);
  Task<> copy_all();
  /// Saves the names of this monitor, if they have changed. False: that failed, which it logs.
  Task<bool> update_origin();

  TakenLease taken_;
  Options options_;
  Logger logger_;
  StateStore* store_ = nullptr;
  SteadyTime repairs_from_;  ///< until then, steps of another owner may still run
  /// What PostgreSQL has.
  struct Stored {
    std::int64_t number = 0;              ///< of the last collection
    SteadyTime until{};                   ///< all changes up to then
    std::vector<std::string> clusters{};  ///< in the lease
    std::int64_t remove_before = 0;       ///< OwnerWrite::remove_before, once all rows are stored
  } stored_;
  bool has_more_ = false;     ///< the next write must follow at once
  bool keeps_lease_ = false;  ///< during its restart
  std::string failure_;       ///< of the last write; empty: it was answered
  std::vector<FleetMember> members_;
  struct OriginFile {
    StateOrigin saved{};
    async::BlockingPool writer{{.name = "fleet origin", .threads = 1}};
  } origin_;
  async::Event changed_;
  async::Event attempted_;
  async::TaskScope scope_;
};

}  // namespace etcdmon::store
