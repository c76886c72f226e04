// net/detail/address_race.hpp: connects to whichever address of a name answers first.
#pragma once

#include <string>
#include <vector>

#include <boost/asio/ip/tcp.hpp>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "net/detail/socket_stream.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::net::detail {

struct Connected {
  Socket socket;
  asio::ip::tcp::endpoint address;
  std::string doing;  ///< for later errors: "connect etcd-1.example:2379 (10.0.0.5:2379)"
};

/// Tries the addresses in their order. The next attempt begins when the last one has failed or has
/// had a head start, and the earlier ones continue (RFC 8305). So an address that is silent, as ::1
/// is for two seconds on Windows, delays the others only briefly.
///
/// Errors: the most informative one of all addresses. Cancel: closes all sockets.
Task<Result<Connected>> race_addresses(const Endpoint& endpoint,
                                       std::vector<asio::ip::tcp::endpoint> addresses,
                                       Deadline deadline);

}  // namespace etcdmon::net::detail
