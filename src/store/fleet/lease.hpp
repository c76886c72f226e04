// store/fleet/lease.hpp: decides which monitor of a fleet is the owner: the one that watches the
// clusters and sends notifications. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"

namespace etcdmon::store {

/// The lease, as it is stored in PostgreSQL. Each write of the owner increases `beat`, so a standby
/// recognises a failed owner without comparing clocks.
///
/// Beats also order states: each monitor remembers the beat of the last change in its state.db. A
/// row with a lower beat shows that PostgreSQL has lost changes, by a failover or a restore.
struct OwnerRow {
  std::string holder{};   ///< a process: "host-1c9f27b2"; empty: there was no owner yet
  std::int64_t beat = 0;  ///< 0: there was no owner yet
  bool released = false;  ///< the holder has stopped, and any monitor may take the lease
  /// PostgreSQL had lost changes, and the holder has not yet stored all of its state again.
  bool is_incomplete = false;

  bool operator==(const OwnerRow&) const = default;
};

struct LeaseTimes {
  static constexpr std::chrono::seconds kRenewEvery{1};    ///< also the interval of reads
  static constexpr std::chrono::seconds kAnswerWithin{2};  ///< else PostgreSQL is unavailable
  /// The owner asks again before it sends a message if its last confirmation is older.
  static constexpr std::chrono::seconds kMessageAge{3};
  /// The same before a step of a repair, which must never run on two monitors.
  static constexpr std::chrono::seconds kRepairAge{2};
  /// After a take-over, steps that the last owner has begun may still run.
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

/// What a standby concludes from the rows that it reads every second.
class OwnerWatch {
 public:
  enum class Finding : std::uint8_t {
    kWorks,     ///< another monitor is the owner
    kIsBehind,  ///< PostgreSQL lacks changes of the local state.db, which must not be replaced
    kYields,    ///< the lease is this monitor's, but the standbys get time to take it
    kFailed,    ///< the lease may be taken, with the copy of the owner's state
    kIsNewest,  ///< the lease may be taken, and the local state.db is newer than all copies
    kIsOwner,   ///< this process has the lease already: the reply to its take-over was lost
  };

  struct LocalState {
    /// The holders under which the local state.db was the newest one. Empty: it is a copy, or this
    /// monitor was never in a fleet.
    std::vector<std::string> holders{};
    /// It is from before the fleet, so the first lease belongs to this monitor.
    bool is_older_than_fleet = false;
    std::int64_t beat = 0;  ///< of its last change; 0: unknown
    /// It was a copy up to `beat`, and has then been used without the lease.
    bool is_fork = false;
    /// This monitor takes its own lease again only if no standby does.
    bool yields = false;
  };

  /// `holder`: that of this process.
  OwnerWatch(std::string holder, LocalState local)
      : holder_(std::move(holder)), local_(std::move(local)) {}

  /// `asked`: when the read was sent. `changed`: the beat of the last change in PostgreSQL.
  Finding add(const OwnerRow& row, SteadyTime asked, std::int64_t changed = 0);
  /// There is no standby to wait for.
  void stop_yielding() { local_.yields = false; }
  /// The last row; nullopt: none was read yet.
  const std::optional<OwnerRow>& seen() const { return seen_; }
  /// When the last row was read for the first time.
  SteadyTime changed_at() const { return changed_at_; }
  /// Changes when all rows of the owner must be copied again, because some may have been missed.
  int generation() const { return generation_; }
  /// The local state.db is now a copy that has everything up to the last row. `changed`: the beat
  /// of its last change.
  void set_copied(std::int64_t changed);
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
  int same_ = 0;   ///< reads in a row with the same row
  int older_ = 0;  ///< reads in a row with a row that is older than the local state.db
  int generation_ = 0;
  std::int64_t copied_beat_ = 0;  ///< 0: the copy is not complete yet
};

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
  /// `changed`: the beat of the last change in state.db.
  HeldLease(OwnerRow row, std::vector<std::string> holders, SteadyTime confirmed,
            std::int64_t changed = 0)
      : row_(std::move(row)),
        holders_(std::move(holders)),
        confirmed_(confirmed),
        changed_(std::max(changed, row_.beat)) {}

  /// As PostgreSQL should have it.
  const OwnerRow& row() const { return row_; }
  const std::vector<std::string>& holders() const { return holders_; }
  /// The beat of the last change or take-over that PostgreSQL has accepted.
  std::int64_t changed() const { return changed_; }
  /// Before the lease is taken again under a new name.
  void add_holder(std::string holder) { holders_.push_back(std::move(holder)); }

  /// `is_change`: false if the write has only renewed the lease.
  void on_accepted(const OwnerRow& row, SteadyTime asked, bool is_change);
  /// PostgreSQL has refused a write: `found` is the row that it has.
  Refusal on_refused(const OwnerRow& found);
  /// `asked`: when the write was sent that has failed.
  void on_failed(SteadyTime asked, SteadyTime now);

  /// Whether this monitor was the owner at most `age` ago.
  bool is_confirmed(SteadyTime now, Duration age) const { return now - confirmed_ <= age; }
  /// Whether PostgreSQL has not answered for so long that the owner decides without it.
  bool is_unavailable(SteadyTime now) const;
  /// nullopt: PostgreSQL has answered the last write.
  std::optional<SteadyTime> failing_since() const { return failing_since_; }

 private:
  OwnerRow row_;
  std::vector<std::string> holders_;
  SteadyTime confirmed_;
  std::int64_t changed_;
  std::optional<SteadyTime> failing_since_{};
  SteadyTime last_failed_{};
};

}  // namespace etcdmon::store
