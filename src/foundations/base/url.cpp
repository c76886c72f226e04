#include "base/url.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace etcdmon {

UrlParts split_url(std::string_view url) {
  constexpr std::string_view kAfterScheme = "://";
  constexpr auto kNone = std::string_view::npos;
  UrlParts parts;
  if (const auto end = url.find(kAfterScheme); end < url.find_first_of("/?#")) {
    parts.scheme = url.substr(0, end);
    url.remove_prefix(end + kAfterScheme.size());
  }
  parts.target = url.substr(std::min(url.find_first_of("/?#"), url.size()));
  parts.path = parts.target.substr(0, parts.target.find_first_of("?#"));
  url.remove_suffix(parts.target.size());
  if (const auto login = url.rfind('@'); login != kNone) url.remove_prefix(login + 1);
  parts.address = url;
  if (const auto colon = url.rfind(':'); colon != kNone && url.find(']', colon) == kNone) {
    parts.port = url.substr(colon + 1);
    url = url.substr(0, colon);
  }
  parts.host = url.starts_with('[') && url.ends_with(']') ? url.substr(1, url.size() - 2) : url;
  return parts;
}

std::string with_scheme(std::string_view url, std::string_view scheme) {
  return split_url(url).scheme.empty() ? fmt::format("{}://{}", scheme, url) : std::string(url);
}

}  // namespace etcdmon
