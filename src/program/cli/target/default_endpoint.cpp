#include "cli/target/default_endpoint.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/load_settings.hpp"
#include "async/run_on.hpp"
#include "base/cluster_flag.hpp"
#include "base/printable_text.hpp"
#include "base/shell_word.hpp"
#include "cli/target/saved_login.hpp"
#include "config/list.hpp"
#include "net/endpoint.hpp"
#include "net/http_client.hpp"
#include "net/resolver.hpp"
#include "net/stream.hpp"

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

bool is_other_cluster(const std::vector<std::string>& endpoints, const std::string& domain) {
  return !includes_default_endpoint(endpoints) && !(endpoints.empty() && domain.empty());
}

// `prefix`: "ETCDCTL_".
IgnoredCluster ignored_variables(const config::Environment& environment,
                                 const std::string& prefix) {
  const auto endpoints = config::split_list(variable_in(environment, prefix + "ENDPOINTS"));
  const auto domain = variable_in(environment, prefix + "DISCOVERY_SRV");
  if (!is_other_cluster(endpoints, domain)) return {};
  if (endpoints.empty()) return {prefix + "DISCOVERY_SRV", "--discovery-srv=" + shell_word(domain)};
  return {prefix + "ENDPOINTS",
          "--endpoints=" + shell_word(fmt::format("{}", fmt::join(endpoints, ",")))};
}

}  // namespace

std::string warning_about_etcdctl_variables(const config::Environment& environment) {
  return ignored_variables(environment, "ETCDCTL_").warning();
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

std::string IgnoredCluster::warning() const {
  if (flag.empty()) return {};
  return printable_line(
      fmt::format("using the default endpoint {}, because this command does not read {}. To use "
                  "the cluster specified there, pass {}{}",
                  app::kDefaultEndpoint, source, flag, name.empty() ? "" : ctl_cluster_flag(name)));
}

IgnoredCluster cluster_of_configuration(const config::Environment& environment,
                                        const config::ReadFile& read_file) {
  auto of_variables = ignored_variables(environment, std::string(config::kEnvironmentPrefix));
  auto file = variable_in(environment, "ETCD_MONITOR_CONFIG");
  if (file.empty()) file = app::kDefaultConfigFile;
  if (!of_variables.flag.empty() || !read_file(file)) return of_variables;
  // Errors in the file do not matter here: it may be that of another program.
  const auto loaded =
      app::load_settings({.arguments = {}, .environment = environment, .read_file = read_file});
  for (const auto& cluster : loaded.settings.clusters) {
    if (is_other_cluster(cluster.endpoints, cluster.discovery_srv))
      return {file, "--config=" + shell_word(file), cluster.name};
  }
  return {};
}

bool default_endpoint_refuses_connections() {
  Loop loop(1);
  net::Resolver resolver(loop.get_executor());
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(1);
  const auto stream = run_on(
      loop,
      net::Stream::connect(resolver, {*net::parse_endpoint(app::kDefaultEndpoint)}, deadline));
  return !stream && stream.error().cause == Cause::kRefused;
}

}  // namespace etcdmon::cli
