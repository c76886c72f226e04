// api/http/start_server.hpp: starts the HTTP server with the settings of the API.
#pragma once

#include <memory>

#include "api/settings.hpp"
#include "async/task.hpp"
#include "base/log.hpp"
#include "base/result.hpp"
#include "net/http_server.hpp"

namespace etcdmon::api {

/// Errors: kInvalidArgument for invalid certificates.
Result<net::HttpServerOptions> server_options(const ApiSettings& api);

/// Errors: those of HttpServer::listen().
Result<std::unique_ptr<net::HttpServer>> start_server(Executor executor,
                                                      const net::HttpServerOptions& options,
                                                      net::HttpServer::Handler handler,
                                                      const Logger& logger);

}  // namespace etcdmon::api
