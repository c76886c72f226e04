#include "api/http/cors_and_compression.hpp"

#include <algorithm>
#include <utility>

#include "api/http/http_router.hpp"

namespace etcdmon::api {

namespace {

// A browser sends it before a request that an HTML form could not send.
bool is_preflight(const net::Request& request) {
  return request.method == "OPTIONS" && request.header("access-control-request-method");
}

net::Response preflight_response() {
  net::Response response;
  response.status = 204;
  response.headers = {
      {"Access-Control-Allow-Methods", "GET, HEAD"},
      {"Access-Control-Allow-Headers", "Authorization, If-None-Match, Last-Event-ID, X-Request-Id"},
      {"Access-Control-Max-Age", "600"}};
  return response;
}

}  // namespace

Task<net::Response> CorsAndCompression::handle(const net::Request& request) {
  const bool gzip = takes_gzip(request);
  // Saves a coroutine for requests that need neither.
  return gzip || !origins_.empty() ? process(request, gzip) : next_(request);
}

bool CorsAndCompression::may_read(std::string_view origin) const {
  return std::ranges::any_of(origins_,
                             [&](const auto& each) { return each == "*" || each == origin; });
}

Task<net::Response> CorsAndCompression::process(const net::Request& request, bool gzip) {
  const auto origin = request.header("origin").value_or("");
  const bool readable = !origin.empty() && may_read(origin);
  net::Response response;
  if (readable && is_preflight(request)) {
    response = preflight_response();
  } else {
    response = co_await next_(request);
    if (gzip) response = co_await gzip_.compress(std::move(response));
  }
  if (!origins_.empty()) response.headers.push_back({"Vary", "Origin"});
  if (readable) {
    response.headers.push_back({"Access-Control-Allow-Origin", std::string(origin)});
    response.headers.push_back(
        {"Access-Control-Expose-Headers", "ETag, Location, Retry-After, X-Request-Id"});
  }
  co_return response;
}

}  // namespace etcdmon::api
