#include "cli/target/default_endpoint.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/load_settings.hpp"
#include "base/printable_text.hpp"
#include "base/shell_word.hpp"
#include "cli/target/saved_login.hpp"
#include "config/list.hpp"
#include "net/endpoint.hpp"
#include "net/http_client.hpp"

namespace etcdmon::cli {

namespace {

bool includes_default_endpoint(const std::vector<std::string>& endpoints) {
  const auto standard = net::parse_endpoint(app::kDefaultEndpoint);
  return std::ranges::any_of(endpoints, [&standard](const std::string& text) {
    const auto endpoint = net::parse_endpoint(text);
    return endpoint && endpoint->port == standard->port &&
           (endpoint->host == standard->host || endpoint->host == "localhost");
  });
}

std::string variable_in(const config::Environment& environment, const std::string& name) {
  const auto found = environment.find(name);
  return found == environment.end() ? std::string() : found->second;
}

// `flag`: how to select the cluster; empty: by its endpoints or domain.
std::string ignored_cluster(std::string_view source, const std::vector<std::string>& endpoints,
                            const std::string& domain, std::string flag = {}) {
  if (includes_default_endpoint(endpoints) || (endpoints.empty() && domain.empty())) return {};
  if (flag.empty())
    flag = endpoints.empty() ? "--discovery-srv=" + domain
                             : fmt::format("--endpoints={}", fmt::join(endpoints, ","));
  return printable_line(
      fmt::format("using the default endpoint {}, because this command does not read {}. To use "
                  "the cluster specified there, pass {}",
                  app::kDefaultEndpoint, source, flag));
}

// `prefix`: "ETCDCTL_".
std::string ignored_variables(const config::Environment& environment, const std::string& prefix) {
  const auto endpoints = config::split_list(variable_in(environment, prefix + "ENDPOINTS"));
  return ignored_cluster(prefix + (endpoints.empty() ? "DISCOVERY_SRV" : "ENDPOINTS"), endpoints,
                         variable_in(environment, prefix + "DISCOVERY_SRV"));
}

}  // namespace

std::string warning_about_etcdctl_variables(const config::Environment& environment) {
  return ignored_variables(environment, "ETCDCTL_");
}

std::string warning_about_login(const config::Environment& environment,
                                const config::ReadFile& read_file) {
  const auto login = read_saved_login(environment, read_file);
  if (!login || !*login) return {};
  return printable_line(fmt::format(
      "using the default endpoint {}, because this command connects to etcd and not to the monitor "
      "{}. To use another cluster, pass --endpoints or --config",
      app::kDefaultEndpoint, net::redacted_url(Secret((*login)->url))));
}

std::string warning_about_configuration(const config::Environment& environment,
                                        const config::ReadFile& read_file) {
  auto warning = ignored_variables(environment, std::string(config::kEnvironmentPrefix));
  auto file = variable_in(environment, "ETCD_MONITOR_CONFIG");
  if (file.empty()) file = app::kDefaultConfigFile;
  if (!warning.empty() || !read_file(file)) return warning;
  // Errors in the file do not matter here: it may be that of another program.
  const auto loaded =
      app::load_settings({.arguments = {}, .environment = environment, .read_file = read_file});
  for (const auto& cluster : loaded.settings.clusters) {
    if (!warning.empty()) break;
    warning = ignored_cluster(
        file, cluster.endpoints, cluster.discovery_srv,
        fmt::format("--config={} --cluster-name={}", shell_word(file), shell_word(cluster.name)));
  }
  return warning;
}

}  // namespace etcdmon::cli
