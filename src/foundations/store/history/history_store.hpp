// store/history/history_store.hpp: reads and writes history without blocking the loop.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "async/blocking_pool.hpp"
#include "async/semaphore.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/result.hpp"
#include "base/secret.hpp"
#include "store/detail/outage_reasons.hpp"
#include "store/history/history.hpp"

namespace etcdmon::store {

/// Rows and events wait in bounded queues and are written in batches. After an error they are tried
/// again. If too many wait, the oldest are dropped and counted.
///
/// Threads:  the loop only; the backend runs on its own thread.
/// Lifetime: must outlive the loop's last run(). Call close() after run() has ended.
class HistoryStore {
 public:
  struct Options {
    HistoryRetention retention{};
    std::chrono::milliseconds flush_every{1'000};
    std::chrono::milliseconds retry_after{5'000};
    std::chrono::milliseconds maintain_every{60'000};
    std::chrono::milliseconds hangs_after{
        10'000};  ///< a call of the backend that takes longer counts as an error
    std::size_t max_waiting_rows = 100'000;  ///< about 1 KB each
    std::size_t max_waiting_events = 100'000;
  };

  struct Health {
    std::size_t waiting = 0;  ///< here and below: rows and events
    std::uint64_t written = 0;
    std::uint64_t dropped = 0;
    std::optional<WallTime> failing_since{};
    std::string last_error{};  ///< while it fails
  };

  /// Without a backend, only the last events are kept, in memory.
  HistoryStore(std::shared_ptr<HistoryBackend> backend, Options options, const Logger& logger);

  void record(MetricsRow row);
  /// Assigns an id if the event has none, and returns it.
  std::int64_t record(EventLogEntry event);
  /// Called with events that were written, or dropped because too many waited.
  void on_events_stored(std::function<void(std::span<const EventLogEntry>)> callback) {
    on_events_stored_ = std::move(callback);
  }
  /// Runs until it is cancelled.
  Task<> run();
  /// Without rows that are not written yet. Errors: those of the backend; kFailedPrecondition:
  /// there is no backend; kResourceExhausted: too many queries wait.
  Task<Result<MetricsResult>> query(MetricsQuery range);
  /// Includes the last events, even if they are not written yet or the backend is unavailable. An
  /// event that another monitor has stored too is included once.
  Task<EventPage> events(EventQuery query);
  /// Sets an error in health() if a call of the backend hangs. To be called every few seconds.
  void report_hang();
  Health health() const;
  /// The last known status of the backend.
  const HistoryStatus& status() const { return status_; }
  /// Data is kept longer by this time, because the wall clock may have jumped.
  void extend_retention(std::function<Duration()> by) { extension_ = std::move(by); }
  /// For the next connection to a server.
  Task<> use_password(Secret password);
  /// Writes the waiting rows and events. False: a call of the backend was still running at
  /// `deadline`.
  Task<bool> close(Deadline deadline);

 private:
  struct RecentEvent {
    EventLogEntry event;
    bool is_written = false;
  };

  Task<Result<void>> flush();
  template <class T>
  Task<Result<void>> flush(std::deque<T>& waiting,
                           Result<void> (HistoryBackend::*write)(std::span<const T>));
  template <class T>
  void enqueue(std::deque<T>& waiting, std::size_t limit, T next);
  template <class T>
  void report_stored(std::span<const T> rows);
  /// True: there is more to do.
  Task<Result<bool>> maintain();
  void set_result(const Result<void>& outcome);
  /// For callers, who may not be allowed to know the address of the database. Logs the reason.
  Error hide_reason(const Error& error);
  Task<> update_status();

  std::shared_ptr<HistoryBackend> backend_;
  Options options_;
  Logger logger_;
  async::BlockingPool pool_;
  async::Semaphore queries_{1};  ///< one at a time, so that writing is not delayed by several
  std::deque<MetricsRow> rows_;
  std::deque<EventLogEntry> events_;
  std::deque<RecentEvent> recent_;
  std::function<void(std::span<const EventLogEntry>)> on_events_stored_;
  EventIds ids_;
  Health health_;
  std::optional<SteadyTime> busy_since_;  ///< start of the current call of the backend
  HistoryStatus status_;
  detail::OutageReasons reasons_;
  std::function<Duration()> extension_;  ///< of the retention
};

}  // namespace etcdmon::store
