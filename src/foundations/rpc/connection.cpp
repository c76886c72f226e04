#include "rpc/connection.hpp"

#include <random>
#include <utility>

#include <boost/asio/post.hpp>

#include "async/event.hpp"
#include "async/task_scope.hpp"
#include "os/socket.hpp"
#include "rpc/detail/calls.hpp"
#include "rpc/detail/http2_connection.hpp"

namespace etcdmon::rpc {

namespace {

// A connection that ends earlier counts as a failed attempt, so that a server which closes each
// connection at once is not called in a tight loop.
constexpr std::chrono::seconds kStableAfter{1};

Error connection_closed() {
  return {ErrorCode::kCancelled, "the connection was closed", Cause::kLocal};
}

SteadyTime steady_now() {
  return std::chrono::steady_clock::now();
}

Http2SessionOptions session_options(const ConnectionOptions& options) {
  Http2SessionOptions session;
  session.authority = options.endpoint.authority();
  session.tls = options.endpoint.tls;
  session.user_agent = options.user_agent;
  session.max_message = options.max_message;
  session.keepalive = options.keepalive;
  session.keepalive_timeout = options.keepalive_timeout;
  return session;
}

// Decides when to connect again.
class ReconnectSchedule {
 public:
  explicit ReconnectSchedule(async::RetryPolicy backoff) : backoff_(backoff) {}

  /// Connect at once.
  void reset(SteadyTime now) {
    failures_ = 0;
    next_attempt_ = now;
  }
  void attempt_failed(SteadyTime now) {
    // Its state takes 2.5 KB, so all connections of a thread share it.
    thread_local async::Random random{std::random_device{}()};
    next_attempt_ = now + backoff_.next(++failures_, random).value_or(backoff_.cap);
  }
  SteadyTime next_attempt() const { return next_attempt_; }

 private:
  async::RetryPolicy backoff_;
  int failures_ = 0;  ///< since the last stable connection
  SteadyTime next_attempt_;
};

}  // namespace

class Connection::Core final : public Http2ConnectionOwner {
 public:
  using Listener = std::function<void(const ConnectionEvent&)>;

  Core(Executor executor, net::Resolver& resolver, ConnectionOptions options, Logger logger)
      : executor_(executor),
        resolver_(resolver),
        options_(std::move(options)),
        scope_(executor, std::move(logger)),
        schedule_(options_.backoff) {}

  void start(Listener listener);
  void dial(DialCallback on_end);
  Task<> close();
  void reconnect();
  Task<Result<std::string>> unary(Call call);
  Task<Result<std::unique_ptr<MessageStream>>> open(Call call, HalfClose half_close);
  bool up() const { return current_ && current_->state() == Http2Session::State::kUp; }

  std::optional<os::PacketCounts> packet_counts() const {
    const auto* const stream = up() ? current_->stream() : nullptr;
    return stream == nullptr ? std::nullopt : os::packet_counts(stream->native_handle());
  }

  const ConnectionOptions& options() const { return options_; }
  const std::vector<net::Certificate>& certificates() const { return certificates_; }

 private:
  struct Notify;

  void state_changed(Http2Connection& connection) override;
  /// Sends no new calls to a connection that has ended or drains.
  void retire(Http2Connection& connection);
  /// The connection for new calls; connects if there is none.
  std::shared_ptr<Http2Connection> current();
  /// The attempt may have failed already, for example for lack of a file descriptor. It is then no
  /// longer current_, and calls fail with its error.
  std::shared_ptr<Http2Connection> connect();
  Task<> run(std::shared_ptr<Http2Connection> connection);
  Task<> stay_connected();
  void notify(ConnectionEvent::Kind kind, Error error = {});
  void end_dials(const Result<void>& result);

  Executor executor_;
  net::Resolver& resolver_;
  ConnectionOptions options_;
  async::TaskScope scope_;
  std::shared_ptr<Listener> listener_;
  std::vector<DialCallback> dials_;                         ///< they wait for current_
  std::shared_ptr<Http2Connection> current_;                ///< connecting or up
  std::vector<std::shared_ptr<Http2Connection>> draining_;  ///< after GOAWAY, with open calls
  std::vector<net::Certificate> certificates_;
  std::optional<SteadyTime> up_since_;
  async::Event reconnect_;  ///< wakes stay_connected()
  ReconnectSchedule schedule_;
  bool started_ = false;
  bool closed_ = false;
};

struct Connection::Core::Notify {
  std::weak_ptr<Listener> listener;
  ConnectionEvent event;
  void operator()() const {
    if (const auto receiver = listener.lock()) (*receiver)(event);
  }
};

void Connection::Core::start(Listener listener) {
  if (closed_) return;
  if (listener) listener_ = std::make_shared<Listener>(std::move(listener));
  if (up()) notify(ConnectionEvent::Kind::kConnected);
  if (std::exchange(started_, true)) return;
  schedule_.reset(steady_now());
  scope_.spawn("rpc stay connected", stay_connected());
}

void Connection::Core::dial(DialCallback on_end) {
  if (closed_) return on_end(connection_closed());
  if (up()) return on_end({});
  dials_.push_back(std::move(on_end));
  if (!current_) connect();
}

void Connection::Core::end_dials(const Result<void>& result) {
  for (const auto& on_end : std::exchange(dials_, {})) on_end(result);
}

Task<> Connection::Core::close() {
  closed_ = true;
  listener_.reset();
  const auto closed = connection_closed();
  end_dials(closed);
  auto connections = std::exchange(draining_, {});
  if (current_) connections.push_back(std::exchange(current_, nullptr));
  for (const auto& connection : connections) connection->abandon(closed);
  co_await scope_.close();
}

void Connection::Core::reconnect() {
  if (closed_) return;
  if (const auto connection = current_) {
    connection->end(
        Error{ErrorCode::kUnavailable, "the connection was replaced by a new one", Cause::kLocal});
  }
  schedule_.reset(steady_now());
  if (!current_) connect();
}

std::shared_ptr<Http2Connection> Connection::Core::current() {
  return current_ ? current_ : connect();
}

std::shared_ptr<Http2Connection> Connection::Core::connect() {
  current_ = std::make_shared<Http2Connection>(executor_, scope_, session_options(options_), *this);
  up_since_.reset();
  notify(ConnectionEvent::Kind::kConnecting);
  auto connection = current_;
  scope_.spawn("rpc connection", run(connection));
  return connection;
}

Task<> Connection::Core::run(std::shared_ptr<Http2Connection> connection) {
  net::ConnectOptions options;
  options.endpoint = options_.endpoint;
  options.tls = options_.tls;
  options.received_certificates = options_.received_certificates;
  options.resume = options_.received_certificates == nullptr;
  if (options_.endpoint.tls) {
    options.alpn.emplace_back("h2");
    options.alpn_required = true;
  }
  const auto deadline = steady_now() + options_.dial_timeout;
  auto stream = co_await net::Stream::connect(resolver_, std::move(options), deadline);
  if (connection->ended()) co_return;
  if (!stream) {
    connection->end(std::move(stream).error());
    co_return;
  }
  certificates_ = (*stream)->peer_certificates();
  connection->attach(*std::move(stream), deadline);
  co_await connection->read();
}

Task<> Connection::Core::stay_connected() {
  for (;;) {
    reconnect_.reset();
    if (!current_ && steady_now() >= schedule_.next_attempt()) connect();
    co_await reconnect_.wait_until(current_ ? SteadyTime::max() : schedule_.next_attempt());
  }
}

void Connection::Core::state_changed(Http2Connection& connection) {
  if (connection.state() != Http2Session::State::kUp) return retire(connection);
  up_since_ = steady_now();
  notify(ConnectionEvent::Kind::kConnected);
  end_dials({});
}

void Connection::Core::retire(Http2Connection& connection) {
  if (&connection != current_.get()) {
    std::erase_if(draining_, [&](const auto& one) { return one.get() == &connection; });
    return;
  }
  notify(up_since_ ? ConnectionEvent::Kind::kDisconnected : ConnectionEvent::Kind::kFailed,
         connection.error());
  end_dials(connection.error());
  const auto now = steady_now();
  if (up_since_ && now - *up_since_ >= kStableAfter) {
    schedule_.reset(now);
  } else {
    schedule_.attempt_failed(now);
  }
  reconnect_.set();
  if (connection.state() == Http2Session::State::kDraining) draining_.push_back(current_);
  current_.reset();
}

void Connection::Core::notify(ConnectionEvent::Kind kind, Error error) {
  if (!listener_) return;
  asio::post(executor_, Notify{listener_, ConnectionEvent{kind, std::move(error), steady_now()}});
}

namespace {

// Also reports the end of a call whose coroutine is cancelled.
class ObservedCall {
 public:
  ObservedCall(std::shared_ptr<CallObserver> observer, std::string_view path, const UnaryCall& call)
      : observer_(std::move(observer)), path_(path), call_(call) {
    if (observer_) observer_->on_started(path_);
  }
  ~ObservedCall() {
    if (observer_) observer_->on_ended(path_, call_.submitted(), error_);
  }
  ObservedCall(const ObservedCall&) = delete;
  ObservedCall& operator=(const ObservedCall&) = delete;

  void set_result(const Result<std::string>& result) {
    error_ = result ? std::nullopt : std::optional(result.error().code);
  }

 private:
  std::shared_ptr<CallObserver> observer_;
  std::string_view path_;
  const UnaryCall& call_;
  std::optional<ErrorCode> error_ = ErrorCode::kCancelled;
};

}  // namespace

Task<Result<std::string>> Connection::Core::unary(Call call) {
  if (closed_) co_return connection_closed();
  UnaryCall exchange(current(), call);
  ObservedCall observed(options_.observer, call.path, exchange);
  co_await exchange.wait();
  if (call.sent != nullptr) *call.sent = exchange.submitted();
  auto response = exchange.take();
  observed.set_result(response);
  co_return response;
}

Task<Result<std::unique_ptr<MessageStream>>> Connection::Core::open(Call call,
                                                                    HalfClose half_close) {
  if (closed_) co_return connection_closed();
  bool* const sent = call.sent;
  auto stream = std::make_unique<StreamCall>(current(), std::move(call), half_close);
  auto opened = co_await stream->opened();
  if (sent != nullptr) *sent = stream->submitted();
  if (!opened) co_return std::move(opened).error();
  co_return std::unique_ptr<MessageStream>(std::move(stream));
}

Connection::Connection(Executor executor, net::Resolver& resolver, ConnectionOptions options,
                       Logger logger)
    : core_(std::make_unique<Core>(executor, resolver, std::move(options), std::move(logger))) {}

Connection::~Connection() = default;

void Connection::start(std::function<void(const ConnectionEvent&)> on_event) {
  core_->start(std::move(on_event));
}
void Connection::dial(DialCallback on_end) {
  core_->dial(std::move(on_end));
}
Task<> Connection::close() {
  return core_->close();
}
void Connection::reconnect() {
  core_->reconnect();
}
Task<Result<std::string>> Connection::unary(Call call) {
  return core_->unary(std::move(call));
}
Task<Result<std::unique_ptr<MessageStream>>> Connection::open(Call call, HalfClose half_close) {
  return core_->open(std::move(call), half_close);
}
bool Connection::up() const {
  return core_->up();
}
const std::vector<net::Certificate>& Connection::peer_certificates() const {
  return core_->certificates();
}
std::optional<os::PacketCounts> Connection::packet_counts() const {
  return core_->packet_counts();
}
const ConnectionOptions& Connection::options() const {
  return core_->options();
}

}  // namespace etcdmon::rpc
