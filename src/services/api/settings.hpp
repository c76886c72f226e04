// api/settings.hpp: configuration of the HTTP API: address, limits, TLS, authentication.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "auth/settings.hpp"
#include "base/log.hpp"
#include "base/units.hpp"
#include "config/schema.hpp"

namespace etcdmon::api {

/// Resource limits of the HTTP server.
struct ApiLimits {
  std::uint32_t max_connections = 1'024;
  std::uint32_t max_streams = 500;  ///< included in max_connections
  Bytes max_header{64U << 10U};     ///< a token with 200 groups has 12 KiB, and cookies come on top
  Bytes max_body{64U << 10U};       ///< parsing 1 MiB of nested JSON would block the event loop
  Bytes max_bodies{64U << 20U};     ///< all request bodies in memory together
  std::chrono::milliseconds header_timeout{5'000};
  std::chrono::milliseconds request_timeout{30'000};
  std::chrono::milliseconds idle_timeout{60'000};
  std::chrono::milliseconds write_timeout{10'000};

  static const config::Schema& schema();
};

/// The server's certificate, and the verification of client certificates.
struct ApiTlsSettings {
  std::string cert_file;
  std::string key_file;
  std::string client_ca_file;
  bool client_cert_required = false;
  std::chrono::hours hsts{24 * 365};

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

struct ApiSettings {
  std::string host = "0.0.0.0";
  std::uint16_t port = 8080;  ///< 0: any free port
  log::Level access_log = log::Level::kDebug;
  std::vector<std::string> cors_origins;
  bool keys = false;           ///< GET /api/v1/kv is enabled
  std::string anonymous_role;  ///< empty: clients without a credential get only the public part
  ApiLimits limits;
  ApiTlsSettings tls;
  auth::AuthSettings auth;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

}  // namespace etcdmon::api
