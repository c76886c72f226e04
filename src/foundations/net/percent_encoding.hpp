// net/percent_encoding.hpp: puts any text into a URL or a form.
#pragma once

#include <string>
#include <string_view>

namespace etcdmon::net {

/// Encodes all bytes except the unreserved characters of RFC 3986 and those in `kept`.
std::string percent_encoded(std::string_view text, std::string_view kept = {});

}  // namespace etcdmon::net
