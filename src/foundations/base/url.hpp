// base/url.hpp: the parts of a URL or of an address without a scheme.
#pragma once

#include <string>
#include <string_view>

namespace etcdmon {

/// Views into the text. A part that it lacks is empty.
struct UrlParts {
  std::string_view scheme;   ///< without "://"
  std::string_view address;  ///< host and port as they are written, without a login
  std::string_view host;     ///< without the brackets of IPv6
  std::string_view port;
  std::string_view path;    ///< from its first slash
  std::string_view target;  ///< the path, query and fragment
};

/// Accepts any text, since addresses from etcd's settings and logs must be reported even if they
/// are invalid. net::parse_endpoint() validates one.
UrlParts split_url(std::string_view url);

/// Adds `scheme` to an address that has none.
std::string with_scheme(std::string_view url, std::string_view scheme = "http");

}  // namespace etcdmon
