#include "api/http/request_origin.hpp"

#include <algorithm>
#include <array>

namespace etcdmon::api {

namespace {

// A proxy that identifies its clients sends at least one of these.
constexpr std::array<std::string_view, 4> kProxyHeaders{"x-forwarded-for", "forwarded", "x-real-ip",
                                                        "via"};

std::string_view host_of(std::string_view origin) {
  const auto scheme = origin.find("://");
  return scheme == std::string_view::npos ? origin : origin.substr(scheme + 3);
}

// With DNS rebinding, a page of another site resolves its own host name to this machine. The
// browser then treats the monitor as part of that site, but still sends that name in `Host`.
bool is_loopback_name(std::string_view host) {
  const auto name = host.substr(0, host.find(':', host.starts_with('[') ? host.find(']') : 0));
  return name == "localhost" || name == "[::1]" ||
         (name.starts_with("127.") &&
          name.find_first_not_of("0123456789.") == std::string_view::npos);
}

}  // namespace

bool is_unauthenticated_remote(const net::Request& request, const Caller& caller) {
  const bool proxied = std::ranges::any_of(
      kProxyHeaders, [&](std::string_view name) { return request.header(name).has_value(); });
  const bool local = request.loopback && !proxied &&
                     is_loopback_name(request.header("host").value_or("localhost"));
  return caller.identity() == nullptr && !local;
}

std::optional<net::Response> refuse_unauthenticated_remote(const net::Request& request) {
  if (is_unauthenticated_remote(request, Caller::unrestricted())) {
    return net::problem(403, "Only from this machine",
                        "while authentication is off, this request is accepted only from the "
                        "monitor's own machine, at its loopback address",
                        request.path);
  }
  if (is_cross_site(request)) return refuse_cross_site(request);
  return std::nullopt;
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
