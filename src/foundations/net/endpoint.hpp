// net/endpoint.hpp: the address of a server.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace etcdmon::net {

/// A parsed "host:port", "http://host:port" or "https://host:port"; IPv6 hosts in brackets.
struct Endpoint {
  bool tls = false;
  std::string host;  ///< name or address, IPv6 without brackets
  std::uint16_t port = 0;
  bool scheme_given = false;  ///< false: "host:port"; the caller decides about TLS

  /// "https://[::1]:2379"
  std::string url() const;
  /// "[::1]:2379", also used as HTTP/2's :authority.
  std::string authority() const;
  bool operator==(const Endpoint&) const = default;
};

/// Accepts all notations of etcdctl: white space and quotes around the endpoint are ignored,
/// ":2379" is a port of this machine, and any host may be in brackets. Errors: kInvalidArgument,
/// with the expected format. Paths other than "/" are refused.
Result<Endpoint> parse_endpoint(std::string_view text, std::uint16_t default_port = 2379);

/// Whether only this machine can reach the address. IPv6 with or without brackets.
bool is_loopback(std::string_view host);

}  // namespace etcdmon::net
