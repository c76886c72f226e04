#include "bench/load/connection_pool.hpp"

#include <algorithm>
#include <utility>

#include "os/poller.hpp"

namespace etcdmon::bench {

namespace {

using namespace std::chrono_literals;
using ConnectionState = PooledConnection::State;

constexpr std::size_t kReadBuffer = 64U << 10U;
constexpr std::size_t kMaxErrors = 16;
constexpr Duration kDialerInterval = 2ms;
// A connection that was up for this long is reopened without a delay.
constexpr Duration kStableAfter = 1s;

// 100 ms, doubled for each attempt up to 2 s; half of it is random.
Duration dial_delay(int attempt, Random& random) {
  const Duration longest = std::min<Duration>(100ms * (1 << std::min(attempt, 5)), 2s);
  return longest / 2 + Duration(static_cast<std::int64_t>(
                           random.below(static_cast<std::uint64_t>(longest.count() / 2 + 1))));
}

Error connection_reset(std::string_view why) {
  return Error{ErrorCode::kUnavailable, std::string(why), Cause::kReset};
}

// With many connections, the state of each one leaves the processor's caches between its events.
void prefetch(const PooledConnection& connection) {
  constexpr std::size_t kCacheLine = 64;
  const auto load = [](const void* object, std::size_t size) {
    for (std::size_t i = 0; i < size; i += kCacheLine)
      __builtin_prefetch(static_cast<const std::byte*>(object) + i);
  };
  load(connection.stream.get(), 4 * kCacheLine);
  load(connection.transport.get(), 12 * kCacheLine);
}

void add(TransportCounts& total, const TransportCounts& counts) {
  total.stream_limited += counts.stream_limited;
  total.window_limited += counts.window_limited;
}

}  // namespace

ConnectionPool::ConnectionPool(ConnectionPoolOptions options, CallEvents& calls,
                               ConnectionEvents& events)
    : options_(std::move(options)),
      calls_(calls),
      events_(events),
      dialer_(options_.tls, options_.spec.dial_timeout,
              [this](std::uint32_t index, Result<std::unique_ptr<net::Stream>> stream) {
                on_dialled(index, std::move(stream));
              }),
      connections_(options_.size),
      read_buffer_(new std::byte[kReadBuffer]),
      random_(options_.random_seed) {
  for (std::uint32_t i = 0; i < options_.size; ++i)
    connections_[i].endpoint = (options_.first + i) % options_.endpoints.size();
  unflushed_.reserve(options_.size);
}

void ConnectionPool::open() {
  update_now();
  next_tick_ = now_;
  for (std::uint32_t i = 0; i < size(); ++i) dial(i);
}

bool ConnectionPool::is_opening() const {
  return std::ranges::any_of(connections_, [](const PooledConnection& connection) {
    return connection.state == ConnectionState::kDialing ||
           connection.state == ConnectionState::kHandshake;
  });
}

void ConnectionPool::close() {
  for (auto& connection : connections_) {
    if (connection.transport) {
      connection.transport->close(Error{ErrorCode::kCancelled, "the run has ended", Cause::kLocal});
    }
    close_stream(connection);
    connection.transport.reset();
    connection.state = ConnectionState::kDown;
  }
  dialer_.cancel();
}

void ConnectionPool::dial(std::uint32_t index) {
  auto& connection = connections_[index];
  connection.state = ConnectionState::kDialing;
  connection.token_rejected = false;
  dialer_.dial(index, options_.endpoints[connection.endpoint]);
}

void ConnectionPool::on_dialled(std::uint32_t index, Result<std::unique_ptr<net::Stream>> stream) {
  if (stream) {
    start_handshake(index, std::move(*stream));
    return;
  }
  auto& connection = connections_[index];
  add_error(connection, stream.error());
  connection.state = ConnectionState::kDown;
  connection.endpoint = (connection.endpoint + 1) % options_.endpoints.size();
  ++connection.attempts;
  // The other endpoints are tried without a delay.
  const auto others = static_cast<int>(options_.endpoints.size()) - 1;
  connection.deadline =
      now_ +
      (connection.attempts <= others ? Duration(0) : dial_delay(connection.attempts, random_));
}

void ConnectionPool::start_handshake(std::uint32_t index, std::unique_ptr<net::Stream> stream) {
  auto& connection = connections_[index];
  const auto& endpoint = options_.endpoints[connection.endpoint];
  TransportOptions options;
  options.authority = endpoint.authority();
  options.tls = endpoint.tls;
  if (options_.token != nullptr) {
    auto current = options_.token->current();
    options.token = std::move(current.token);
    connection.token_generation = current.generation;
  }
  connection.transport = options_.spec.http2 == RunSpec::Http2::kRaw
                             ? make_raw_transport(options, calls_)
                             : make_reference_transport(std::move(options), calls_);
  connection.stream = std::move(stream);
  connection.state = ConnectionState::kHandshake;
  connection.deadline = now_ + options_.spec.dial_timeout;
  connection.last_received = now_;
  if (!poller_.watch(connection.stream->native_handle(), index)) {
    on_lost(connection, Error{ErrorCode::kResourceExhausted, "epoll cannot accept more connections",
                              Cause::kLocal});
    return;
  }
  write(connection);
}

Duration ConnectionPool::poll(SteadyTime until) {
  if (dialer_.is_dialing()) until = std::min(until, now_ + kDialerInterval);
  // The time since now_ was work, not waiting.
  const auto wait_start = std::chrono::steady_clock::now();
  const auto events = poller_.wait(until - wait_start);
  now_ = std::chrono::steady_clock::now();
  const auto waited = now_ - wait_start;
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (i + 1 < events.size()) prefetch(connections_[events[i + 1].tag]);
    on_events(events[i]);
  }
  if (dialer_.is_dialing()) dialer_.poll();
  return waited;
}

void ConnectionPool::on_events(const os::Poller::Event& event) {
  auto& connection = connections_[event.tag];
  if (!connection.stream) return;
  if (event.may_read || event.may_end || connection.stream->is_tls()) {
    if (!read(event.tag, event.may_end)) return;
  }
  write(connection);
}

void ConnectionPool::close_stream(PooledConnection& connection) {
  if (connection.stream) poller_.forget(connection.stream->native_handle());
  connection.stream.reset();
}

bool ConnectionPool::read(std::uint32_t index, bool until_blocked) {
  auto& connection = connections_[index];
  for (;;) {
    const auto got = connection.stream->try_read({read_buffer_.get(), kReadBuffer});
    switch (got.status) {
      case net::IoResult::Status::kOk:
        break;
      case net::IoResult::Status::kWouldBlock:
        return true;
      case net::IoResult::Status::kEnd:
        on_lost(connection, connection_reset("the member closed the connection"));
        return false;
      case net::IoResult::Status::kError:
        on_lost(connection, got.error);
        return false;
    }
    now_ = connection.last_received = std::chrono::steady_clock::now();
    stats_.bytes_received += got.bytes;
    connection.transport->receive({read_buffer_.get(), got.bytes}, now_);
    const auto state = connection.transport->state();
    if (connection.state == ConnectionState::kHandshake && state == Transport::State::kUp)
      on_up(index);
    if (connection.transport->state() == Transport::State::kEnded) {
      write(connection);  // a GOAWAY with the reason
      if (connection.stream) on_lost(connection, connection.transport->error());
      return false;
    }
    if (got.is_drained && !until_blocked) return true;
  }
}

void ConnectionPool::write(PooledConnection& connection) {
  auto& output = connection.transport->output();
  while (!output.empty()) {
    const auto sent = connection.stream->try_write(output.view());
    if (sent.status == net::IoResult::Status::kWouldBlock)
      return poller_.wait_for_room(connection.stream->native_handle());
    if (sent.status != net::IoResult::Status::kOk) {
      on_lost(connection, sent.status == net::IoResult::Status::kError
                              ? sent.error
                              : connection_reset("the member closed the connection"));
      return;
    }
    stats_.bytes_sent += sent.bytes;
    output.consume(sent.bytes);
  }
}

void ConnectionPool::flush() {
  // The list may grow meanwhile: a failed write ends calls, whose clients start new ones.
  for (std::size_t i = 0; i < unflushed_.size(); ++i) {
    auto& connection = connections_[unflushed_[i]];
    connection.unflushed = false;
    if (connection.stream) write(connection);
  }
  unflushed_.clear();
}

void ConnectionPool::on_up(std::uint32_t index) {
  auto& connection = connections_[index];
  connection.state = ConnectionState::kUp;
  connection.up_since = now_;
  ++open_count_;
  events_.on_connected(index);
}

void ConnectionPool::on_lost(PooledConnection& connection, const Error& why) {
  add_error(connection, why);
  const bool was_up = connection.state == ConnectionState::kUp;
  if (was_up) {
    --open_count_;
    ++stats_.reconnects;
  } else {
    // The endpoint accepts connections but does not respond: try another one.
    connection.endpoint = (connection.endpoint + 1) % options_.endpoints.size();
  }
  const bool was_stable = was_up && now_ - connection.up_since > kStableAfter;
  connection.attempts = was_stable ? 0 : connection.attempts + 1;
  connection.state = ConnectionState::kDown;
  connection.deadline =
      now_ + (connection.attempts == 0 ? Duration(0) : dial_delay(connection.attempts, random_));
  add(stats_.transport, connection.transport->counts());
  connection.transport->close(why);
  // The transport may be a caller of this function: the next one replaces it.
  close_stream(connection);
  next_tick_ = std::min(next_tick_, connection.deadline);
}

void ConnectionPool::tick(bool may_dial) {
  next_tick_ = now_ + kTick;
  for (std::uint32_t i = 0; i < size(); ++i) check(i, may_dial);
}

void ConnectionPool::check(std::uint32_t index, bool may_dial) {
  auto& connection = connections_[index];
  switch (connection.state) {
    case ConnectionState::kDown: {
      const bool needs_token = connection.token_rejected &&
                               options_.token->current().generation == connection.token_generation;
      if (!needs_token && connection.deadline <= now_ && may_dial) dial(index);
      return;
    }
    case ConnectionState::kDialing:
      return;
    case ConnectionState::kHandshake:
      if (connection.deadline <= now_) {
        on_lost(connection, Error{ErrorCode::kDeadlineExceeded,
                                  "connected, but the server did not send HTTP/2 SETTINGS in time",
                                  Cause::kTimeout});
      }
      return;
    case ConnectionState::kUp:
      check_open(index);
      return;
  }
}

void ConnectionPool::check_open(std::uint32_t index) {
  auto& connection = connections_[index];
  auto& transport = *connection.transport;
  transport.on_tick();
  write(connection);
  if (connection.state != ConnectionState::kUp) return;
  const auto watches = events_.open_watches(index);
  const bool must_reopen =
      connection.token_rejected || transport.state() == Transport::State::kDraining;
  if (must_reopen && transport.active_calls() == watches) {
    const bool token_rejected = connection.token_rejected;
    if (token_rejected) options_.token->request_new(connection.token_generation);
    on_lost(connection,
            token_rejected ? connection_reset("the auth token was rejected") : transport.error());
    connection.token_rejected = token_rejected;
  } else if (transport.active_calls() > watches &&
             now_ - connection.last_received > options_.spec.timeout + kTick) {
    on_lost(connection, Error{ErrorCode::kDeadlineExceeded, "the member has stopped responding",
                              Cause::kTimeout});
  } else {
    events_.on_connected(index);
  }
}

void ConnectionPool::add_error(const PooledConnection& connection, const Error& why) {
  const ConnectionError error{options_.endpoints[connection.endpoint], why.message};
  if (!first_error_) first_error_ = with_context(why, error.endpoint.url());
  if (stats_.errors.size() < kMaxErrors &&
      std::ranges::find(stats_.errors, error) == stats_.errors.end()) {
    stats_.errors.push_back(error);
  }
}

ConnectionStats ConnectionPool::stats() const {
  auto stats = stats_;
  for (const auto& connection : connections_) {
    if (connection.state == ConnectionState::kUp)
      add(stats.transport, connection.transport->counts());
  }
  return stats;
}

}  // namespace etcdmon::bench
