// store/state_writer.hpp: saves changes to state.db in their order, removes old history and keeps a
// daily copy.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "async/event.hpp"
#include "async/task_scope.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "store/detail/outage_reasons.hpp"
#include "store/fallback_outbox.hpp"
#include "store/retention_clock.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store {

/// state.db cannot be written.
struct WriteFailure {
  WallTime since;
  std::string why;
};

/// Changes that come while others are being saved are saved together. While the disk refuses a
/// change, it and all later ones wait in memory and are tried again. Their notifications are sent
/// from memory after `deliver_after`.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the store and the outbox outlive it.
class StateWriter {
 public:
  struct Options {
    std::chrono::hours retention{90 * 24};  ///< of alert history and deliveries
    std::chrono::hours audit_retention{365 * 24};
    std::optional<WallTime> retention_time{};  ///< RunMarks::retention_time
    std::string backup_path{};                 ///< of the daily copy; empty: none
    /// Without a file. Null: notifications wait until they are saved.
    std::unique_ptr<StateStore> memory{};
    std::chrono::milliseconds deliver_after{30'000};
  };

  StateWriter(Executor executor, StateStore& store, Options options, const Logger& logger);

  /// Called when notifications begin to be sent from memory, and when state.db can be written
  /// again.
  using OnFailure = std::function<void(const WriteFailure&, bool is_over)>;
  /// `on_saved` is called when notifications can be sent.
  void start(std::function<void()> on_saved, OnFailure on_failure = {});
  void add(Change change);
  /// Unauthenticated clients can cause any number of entries. They are saved in batches, so that
  /// they cannot delay alerts, and dropped when too many wait.
  void add(AuditEntry entry);
  std::optional<WriteFailure> failure() const;
  /// How long nothing could be saved; zero: the last attempt succeeded.
  Duration failing_for(SteadyTime now) const;

  /// The queue in state.db, with the notifications that are sent from memory.
  Outbox& outbox();
  /// The time by which old data is deleted.
  WallTime retention_time();
  /// How far that time is behind the wall clock.
  Duration retention_lag();
  /// Saves for the next start that the monitor runs. Also called every 15 seconds.
  void mark_running();

  /// Waits until the changes so far are saved. Errors: the last attempt failed, or none ended
  /// before `deadline`. They are still tried again.
  Task<Result<void>> saved(Deadline deadline);
  /// The same without the reason, and with all attempts until `deadline`.
  Task<bool> flush(Deadline deadline);
  Task<> stop(Deadline deadline);

 private:
  struct Outage {
    SteadyTime since;
    WriteFailure failure;
    bool is_reported = false;  ///< to `on_failure`
    detail::OutageReasons reasons;
  };

  /// A running transaction.
  struct Saving {
    SteadyTime since;
    std::size_t changes = 0;  ///< the first ones of `waiting_`
  };

  Task<> save_changes();
  Task<> wait_for_next_to_audit();
  std::vector<std::shared_ptr<const Change>> next_changes() const;
  Task<> watch();
  Task<> send_unsaved();
  Task<> save_unsaved();
  Task<> clean_up();
  Task<> keep_earlier_copy();
  void set_failing(SteadyTime since, const std::string& why);
  void set_saved();

  StateStore& store_;
  Options options_;
  std::optional<FallbackOutbox> fallback_;
  Logger logger_;
  std::function<void()> on_saved_;
  OnFailure on_failure_;
  std::deque<std::shared_ptr<Change>> waiting_;  ///< also those that are being saved
  std::uint64_t added_ = 0;                      ///< changes so far
  std::uint64_t attempts_ = 0;                   ///< to save some
  std::optional<Saving> saving_;
  std::optional<Outage> outage_;
  RetentionClock retention_clock_;
  async::Event changed_;  ///< a change was added
  async::Event attempted_;
  async::TaskScope scope_;
};

}  // namespace etcdmon::store
