#include "store/history/history_store.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <type_traits>
#include <utility>

#include "async/timeout.hpp"

namespace etcdmon::store {

namespace {

using std::chrono::steady_clock;

// Rows of a transaction: it takes some milliseconds, so that queries do not wait long.
constexpr std::size_t kMaxBatch = 2'000;

constexpr std::chrono::seconds kQueryTimeout{10};
constexpr std::size_t kRecentEvents = 1'000;
constexpr std::size_t kMaxRecentDetail = 16U << 10U;

Error too_many_queries() {
  return {ErrorCode::kResourceExhausted, "too many concurrent queries", Cause::kLocal};
}

}  // namespace

HistoryStore::HistoryStore(std::shared_ptr<HistoryBackend> backend, Options options,
                           const Logger& logger)
    : backend_(std::move(backend)),
      options_(options),
      logger_(logger),
      pool_({.name = "history", .threads = 1}) {}

template <class T>
void HistoryStore::enqueue(std::deque<T>& waiting, std::size_t limit, T next) {
  if (!backend_) return;
  if (waiting.size() >= limit) {
    report_stored(std::span<const T>(&waiting.front(), 1));
    waiting.pop_front();
    ++health_.dropped;
  }
  waiting.push_back(std::move(next));
}

template <class T>
void HistoryStore::report_stored(std::span<const T> rows) {
  if constexpr (std::is_same_v<T, EventLogEntry>) {
    std::set<std::int64_t> ids;
    for (const auto& event : rows) ids.insert(event.id);
    for (auto& recent : recent_)
      recent.is_written = recent.is_written || ids.contains(recent.event.id);
    if (on_events_stored_) on_events_stored_(rows);
  }
}

void HistoryStore::record(MetricsRow row) {
  enqueue(rows_, options_.max_waiting_rows, std::move(row));
}

std::int64_t HistoryStore::record(EventLogEntry event) {
  if (event.id == 0) event.id = ids_.next(event.at);
  event.at = time_of_event(event.id);
  if (recent_.size() >= kRecentEvents) recent_.pop_front();
  auto& recent = recent_.emplace_back(RecentEvent{event}).event;
  if (recent.detail.size() > kMaxRecentDetail) recent.detail.clear();
  const auto id = event.id;
  enqueue(events_, options_.max_waiting_events, std::move(event));
  return id;
}

Task<Result<MetricsResult>> HistoryStore::query(MetricsQuery range) {
  if (!backend_)
    co_return Error{ErrorCode::kFailedPrecondition, "history is not stored", Cause::kLocal};
  const auto permit = co_await queries_.acquire(steady_clock::now() + kQueryTimeout);
  if (!permit) co_return too_many_queries();
  auto run_query = [backend = backend_, range = std::move(range)] { return backend->query(range); };
  auto answer = co_await pool_.run(std::move(run_query));
  if (!answer) co_return hide_reason(answer.error());
  co_return answer;
}

Error HistoryStore::hide_reason(const Error& error) {
  const bool is_about_query =
      error.code == ErrorCode::kInvalidArgument || error.code == ErrorCode::kFailedPrecondition;
  if (is_about_query) return error;
  // Not the same text as the reason why it cannot be written, which is logged too.
  if (reasons_.add("reading: " + error.message))
    logger_.error("history cannot be read", {{"why", error.message}});
  return {error.code, "the history cannot be read now; the monitor's log has the reason",
          error.cause};
}

Task<EventPage> HistoryStore::events(EventQuery query) {
  std::vector<EventLogEntry> found;
  std::string missing;
  // Those that are written meanwhile are in the answer too.
  std::vector<EventLogEntry> unwritten;
  std::vector<EventLogEntry> written;
  for (const auto& [event, is_written] : recent_) {
    if (matches(query, event)) (is_written ? written : unwritten).push_back(event);
  }
  async::Semaphore::Permit permit;
  if (backend_) permit = co_await queries_.acquire(steady_clock::now() + kQueryTimeout);
  if (backend_ && !permit) {
    missing = too_many_queries().message;
  } else if (backend_) {
    // One more event shows whether there is another page.
    auto run_query = [backend = backend_, query]() mutable {
      ++query.limit;
      return backend->events(query);
    };
    auto stored = co_await pool_.run(std::move(run_query));
    if (stored) {
      found = *std::move(stored);
      if (status_.spooled == 0) written.clear();
    } else {
      missing = hide_reason(stored.error()).message;
    }
  }
  std::ranges::move(unwritten, std::back_inserter(found));
  std::ranges::move(written, std::back_inserter(found));
  auto page = to_page(std::move(found), query.limit);
  page.missing = std::move(missing);
  co_return page;
}

Task<Result<void>> HistoryStore::flush() {
  const auto events = co_await flush(events_, &HistoryBackend::write_events);
  if (!events) co_return events;
  co_return co_await flush(rows_, &HistoryBackend::write);
}

template <class T>
Task<Result<void>> HistoryStore::flush(std::deque<T>& waiting,
                                       Result<void> (HistoryBackend::*write)(std::span<const T>)) {
  while (!waiting.empty()) {
    const auto count = std::min(waiting.size(), kMaxBatch);
    const auto end = waiting.begin() + static_cast<std::ptrdiff_t>(count);
    auto batch = std::make_shared<std::vector<T>>(std::make_move_iterator(waiting.begin()),
                                                  std::make_move_iterator(end));
    waiting.erase(waiting.begin(), end);
    // Puts the rows back if they were not written or the coroutine is cancelled. Writing them twice
    // is harmless.
    struct PutBack {
      std::deque<T>& queue;
      std::shared_ptr<std::vector<T>> batch;
      bool written = false;
      ~PutBack() {
        if (!written) queue.insert(queue.begin(), batch->begin(), batch->end());
      }
    } put_back{waiting, batch};
    auto work = [backend = backend_, batch, write] { return ((*backend).*write)(*batch); };
    const auto written = co_await pool_.run(std::move(work));
    if (!written) co_return written.error();
    put_back.written = true;
    health_.written += count;
    report_stored(std::span<const T>(*batch));
  }
  co_return Result<void>();
}

Task<Result<bool>> HistoryStore::maintain() {
  auto retention = options_.retention;
  if (extension_) {
    const auto by = std::chrono::floor<std::chrono::hours>(extension_());
    for (auto* const kept :
         {&retention.raw, &retention.minutes, &retention.hours, &retention.events})
      *kept += by;
  }
  auto work = [backend = backend_, now = SystemClock{}.now().wall, retention] {
    return backend->maintain(now, retention);
  };
  auto done = co_await pool_.run(std::move(work));
  co_return done;
}

void HistoryStore::set_result(const Result<void>& outcome) {
  if (outcome) {
    if (health_.failing_since) logger_.info("history can be written again");
    health_.failing_since.reset();
    health_.last_error.clear();
    return;
  }
  if (!health_.failing_since) health_.failing_since = SystemClock{}.now().wall;
  health_.last_error = outcome.error().message;
  if (reasons_.add(health_.last_error))
    logger_.error("history cannot be written and is buffered in memory",
                  {{"why", health_.last_error}});
}

void HistoryStore::report_hang() {
  if (health_.failing_since || !busy_since_ ||
      steady_clock::now() - *busy_since_ < options_.hangs_after)
    return;
  set_result(Error{ErrorCode::kDeadlineExceeded, "no response"});
}

Task<> HistoryStore::run() {
  co_await update_status();
  auto maintain_at = steady_clock::now() + options_.flush_every;
  while (true) {
    co_await (health_.failing_since ? async::sleep_for(options_.retry_after)
                                    : async::sleep_until_tick(options_.flush_every));
    busy_since_ = steady_clock::now();
    auto done = co_await flush();
    if (done && steady_clock::now() >= maintain_at) {
      const auto more = co_await maintain();
      if (!more) done = more.error();
      if (more && !*more) maintain_at = steady_clock::now() + options_.maintain_every;
    }
    busy_since_.reset();
    set_result(done);
    co_await update_status();
  }
}

Task<> HistoryStore::update_status() {
  auto run_query = [backend = backend_] { return backend->status(); };
  auto status = co_await pool_.run(std::move(run_query));
  if (!status) co_return;
  if (status_.database.version.empty() && !status->database.version.empty()) {
    const auto& database = status->database;
    logger_.info("history is stored", {{"in", database.where},
                                       {"type", database.type},
                                       {"layout", database.layout},
                                       {"version", database.version}});
  }
  const bool was_unavailable = status_.unavailable_since.has_value();
  if (!status->unavailable_since && !health_.failing_since) reasons_.clear();
  if (status->unavailable_since && reasons_.add(status->why)) {
    logger_.error("the history database is unavailable: history is spooled to disk",
                  {{"why", status->why}});
  }
  if (!status->unavailable_since && was_unavailable)
    logger_.info("the history database is available again", {{"waiting", status->spooled}});
  if (status_.spooled > 0 && status->spooled == 0)
    logger_.info("all spooled history has been written to the database");
  if (status->damage_report != status_.damage_report) logger_.error(status->damage_report);
  status_ = *std::move(status);
}

Task<> HistoryStore::use_password(Secret password) {
  if (!backend_) co_return;
  auto set_password = [backend = backend_, password = std::move(password)] {
    backend->use_password(password);
  };
  // Fails only while the monitor stops.
  static_cast<void>(co_await pool_.run(std::move(set_password)));
}

HistoryStore::Health HistoryStore::health() const {
  auto health = health_;
  health.waiting = rows_.size() + events_.size();
  health.dropped += status_.spool_dropped;
  return health;
}

Task<bool> HistoryStore::close(Deadline deadline) {
  const auto now = steady_clock::now();
  auto flushed = co_await async::with_deadline(flush(), now + (deadline - now) / 2);
  // A server that hangs may need more time than is left. Then the rest is written to disk.
  if (!flushed && backend_) {
    backend_->stop_waiting();
    flushed = co_await async::with_deadline(flush(), deadline);
  }
  if (!flushed || !*flushed) {
    logger_.error("the last metrics and events could not be written to history",
                  {{"waiting", rows_.size() + events_.size()},
                   {"why", flushed ? flushed->error().message : "timed out"}});
  }
  // Closing the database merges its log into the file, which can then be copied.
  auto close_backend = [backend = std::move(backend_)]() mutable { backend.reset(); };
  co_await async::with_deadline(pool_.run(std::move(close_backend)), deadline);
  co_return co_await pool_.close(deadline);
}

}  // namespace etcdmon::store
