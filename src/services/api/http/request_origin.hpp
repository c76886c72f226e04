// api/http/request_origin.hpp: whether a page of another web site may have sent a request.
#pragma once

#include <string_view>

#include "net/http_server_message.hpp"

namespace etcdmon::api {

/// Whether `Host` is an IP address, localhost, or the host of `external_url`. With DNS rebinding, a
/// page resolves its own name to the monitor. The browser then treats the monitor as part of that
/// site, but still sends that name.
bool has_known_host(const net::Request& request, std::string_view external_url);

/// A browser sends the request for a page of another site.
bool is_cross_site(const net::Request& request);
net::Response refuse_cross_site(const net::Request& request);

}  // namespace etcdmon::api
