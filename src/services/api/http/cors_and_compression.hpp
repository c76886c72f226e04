// api/http/cors_and_compression.hpp: CORS headers and compression of responses.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "api/http/gzip.hpp"
#include "async/task.hpp"
#include "net/http_server_message.hpp"

namespace etcdmon::api {

/// Compresses responses if the client accepts it. Allows pages of the given origins to read the API
/// (CORS), but not to change anything, and without cookies.
///
/// Threads:  the loop only.
/// Lifetime: outlives the server that it answers for.
class CorsAndCompression {
 public:
  using Next = std::function<Task<net::Response>(const net::Request&)>;

  /// `origins`: "https://example.org"; "*" for every site.
  CorsAndCompression(std::vector<std::string> origins, Next next)
      : origins_(std::move(origins)), next_(std::move(next)) {}

  /// For net::HttpServer::Handler.
  Task<net::Response> handle(const net::Request& request);

 private:
  Task<net::Response> process(const net::Request& request, bool gzip);
  bool may_read(std::string_view origin) const;

  std::vector<std::string> origins_;
  Next next_;
  Gzip gzip_;
};

}  // namespace etcdmon::api
