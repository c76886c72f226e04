#include "api/http/request_origin.hpp"

#include <string>

#include <boost/asio/ip/address.hpp>

#include "base/ascii_case.hpp"

namespace etcdmon::api {

namespace {

std::string_view host_of(std::string_view origin) {
  const auto scheme = origin.find("://");
  return scheme == std::string_view::npos ? origin : origin.substr(scheme + 3);
}

// "::1" for "[::1]:8080/ui/".
std::string_view without_port(std::string_view host) {
  host = host.substr(0, host.find('/'));
  if (host.starts_with('[') && (host.ends_with(']') || host.find("]:") != std::string_view::npos))
    return host.substr(1, host.find(']') - 1);
  return host.substr(0, host.find(':'));
}

}  // namespace

bool has_known_host(const net::Request& request, std::string_view external_url) {
  const auto name = without_port(request.header("host").value_or("localhost"));
  boost::system::error_code is_name;
  boost::asio::ip::make_address(std::string(name), is_name);
  return !is_name || name == "localhost" ||
         (!name.empty() && equal_ignoring_case(name, without_port(host_of(external_url))));
}

bool is_cross_site(const net::Request& request) {
  // Pages cannot set this header, and it does not depend on `Host`, which a proxy may rewrite.
  if (const auto site = request.header("sec-fetch-site"))
    return *site != "same-origin" && *site != "none";
  const auto origin = request.header("origin");
  if (!origin) return false;
  // A page that is not encrypted can be changed on its way.
  const bool is_encrypted = request.tls || request.header("x-forwarded-proto") == "https";
  return (is_encrypted && !origin->starts_with("https://")) ||
         host_of(*origin) != request.header("host").value_or("");
}

net::Response refuse_cross_site(const net::Request& request) {
  return net::problem(
      403, "Cross-site request",
      "pages from other sites are not allowed to send this request: its Origin is not this server",
      request.path);
}

}  // namespace etcdmon::api
