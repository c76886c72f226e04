// collect/url_pattern.hpp: URLs with placeholders for a member's host, port, name and id.
#pragma once

#include <string>
#include <string_view>

#include "base/ids.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::collect {

/// Replaces {host} (IPv6 in brackets), {port}, {name} and {id} (hexadecimal). Adds "http://" if the
/// pattern has no scheme, and `default_path` if it has no path.
std::string fill_url_pattern(std::string_view pattern, const net::Endpoint& member,
                             std::string_view name, MemberId id, std::string_view default_path);

}  // namespace etcdmon::collect
