// `api`: sends one request to the monitor, with the credential that other commands use.
#include <algorithm>

#include <fmt/format.h>

#include "base/ascii_case.hpp"
#include "cli/commands.hpp"
#include "cli/target/monitor_options.hpp"

namespace etcdmon::cli {

namespace {

Result<std::string> http_method(const std::string& text) {
  for (const char* method : {"GET", "POST", "PATCH", "DELETE"})
    if (equal_ignoring_case(text, method)) return std::string(method);
  return usage_error("\"{}\" is not one of GET, POST, PATCH, DELETE", text);
}

struct ApiOptions : MonitorOptions {
  TextFlag method{
      *this,
      {"method", "name", "GET, POST, PATCH or DELETE. Default: POST with --data, else GET."},
      http_method};
  TextFlag data{*this, {"data", "JSON", "Body of the request."}};
  ClusterFlag cluster{*this, ClusterFlag::Default::kOnlyOne};
};

Result<Exit> send_api_request(const ApiOptions& options) {
  auto path = options.arguments[0];
  const auto is_visible = [](char c) { return c > ' ' && c < '\x7F'; };
  if (!path.starts_with('/') || !std::ranges::all_of(path, is_visible))
    return usage_error(
        "PATH must begin with / and be percent-encoded, as in /api/v1/cluster/members");
  ETCDMON_TRY(const auto monitor, options.connect());
  if (options.cluster) path = with_parameter(path, "cluster", *options.cluster);
  ETCDMON_TRY(const auto reply,
              monitor.exchange(options.method.value_or(options.data ? "POST" : "GET"), path,
                               options.data.text()));
  if (reply.status >= 400) return monitor.refusal(path, reply);
  fmt::print("{}", reply.body);
  return Exit::kOk;
}

}  // namespace

Command api_command() {
  return {.name = "api",
          .arguments = "PATH",
          .summary = "send a request to the monitor's API",
          .action = send_api_request,
          .about =
              "Sends a request to the monitor's API and prints the response. Unlike curl, it finds "
              "the monitor and the\ntoken as other commands do. The path / lists all "
              "routes.\n\nExit code 0: done; 1: failed; 2: invalid flags or arguments.",
          .examples =
              "  etcd-monitor api /api/v1/cluster/members --cluster=prod\n"
              "  etcd-monitor api /api/v1/cluster/backup --method=POST\n"
              "  etcd-monitor api /api/v1/performance/benchmark --data='{\"type\": \"read\"}'\n"};
}

}  // namespace etcdmon::cli
