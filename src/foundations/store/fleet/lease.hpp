// store/fleet/lease.hpp: decides which monitor of a fleet is the owner: the one that watches the
// clusters and sends notifications. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::store {

/// The lease, as it is stored in PostgreSQL. Each write of the owner increases `beat`, so a standby
/// recognises a failed owner without comparing clocks.
struct OwnerRow {
  std::string holder{};   ///< a process: "host-1c9f27b2"; empty: there was no owner yet
  std::int64_t beat = 0;  ///< 0: there was no owner yet
  bool released = false;  ///< the holder has stopped, and any monitor may take the lease

  bool operator==(const OwnerRow&) const = default;
};

struct LeaseTimes {
  static constexpr std::chrono::seconds kRenewEvery{1};    ///< also the interval of reads
  static constexpr std::chrono::seconds kAnswerWithin{2};  ///< else PostgreSQL is unavailable
  /// The owner asks again before it sends a message if its last confirmation is older.
  static constexpr std::chrono::seconds kMessageAge{3};
  /// The same before a step of a repair, which must never run on two monitors.
  static constexpr std::chrono::seconds kRepairAge{2};
  /// After a take-over, steps that another owner has begun may still run. The same holds after a
  /// restart, since a restored lease does not name the last owner.
  static constexpr std::chrono::seconds kRepairPause{30};
  /// So many reads with the same beat mean that the owner has failed.
  static constexpr int kReadsUntilFailed = 6;
  /// Without PostgreSQL, a monitor that was watching before its restart continues after this time.
  static constexpr std::chrono::seconds kContinueAfter{10};
  /// Without PostgreSQL, a standby cannot tell whether the owner is alive, and watches too after
  /// this time. A short failover of PostgreSQL should not cause duplicate pages.
  static constexpr std::chrono::seconds kWatchAfter{30};
  /// An owner that dies within this time after its start may be in a crash loop.
  static constexpr std::chrono::seconds kStableAfter{60};
  /// After so many short runs in a row, it lets a standby take the lease.
  static constexpr int kMaxShortRuns = 2;
};

/// Deleted rows are kept for so many beats, at most a day. A standby that missed more of them
/// copies all rows again.
inline constexpr std::int64_t kKeptBeats = 86'400;

/// The lease in the view of its owner.
class HeldLease {
 public:
  enum class Refusal : std::uint8_t {
    kReplyLost,   ///< an earlier write was accepted: continue with its beat
    kWritesLost,  ///< by a failover or a restore: take the lease again, and store everything
    kReplaced,    ///< another monitor is the owner
  };

  /// `holders`: as in OwnerWatch, with that of `row`; empty: this monitor watches without the
  /// lease until PostgreSQL answers. `confirmed`: when the take-over was sent.
  HeldLease(OwnerRow row, std::vector<std::string> holders, SteadyTime confirmed)
      : row_(std::move(row)), holders_(std::move(holders)), confirmed_(confirmed) {}

  /// As PostgreSQL should have it.
  const OwnerRow& row() const { return row_; }
  const std::vector<std::string>& holders() const { return holders_; }
  /// Whether this monitor has held the lease under that name.
  bool was_holder(const std::string& holder) const;
  /// Before the lease is taken again under a new name.
  void add_holder(std::string holder) { holders_.push_back(std::move(holder)); }

  void on_accepted(const OwnerRow& row, SteadyTime asked);
  /// PostgreSQL has refused a write: `found` is the row that it has.
  Refusal on_refused(const OwnerRow& found);
  /// `asked`: when the write was sent that has failed.
  void on_failed(SteadyTime asked, SteadyTime now);

  /// Whether this monitor was the owner at most `age` ago.
  bool is_confirmed(SteadyTime now, Duration age) const { return now - confirmed_ <= age; }
  /// Whether PostgreSQL has not answered for so long that the owner decides without it.
  bool is_unavailable(SteadyTime now) const;

 private:
  OwnerRow row_;
  std::vector<std::string> holders_;
  SteadyTime confirmed_;
  std::optional<SteadyTime> failing_since_{};
  SteadyTime last_failed_{};
};

/// What a standby concludes from the rows that it reads every second.
///
/// The lease decides whose alerts and queue continue: those in PostgreSQL, unless this monitor has
/// written them. What people have changed does not depend on this choice; see Ledger.
class OwnerWatch {
 public:
  enum class Finding : std::uint8_t {
    kWorks,     ///< another monitor is the owner
    kWentBack,  ///< PostgreSQL has lost writes: a running owner gets time to store them again
    kYields,    ///< the lease is this monitor's, but the standbys get time to take it
    kFailed,    ///< the lease may be taken, with the copy of the owner's state
    kResumes,   ///< the lease may be taken with the local state.db: no other monitor has continued
    kIsOwner,   ///< this process has the lease already: the reply to its take-over was lost
  };

  struct LocalState {
    /// The holders that have written the local state.db. Empty: it is a copy, or this monitor was
    /// never in a fleet.
    std::vector<std::string> holders{};
    /// It is from before the fleet, so the first lease belongs to this monitor.
    bool is_older_than_fleet = false;
    /// It was a copy, and has then been used without the lease.
    bool is_fork = false;
    /// This monitor takes its own lease again only if no standby does.
    bool yields = false;
  };

  /// `holder`: that of this process.
  OwnerWatch(std::string holder, LocalState local)
      : holder_(std::move(holder)), local_(std::move(local)) {}

  /// `asked`: when the read was sent.
  Finding add(const OwnerRow& row, SteadyTime asked);
  /// After each read, also a failed one. `can_write`: some monitor could write to PostgreSQL then.
  /// Returns a lease that is not confirmed once this monitor must watch without PostgreSQL.
  std::optional<HeldLease> without_database(bool can_write, SteadyTime asked, SteadyTime now);
  /// There is no standby to wait for.
  void stop_yielding() { local_.yields = false; }
  /// The last row; nullopt: none was read yet.
  const std::optional<OwnerRow>& seen() const { return seen_; }
  /// When the last row was read for the first time.
  SteadyTime changed_at() const { return changed_at_; }
  /// Changes when all rows of the owner must be copied again, because some may have been missed.
  int generation() const { return generation_; }
  /// The local state.db is now a copy that has everything up to the last row.
  void set_copied();
  /// Before this process takes the lease with the local state.db: the reply may be lost.
  void claim();
  const LocalState& local() const { return local_; }
  /// Nothing has changed since then.
  bool is_copied() const { return seen_ && copied_beat_ == seen_->beat; }

 private:
  Finding judge(const OwnerRow& row) const;

  std::string holder_;
  LocalState local_;
  std::optional<OwnerRow> seen_{};
  SteadyTime read_at_{};
  SteadyTime changed_at_{};
  std::optional<SteadyTime> unavailable_since_{};
  int same_ = 0;            ///< reads in a row with the same row
  bool went_back_ = false;  ///< the last row has a lower beat than the one before it
  int generation_ = 0;
  std::int64_t copied_beat_ = 0;  ///< 0: the copy is not complete yet
};

}  // namespace etcdmon::store
