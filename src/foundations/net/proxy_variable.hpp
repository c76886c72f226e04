// net/proxy_variable.hpp: whether the HTTP requests of this process may go through a proxy.
#pragma once

#include <string_view>

#include "os/process.hpp"

namespace etcdmon::net {

/// The name of a variable that gives libcurl a proxy; empty: none is set. libcurl ignores
/// HTTP_PROXY in capitals.
inline std::string_view proxy_variable() {
  for (const char* name : {"https_proxy", "HTTPS_PROXY", "http_proxy", "all_proxy", "ALL_PROXY"}) {
    if (!os::variable(name).empty()) return name;
  }
  return {};
}

}  // namespace etcdmon::net
