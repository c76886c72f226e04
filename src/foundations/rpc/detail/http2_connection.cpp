#include "rpc/detail/http2_connection.hpp"

#include <array>
#include <cstddef>
#include <span>
#include <utility>

#include <boost/asio/post.hpp>

#include "base/assert.hpp"

namespace etcdmon::rpc {

namespace {

constexpr std::size_t kReadSize = 64U << 10U;
constexpr int kReadsPerTurn = 8;
constexpr std::size_t kWriteSize = 64U << 10U;

SteadyTime now() {
  return std::chrono::steady_clock::now();
}

// Shared by all connections of a thread, because they are empty between two function calls.
std::span<std::byte> read_buffer() {
  static thread_local std::array<std::byte, kReadSize> buffer;
  return buffer;
}

std::string& write_buffer() {
  static thread_local std::string buffer;
  buffer.clear();
  return buffer;
}

}  // namespace

struct Http2Connection::ScheduledTurn {
  std::weak_ptr<Http2Connection> connection;
  void operator()() const {
    const auto self = connection.lock();
    if (!self) return;
    self->scheduled_ = false;
    self->run_turn();
  }
};

struct Http2Connection::TimerExpired {
  std::weak_ptr<Http2Connection> connection;
  void operator()(boost::system::error_code error) const {
    if (error) return;
    if (const auto self = connection.lock()) self->on_timer();
  }
};

Http2Connection::Http2Connection(Executor executor, async::TaskScope& scope,
                                 Http2SessionOptions options, Http2ConnectionOwner& owner)
    : executor_(executor),
      scope_(scope),
      owner_(&owner),
      session_(std::move(options)),
      timer_(executor) {}

void Http2Connection::submit(UnaryExchange& exchange) {
  session_.submit(exchange, now());
  schedule_turn();
}

void Http2Connection::submit(StreamExchange& exchange, std::optional<std::string> first,
                             Http2Session::HalfClose half_close) {
  session_.submit(exchange, std::move(first), half_close, now());
  schedule_turn();
}

void Http2Connection::cancel(Exchange& exchange) {
  session_.cancel(exchange);
  schedule_turn();
}

std::optional<std::string> Http2Connection::take_message(StreamExchange& exchange) {
  auto message = session_.take_message(exchange);
  if (message) schedule_turn();  // to send a WINDOW_UPDATE
  return message;
}

void Http2Connection::send(StreamExchange& exchange, std::string message) {
  session_.send(exchange, std::move(message));
  schedule_turn();
}

void Http2Connection::finish_sending(StreamExchange& exchange) {
  session_.finish_sending(exchange);
  schedule_turn();
}

void Http2Connection::attach(std::unique_ptr<net::Stream> stream, Deadline settings_deadline) {
  ETCDMON_ASSERT(!stream_);
  stream_ = std::move(stream);
  session_.open(now(), settings_deadline);
}

Task<> Http2Connection::read() {
  run_turn();
  while (!ended()) {
    const auto input = read_available();
    if (ended()) break;
    if (input == Input::kMore) {
      co_await async::yield();
    } else {
      co_await stream_->wait_readable();
    }
  }
}

void Http2Connection::end(Error why) {
  session_.end(std::move(why));
  if (!in_turn_) run_turn();
}

void Http2Connection::abandon(Error why) {
  owner_ = nullptr;
  end(std::move(why));
}

// Calls that begin in the same iteration of the loop share a turn.
void Http2Connection::schedule_turn() {
  if (in_turn_ || std::exchange(scheduled_, true)) return;
  asio::post(executor_, ScheduledTurn{weak_from_this()});
}

void Http2Connection::run_turn() {
  ETCDMON_ASSERT(!in_turn_);
  in_turn_ = true;
  const auto self = shared_from_this();  // ready() may release the last other reference
  do {
    notify_owner();
    while (auto* exchange = session_.next_ready()) exchange->ready();
    write();
    if (state() == Http2Session::State::kDraining && session_.open_calls() == 0)
      session_.end(session_.error());
  } while (session_.has_ready() || state() != reported_state_);
  in_turn_ = false;
  if (ended()) {
    timer_.cancel();
    if (stream_) stream_->close();
  } else {
    start_timer();
  }
}

void Http2Connection::notify_owner() {
  if (state() == reported_state_) return;
  reported_state_ = state();
  if (owner_ != nullptr && reported_state_ != Http2Session::State::kHandshake)
    owner_->state_changed(*this);
}

Http2Connection::Input Http2Connection::read_available() {
  auto input = Input::kMore;
  for (int i = 0; i < kReadsPerTurn && input == Input::kMore && !ended(); ++i) {
    const auto buffer = read_buffer();
    auto read = stream_->try_read(buffer);
    switch (read.status) {
      case net::IoResult::Status::kOk:
        session_.receive(buffer.first(read.bytes), now());
        if (read.is_drained) input = Input::kEmpty;
        break;
      case net::IoResult::Status::kWouldBlock:
        input = Input::kEmpty;
        break;
      case net::IoResult::Status::kEnd:
        session_.end(
            Error{ErrorCode::kUnavailable, "the server closed the connection", Cause::kReset});
        break;
      case net::IoResult::Status::kError:
        session_.end(std::move(read.error));
        break;
    }
  }
  run_turn();
  return input;
}

void Http2Connection::write() {
  if (!stream_) return;
  while (unsent_.empty()) {
    auto& buffer = write_buffer();
    session_.produce(buffer, kWriteSize, now());
    if (buffer.empty() || !write_now(buffer)) return;
  }
}

bool Http2Connection::write_now(std::string_view bytes) {
  while (!bytes.empty()) {
    auto written = stream_->try_write(std::as_bytes(std::span(bytes)));
    switch (written.status) {
      case net::IoResult::Status::kOk:
        bytes.remove_prefix(written.bytes);
        break;
      case net::IoResult::Status::kWouldBlock:
        unsent_.assign(bytes);
        scope_.spawn("rpc write", write_unsent(shared_from_this()));
        return false;
      case net::IoResult::Status::kEnd:
        session_.end(
            Error{ErrorCode::kUnavailable, "the server closed the connection", Cause::kReset});
        return false;
      case net::IoResult::Status::kError:
        session_.end(std::move(written.error));
        return false;
    }
  }
  return true;
}

Task<> Http2Connection::write_unsent(std::shared_ptr<Http2Connection> self) {
  while (!self->unsent_.empty()) {
    co_await self->stream_->wait_writable();
    if (self->ended()) co_return;
    const auto written = self->stream_->try_write(std::as_bytes(std::span(self->unsent_)));
    if (written.status == net::IoResult::Status::kOk) {
      self->unsent_.erase(0, written.bytes);
    } else if (written.status != net::IoResult::Status::kWouldBlock) {
      self->end(Error{ErrorCode::kUnavailable, "the server closed the connection", Cause::kReset});
      co_return;
    }
  }
  self->unsent_.shrink_to_fit();
  self->run_turn();
}

// While calls are open, the timer is only set to an earlier time, and set again if it expires too
// early. So most calls on a busy connection need no timer operation. An idle connection cancels its
// timer, which would otherwise wake the loop once for each call.
void Http2Connection::start_timer() {
  const auto next = session_.next_deadline();
  if (next == SteadyTime::max()) {
    timer_deadline_ = next;
    timer_.cancel();
  }
  if (next >= timer_deadline_) return;
  timer_deadline_ = next;
  timer_.expires_at(next);
  timer_.async_wait(TimerExpired{weak_from_this()});
}

void Http2Connection::on_timer() {
  timer_deadline_ = SteadyTime::max();
  // If the loop was delayed, the response may already be in the socket.
  if (session_.next_deadline() <= now() && stream_) read_available();
  if (ended()) return;
  session_.expire(now());
  run_turn();
}

}  // namespace etcdmon::rpc
