// Watches for other threads than the loop's.
#include <algorithm>
#include <condition_variable>
#include <deque>
#include <future>
#include <mutex>
#include <stop_token>
#include <utility>

#include <boost/asio/post.hpp>

#include "async/timeout.hpp"
#include "client/calls.hpp"
#include "client/client_runtime.hpp"
#include "client/errors.hpp"
#include "client/messages.hpp"
#include "etcd/watch.hpp"
#include "wire/watch.pb.h"

namespace etcdmon::client {

namespace {

using Changes = Result<std::vector<Event>>;

// Further changes wait at the member.
constexpr std::size_t kMaxQueued = 64;
// While the program has that many changes to process, nothing waits for the next ones.
constexpr std::chrono::milliseconds kFullQueuePause{5};
// Longer ones, such as milliseconds::max(), would overflow a point in time.
constexpr std::chrono::hours kLongestWait{24 * 365 * 10};

etcd::WatchOptions to_watch_options(OpenWatch request) {
  return {.range = to_range(std::move(request.range)),
          .start_revision = request.start_revision,
          .previous = request.return_previous,
          .progress_notify = true};
}

}  // namespace

/// Passes changes from the loop to the program.
///
/// Lifetime: owned by the Watch and, until close(), by the coroutine that receives changes.
class WatchState : public std::enable_shared_from_this<WatchState> {
 public:
  WatchState(ClientRuntime& runtime, OpenWatch request)
      : watch_(runtime.cluster(), to_watch_options(std::move(request))),
        scope_(runtime.executor(), Logger{}) {
    watch_.on_interrupted([this](const etcdmon::Error& error) { interruption_ = error.message; });
  }

  // The loop only.
  Task<Result<void>> open(std::int64_t start_revision);
  void begin(std::shared_ptr<ClientRuntime> runtime, std::stop_token stop);
  Error not_in_time() const;

  // Any thread.
  Changes next(std::optional<std::chrono::steady_clock::time_point> until);
  void on_change(Callback<std::vector<Event>> callback);
  std::int64_t revision();
  void stop();
  void close();

 private:
  struct Received {
    Changes changes;
    std::int64_t revision = 0;  ///< up to which all changes were received
  };

  Task<> receive(ClientRuntime& runtime);
  void add(ClientRuntime& runtime, Received received);
  void add_progress(std::int64_t revision);
  Changes take_first();
  void call_back();
  static Task<> end(std::shared_ptr<WatchState> self);

  // The loop only.
  etcd::Watch watch_;
  async::TaskScope scope_;
  std::string interruption_;  ///< why the watch reconnected last

  std::shared_ptr<ClientRuntime> runtime_;  ///< until close()
  std::optional<std::stop_callback<std::function<void()>>> on_stop_;

  std::mutex mutex_;  ///< guards what follows
  std::condition_variable changed_;
  std::deque<Received> queue_;  ///< an error is the last element and stays there
  std::int64_t revision_ = 0;   ///< up to which all changes were returned
  Callback<std::vector<Event>> callback_;
  bool stopped_ = false;

  /// Held during a callback. Recursive, because a callback may destroy its Watch.
  std::recursive_mutex calling_back_;
};

Task<Result<void>> WatchState::open(std::int64_t start_revision) {
  // The first response confirms the watch.
  const auto confirmed = co_await watch_.next();
  if (!confirmed) co_return to_error(confirmed.error(), CallKind::kRead);
  // The event of this revision may still follow.
  revision_ = (start_revision > 0 ? start_revision : confirmed->header().revision()) - 1;
  co_return Result<void>{};
}

void WatchState::begin(std::shared_ptr<ClientRuntime> runtime, std::stop_token stop) {
  runtime_ = std::move(runtime);
  scope_.spawn("watch", shared_from_this(), receive(*runtime_));
  on_stop_.emplace(std::move(stop), [this] { this->stop(); });
}

Task<> WatchState::receive(ClientRuntime& runtime) {
  for (;;) {
    auto response = co_await watch_.next();
    if (!response) {
      auto error = to_error(response.error(), CallKind::kRead);
      // Cancelled by the member, not by the program.
      if (error.code == ErrorCode::kCancelled) error.code = ErrorCode::kUnavailable;
      if (error.code == ErrorCode::kCompacted) {
        error.message += "; the oldest revision that can be watched is " +
                         std::to_string(watch_.compact_revision());
      }
      add(runtime, {std::move(error)});
      co_return;
    }
    if (response->events().empty()) {
      add_progress(response->header().revision());
      continue;
    }
    const auto revision = response->events(response->events_size() - 1).kv().mod_revision();
    add(runtime, {take(*response), revision});
    for (;;) {
      {
        const std::lock_guard lock(mutex_);
        if (queue_.size() < kMaxQueued) break;
      }
      co_await async::sleep_for(kFullQueuePause);
    }
  }
}

void WatchState::add(ClientRuntime& runtime, Received received) {
  bool has_callback = false;
  {
    const std::lock_guard lock(mutex_);
    if (stopped_) return;
    queue_.push_back(std::move(received));
    has_callback = callback_ != nullptr;
  }
  changed_.notify_all();
  if (has_callback) runtime.run_callback([self = shared_from_this()] { self->call_back(); });
}

void WatchState::add_progress(std::int64_t revision) {
  const std::lock_guard lock(mutex_);
  (queue_.empty() ? revision_ : queue_.back().revision) = revision;
}

// `mutex_` is held.
Changes WatchState::take_first() {
  auto received = std::move(queue_.front());
  queue_.pop_front();
  revision_ = std::max(revision_, received.revision);
  return std::move(received.changes);
}

std::int64_t WatchState::revision() {
  const std::lock_guard lock(mutex_);
  return revision_;
}

Error WatchState::not_in_time() const {
  if (watch_.is_connected()) return {ErrorCode::kTimeout, "no change before the timeout"};
  return {ErrorCode::kUnavailable,
          "the watch is not connected" + (interruption_.empty() ? "" : ": " + interruption_)};
}

Task<> WatchState::end(std::shared_ptr<WatchState> self) {
  co_await self->scope_.close();
}

Changes WatchState::next(std::optional<std::chrono::steady_clock::time_point> until) {
  if (runtime_->is_loop_thread())
    return Error{ErrorCode::kInvalidArgument, "Watch::next() would block the client's own thread"};
  std::unique_lock lock(mutex_);
  const auto available = [this] { return !queue_.empty(); };
  if (!until) {
    changed_.wait(lock, available);
  } else if (!changed_.wait_until(lock, *until, available)) {
    lock.unlock();
    std::promise<Error> reason;
    asio::post(runtime_->executor(), [this, &reason] { reason.set_value(not_in_time()); });
    return reason.get_future().get();
  }
  if (!queue_.front().changes) return queue_.front().changes;
  return take_first();
}

void WatchState::on_change(Callback<std::vector<Event>> callback) {
  std::size_t queued = 0;
  {
    const std::lock_guard lock(mutex_);
    callback_ = std::move(callback);
    queued = queue_.size();
  }
  auto call_back_for_each = [runtime = runtime_.get(), self = shared_from_this(), queued] {
    for (std::size_t i = 0; i < queued; ++i) runtime->run_callback([self] { self->call_back(); });
  };
  asio::post(runtime_->executor(), std::move(call_back_for_each));
}

void WatchState::call_back() {
  const std::lock_guard calling_back(calling_back_);
  std::unique_lock lock(mutex_);
  if (stopped_ || queue_.empty()) return;
  auto changes = take_first();
  const auto callback = callback_;
  lock.unlock();
  callback(std::move(changes));
}

void WatchState::stop() {
  {
    const std::lock_guard lock(mutex_);
    if (stopped_) return;
    stopped_ = true;
    queue_.clear();
    queue_.push_back({Error{ErrorCode::kCancelled, "the watch was stopped"}});
  }
  changed_.notify_all();
  asio::post(runtime_->executor(), [self = shared_from_this()] { self->scope_.cancel(); });
}

void WatchState::close() {
  on_stop_.reset();
  stop();
  // Waits for a callback that runs in another thread.
  const std::lock_guard calling_back(calling_back_);
  const auto runtime = std::move(runtime_);
  asio::post(runtime->executor(),
             [runtime = runtime.get(), self = shared_from_this()] { runtime->finish(end(self)); });
}

Task<Result<Watch>> perform(ClientRuntime& runtime, OpenWatch request, Deadline deadline,
                            std::stop_token stop) {
  if (request.range.key.empty()) {
    co_return Error{ErrorCode::kInvalidArgument,
                    "the key to watch is empty; KeyRange::all() means all keys"};
  }
  if (request.start_revision < 0)
    co_return Error{ErrorCode::kInvalidArgument, "the start revision of a watch is negative"};
  const auto start_revision = request.start_revision;
  const auto state = std::make_shared<WatchState>(runtime, std::move(request));
  auto opening = state->open(start_revision);
  auto opened = co_await async::with_deadline(std::move(opening), deadline);
  if (!opened) co_return state->not_in_time();
  if (!*opened) co_return opened->error();
  // Both can happen in the same moment.
  if (stop.stop_requested()) co_return Error{ErrorCode::kCancelled, "the call was cancelled"};
  auto owner = runtime.weak_from_this().lock();
  if (!owner) co_return Error{ErrorCode::kCancelled, "the client was destroyed"};
  state->begin(std::move(owner), std::move(stop));
  co_return Watch(state);
}

Watch::Watch(std::shared_ptr<WatchState> state) : state_(std::move(state)) {}
Watch::Watch(Watch&&) noexcept = default;
Watch& Watch::operator=(Watch&& other) noexcept {
  std::swap(state_, other.state_);
  return *this;
}
Watch::~Watch() {
  if (state_) state_->close();
}

Result<std::vector<Event>> Watch::next() {
  return state_->next(std::nullopt);
}
Result<std::vector<Event>> Watch::next(std::chrono::milliseconds timeout) {
  return state_->next(std::chrono::steady_clock::now() +
                      std::min<std::chrono::milliseconds>(timeout, kLongestWait));
}
void Watch::on_change(Callback<std::vector<Event>> callback) {
  state_->on_change(std::move(callback));
}
std::int64_t Watch::revision() const {
  return state_->revision();
}
void Watch::stop() {
  state_->stop();
}

}  // namespace etcdmon::client
