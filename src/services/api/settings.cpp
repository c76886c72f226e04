#include "api/settings.hpp"

#include <fmt/format.h>

#include "config/log_names.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::api {

using config::field;
using config::Schema;
using config::ValidationError;
using namespace std::chrono_literals;
using namespace literals;

namespace {

// Origin as a browser sends it: scheme and host, no path.
config::ValueError origin_fault(const std::string& origin) {
  const auto host = origin.find("://");
  const bool valid =
      origin == "*" ||
      ((origin.starts_with("http://") || origin.starts_with("https://")) &&
       origin.size() > host + 3 && origin.find_first_of("/ ?#", host + 3) == std::string::npos);
  if (valid) return std::nullopt;
  return fmt::format("\"{}\" is not an origin; use https://example.org, or *", origin);
}

}  // namespace

const Schema& ApiLimits::schema() {
  using T = ApiLimits;
  static const auto kSchema = Schema::of<T>(
      "API server",
      {field("max_connections", &T::max_connections,
             "Maximum number of open connections, capped at half of the process's file descriptor "
             "limit. When it is reached, a new connection replaces a slow one, "
             "or is refused.")
           .min(1)
           .max(100'000),
       field("max_streams", &T::max_streams,
             "Maximum number of event stream clients; they also count as connections.")
           .max(100'000),
       field("max_header", &T::max_header,
             "Maximum size of the request line and headers. A token with 200 groups takes 12 KiB.")
           .min(1_KiB)
           .max(1_MiB),
       field("max_body", &T::max_body, "Maximum size of a request body.").min(1_KiB).max(64_MiB),
       field("max_bodies", &T::max_bodies, "Maximum total size of the request bodies in memory.")
           .min(1_KiB)
           .max(4_GiB),
       field("header_timeout", &T::header_timeout, "Timeout for receiving the request headers.")
           .min(100ms)
           .max(10min),
       field("request_timeout", &T::request_timeout,
             "Timeout from the first byte of a request to its response.")
           .min(100ms)
           .max(10min),
       field("idle_timeout", &T::idle_timeout, "Time after which an idle connection is closed.")
           .min(1s)
           .max(1h),
       field("write_timeout", &T::write_timeout,
             "Timeout for a client to receive 64 KiB of a response.")
           .min(100ms)
           .max(10min)});
  return kSchema;
}

const Schema& ApiTlsSettings::schema() {
  using T = ApiTlsSettings;
  static const auto kSchema = Schema::of<T>(
      "API server",
      {field("cert_file", &T::cert_file,
             "Certificate of the API (PEM) with its chain. Empty: plain HTTP. Reloaded when the "
             "file changes.")
           .flag_named("api-cert"),
       field("key_file", &T::key_file, "Private key of the certificate (PEM).")
           .flag_named("api-key"),
       field("client_ca_file", &T::client_ca_file,
             "Certificate authorities that sign client certificates (PEM). Empty: clients are not "
             "asked for a certificate."),
       field("client_cert_required", &T::client_cert_required,
             "Refuse clients without a valid certificate."),
       field("hsts", &T::hsts,
             "How long browsers use only HTTPS for this host name, on every port "
             "(Strict-Transport-Security); 0 omits the header.")
           .max(std::chrono::hours(10 * 365 * 24))});
  return kSchema;
}

std::vector<ValidationError> ApiTlsSettings::check() const {
  std::vector<ValidationError> complaints;
  if (cert_file.empty() != key_file.empty())
    complaints.push_back({cert_file.empty() ? "key_file" : "cert_file",
                          "`cert_file` and `key_file` must be set together"});
  if (cert_file.empty() && !client_ca_file.empty())
    complaints.push_back({"client_ca_file", "requires `cert_file`"});
  if (client_ca_file.empty() && client_cert_required)
    complaints.push_back({"client_cert_required", "requires `client_ca_file`"});
  return complaints;
}

const Schema& ApiSettings::schema() {
  using T = ApiSettings;
  static const auto kSchema = Schema::of<T>(
      "API server",
      {field("host", &T::host, "Address to listen on. Empty: every address, IPv6 and IPv4.")
           .flag_named("api-host"),
       field("port", &T::port, "Port to listen on; 0 picks a free port.").flag_named("api-port"),
       field("access_log", &T::access_log, "Log level of the line written for each request."),
       field("cors_origins", &T::cors_origins,
             "Origins whose web pages may read the API (CORS), such as https://example.org; * "
             "allows every origin.")
           .rule(origin_fault),
       field("keys", &T::keys,
             "Enable /api/v1/kv, which reads the clusters' keys for clients with the permission "
             "\"keys\". Kubernetes secrets stay hidden.")
           .applies_live(),
       field("anonymous_role", &T::anonymous_role,
             "Role of every client that has no credential, such as viewer. Empty: such clients get "
             "only the state and figures of the clusters. Ignored with `auth.enabled`.")
           .flag_named("api-anonymous-role"),
       field("limits", &T::limits, "Resource limits of the API server."),
       field("tls", &T::tls, "TLS of the API server."),
       field("auth", &T::auth, "Authentication and authorization.")});
  return kSchema;
}

std::vector<ValidationError> ApiSettings::check() const {
  if (const auto roles = auth::roles_of(auth);
      roles && !anonymous_role.empty() && !roles->knows(anonymous_role)) {
    return {{"anonymous_role",
             fmt::format("unknown role \"{}\"; use viewer, operator, admin, or a role of "
                         "`api.auth.roles`",
                         anonymous_role)}};
  }
  const bool encrypted = !tls.cert_file.empty() || auth.allow_plain_http;
  if (!auth.enabled || encrypted || net::is_loopback(host)) return {};
  return {{"auth.enabled",
           fmt::format("passwords and tokens would cross the network in clear text, since the API "
                       "listens on {} without TLS: set `api.tls.cert_file` and `key_file`, or "
                       "`api.host` to 127.0.0.1, or `api.auth.allow_plain_http` if a proxy in "
                       "front terminates TLS",
                       host.empty() ? "every address" : host)}};
}

}  // namespace etcdmon::api
