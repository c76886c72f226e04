// `alerts`: lists and acknowledges the alerts of a running monitor.
#include <algorithm>
#include <cstdio>
#include <iterator>

#include "cli/alerts/alert_text.hpp"
#include "cli/alerts/requests.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"

namespace etcdmon::cli {

namespace {

constexpr std::array<std::string_view, 2> kStates = {"pending", "firing"};

struct AlertListOptions : QueryOptions {
  ClusterFlag cluster{*this};
  TextFlag severity{*this, {"severity", "severity", "Minimum severity."}, filter_of(kSeverities)};
  TextFlag rule{*this, {"rule", "name", "Only this rule."}};
  TextFlag state{
      *this, {"state", "state", "Only pending or only firing alerts."}, filter_of(kStates)};
  AllFlag all{*this, "the related alerts of each problem, as --rule does"};
  TextFlag fail_on{
      *this,
      {"fail-on", "severity", "Exit with code 3 if an alert of this severity or higher is firing."},
      filter_of(kSeverities)};
};

struct AlertHistoryOptions : PeriodOptions {
  TextFlag alert{*this, {"alert", "ID", "Only this alert."}};
};

std::ptrdiff_t rank(std::string_view severity) {
  return std::ranges::find(kSeverities, severity) - kSeverities.begin();
}

struct ListedAlerts {
  std::vector<HandledAlert> shown;
  std::size_t less_severe = 0;  ///< match all filters but --severity
};

Result<ListedAlerts> all_alerts(const MonitorClient& monitor, const AlertListOptions& options) {
  ETCDMON_TRY(auto answer,
              monitor.get<openapi::Alerts>(with_parameters("/api/v1/alerts", {&options.cluster})));
  const auto& severity = options.severity.text();
  const auto& rule = options.rule.text();
  const auto& state = options.state.text();
  ListedAlerts all;
  for (auto& alert : answer.alerts) {
    if (!rule.empty() && alert.rule != rule) continue;
    if (!state.empty() && alert.state != state) continue;
    if (severity.empty() || rank(alert.severity) >= rank(severity))
      all.shown.push_back({std::move(alert)});
    else
      ++all.less_severe;
  }
  return all;
}

Result<ListedAlerts> alerts_with_handling(const MonitorClient& monitor,
                                          const AlertListOptions& options) {
  ETCDMON_TRY(auto alerts, all_alerts(monitor, options));
  if (alerts.shown.empty()) return alerts;
  ETCDMON_TRY(const auto acknowledged,
              monitor.get<openapi::Acknowledgements>("/api/v1/alerts/acks"));
  ETCDMON_TRY(const auto silences, monitor.get<openapi::Silences>("/api/v1/silences"));
  add_handling(alerts.shown, acknowledged, silences);
  return alerts;
}

Result<Exit> list_alerts(const MonitorClient& monitor, const AlertListOptions& options) {
  ETCDMON_TRY(const auto listed, alerts_with_handling(monitor, options));
  const auto& alerts = listed.shown;
  if (alerts.empty()) {
    if (const auto rule = check_rule_name(monitor, options.rule.text()); !rule)
      return with_context(rule.error(), "--rule");
  }
  if (options.output.is_json()) {
    print_as_json(alerts_document(alerts));
  } else {
    const auto detail = options.rule.text().empty() ? options.all.detail() : Detail::kAll;
    fmt::print("{}", alerts_text(alerts, SystemClock{}.now().wall, detail));
    if (listed.less_severe > 0) {
      std::fflush(stdout);
      fmt::print(stderr, "{} {} below {} not shown: use --severity=info to see all.\n",
                 listed.less_severe, listed.less_severe == 1 ? "alert" : "alerts",
                 options.severity.text());
    }
  }
  const auto& limit = options.fail_on.text();
  const bool found = !limit.empty() && std::ranges::any_of(alerts, [&](const HandledAlert& each) {
    return each.alert.state == "firing" && rank(each.alert.severity) >= rank(limit);
  });
  return found ? Exit::kFound : Exit::kOk;
}

Result<Exit> list_alert_history(const MonitorClient& monitor, const AlertHistoryOptions& options) {
  ETCDMON_TRY(const auto path, with_filters(monitor, "/api/v1/alerts/history",
                                            {&options.cluster, &options.alert, &options.from,
                                             &options.to, &options.limit}));
  ETCDMON_TRY(const auto answer, monitor.get<openapi::AlertHistory>(path));
  std::vector<std::vector<std::string>> rows = {
      {"WHEN", "WHAT", "SEVERITY", "CLUSTER", "RULE", "SUMMARY"}};
  for (const auto& event : answer.history) {
    const auto& alert = event.alert;
    rows.push_back({relative_time(event.at), event.what, alert.severity, alert.cluster, alert.rule,
                    alert.summary});
  }
  return print_table(options, answer.document(), rows, "no matching alerts in the history");
}

Result<Exit> list_acknowledgements(const MonitorClient& monitor, const QueryOptions& options) {
  ETCDMON_TRY(const auto answer, monitor.get<openapi::Acknowledgements>("/api/v1/alerts/acks"));
  std::vector<std::vector<std::string>> rows = {{"ALERT", "BY", "WHEN", "ENDS", "COMMENT"}};
  for (const auto& each : answer.acknowledgements)
    rows.push_back(
        {each.alert_id, each.by, relative_time(each.at), relative_time(each.until), each.comment});
  return print_table(options, answer.document(), rows, "no alerts are acknowledged");
}

Result<Exit> show_alerts(const MonitorClient& monitor, const QueryOptions& options) {
  return show_each(monitor, options, "alerts", [](const nlohmann::json& story) {
    return story_text(openapi::read<openapi::AlertStory>(story), SystemClock{}.now().wall,
                      TimeZone::local());
  });
}

Result<Exit> acknowledge_alerts(const MonitorClient& monitor, const HandlingOptions& options) {
  return acknowledge_each(monitor, options, "alerts");
}

// Released spellings of `incident` and `silence`.
std::vector<Command> other_spellings_below_alerts() {
  const auto incident = incident_command().subcommands;
  return {other_spelling(*find_command(incident, "list"), "incidents", "incident list"),
          other_spelling(*find_command(incident, "show"), "incident", "incident show"),
          other_spelling(*find_command(incident, "note"), "note", "incident note"),
          other_spelling({.name = "silence", .subcommands = silence_command().subcommands},
                         "silence", "silence")};
}

}  // namespace

Command alerts_command() {
  Command command{
      .name = "alerts",
      .summary = "list and acknowledge alerts; test a channel",
      .notes = kAlertNotes,
      .examples =
          "  etcd-monitor alerts list --severity=warning\n"
          "  etcd-monitor alerts list --fail-on=critical -o json\n"
          "  etcd-monitor alerts ack 9f3b7a --for=1h --comment='new disk is on its way'\n"
          "  etcd-monitor alerts history --cluster=prod --from=2026-03-02T03:00:00Z\n"
          "  etcd-monitor alerts dead retry all\n"
          "  etcd-monitor alerts test slack --config=/etc/etcd-monitor/config.yaml\n",
      .subcommands = {
          {"list", "", "list the leading alert of each problem, most severe first",
           on_monitor(list_alerts)},
          {"history", "", "list alert state changes, newest first", on_monitor(list_alert_history)},
          {"show", "ID...", "show an alert with its state changes and notifications",
           on_monitor(show_alerts)},
          {"ack", "ID...", "acknowledge alerts to stop reminders and escalation",
           on_monitor(acknowledge_alerts)},
          {"acks", "", "list acknowledgements", on_monitor(list_acknowledgements)}}};
  std::ranges::move(notification_commands(), std::back_inserter(command.subcommands));
  std::ranges::move(other_spellings_below_alerts(), std::back_inserter(command.subcommands));
  return command;
}

}  // namespace etcdmon::cli
