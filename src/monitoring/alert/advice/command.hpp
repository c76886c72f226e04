// alert/advice/command.hpp: parts of the shell commands that an operator pastes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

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

/// "s1, s2 and s3".
std::string join_with_and(const std::vector<std::string>& names);

/// " --cacert … --cert … --key …", with the files of the monitor.
std::string curl_flags(const EtcdAccess& access);
/// "curl -sS --cacert … URL".
std::string curl(const EtcdAccess& access, std::string_view url);

}  // namespace etcdmon::alert
