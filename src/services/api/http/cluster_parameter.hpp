// api/http/cluster_parameter.hpp: the cluster that a request names with `?cluster=NAME`.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/http/caller.hpp"
#include "interfaces/view_source.hpp"
#include "net/http_server_message.hpp"

namespace etcdmon::api {

/// Sets `name` to the cluster of the request; the parameter is optional if there is only one
/// cluster. Otherwise returns the response: 400 if the parameter is missing, 404 if the cluster is
/// unknown. Both list the clusters that the caller may see.
std::optional<net::Response> choose_cluster(const net::Request& request,
                                            const interfaces::ViewSource& source,
                                            const Caller& caller, std::string& name);

/// For requests with an optional `?cluster=NAME`: the named cluster, or all that the caller may
/// see. Returns 404 if it is unknown.
std::optional<net::Response> requested_clusters(const net::Request& request,
                                                const interfaces::ViewSource& views,
                                                const Caller& caller,
                                                std::vector<std::string>& clusters);

/// Empty: the request names no cluster, and there are several. Valid as long as both arguments.
std::string_view cluster_of(const net::Request& request, const std::vector<std::string>& names);

}  // namespace etcdmon::api
