#include "api/http/public_url.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace etcdmon::api {

std::string PublicUrl::for_client(const net::Request& request) const {
  auto url = external_url;
  while (url.ends_with('/')) url.pop_back();
  if (!url.empty()) return url;
  return fmt::format("{}://{}", tls ? "https" : "http",
                     request.header("host").value_or("localhost"));
}

std::string relative_link(const net::Request& request, std::string_view path) {
  // Browsers count the segments before they are decoded.
  const std::string_view target = request.target.starts_with('/') ? request.target : request.path;
  const auto depth = std::ranges::count(target.substr(0, target.find('?')), '/') - 1;
  std::string link = depth > 0 ? ".." : ".";
  for (auto level = depth; level > 1; --level) link += "/..";
  return link.append(path);
}

}  // namespace etcdmon::api
