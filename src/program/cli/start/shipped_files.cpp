#include "cli/start/shipped_files.hpp"

#include <fmt/format.h>

#include "base/printable_text.hpp"

namespace etcdmon::cli {

namespace {

struct PrometheusRuleOptions : Options {
  Switch with_clusters{*this, "cluster-alerts",
                       "Add the alerts about the clusters. Use them only if the monitor does not "
                       "notify you itself."};
};

Result<Exit> print_prometheus_rules(const PrometheusRuleOptions& options) {
  fmt::print("{}", *shipped_file(options.with_clusters ? "etcd-monitor-rules.yml"
                                                       : "etcd-monitor-self-rules.yml"));
  return Exit::kOk;
}

Result<Exit> print_grafana_dashboard(const Options& options) {
  const auto& name = options.arguments.front();
  const auto text = shipped_file(name + ".json");
  if (!text) {
    return usage_error("unknown dashboard \"{}\"; use fleet, cluster or member",
                       printable_line(name));
  }
  fmt::print("{}", *text);
  return Exit::kOk;
}

}  // namespace

Command config_prometheus_command() {
  return {.name = "prometheus-rules",
          .summary = "print Prometheus rules that alert you when the monitor fails",
          .action = print_prometheus_rules,
          .examples = "  etcd-monitor config prometheus-rules >/etc/prometheus/etcd-monitor.yml\n"};
}

Command config_grafana_command() {
  return {.name = "grafana-dashboard",
          .arguments = "NAME",
          .summary = "print the Grafana dashboard fleet, cluster or member",
          .action = print_grafana_dashboard,
          .examples = "  etcd-monitor config grafana-dashboard cluster >cluster.json\n"};
}

}  // namespace etcdmon::cli
