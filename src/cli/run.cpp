// The default command: the monitor itself.
#include <cstdio>

#include <fmt/format.h>

#include "app/daemon/process.hpp"
#include "app/settings_check.hpp"
#include "base/version.hpp"
#include "cli/command.hpp"
#include "cli/output.hpp"
#include "cli/start_up.hpp"
#include "net/endpoint.hpp"

namespace etcdmon::cli {

namespace {

const Usage& usage() {
  static const Usage kUsage{
      .line = "etcd-monitor run [flags] | etcd-monitor [flags]",
      .about =
          "Watches etcd clusters from outside: finds all members from any endpoint, reports "
          "problems with their cause\nwithin seconds, and serves the results over HTTP.",
      .examples =
          "  etcd-monitor --endpoints=localhost:2379\n"
          "  etcd-monitor --endpoints=https://10.0.0.1:2379 --cacert=ca.pem --cert=client.pem "
          "--key=client-key.pem\n"
          "  etcd-monitor --config=/etc/etcd-monitor/config.yaml\n"
          "  curl -s localhost:8080/api/v1/cluster/status\n"};
  return kUsage;
}

// Which clients can use the API.
std::string exposed(const api::ApiSettings& api) {
  if (api.auth.enabled) return "clients need a login or token; roles decide what they may do";
  if (net::is_loopback(api.host)) return "it answers this machine only";
  const std::string open_access =
      "without api.auth, every client that reaches this port can read everything; changes are "
      "accepted ";
  const bool everywhere = api.host.empty() || api.host == "0.0.0.0" || api.host == "::";
  return open_access + (everywhere ? "from this machine only"
                                   : "from no client, since it does not listen on 127.0.0.1");
}

void print_addresses(const app::Daemon& daemon) {
  std::string text;
  for (const auto& cluster : daemon.settings().clusters) {
    std::string endpoints;
    for (const auto& endpoint : cluster.endpoints)
      endpoints += (endpoints.empty() ? "" : ", ") + endpoint;
    if (!cluster.discovery_srv.empty())
      endpoints +=
          fmt::format("{}SRV records of {}", endpoints.empty() ? "" : ", ", cluster.discovery_srv);
    text += fmt::format("watching {} ({})\n", cluster.name, endpoints);
  }
  const auto url = daemon.api_url();
  text += fmt::format("API on {}://{}  (dashboard: {}/)\n{}\n", url.substr(0, url.find(':')),
                      daemon.api_address(), url, exposed(daemon.settings().api));
  print_notice(text);
}

}  // namespace

int run_daemon(const std::vector<std::string>& arguments) {
  if (config::parse_flags(app::settings_flags(), arguments).is_on("run-benchmark"))
    return run_bench(arguments);
  const auto check = [](const config::ParsedFlags&) { return app::environment_issues(); };
  auto [start, exit] = start_up(arguments, usage(), {}, false, check);
  if (!start) return exit;
  print_notices_as_log(start->loaded.settings.logging.format);
  for (auto& error : service_errors(start->loaded.settings))
    start->loaded.warnings.push_back(std::move(error));
  const auto logger = make_logger(start->loaded.settings.logging);
  logger.info("etcd-monitor starts", {{"version", version()}});
  Loop loop(1);
  app::ProcessOptions options{.request = std::move(start->request),
                              .loaded = std::move(start->loaded),
                              .on_started = print_addresses,
                              .on_stopped = {}};
  return run_process(loop, std::move(options), logger);
}

}  // namespace etcdmon::cli
