// store/fleet/state_copy.hpp: the state.db of a standby, which is a copy of the owner's.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "store/fleet/changed_rows.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store {

/// Where the state.db of a monitor comes from. Saved beside it, in "state.db.fleet".
struct StateOrigin {
  /// The holders of the lease that have written it. Empty: a copy, or no fleet.
  std::vector<std::string> holders{};
  std::string copied_from{};  ///< the host of the owner; empty: it is no copy
  bool is_fork = false;       ///< it was a copy, and has then been used without the lease
  std::string fleet{};        ///< its name
  int short_runs = 0;         ///< as the owner, in a row; see LeaseTimes::kStableAfter
  bool hands_over = false;    ///< the last run has ended so that a standby takes over

  bool is_in_fleet() const { return !holders.empty() || !copied_from.empty() || is_fork; }
  /// After a monitor has begun to change it without the lease.
  StateOrigin forked() const { return {.is_fork = true, .fleet = fleet}; }
  bool operator==(const StateOrigin&) const = default;
};
/// Errors: kDataLoss.
Result<StateOrigin> read_origin(const std::string& state_path);
/// It is on disk when this returns.
Result<void> save_origin(const std::string& state_path, const StateOrigin& origin);

/// The format of state.db that this program writes.
std::int64_t state_format();

/// What a monitor has sent without the fleet's knowledge.
struct UnsharedDeliveries {
  std::set<std::pair<std::string, std::string>> keys{};  ///< channel and deduplication key
  /// The rest is from the same state.db, and empty if there are no keys.
  std::vector<Record> notified{};  ///< what channels were told
  std::vector<model::Notification> queued{};
};

/// Threads:  one at a time; functions block.
/// Lifetime: no other process can use the file until it is destroyed.
class StateCopy {
 public:
  /// Errors: kFailedPrecondition: another monitor uses the file; those of the file system.
  static Result<StateCopy> open(std::string state_path);
  ~StateCopy();
  StateCopy(StateCopy&& other) noexcept;
  StateCopy& operator=(StateCopy&& other) noexcept;

  /// Begins a new copy in another file. Errors: kFailedPrecondition: this program is too old for
  /// `format`.
  Result<void> begin(std::int64_t format);
  Result<void> put(std::span<const StateRow> rows);
  /// Before complete(): compares state.db with the copy, which has all rows.
  Result<UnsharedDeliveries> unshared_deliveries();
  /// The copy has all rows: it replaces state.db. A state.db from outside the fleet, or with
  /// entries of the audit log that the copy lacks, is kept under the returned name; empty: it is
  /// not kept.
  Result<std::string> complete(const StateOrigin& origin);

 private:
  struct State;
  explicit StateCopy(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace etcdmon::store
