#include "alert/cause/address.hpp"

#include <fmt/format.h>

#include "base/url.hpp"

namespace etcdmon::alert {

Address address_of(std::string_view url) {
  const auto parts = split_url(url);
  return {std::string(parts.host), std::string(parts.port)};
}

bool is_local_host(std::string_view host) {
  return host.empty() || host == "localhost" || host.starts_with("127.") || host == "::1" ||
         host == "0.0.0.0" || host == "::";
}

std::string host_in_url(const std::string& host) {
  return host.find(':') == std::string::npos ? host : fmt::format("[{}]", host);
}

}  // namespace etcdmon::alert
