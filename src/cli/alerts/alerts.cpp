// `alerts`, `incident` and `silence`: query and change alerts of a running monitor; test channels.
#include <algorithm>
#include <array>
#include <cstdio>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "api/alerts/alerting.hpp"
#include "async/run_on.hpp"
#include "base/units.hpp"
#include "cli/alerts/alerts_subcommands.hpp"
#include "cli/command/command.hpp"
#include "cli/command/start_up.hpp"
#include "cli/target/monitor_client.hpp"
#include "config/list.hpp"
#include "net/outbound_transport.hpp"
#include "notify/registry.hpp"
#include "notify/test_message.hpp"
#include "notify/text.hpp"

namespace etcdmon::cli {

namespace {

using AlertsSubcommands = std::span<const AlertsSubcommand>;

// A command with subcommands.
struct AlertsCommand {
  std::string_view name;
  AlertsSubcommands subcommands;
  std::string_view introduction;
  std::string_view notes;
  std::string_view examples;
  std::string_view implied{};  // the subcommand if none is given; empty: one is required
};

// It needs no running monitor.
constexpr AlertsSubcommand kChannelTest{
    "test", "CHANNEL", "send a real test message through a channel, and report each step", nullptr};

std::string form_of(const AlertsSubcommand& subcommand) {
  return fmt::format("{}{}{}", subcommand.words, subcommand.arguments.empty() ? "" : " ",
                     subcommand.arguments);
}

Usage alerts_usage_of(const AlertsCommand& command) {
  Usage usage{.line = fmt::format("etcd-monitor {} COMMAND [flags]", command.name),
              .about = fmt::format("{}:\n\n", command.introduction),
              .examples = std::string(command.examples),
              .settings = {"API server"}};
  for (const auto& subcommand : command.subcommands) {
    usage.about += fmt::format("  {:<24}{}\n", form_of(subcommand), subcommand.about);
    usage.words.emplace_back(subcommand.words);
  }
  usage.about += fmt::format(
      "\nAn id may be abbreviated to four or more characters. If authentication is off, changes "
      "are accepted only\nfrom the monitor's own machine.\n{}",
      command.notes);
  return usage;
}

// "ack, silence add"; empty: none uses the flag.
std::string subcommands_using(AlertsSubcommands subcommands, std::string_view flag) {
  std::vector<std::string_view> users;
  for (const auto& subcommand : subcommands) {
    const auto flags = config::split_list(subcommand.flags);
    if (std::ranges::find(flags, flag) != flags.end()) users.push_back(subcommand.words);
  }
  return fmt::format("{}", fmt::join(users, ", "));
}

void report(const notify::TestMessageResult& trial) {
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

void announce(const notify::ChannelRow& row, const notify::CommonOptions& common,
              const model::Notification& notification) {
  fmt::print("channel   {} (timeout {} per attempt)\n", row.name, format_duration(common.timeout));
  fmt::print("message   {}\n          id {}\n", notify::title(notification),
             message_id(notification));
  if (!common.enabled)
    fmt::print("note      alerts.{}.enabled is false: the monitor does not use it\n", row.name);
  std::fflush(stdout);
}

int test_channel(const notify::ChannelRow& row, const app::Settings& settings, bool as_json) {
  Loop loop(1);
  net::OutboundTransport outbound(loop.get_executor());
  const auto notification =
      notify::make_test_message(row.name, settings.clusters.front().name, SystemClock{}.now().wall);
  if (!as_json) announce(row, row.common(settings.alerts), notification);
  const auto trial =
      run_on(loop, notify::send_test_message(row, settings.alerts, settings.alerts.external_url,
                                             outbound, notification));
  if (!trial) {
    fmt::print(stderr, "etcd-monitor: {}\n", trial.error().message);
    return kUsage;
  }
  if (as_json)
    fmt::print("{}\n", api::to_json(*trial));
  else
    report(*trial);
  return trial->outcome.delivered() ? kOk : kUnhealthy;
}

int run_test(const std::vector<std::string>& words, const app::Settings& settings, bool as_json) {
  const auto row = notify::find_channel(words.size() == 2 ? words[1] : "");
  if (row) return test_channel(**row, settings, as_json);
  fmt::print(stderr, "etcd-monitor alerts test: {}\n",
             words.size() == 2 ? row.error().message : "specify a channel");
  return kUsage;
}

// Null: there is none. "dead retry" comes before "dead" in the table.
const AlertsSubcommand* find_alerts_subcommand(AlertsSubcommands subcommands,
                                               const std::vector<std::string>& words) {
  const auto typed = fmt::format("{} ", fmt::join(words, " "));
  const auto found = std::ranges::find_if(subcommands, [&typed](const AlertsSubcommand& each) {
    return typed.starts_with(fmt::format("{} ", each.words));
  });
  return found == subcommands.end() ? nullptr : &*found;
}

std::vector<std::string> words_of(const AlertsCommand& command, const config::ParsedFlags& flags) {
  if (flags.arguments.empty() && !command.implied.empty()) return {std::string(command.implied)};
  return flags.arguments;
}

int report_alerts_subcommand(const AlertsCommand& command, const std::vector<std::string>& words) {
  std::vector<std::string> all;
  for (const auto& subcommand : command.subcommands) all.push_back(form_of(subcommand));
  if (!words.empty()) {
    // `alerts silence` alone is no subcommand, but has some.
    const auto group = words[0] + " ";
    std::vector<std::string_view> forms;
    for (const std::string_view form : all)
      if (form.starts_with(group)) forms.push_back(form.substr(group.size()));
    if (!forms.empty())
      return report_subcommand(fmt::format("{} {}", command.name, words[0]),
                               {words.begin() + 1, words.end()}, forms);
  }
  return report_subcommand(command.name, words, {all.begin(), all.end()});
}

std::vector<config::Issue> check_alerts_flags(const AlertsCommand& command,
                                              const config::ParsedFlags& flags) {
  auto issues = check_alerts_subcommand_flags(flags);
  const auto* const subcommand =
      find_alerts_subcommand(command.subcommands, words_of(command, flags));
  if (subcommand == nullptr) return issues;
  for (const auto& flag : alerts_subcommand_flags(command.subcommands)) {
    const auto users = subcommands_using(command.subcommands, flag.name);
    if (users.empty()) continue;
    for (auto& issue :
         ignored_flags(flags, subcommand->words, std::array{SubcommandFlag{flag.name, users}}))
      issues.push_back(std::move(issue));
  }
  for (const auto& flag : monitor_client_flags()) {
    if (subcommand->run == nullptr && flags.last(flag.name) != nullptr)
      issues.push_back({{"--" + flag.name, 0},
                        {},
                        "has no effect on `test`, which does not use a running monitor"});
  }
  return issues;
}

int run_alerts_command(const AlertsCommand& command, const std::vector<std::string>& arguments) {
  auto known = alerts_subcommand_flags(command.subcommands);
  for (auto& flag : monitor_client_flags()) known.push_back(std::move(flag));
  const auto check = [&command](const config::ParsedFlags& flags) {
    return check_alerts_flags(command, flags);
  };
  auto [start, exit] = start_up(arguments, alerts_usage_of(command), std::move(known), true, check);
  if (!start) return exit;
  const auto& flags = start->loaded.flags;
  const auto words = words_of(command, flags);
  const auto* const subcommand = find_alerts_subcommand(command.subcommands, words);
  if (subcommand == nullptr) return report_alerts_subcommand(command, words);
  if (subcommand->run == nullptr) return run_test(words, start->loaded.settings, wants_json(flags));
  const auto length = static_cast<std::size_t>(std::ranges::count(subcommand->words, ' ')) + 1;
  const auto rest = std::span(words).subspan(std::min(length, words.size()));
  // In `silence add`, these flags are matchers.
  constexpr std::array kMatcherFlags{"cluster", "rule", "member", "alert"};
  const auto is_given = [&flags](const char* name) { return flags.last(name) != nullptr; };
  const bool is_missing = rest.empty() && !subcommand->arguments.empty() &&
                          std::ranges::none_of(kMatcherFlags, is_given);
  if (is_missing || (!rest.empty() && subcommand->arguments.empty())) {
    fmt::print(stderr, "etcd-monitor {0} {1}: {2}; see etcd-monitor {0} {1} --help\n", command.name,
               subcommand->words,
               is_missing ? fmt::format("requires {}", subcommand->arguments)
                          : fmt::format("does not take \"{}\"", rest.front()));
    return kUsage;
  }
  const auto monitor = MonitorClient::from(start->loaded, start->request.environment);
  return monitor ? subcommand->run(*monitor, flags, rest) : report_failure(monitor.error());
}

}  // namespace

std::vector<config::FlagSpec> alerts_subcommand_flags(AlertsSubcommands subcommands) {
  struct Row {
    const char* name;
    const char* value;
    const char* doc;
  };
  constexpr std::array kRows{
      Row{"cluster", "name", "only this cluster."},
      Row{"severity", "severity", "minimum severity."},
      Row{"rule", "name", "only this rule."},
      Row{"member", "name", "only this member."},
      Row{"state", "state", "only pending or only firing alerts."},
      Row{"fail-on", "severity",
          "exit with code 3 if an alert of this severity or higher is firing."},
      Row{"alert", "ID", "only this alert."},
      Row{"from", "time",
          "start time, as a timestamp (2026-03-02T15:00:00Z) or a duration before now (24h)."},
      Row{"to", "time", "end time, in the same format."},
      Row{"limit", "count", "maximum number of entries, 1 to 1000."},
      Row{"by", "name", "your name. Default: the system user."},
      Row{"comment", "text", "shown to others, for example the reason."},
      Row{"for", "duration", "how long it lasts, for example 2h."}};
  std::vector flags{output_flag("Alerts")};
  for (const auto& [name, value, doc] : kRows) {
    if (const auto users = subcommands_using(subcommands, name); !users.empty())
      flags.push_back({name, value, fmt::format("{}: {}", users, doc), "", "", "Alerts"});
  }
  return flags;
}

int run_alerts(const std::vector<std::string>& arguments) {
  std::vector subcommands(alerts_subcommands().begin(), alerts_subcommands().end());
  subcommands.push_back(kChannelTest);
  return run_alerts_command(
      {.name = "alerts",
       .subcommands = subcommands,
       .introduction = "Lists and manages the alerts of a running monitor",
       .notes = "test: reads the configuration itself, so the monitor does not have to be running. "
                "It sends the message once, bypassing the queue.\n\nExit code 0: done; 1: failed; "
                "2: invalid flags "
                "or arguments; 3: list --fail-on found an alert.",
       .examples = "  etcd-monitor alerts list --severity=warning\n"
                   "  etcd-monitor alerts list --fail-on=critical -o json\n"
                   "  etcd-monitor alerts ack 9f3b7a --for=1h --comment='new disk is on its way'\n"
                   "  etcd-monitor alerts history --cluster=prod --from=2026-03-02T03:00:00Z\n"
                   "  etcd-monitor alerts dead retry all\n"
                   "  etcd-monitor alerts test slack --config=/etc/etcd-monitor/config.yaml\n"},
      arguments);
}

int run_incident(const std::vector<std::string>& arguments) {
  return run_alerts_command(
      {.name = "incident",
       .subcommands = incident_subcommands(),
       .introduction = "Lists and manages the incidents of a running monitor",
       .notes = "\nExit code 0: done; 1: failed; 2: invalid flags or arguments.",
       .examples = "  etcd-monitor incident list --cluster=prod --from=7d\n"
                   "  etcd-monitor incident show 9f3b7a\n"
                   "  etcd-monitor incident ack 9f3b7a --comment='on it'\n"
                   "  etcd-monitor incident note 9f3b7a --comment='the disk of m2 was replaced'\n",
       .implied = "list"},
      arguments);
}

int run_silence(const std::vector<std::string>& arguments) {
  return run_alerts_command(
      {.name = "silence",
       .subcommands = silence_subcommands(),
       .introduction = "Mutes alerts of a running monitor",
       .notes = "add: a matcher is a rule name or LABEL=VALUE (also !=, =~ or !~). An "
                "alert must match "
                "all matchers and flags.\nA silence lasts 1h unless --for is given.\n\nExit code "
                "0: done; 1: failed; 2: invalid flags or arguments.",
       .examples = "  etcd-monitor silence add HighLatency --cluster=prod --for=2h "
                   "--comment='new disk'\n"
                   "  etcd-monitor silence add --member=m2\n"
                   "  etcd-monitor silence add --alert=9f3b7a\n"
                   "  etcd-monitor silence list\n"
                   "  etcd-monitor silence expire 5c1e09\n",
       .implied = "list"},
      arguments);
}

}  // namespace etcdmon::cli
