#include "net/stream.hpp"

#include "base/assert.hpp"
#include "net/detail/address_race.hpp"
#include "net/detail/socket_error.hpp"
#include "net/detail/socket_stream.hpp"
#include "net/detail/tls_client_stream.hpp"

namespace etcdmon::net {

using detail::Socket;

Task<Result<std::unique_ptr<Stream>>> Stream::connect(Resolver& resolver, ConnectOptions options,
                                                      Deadline deadline) {
  const Endpoint& endpoint = options.endpoint;
  ETCDMON_ASSERT(!endpoint.tls || options.tls != nullptr);
  auto addresses = co_await resolver.resolve(endpoint.host, endpoint.port, deadline);
  if (!addresses) {
    co_return with_context(std::move(addresses).error(), "connect " + endpoint.authority());
  }

  auto connected = co_await detail::race_addresses(endpoint, *std::move(addresses), deadline);
  if (!connected) co_return std::move(connected).error();
  auto& [socket, address, doing] = *connected;
  if (endpoint.tls)
    co_return co_await detail::start_tls(std::move(socket), address, options, doing, deadline);
  co_return std::unique_ptr<Stream>(
      std::make_unique<detail::TcpStream>(std::move(socket), address));
}

std::unique_ptr<Stream> Stream::adopt(Socket socket) {
  detail::prepare(socket);
  boost::system::error_code ignored;
  const auto peer = socket.remote_endpoint(ignored);
  return std::make_unique<detail::TcpStream>(std::move(socket), peer);
}

Task<Result<std::size_t>> Stream::read_some(std::span<std::byte> into) {
  for (;;) {
    auto result = try_read(into);
    switch (result.status) {
      case IoResult::Status::kOk:
        co_return result.bytes;
      case IoResult::Status::kEnd:
        co_return std::size_t{0};
      case IoResult::Status::kError:
        co_return std::move(result.error);
      case IoResult::Status::kWouldBlock:
        break;
    }
    co_await wait_readable();
  }
}

Task<Result<void>> Stream::write_all(std::span<const std::byte> from) {
  while (!from.empty()) {
    auto result = try_write(from);
    switch (result.status) {
      case IoResult::Status::kOk:
        from = from.subspan(result.bytes);
        continue;
      case IoResult::Status::kEnd:
        co_return detail::socket_error("write to " + peer_address(), asio::error::broken_pipe);
      case IoResult::Status::kError:
        co_return std::move(result.error);
      case IoResult::Status::kWouldBlock:
        break;
    }
    co_await wait_writable();
  }
  co_return Result<void>{};
}

}  // namespace etcdmon::net
