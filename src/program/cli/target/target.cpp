#include "cli/target/target.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/printable_text.hpp"
#include "base/url.hpp"
#include "config/secret_text.hpp"
#include "net/endpoint.hpp"
#include "net/tls_server.hpp"

namespace etcdmon::cli {

namespace {

std::string variable_value(const config::Environment& environment, std::string_view variable) {
  const auto found = environment.find(std::string(variable));
  return found != environment.end() ? found->second : std::string();
}

// Whether a file, a variable or a flag describes a monitor on this machine.
bool has_local_configuration(const app::Loaded& loaded, const config::Environment& environment) {
  const auto is_given = [&](const char* flag, std::string_view variable) {
    const auto* const value = loaded.flags.last(flag);
    return !(value != nullptr ? *value : variable_value(environment, variable)).empty();
  };
  return is_given("config", "ETCD_MONITOR_CONFIG") ||
         is_given("api-host", "ETCD_MONITOR_API_HOST") ||
         is_given("api-port", "ETCD_MONITOR_API_PORT") ||
         is_given("api-cert", "ETCD_MONITOR_API_CERT") || !loaded.has_default_endpoint ||
         std::ranges::find(loaded.files, app::kDefaultConfigFile) != loaded.files.end();
}

// The address from the settings, as seen from the same machine.
Result<MonitorAddress> local_monitor_address(const api::ApiSettings& settings,
                                             const config::Environment& environment,
                                             const config::ReadFile& read_file) {
  api::LocalToken local{.url = api::configured_url(settings),
                        .certificate_file = settings.tls.cert_file};
  if (settings.host == api::ApiSettings{}.host && settings.tls.cert_file.empty())
    local = api::read_local_token(api::token_places(settings.port, environment), read_file)
                .value_or(local);
  if (local.certificate_file.empty()) return MonitorAddress{.url = local.url};
  // The monitor's own certificate is the only authority, so the name must be one that it contains.
  ETCDMON_TRY(const auto certificate, net::read_certificate(local.certificate_file));
  auto name = certificate.names.empty() ? std::string() : certificate.names.front();
  if (name.starts_with('*')) name.replace(0, 1, "monitor");
  return MonitorAddress{.url = local.url,
                        .tls = {.ca_file = local.certificate_file, .server_name = std::move(name)}};
}

}  // namespace

Result<MonitorTarget> resolve_target(const MonitorChoice& choice, const app::Loaded& loaded,
                                     const config::Environment& environment,
                                     const config::ReadFile& read_file) {
  const auto server = choice.server.value_or(variable_value(environment, kServerVariable));
  const auto login = read_saved_login(environment, read_file);
  const bool may_use_login = server.empty() && !has_local_configuration(loaded, environment);
  if (may_use_login && !login) return login.error();
  const auto saved = login.value_or(std::optional<MonitorAddress>());
  MonitorTarget target{.address = {}, .is_named = true};
  if (!server.empty()) {
    target.address.url = normalised_url(server);
  } else if (may_use_login && saved) {
    target.address.url = saved->url;
  } else {
    ETCDMON_TRY(target.address, local_monitor_address(loaded.settings.api, environment, read_file));
    target.is_named = false;
  }
  if (saved && saved->url == target.address.url) target.address = *saved;
  target.address = with_given_credentials(std::move(target.address), choice, environment);
  if (const auto endpoint = net::parse_endpoint(target.address.url))
    target.address.token_places = api::token_places(endpoint->port, environment);
  return target;
}

MonitorAddress with_given_credentials(MonitorAddress monitor, const MonitorChoice& choice,
                                      const config::Environment& environment) {
  const auto replace = [](std::string& value, const std::string& given) {
    if (!given.empty()) value = given;
  };
  auto token = monitor.token.reveal();
  replace(token, choice.token.value_or(variable_value(environment, kTokenVariable)));
  monitor.token = config::decode_secret(token);
  auto& tls = monitor.tls;
  replace(tls.ca_file, choice.ca_file.value_or(variable_value(environment, kAuthorityVariable)));
  replace(tls.cert_file, choice.cert_file);
  replace(tls.key_file, choice.key_file);
  tls.insecure_skip_verify = choice.insecure_skip_verify.value_or(tls.insecure_skip_verify);
  return monitor;
}

std::string normalised_url(std::string url) {
  url = with_scheme(url);
  while (url.ends_with('/')) url.pop_back();
  return url;
}

Result<std::size_t> select_cluster(const std::vector<std::string>& names, const std::string* wanted,
                                   std::string_view flag) {
  if (wanted == nullptr && names.size() == 1) return std::size_t{0};
  const auto found = wanted == nullptr ? names.end() : std::ranges::find(names, *wanted);
  if (found != names.end()) return static_cast<std::size_t>(found - names.begin());
  const auto fault = wanted == nullptr ? fmt::format("choose a cluster with {}", flag)
                                       : fmt::format("unknown cluster \"{}\"", *wanted);
  const auto known = names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", "));
  return Error{ErrorCode::kInvalidArgument,
               printable_line(fmt::format("{}; known clusters: {}", fault, known)), Cause::kNone,
               wanted == nullptr ? ErrorReason::kNone : ErrorReason::kUnknownCluster};
}

Result<std::size_t> select_cluster(const app::Settings& settings, const std::string* wanted,
                                   std::string_view flag) {
  std::vector<std::string> names;
  for (const auto& cluster : settings.clusters) names.push_back(cluster.name);
  return select_cluster(names, wanted, flag);
}

}  // namespace etcdmon::cli
