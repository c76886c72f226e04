#include "cli/target/reported_losses.hpp"

#include <algorithm>
#include <utility>

#include "alert/rules/loss_rules.hpp"
#include "app/state_directory.hpp"
#include "cli/target/monitor_options.hpp"
#include "etcd/address_book.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

namespace {

using Loss = ReportedLosses::Loss;

// A monitor that hangs must not hold up the check of an outage.
constexpr std::chrono::seconds kMonitorTimeout{2};
constexpr const char* kStatusPath = "/api/v1/cluster/status";

bool is_rule_of_loss(const std::string& rule) {
  return std::ranges::count(alert::kLossRules, rule) > 0;
}

Result<void> add_loss_of(const MonitorClient& monitor, const std::string& cluster,
                         std::vector<Loss>& losses) {
  const auto path = [&cluster](const char* route) {
    return with_parameter(route, "cluster", cluster);
  };
  ETCDMON_TRY(const auto status, monitor.get<openapi::ClusterStatus>(path(kStatusPath)));
  ETCDMON_TRY(const auto members, monitor.get<openapi::Members>(path("/api/v1/cluster/members")));
  ETCDMON_TRY(const auto alerts, monitor.get<openapi::Alerts>(path("/api/v1/alerts")));
  for (const auto& listed : alerts.alerts) {
    if (listed.cluster != cluster || listed.state != "firing" || !is_rule_of_loss(listed.rule))
      continue;
    auto& loss = losses.emplace_back();
    loss.alert.rule = listed.rule;
    loss.alert.summary = listed.summary;
    loss.alert.detail = listed.detail;
    loss.alert.value = listed.value;
    loss.alert.threshold = listed.threshold;
    loss.alert.firing_since = listed.firing_since;
    loss.id = ClusterId{status.cluster_id.value_or(0)};
    for (const auto& endpoint : status.endpoints) loss.endpoints.push_back(endpoint.url);
    for (const auto& member : members.members) loss.endpoints.push_back(member.endpoint);
  }
  return {};
}

// The monitor that answers may be another one, or may not have judged the cluster yet.
bool has_verdict_of(const MonitorClient& monitor, const model::Alert& alert) {
  const auto status =
      monitor.get<openapi::ClusterStatus>(with_parameter(kStatusPath, "cluster", alert.cluster));
  return status &&
         std::ranges::count(status->verdicts, alert.summary, &openapi::Verdict::summary) > 0;
}

// Keeps those of `saved` about which the monitor says nothing.
Result<std::vector<Loss>> ask_for_losses(const StartUp& start, std::vector<Loss> saved) {
  const MonitorChoice choice{.timeout = kMonitorTimeout};
  ETCDMON_TRY(const auto monitor,
              MonitorClient::from(choice, start.loaded, start.request.environment));
  std::erase_if(saved,
                [&monitor](const Loss& loss) { return has_verdict_of(monitor, loss.alert); });
  ETCDMON_TRY(const auto unaccepted, monitor.get<openapi::Losses>("/api/v1/losses"));
  std::vector<Loss> losses;
  for (const auto& each : unaccepted.losses) {
    if (const auto added = add_loss_of(monitor, each.cluster, losses); !added) return added.error();
  }
  losses.insert(losses.end(), saved.begin(), saved.end());
  return losses;
}

std::vector<Loss> recall_losses(const app::Settings& settings) {
  std::vector<Loss> losses;
  for (auto& saved : app::recall_alerts(settings)) {
    if (saved.firing_since && is_rule_of_loss(saved.rule))
      losses.push_back({.alert = std::move(saved), .is_saved = true});
  }
  return losses;
}

}  // namespace

ReportedLosses ReportedLosses::read(const StartUp& start) {
  ReportedLosses reported;
  const auto saved = recall_losses(start.loaded.settings);
  reported.losses_ = ask_for_losses(start, saved).value_or(saved);
  return reported;
}

std::optional<model::Alert> ReportedLosses::find(const app::ClusterSettings& cluster,
                                                 ClusterId id) const {
  for (const auto& loss : losses_) {
    const bool shares_endpoint =
        std::ranges::find_first_of(loss.endpoints, cluster.endpoints, etcd::same_authority) !=
        loss.endpoints.end();
    const bool has_name = loss.is_saved && loss.alert.cluster == cluster.name;
    if (has_name || shares_endpoint || (!id.none() && loss.id == id)) return loss.alert;
  }
  return std::nullopt;
}

}  // namespace etcdmon::cli
