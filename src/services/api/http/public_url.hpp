// api/http/public_url.hpp: the address of this monitor in links.
#pragma once

#include <string>
#include <string_view>

#include "net/http_server_message.hpp"

namespace etcdmon::api {

struct PublicUrl {
  std::string external_url{};  ///< "https://monitor.example.com"; empty: as in `Host`
  bool tls = false;            ///< this server uses HTTPS, without a proxy

  /// Without a slash at the end.
  std::string for_client(const net::Request& request) const;
};

/// A link from the requested page to `path`: "../ui/" from /auth/login to /ui/. Unlike `path`, it
/// is also correct behind a reverse proxy that serves the monitor below a path of its own.
std::string relative_link(const net::Request& request, std::string_view path);

}  // namespace etcdmon::api
