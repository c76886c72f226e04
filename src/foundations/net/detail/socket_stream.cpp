#include "net/detail/socket_stream.hpp"

#include <boost/asio/cancellation_state.hpp>
#include <boost/asio/this_coro.hpp>
#include <fmt/format.h>

#include "base/assert.hpp"
#include "net/detail/socket_error.hpp"
#include "os/socket.hpp"

namespace etcdmon::net::detail {

namespace {

// Closes the connection if sent data is not acknowledged for this long, because a dead host sends
// nothing.
constexpr std::chrono::milliseconds kUserTimeout{20'000};

}  // namespace

std::string to_string(const asio::ip::tcp::endpoint& endpoint) {
  const auto address = endpoint.address().to_string();
  if (endpoint.address().is_v6()) return fmt::format("[{}]:{}", address, endpoint.port());
  return fmt::format("{}:{}", address, endpoint.port());
}

void prepare(Socket& socket) {
  boost::system::error_code ignored;
  socket.non_blocking(true, ignored);
  socket.set_option(asio::ip::tcp::no_delay(true), ignored);
  os::set_acknowledgement_timeout(static_cast<int>(socket.native_handle()), kUserTimeout);
}

Task<> SocketStream::wait(Socket::wait_type type) {
  if (!is_open()) co_return;
  const auto [error] = co_await socket_.async_wait(type, as_result);
  if (!error) co_return;
  // close() also ends the wait; the coroutine's own state distinguishes that from a cancellation.
  const asio::cancellation_state state = co_await asio::this_coro::cancellation_state;
  if (state.cancelled() != asio::cancellation_type::none) {
    throw boost::system::system_error(asio::error::operation_aborted);
  }
}

void SocketStream::close() {
  boost::system::error_code ignored;
  socket_.close(ignored);
  descriptor_ = -1;
}

IoResult TcpStream::try_read(std::span<std::byte> into) {
  ETCDMON_ASSERT(!into.empty());
  if (!is_open()) return {IoResult::Status::kEnd, 0, {}};
  const auto got = os::receive(native_handle(), into.data(), into.size());
  if (got.bytes > 0) return {IoResult::Status::kOk, got.bytes, {}, got.bytes < into.size()};
  if (got.would_block) return {IoResult::Status::kWouldBlock, 0, {}};
  if (got.error == 0) return {IoResult::Status::kEnd, 0, {}};
  return {IoResult::Status::kError, 0, socket_error("read from " + peer_address(), got.error)};
}

IoResult TcpStream::try_write(std::span<const std::byte> from) {
  ETCDMON_ASSERT(!from.empty());
  if (!is_open()) {
    return {IoResult::Status::kError, 0,
            socket_error("write to " + peer_address(), asio::error::broken_pipe)};
  }
  const auto sent = os::send(native_handle(), from.data(), from.size());
  if (sent.would_block) return {IoResult::Status::kWouldBlock, 0, {}};
  if (sent.error == 0) return {IoResult::Status::kOk, sent.bytes, {}};
  return {IoResult::Status::kError, 0, socket_error("write to " + peer_address(), sent.error)};
}

const std::vector<Certificate>& TcpStream::peer_certificates() const {
  static const std::vector<Certificate> kNone;
  return kNone;
}

}  // namespace etcdmon::net::detail
