#include "api/http/start_server.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "os/process.hpp"

namespace etcdmon::api {

Result<net::HttpServerOptions> server_options(const ApiSettings& api) {
  net::HttpServerOptions options;
  options.host = api.host;
  options.port = api.port;
  options.max_header = api.limits.max_header.value;
  options.max_body = api.limits.max_body.value;
  options.max_bodies = api.limits.max_bodies.value;
  // Clients must not use up the descriptors that health checks need.
  options.max_connections =
      std::min<std::size_t>(api.limits.max_connections, os::descriptor_limit() / 2);
  options.header_timeout = api.limits.header_timeout;
  options.request_timeout = api.limits.request_timeout;
  options.idle_timeout = api.limits.idle_timeout;
  options.write_timeout = api.limits.write_timeout;
  options.access_level = api.access_log;
  // The monitor's pages load nothing from other sites, and other sites cannot embed them.
  options.headers = {{"Content-Security-Policy",
                      "default-src 'self'; img-src 'self' data:; "
                      "object-src 'none'; base-uri 'none'; form-action 'self'; "
                      "frame-ancestors 'none'"},
                     {"X-Frame-Options", "DENY"},
                     {"Referrer-Policy", "same-origin"}};
  const auto& tls = api.tls;
  if (tls.cert_file.empty()) return options;
  if (tls.hsts > std::chrono::hours(0))
    options.headers.push_back({"Strict-Transport-Security",
                               fmt::format("max-age={}", std::chrono::seconds(tls.hsts).count())});
  ETCDMON_TRY(options.tls,
              net::TlsServerContext::make({.cert_file = tls.cert_file,
                                           .key_file = tls.key_file,
                                           .client_ca_file = tls.client_ca_file,
                                           .client_cert_required = tls.client_cert_required}));
  return options;
}

Result<std::unique_ptr<net::HttpServer>> start_server(Executor executor,
                                                      const net::HttpServerOptions& options,
                                                      net::HttpServer::Handler handler,
                                                      const Logger& logger) {
  auto server = net::HttpServer::listen(executor, options, std::move(handler), logger);
  if (!server) {
    auto error = std::move(server).error();
    if (error.code == ErrorCode::kAlreadyExists)
      error.message += "; choose another port with --api-port";
    return error;
  }
  (*server)->start();
  return server;
}

}  // namespace etcdmon::api
