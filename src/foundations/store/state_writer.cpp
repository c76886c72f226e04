#include "store/state_writer.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "async/timeout.hpp"
#include "store/run_marks.hpp"

namespace etcdmon::store {

namespace {

using namespace std::chrono_literals;

constexpr std::chrono::milliseconds kRetryAfter = 1s;
constexpr std::chrono::milliseconds kCheckEvery = 1s;
// A disk that does not answer for so long is treated like a full one.
constexpr std::chrono::milliseconds kHangsAfter = 5s;
// A full disk must be known before the next alert.
constexpr std::chrono::milliseconds kWriteAtLeastEvery = 15s;
constexpr std::chrono::hours kCleanUpEvery = 1h;
constexpr std::chrono::hours kBackupEvery = 24h;
constexpr std::size_t kMaxAuditBatch = 10'000;
// For the next change, with which they are saved.
constexpr std::chrono::milliseconds kAuditWaits = 3ms;
// In one transaction. The next alert waits for its end, about 30 ms.
constexpr std::size_t kMostRows = 1'000;
constexpr std::string_view kNoAnswer = "the disk is not responding";

bool has_only_audit(const Change& change) {
  return change.put.empty() && change.render.empty() && change.remove.empty() &&
         change.history.empty() && change.notifications.empty() && change.attempts.empty();
}

std::size_t rows_of(const Change& change) {
  return change.put.size() + change.render.size() + change.remove.size() + change.history.size() +
         change.notifications.size() + change.attempts.size() + change.audit.size();
}

}  // namespace

StateWriter::StateWriter(Executor executor, StateStore& store, Options options,
                         const Logger& logger)
    : store_(store),
      options_(std::move(options)),
      logger_(logger),
      retention_clock_(options_.retention_time, SystemClock{}.now()),
      scope_(executor, logger) {
  if (!options_.memory) return;
  auto on_attempt = [this](const Attempt& attempt) { add(Change{.attempts = {attempt}}); };
  fallback_.emplace(store_.outbox(), std::move(options_.memory),
                    FallbackOutbox::Options{.on_attempt = std::move(on_attempt)});
}

Outbox& StateWriter::outbox() {
  if (fallback_) return *fallback_;
  return store_.outbox();
}

Task<> StateWriter::stop(Deadline deadline) {
  co_await scope_.close();
  if (fallback_) co_await fallback_->close(deadline);
}

void StateWriter::start(std::function<void()> on_saved, OnFailure on_failure) {
  on_saved_ = std::move(on_saved);
  on_failure_ = std::move(on_failure);
  scope_.spawn("commits to state.db", save_changes());
  scope_.spawn("check of state.db", watch());
  scope_.spawn("pruning of state.db", clean_up());
}

void StateWriter::add(Change change) {
  if (change.empty()) return;
  waiting_.push_back(std::make_shared<Change>(std::move(change)));
  ++added_;
  changed_.set();
}

void StateWriter::add(AuditEntry entry) {
  const std::size_t being_saved = saving_ ? saving_->changes : 0;
  if (waiting_.size() <= being_saved || waiting_.back()->audit.empty()) {
    add(Change{.audit = {std::move(entry)}});
    return;
  }
  auto& batch = waiting_.back()->audit;
  if (batch.size() >= kMaxAuditBatch) return;
  batch.push_back(std::move(entry));
  if (batch.size() == kMaxAuditBatch)
    logger_.warn("audit log writes are too slow: new entries will be dropped");
}

std::optional<WriteFailure> StateWriter::failure() const {
  return outage_ ? std::optional(outage_->failure) : std::nullopt;
}

Duration StateWriter::failing_for(SteadyTime now) const {
  return outage_ ? now - outage_->since : Duration(0);
}

Task<> StateWriter::save_changes() {
  while (true) {
    if (waiting_.empty()) {
      changed_.reset();
      co_await changed_.wait();
      continue;
    }
    co_await wait_for_next_to_audit();
    auto changes = next_changes();
    saving_ = Saving{.since = std::chrono::steady_clock::now(), .changes = changes.size()};
    const auto saved = co_await store_.commit_all(std::move(changes));
    const auto done = *std::exchange(saving_, std::nullopt);
    ++attempts_;
    if (saved) {
      waiting_.erase(waiting_.begin(),
                     waiting_.begin() + static_cast<std::ptrdiff_t>(done.changes));
      set_saved();
    } else {
      set_failing(done.since, saved.error().message);
    }
    attempted_.set();
    // Those in memory first: the next change may have later messages about the same incidents.
    if (saved)
      co_await save_unsaved();
    else
      co_await async::sleep_for(kRetryAfter);
  }
}

// A client that changes one thing after the other would wait for two commits each time.
Task<> StateWriter::wait_for_next_to_audit() {
  if (outage_ || waiting_.size() > 1 || !has_only_audit(*waiting_.front())) co_return;
  changed_.reset();
  co_await changed_.wait_until(std::chrono::steady_clock::now() + kAuditWaits);
}

// Only one after a failure: a disk that is nearly full may accept it, and refuse several.
std::vector<std::shared_ptr<const Change>> StateWriter::next_changes() const {
  std::vector<std::shared_ptr<const Change>> changes{waiting_.front()};
  std::size_t rows = rows_of(*changes.front());
  for (std::size_t i = 1; i < waiting_.size() && !outage_; ++i) {
    rows += rows_of(*waiting_[i]);
    if (rows > kMostRows) break;
    changes.push_back(waiting_[i]);
  }
  return changes;
}

void StateWriter::set_saved() {
  if (const auto outage = std::exchange(outage_, std::nullopt)) {
    logger_.info("state.db can be written again");
    if (outage->is_reported && on_failure_) on_failure_(outage->failure, true);
  }
  if (on_saved_) on_saved_();
}

void StateWriter::set_failing(SteadyTime since, const std::string& why) {
  if (!outage_) outage_ = Outage{.since = since, .failure = {.since = SystemClock{}.now().wall}};
  outage_->failure.why = why;
  if (outage_->reasons.add(why))
    logger_.error("state.db cannot be written: changes are kept in memory", {{"why", why}});
}

WallTime StateWriter::retention_time() {
  return retention_clock_.at(SystemClock{}.now());
}

Duration StateWriter::retention_lag() {
  return retention_clock_.lag(SystemClock{}.now());
}

void StateWriter::mark_running() {
  const auto now = SystemClock{}.now();
  add(to_change({.running_until = now.wall, .retention_time = retention_clock_.at(now)}));
}

Task<> StateWriter::watch() {
  auto written = std::chrono::steady_clock::now();
  while (true) {
    co_await async::sleep_until_tick(kCheckEvery);
    const auto now = std::chrono::steady_clock::now();
    if (saving_ && now - saving_->since >= kHangsAfter)
      set_failing(saving_->since, std::string(kNoAnswer));
    if (now - written >= kWriteAtLeastEvery && waiting_.empty()) {
      written = now;
      mark_running();
    }
    co_await send_unsaved();
  }
}

Task<> StateWriter::save_unsaved() {
  if (!fallback_ || !fallback_->has_unsaved()) co_return;
  const auto deadline = std::chrono::steady_clock::now() + kHangsAfter;
  co_await async::with_deadline(fallback_->save_unsaved(), deadline);
}

Task<> StateWriter::send_unsaved() {
  const auto now = std::chrono::steady_clock::now();
  if (!fallback_) co_return;
  if (!outage_) co_return co_await save_unsaved();
  if (now - outage_->since < options_.deliver_after) co_return;
  if (!std::exchange(outage_->is_reported, true) && on_failure_)
    on_failure_(outage_->failure, false);
  std::vector<model::Notification> unsaved;
  for (auto& change : waiting_) {
    if (change->notifications.empty()) continue;
    // The thread of the database may be reading the change.
    auto rest = std::make_shared<Change>(*change);
    std::ranges::move(std::exchange(rest->notifications, {}), std::back_inserter(unsaved));
    change = std::move(rest);
  }
  if (unsaved.empty()) co_return;
  const auto queued = co_await fallback_->push_unsaved(std::move(unsaved));
  if (!queued)
    logger_.error("notifications cannot be queued in memory", {{"why", queued.error().message}});
  if (on_saved_) on_saved_();
}

// If state.db was lost, the copy is all that is left of it.
Task<> StateWriter::keep_earlier_copy() {
  const auto kept = co_await store_.set_aside_copy(options_.backup_path);
  if (!kept || kept->empty()) co_return;
  logger_.warn(
      "state.db has no history yet, but there is a copy of an earlier one: to use it, stop the "
      "monitor and run 'etcd-monitor state restore FILE'",
      {{"file", *kept}});
}

Task<> StateWriter::clean_up() {
  const auto started = std::chrono::steady_clock::now();
  const bool is_new = !options_.retention_time;
  if (is_new && !options_.backup_path.empty()) co_await keep_earlier_copy();
  while (true) {
    // The first copy of a new file is empty, and would be the only one for a day.
    const bool first_day = is_new && std::chrono::steady_clock::now() - started < kBackupEvery;
    const auto now = retention_time();
    const auto pruned =
        co_await store_.prune(now - options_.retention, now - options_.audit_retention);
    if (!pruned)
      logger_.warn("old history was not removed from state.db", {{"why", pruned.error().message}});
    if (!options_.backup_path.empty()) {
      const auto age = first_day ? std::chrono::hours(0) : kBackupEvery;
      const auto copied = co_await store_.backup(options_.backup_path, age);
      if (!copied)
        logger_.warn("the daily copy of state.db failed", {{"why", copied.error().message}});
    }
    co_await async::sleep_for(kCleanUpEvery);
  }
}

Task<Result<void>> StateWriter::saved(Deadline deadline) {
  const auto target = added_;
  const auto before = attempts_;
  while (added_ - waiting_.size() < target) {
    // The failure may be over: at least one attempt must have followed.
    if (outage_ && attempts_ > before + 1)
      co_return Error{ErrorCode::kUnavailable, outage_->failure.why, Cause::kLocal};
    attempted_.reset();
    const bool attempted = co_await attempted_.wait_until(deadline);
    if (!attempted) {
      const auto why = outage_ ? outage_->failure.why : std::string(kNoAnswer);
      co_return Error{ErrorCode::kUnavailable, why, Cause::kLocal};
    }
  }
  co_return Result<void>();
}

Task<bool> StateWriter::flush(Deadline deadline) {
  while (!waiting_.empty()) {
    attempted_.reset();
    const bool attempted = co_await attempted_.wait_until(deadline);
    if (!attempted) break;
  }
  const bool all_saved = waiting_.empty();
  co_return all_saved;
}

}  // namespace etcdmon::store
