// alert/advice/command.hpp: parts of the shell commands that an operator pastes.
#pragma once

#include <string>
#include <string_view>

#include "alert/advice/facts.hpp"
#include "base/shell_word.hpp"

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

/// " --cacert … --cert … --key …", with the files of the monitor.
std::string curl_flags(const EtcdAccess& access);
/// "curl -sS --cacert … URL".
std::string curl(const EtcdAccess& access, std::string_view url);

}  // namespace etcdmon::alert
