// prefixes/writes/write_log.hpp: the sampled writes of one cluster: the last hours in memory, and
// 30 days in state.db.
#pragma once

#include <chrono>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/log.hpp"
#include "prefixes/writes/memory_budget.hpp"
#include "prefixes/writes/period.hpp"
#include "prefixes/writes/sample.hpp"
#include "prefixes/writes/write_source.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::prefixes {

/// Each hour has a record with its minutes, and one with their sum that is kept longer.
///
/// Threads:  the loop only.
/// Lifetime: the references outlive it.
class WriteLog {
 public:
  WriteLog(std::string cluster, store::StateStore& store, store::StateWriter& writer,
           const MemoryBudget& budget, Logger logger);

  /// Adds the minutes that were saved before a restart. Nothing is saved until this has succeeded.
  /// Errors: those of StateStore::records().
  Task<Result<void>> restore(WallTime now);

  /// `estimate` is empty if nothing was written.
  void add(const ReadPlan& plan, const WriteEstimate& estimate, bool keeps_keys);
  void add_missed_bytes(WallTime at, double bytes);
  void add(WallTime at, const OtherRequests& requests);
  bool has_unsaved_writes() const { return has_unsaved_writes_; }
  /// Saves the hours that have changed, and frees the memory of all but the last two.
  void save(WallTime now);

  /// The minutes in memory, oldest first; all but the newest are packed. Valid until the next
  /// change.
  std::span<const WritePeriod> recent() const { return minutes_; }
  /// The periods of `length`, a minute or an hour, that begin from `from` and before `to`. Damaged
  /// records are gaps. Errors: those of StateStore::records().
  Task<Result<std::vector<WritePeriod>>> load(WallMinute from, WallMinute to,
                                              std::chrono::minutes length) const;

 private:
  using Hour = std::chrono::sys_time<std::chrono::hours>;

  WritePeriod& minute_at(WallMinute start);
  void pack(WritePeriod& minute);
  std::span<const WritePeriod> minutes_of(Hour hour) const;
  std::string key_of(Hour hour, std::chrono::minutes length) const;
  Task<Result<std::vector<WritePeriod>>> load_saved(Hour first, Hour last,
                                                    std::chrono::minutes length) const;

  std::string cluster_;
  store::StateStore& store_;
  store::StateWriter& writer_;
  const MemoryBudget& budget_;
  Logger logger_;
  std::vector<WritePeriod> minutes_{};
  /// Of the packed groups of `names_hour_`. They are freed with the last minute of that hour.
  std::shared_ptr<std::string> names_{};
  Hour names_hour_{};
  std::set<Hour> changed_{};
  bool has_unsaved_writes_ = false;
  bool is_restored_ = false;
};

/// Deletes the records that are past their retention, also those of clusters that were removed.
/// Errors: those of StateStore::keys().
Task<Result<void>> delete_expired_writes(store::StateStore& store, store::StateWriter& writer,
                                         const MemoryBudget& budget);

}  // namespace etcdmon::prefixes
