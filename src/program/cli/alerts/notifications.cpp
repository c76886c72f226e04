// The subcommands of `alerts` for deliveries, dead letters and channels.
#include "app/notifications.hpp"

#include <algorithm>
#include <cstdio>

#include <fmt/ranges.h>

#include "api/alerts/alerting.hpp"
#include "async/run_on.hpp"
#include "base/units.hpp"
#include "cli/alerts/requests.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_options.hpp"
#include "net/outbound_transport.hpp"
#include "net/proxy_variable.hpp"
#include "notify/channel_list.hpp"
#include "notify/test_message.hpp"
#include "notify/text.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

constexpr std::string_view kDeadLetters = "/api/v1/alerts/dead-letters";

struct DeliveryOptions : LimitOptions {
  TextFlag alert{*this, {"alert", "ID", "Only this alert."}};
};

struct ChannelTestOptions : PrintOptions {
  SettingsFlags api_settings{*this, {"API server"}};
};

Result<Exit> list_channels(const MonitorClient& monitor, const QueryOptions& options) {
  ETCDMON_TRY(const auto answer, monitor.get<openapi::Channels>("/api/v1/alerts/channels"));
  std::vector<std::vector<std::string>> rows = {
      {"CHANNEL", "DELIVERED", "FAILED", "DEAD", "LAST", "FAILING SINCE", "LAST ERROR"}};
  for (const auto& each : answer.channels)
    rows.push_back({each.channel, exact_number(each.delivered), exact_number(each.failed_attempts),
                    exact_number(each.dead_letters), relative_time(each.last_delivered),
                    relative_time(each.failing_since), each.last_error});
  const auto code = print_table(options, answer.document(), rows, "no channels are enabled");
  if (answer.state_db && !options.output.is_json())
    fmt::print(
        "\nWrites to state.db have been failing since {}: {}. Notifications are being sent from "
        "memory; changes will be lost if the monitor restarts.\n",
        timeline_time(answer.state_db.failing_since), answer.state_db.why);
  return code;
}

Result<Exit> list_deliveries(const MonitorClient& monitor, const DeliveryOptions& options) {
  const auto& limit = options.limit.text();
  const auto path =
      "/api/v1/alerts/deliveries?limit=" + (limit.empty() ? "100" : url_escape(limit));
  ETCDMON_TRY(const auto filtered, with_filters(monitor, path, {&options.alert}));
  ETCDMON_TRY(const auto answer, monitor.get<openapi::Deliveries>(filtered));
  std::vector<std::vector<std::string>> rows = {
      {"WHEN", "CHANNEL", "ATTEMPT", "RESULT", "STATUS", "MS", "ALERTS", "REASON"}};
  for (const auto& each : answer.deliveries)
    rows.push_back({relative_time(each.at), each.channel, exact_number(each.attempt), each.result,
                    exact_number(each.status), exact_number(each.took_ms),
                    fmt::to_string(fmt::join(each.alerts, ",")), each.why});
  return print_table(options, answer.document(), rows, "no notifications have been sent yet");
}

Result<openapi::DeadLetters> read_dead_letters(const MonitorClient& monitor,
                                               const std::string& cursor = {}) {
  return monitor.get<openapi::DeadLetters>(
      fmt::format("{}?limit=1000{}{}", kDeadLetters, cursor.empty() ? "" : "&cursor=", cursor));
}

Result<Exit> list_dead_letters(const MonitorClient& monitor, const QueryOptions& options) {
  ETCDMON_TRY(const auto answer, read_dead_letters(monitor));
  std::vector<std::vector<std::string>> rows = {
      {"ID", "CHANNEL", "SEVERITY", "STATUS", "FAILED", "ATTEMPTS", "REASON"}};
  for (const auto& each : answer.dead_letters)
    rows.push_back({each.id, each.channel, each.severity, each.status, relative_time(each.died_at),
                    exact_number(each.attempts), each.why});
  return print_table(options, answer.document(), rows, "the dead-letter queue is empty");
}

// "all" stands for each one that there is.
Result<std::vector<std::string>> letters_named(const MonitorClient& monitor,
                                               const Words& arguments) {
  std::vector<std::string> ids(arguments.begin(), arguments.end());
  if (ids != std::vector<std::string>{"all"}) return ids;
  ids.clear();
  std::string cursor;
  do {
    ETCDMON_TRY(const auto answer, read_dead_letters(monitor, cursor));
    for (const auto& letter : answer.dead_letters) ids.push_back(letter.id);
    cursor = answer.next_cursor;
  } while (!cursor.empty());
  // The oldest first, as they were to be sent.
  std::ranges::reverse(ids);
  return ids;
}

Result<Exit> retry_dead(const MonitorClient& monitor, const QueryOptions& options) {
  ETCDMON_TRY(const auto ids, letters_named(monitor, options.arguments));
  return change_each(options, ids, "requeued", [&](const std::string& id) {
    return monitor.post(fmt::format("{}/{}/retry", kDeadLetters, url_escape(id)), json::object());
  });
}

Result<Exit> drop_dead(const MonitorClient& monitor, const QueryOptions& options) {
  ETCDMON_TRY(const auto ids, letters_named(monitor, options.arguments));
  return change_each(options, ids, "deleted", [&](const std::string& id) {
    return monitor.remove(fmt::format("{}/{}", kDeadLetters, url_escape(id)));
  });
}

void print_trial(const notify::TestMessageResult& trial) {
  for (const auto& step : trial.steps) {
    if (step.name == "send") {
      fmt::print("{:<9} {}\n", step.name, step.detail);
      continue;
    }
    fmt::print("{:<9} {:<7} {:>9}{}{}\n", step.name, step.ok ? "ok" : "FAILED",
               format_milliseconds(step.took), step.detail.empty() ? "" : "  ", step.detail);
  }
  const auto& outcome = trial.outcome;
  if (outcome.delivered()) {
    fmt::print("result    delivered after {}\n", format_duration(trial.took));
    return;
  }
  fmt::print("result    not delivered: {}\n          {}\n", outcome.why,
             outcome.kind == notify::Outcome::Kind::kRetry
                 ? "the monitor would retry"
                 : "the monitor would not retry, and would move it to the dead-letter queue");
}

void announce(const notify::ConfiguredChannel& channel, const model::Notification& notification) {
  const auto& common = channel.common();
  fmt::print("channel   {} (timeout {} per attempt)\n", channel.name,
             format_duration(common.timeout));
  const auto proxy = net::proxy_variable();
  fmt::print(
      "sender    this shell{}, not the service; to test the service, run `etcd-monitor doctor`\n",
      proxy.empty() ? "" : fmt::format(" (it has a proxy in {})", proxy));
  fmt::print("message   {}\n          id {}\n", notify::title(notification),
             message_id(notification));
  if (!common.enabled)
    fmt::print("note      {}.enabled is false: the monitor does not use it\n", channel.key);
  std::fflush(stdout);
}

Result<Exit> test_channel(const ChannelTestOptions& options) {
  const auto& settings = options.settings();
  ETCDMON_TRY(const auto channel, settings.alerts.find_channel(options.arguments[0]));
  const bool as_json = options.output.is_json();
  Loop loop(1);
  net::OutboundTransport outbound(loop.get_executor());
  const auto notification = notify::make_test_message(
      channel.name, app::cluster_of_test_messages(settings), SystemClock{}.now().wall);
  if (!as_json) announce(channel, notification);
  ETCDMON_TRY(const auto trial,
              run_on(loop, notify::send_test_message(channel, settings.alerts.external_url,
                                                     outbound, notification)));
  if (as_json) {
    auto document = nlohmann::ordered_json::parse(api::to_json(trial));
    document["sent_by"] = "shell";
    fmt::print("{}\n", document.dump());
  } else {
    print_trial(trial);
  }
  return trial.outcome.delivered() ? Exit::kOk : Exit::kFailed;
}

}  // namespace

std::vector<Command> notification_commands() {
  return {
      {"deliveries", "", "list delivery attempts, newest first", on_monitor(list_deliveries)},
      {.name = "dead",
       .summary = "list the dead-letter queue (undeliverable notifications), newest first",
       .action = on_monitor(list_dead_letters),
       .subcommands = {{"retry", "ID...|all", "requeue notifications from the dead-letter queue",
                        on_monitor(retry_dead)},
                       {"drop", "ID...|all", "delete notifications from the dead-letter queue",
                        on_monitor(drop_dead)}}},
      {"channels", "", "print the status of the notification channels", on_monitor(list_channels)},
      {.name = "test",
       .arguments = "CHANNEL",
       .summary = "send a real test message from this shell, and report each step",
       .action = test_channel,
       .notes =
           "Sends the message once, with your files and proxy variables, so the monitor does not "
           "have to be running.\nTo have the running monitor send one, use `etcd-monitor "
           "doctor`.\n\nExit code 0: delivered; 1: not "
           "delivered; 2: invalid flags or configuration.",
       .on_error = Exit::kUsage}};
}

}  // namespace etcdmon::cli
