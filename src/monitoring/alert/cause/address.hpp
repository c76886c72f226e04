// alert/cause/address.hpp: the host and the port of a member.
#pragma once

#include <string>
#include <string_view>

namespace etcdmon::alert {

struct Address {
  std::string host;  ///< without brackets
  std::string port;  ///< empty: none
};
Address address_of(std::string_view url);
/// True if `host` is empty or leads to the machine that asks.
bool is_local_host(std::string_view host);

/// With brackets, if it is an IPv6 address.
std::string host_in_url(const std::string& host);

}  // namespace etcdmon::alert
