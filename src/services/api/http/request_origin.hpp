// api/http/request_origin.hpp: whether a request comes from this machine, or from another web site.
#pragma once

#include <optional>
#include <string_view>

#include "api/http/caller.hpp"
#include "net/http_server_message.hpp"

namespace etcdmon::api {

/// The caller has no identity, and the request does not come from this machine to a loopback
/// address. Requests through a proxy count as remote, since the proxy may forward them for any
/// client.
bool is_unauthenticated_remote(const net::Request& request, const Caller& caller);

/// For requests that need more than read access while authentication is off: 403 for remote clients
/// and for pages of other sites, which can send requests from a browser on this machine.
std::optional<net::Response> refuse_unauthenticated_remote(const net::Request& request);

/// A browser sends the request for a page of another site.
bool is_cross_site(const net::Request& request);
net::Response refuse_cross_site(const net::Request& request);

}  // namespace etcdmon::api
