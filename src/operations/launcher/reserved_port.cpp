#include "launcher/reserved_port.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <fmt/format.h>

#include "async/task.hpp"
#include "os/socket.hpp"

namespace etcdmon::launcher {

Result<ReservedPort> ReservedPort::take(const std::string& address) {
  boost::system::error_code invalid;
  const auto ip = asio::ip::make_address(address, invalid);
  if (invalid) {
    return Error{ErrorCode::kInvalidArgument, fmt::format("{} is not an IP address", address)};
  }
  const asio::ip::tcp::endpoint endpoint(ip, 0);
  Loop loop(1);
  asio::ip::tcp::socket socket(loop);
  boost::system::error_code error;
  socket.open(endpoint.protocol(), error);
  if (!error) socket.set_option(asio::socket_base::reuse_address(true), error);
  if (!error) socket.bind(endpoint, error);
  if (error) {
    return Error{ErrorCode::kResourceExhausted,
                 fmt::format("cannot reserve a port on {}: {}", address, error.message()),
                 Cause::kLocal};
  }
  const auto port = socket.local_endpoint().port();
  return ReservedPort(static_cast<os::SocketHandle>(socket.release()), port);
}

void ReservedPort::hand_over() {
  if (socket_ >= 0 && !os::children_can_share_ports()) os::close_socket(std::exchange(socket_, -1));
}

ReservedPort::~ReservedPort() {
  if (socket_ >= 0) os::close_socket(socket_);
}

}  // namespace etcdmon::launcher
