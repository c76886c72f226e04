#include "net/http_server.hpp"

#include <algorithm>
#include <system_error>
#include <utility>
#include <vector>

#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <fmt/format.h>

#include "async/task_scope.hpp"
#include "net/detail/http_server_connection.hpp"
#include "net/detail/socket_stream.hpp"
#include "net/detail/tls_server_stream.hpp"
#include "os/dns.hpp"
#include "os/error.hpp"
#include "os/socket.hpp"

namespace etcdmon::net {

namespace {

using asio::ip::tcp;
using Acceptor = asio::basic_socket_acceptor<tcp, Executor>;
using detail::Socket;

// Connections beyond the limit that get a 503; more are closed without a response.
constexpr std::size_t kMaxRejected = 64;
// In one turn of the loop. If many clients connect at once, the last one must not wait for a turn
// for each of them, and requests on open connections must not wait for all of them.
constexpr std::size_t kAlwaysAccepted = 16;
constexpr std::chrono::milliseconds kAcceptTime{2};
constexpr std::chrono::milliseconds kShortestPause{5};
constexpr std::chrono::milliseconds kLongestPause{1'000};

Result<std::vector<tcp::endpoint>> look_up(const std::string& host, std::uint16_t port) {
  auto addresses = os::look_up_addresses(host);
  if (!addresses) {
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("listen on {}: {}", host, addresses.error()), Cause::kLocal};
  }
  // Clients may resolve "localhost" to IPv4 first.
  std::ranges::stable_partition(*addresses, &asio::ip::address::is_v4);
  std::vector<tcp::endpoint> endpoints;
  for (const auto& address : *addresses) endpoints.emplace_back(address, port);
  return endpoints;
}

// In the order of attempts: the first one that can be bound is used.
Result<std::vector<tcp::endpoint>> candidates(const HttpServerOptions& options) {
  std::string host = options.host;
  if (host.empty()) {
    return std::vector{tcp::endpoint(tcp::v6(), options.port),
                       tcp::endpoint(tcp::v4(), options.port)};
  }
  if (host.size() > 2 && host.front() == '[' && host.back() == ']') {
    host = host.substr(1, host.size() - 2);
  }
  boost::system::error_code error;
  const auto address = asio::ip::make_address(host, error);
  if (!error) return std::vector{tcp::endpoint(address, options.port)};
  return look_up(host, options.port);
}

Error listen_error(const tcp::endpoint& endpoint, const boost::system::error_code& error) {
  ErrorCode code = ErrorCode::kUnavailable;
  const auto reason = os::native_error(error.value());
  if (reason == std::errc::address_in_use) code = ErrorCode::kAlreadyExists;
  if (reason == std::errc::permission_denied) code = ErrorCode::kPermissionDenied;
  if (reason == std::errc::address_not_available) code = ErrorCode::kInvalidArgument;
  return Error{code, fmt::format("listen on {}: {}", detail::to_string(endpoint), reason.message()),
               Cause::kLocal};
}

Result<Acceptor> bind(Executor executor, const tcp::endpoint& endpoint) {
  Acceptor acceptor(executor);
  boost::system::error_code error;
  boost::system::error_code ignored;
  acceptor.open(endpoint.protocol(), error);
  if (error) return listen_error(endpoint, error);
  os::prepare_listener(static_cast<int>(acceptor.native_handle()));
  if (endpoint.address().is_v6()) {
    acceptor.set_option(asio::ip::v6_only(!endpoint.address().is_unspecified()), ignored);
  }
  acceptor.bind(endpoint, error);
  if (error) return listen_error(endpoint, error);
  acceptor.listen(tcp::acceptor::max_listen_connections, error);
  if (error) return listen_error(endpoint, error);
  acceptor.non_blocking(true, ignored);
  return acceptor;
}

bool is_loopback(const asio::ip::address& address) {
  if (address.is_v6() && address.to_v6().is_v4_mapped()) {
    return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6()).is_loopback();
  }
  return address.is_loopback();
}

}  // namespace

class HttpServer::Listener {
 public:
  Listener(Executor executor, HttpServerOptions options, Handler handler, Logger logger,
           Acceptor acceptor)
      : acceptor_(std::move(acceptor)), scope_(executor, logger) {
    state_.options = std::move(options);
    state_.handler = std::move(handler);
    state_.logger = std::move(logger);
    for (const auto& [name, value] : state_.options.headers)
      state_.header_lines += fmt::format("{}: {}\r\n", name, value);
    state_.no_connections.set();
    boost::system::error_code ignored;
    local_ = acceptor_.local_endpoint(ignored);
    address_ = detail::to_string(local_);
  }

  void start() {
    scope_.spawn("http accept", accept());
    scope_.spawn("http timeouts", check_timeouts());
  }

  Task<> stop(Deadline deadline) {
    state_.stopping = true;
    boost::system::error_code ignored;
    acceptor_.close(ignored);
    for (auto* connection : state_.connections) connection->close_if_idle();
    co_await state_.no_connections.wait_until(deadline);
    co_await scope_.close();
  }

  std::uint16_t port() const { return local_.port(); }
  const std::string& address() const { return address_; }
  const HttpServerCounts& counts() {
    state_.counts.connections_open = state_.connections.size();
    return state_.counts;
  }

 private:
  Task<> accept();
  Task<> check_timeouts();
  Task<> serve(std::unique_ptr<Stream> stream, bool loopback, detail::Admission admission);
  void admit(Socket socket);
  bool make_room();
  std::unique_ptr<Stream> open(Socket socket, const tcp::endpoint& peer);
  std::chrono::milliseconds pause_after(const boost::system::error_code& error);

  detail::HttpServerState state_;
  Acceptor acceptor_;
  tcp::endpoint local_;
  std::string address_;
  std::uint32_t failures_in_a_row_ = 0;
  std::string tls_error_;   ///< the last logged one
  async::Event connected_;  ///< wakes check_timeouts(), which sleeps without connections
  async::TaskScope scope_;
};

Task<> HttpServer::Listener::accept() {
  while (!state_.stopping) {
    auto [error, socket] = co_await acceptor_.async_accept(as_result);
    if (state_.stopping || error == asio::error::operation_aborted) co_return;
    if (error) {
      co_await async::sleep_for(pause_after(error));
      continue;
    }
    if (failures_in_a_row_ > 0) state_.logger.info("accepting connections again");
    failures_in_a_row_ = 0;
    admit(std::move(socket));
    // Near the limit, each new connection may close another one, which takes a turn.
    const auto room =
        state_.options.max_connections - std::min(state_.accepted, state_.options.max_connections);
    const auto end = std::chrono::steady_clock::now() + kAcceptTime;
    for (std::size_t more = 1; more < room; ++more) {
      if (more >= kAlwaysAccepted && std::chrono::steady_clock::now() >= end) break;
      auto next = acceptor_.accept(error);
      // An error that lasts is reported by the next async_accept().
      if (error) break;
      admit(std::move(next));
    }
  }
}

// Without descriptors or memory, an immediate retry would only use CPU.
std::chrono::milliseconds HttpServer::Listener::pause_after(
    const boost::system::error_code& error) {
  ++state_.counts.accept_failures;
  if (failures_in_a_row_ == 0 && error != asio::error::connection_aborted) {
    state_.logger.warn("cannot accept connections, trying again",
                       {{"address", address_}, {"error", error.message()}});
  }
  const auto doublings = std::min(failures_in_a_row_++, 8U);
  return std::min(kShortestPause * (1U << doublings), kLongestPause);
}

void HttpServer::Listener::admit(Socket socket) {
  boost::system::error_code error;
  const auto peer = socket.remote_endpoint(error);
  if (error) return;  // already closed
  ++state_.counts.connections;
  auto admission = detail::Admission::kAccepted;
  if (state_.accepted >= state_.options.max_connections && !make_room()) {
    ++state_.counts.connections_refused;
    // A TLS handshake only to refuse would cost more than the refused request.
    if (state_.rejected >= kMaxRejected || state_.options.tls) return;
    admission = detail::Admission::kRejected;
  }
  scope_.spawn("http connection",
               serve(open(std::move(socket), peer), is_loopback(peer.address()), admission));
}

// Otherwise a few slow clients could keep out all others. Closed connections end in the loop's next
// turn, so there may temporarily be one too many.
bool HttpServer::Listener::make_room() {
  const auto stalled_since = [](const detail::HttpServerConnection* connection) {
    return connection->stalled_since();
  };
  const auto longest = std::ranges::min_element(state_.connections, {}, stalled_since);
  if (longest == state_.connections.end() ||
      stalled_since(*longest) > std::chrono::steady_clock::now() - state_.options.evictable_after)
    return false;
  (*longest)->evict();
  return true;
}

std::unique_ptr<Stream> HttpServer::Listener::open(Socket socket, const tcp::endpoint& peer) {
  if (!state_.options.tls) return Stream::adopt(std::move(socket));
  auto context = std::static_pointer_cast<detail::OpensslServerContext>(state_.options.tls);
  context->refresh(std::chrono::steady_clock::now());
  if (tls_error_ != context->reload_error()) {
    tls_error_ = context->reload_error();
    if (tls_error_.empty()) {
      state_.logger.info("new certificate is in use");
    } else {
      state_.logger.error("new certificate cannot be used; keeping the old one",
                          {{"why", tls_error_}});
    }
  }
  detail::prepare(socket);
  return std::make_unique<detail::TlsServerStream>(std::move(socket), peer, std::move(context));
}

Task<> HttpServer::Listener::serve(std::unique_ptr<Stream> stream, bool loopback,
                                   detail::Admission admission) {
  detail::HttpServerConnection connection(state_, std::move(stream), loopback, admission);
  connected_.set();
  co_await connection.run();
}

Task<> HttpServer::Listener::check_timeouts() {
  for (;;) {
    if (state_.connections.empty()) {
      connected_.reset();
      co_await connected_.wait();
    }
    co_await async::sleep_for(state_.options.sweep_interval);
    const auto now = std::chrono::steady_clock::now();
    for (auto* connection : state_.connections) connection->check_timeout(now);
  }
}

Result<std::unique_ptr<HttpServer>> HttpServer::listen(Executor executor, HttpServerOptions options,
                                                       Handler handler, Logger logger) {
  ETCDMON_TRY(const auto endpoints, candidates(options));
  Error last;
  for (const auto& endpoint : endpoints) {
    auto acceptor = bind(executor, endpoint);
    if (acceptor) {
      auto listener = std::make_unique<Listener>(executor, std::move(options), std::move(handler),
                                                 std::move(logger), *std::move(acceptor));
      return std::unique_ptr<HttpServer>(new HttpServer(std::move(listener)));
    }
    last = std::move(acceptor).error();
  }
  return last;
}

HttpServer::HttpServer(std::unique_ptr<Listener> listener) : listener_(std::move(listener)) {}
HttpServer::~HttpServer() = default;
void HttpServer::start() {
  listener_->start();
}
Task<> HttpServer::stop(Deadline deadline) {
  return listener_->stop(deadline);
}
std::uint16_t HttpServer::port() const {
  return listener_->port();
}
const std::string& HttpServer::address() const {
  return listener_->address();
}
const HttpServerCounts& HttpServer::counts() const {
  return listener_->counts();
}

}  // namespace etcdmon::net
