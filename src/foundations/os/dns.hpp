// os/dns.hpp: blocking lookups with the system's resolver. Errors are texts for messages.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <boost/asio/ip/address.hpp>
#include <tl/expected.hpp>

namespace etcdmon::os {

struct SrvRecord {
  std::string host;
  std::uint16_t port = 0;
  std::uint16_t priority = 0;
  std::uint16_t weight = 0;
};

/// In the system's order of preference, never empty.
tl::expected<std::vector<boost::asio::ip::address>, std::string> look_up_addresses(
    const std::string& host);

using SrvAnswer = tl::expected<std::vector<SrvRecord>, std::string>;
/// Empty: the name has no such record.
SrvAnswer look_up_srv(const std::string& name);

}  // namespace etcdmon::os
