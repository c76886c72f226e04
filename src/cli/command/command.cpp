#include "cli/command/command.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <exception>
#include <new>
#include <system_error>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/command/help.hpp"
#include "cli/output/output.hpp"
#include "cli/output/style.hpp"
#include "config/suggest.hpp"
#include "os/terminal.hpp"

namespace etcdmon::cli {

namespace {

// help.cpp assigns each listed command to a group.
constexpr std::array kCommands = {
    Command{"", "", &run_daemon},
    Command{"alerts", "list and acknowledge alerts; test a channel", &run_alerts},
    Command{"anomalies", "mark unusual values in CSV files", &run_anomalies},
    Command{"backup", "take, verify and list backups; plan a restore", &run_backup},
    Command{"bench", "benchmark a cluster; compare two results", &run_bench},
    Command{"bundle", "write a support archive, without secrets or keys", &run_bundle},
    Command{"check", "check once; exit code 0 healthy, 1 unhealthy, 2 unknown", &run_check},
    Command{"complete", "", &run_complete},
    Command{"completion", "print the completion script for bash, zsh or fish", &run_completion},
    Command{"config", "create, check, print or document the configuration", &run_config},
    Command{"ctl", "etcdctl's commands, flags, outputs and exit codes", &run_ctl},
    Command{"demo", "start three local etcd members and monitor them", &run_demo},
    Command{"explain", "show what happened before a cluster failure", &run_explain},
    Command{"explain-log", "explain an etcd log message, or entire logs", &run_explain_log},
    Command{"fleet", "print which monitor is active, and which ones can take over", &run_fleet},
    Command{"health", "check that the monitor is running, for container probes", &run_health},
    Command{"history", "print events and metrics over time from a running monitor", &run_history},
    Command{"incident", "list, show and acknowledge incidents; add notes", &run_incident},
    Command{"incidents", "", &run_incident},
    Command{"login", "save a monitor's URL, certificate authority and token", &run_login},
    Command{"logout", "delete the saved login", &run_logout},
    Command{"maintenance", "restart members safely, without false alerts", &run_maintenance},
    Command{"member", "list members; add, remove or replace one, step by step", &run_member},
    Command{"repair", "list, approve and reject cluster repairs", &run_repair},
    Command{"report", "print a report on objectives, incidents and capacity", &run_report},
    Command{"rules", "list rules, print runbooks, test your own rules", &run_rules},
    Command{"run", "monitor clusters and serve the API (the default)", &run_daemon},
    Command{"silence", "create, list and expire silences, which mute alerts", &run_silence},
    Command{"silences", "", &run_silence},
    Command{"status", "print the state, its cause and the next step", &run_status},
    Command{"token", "manage API tokens for programs", &run_token},
    Command{"top", "show a live status screen in the terminal", &run_top},
    Command{"user", "manage API users and passwords", &run_user},
    Command{"state", "check, copy, repair or restore state.db", &run_state},
    Command{"version", "print the version", &run_version},
    Command{"help", "print this help", &run_help},
};

// The verbs of kubectl, gh and amtool, which users try first.
struct SubcommandAlias {
  std::string_view command;
  std::string_view alias;
  std::string_view subcommand;
};
constexpr auto kSubcommandAliases =
    std::to_array<SubcommandAlias>({{"backup", "create", "now"},
                                    {"backup", "restore", "restore-plan"},
                                    {"silence", "create", "add"},
                                    {"silence", "delete", "expire"},
                                    {"silence", "remove", "expire"},
                                    {"token", "add", "create"},
                                    {"token", "delete", "revoke"},
                                    {"token", "remove", "revoke"},
                                    {"user", "create", "add"},
                                    {"user", "delete", "remove"}});

void resolve_subcommand_alias(std::string_view command, std::string& word) {
  for (const auto& row : kSubcommandAliases)
    if (row.command == command && row.alias == word) word = row.subcommand;
}

std::string_view running_command;

int exit_code_of(const std::exception& error) {
  // fmt::print() throws if it cannot write.
  if (std::ferror(stdout) != 0) {
    const auto* const failed = dynamic_cast<const std::system_error*>(&error);
    return output_failed(failed == nullptr ? error.what() : failed->code().message());
  }
  if (std::ferror(stderr) != 0) return kUnhealthy;
  const bool out_of_memory = dynamic_cast<const std::bad_alloc*>(&error) != nullptr;
  const auto message = fmt::format(
      "etcd-monitor: {}\n",
      out_of_memory ? "out of memory"
                    : fmt::format("{}. This is a bug; please report it.", error.what()));
  std::fputs(message.c_str(), stderr);
  return kUnhealthy;
}

}  // namespace

std::span<const Command> commands() {
  return kCommands;
}

int report_unknown_command(std::string_view name) {
  std::vector<std::string> names;
  for (const auto& command : kCommands) {
    if (!command.summary.empty()) names.emplace_back(command.name);
  }
  const auto meant = config::closest(name, names);
  fmt::print(stderr, "etcd-monitor: unknown command \"{}\"{}; see etcd-monitor --help\n", name,
             meant.empty() ? "" : fmt::format("; did you mean \"{}\"?", meant));
  return kUsage;
}

int report_subcommand(std::string_view command, const std::vector<std::string>& words,
                      const std::vector<std::string_view>& forms) {
  std::vector<std::string> names;
  for (const auto form : forms) names.emplace_back(form.substr(0, form.find(' ')));
  std::string fault = "a subcommand is required: ";
  std::string advice = fmt::format("{}", fmt::join(forms, ", "));
  if (!words.empty()) {
    const auto known = std::ranges::find(names, words[0]);
    const auto meant = config::closest(words[0], names);
    fault = fmt::format("unknown subcommand \"{}\"; ", words[0]);
    if (known != names.end()) {
      fault = "write ";
      advice = forms[static_cast<std::size_t>(known - names.begin())];
    } else {
      advice = meant.empty() ? "use " + advice : fmt::format("did you mean \"{}\"?", meant);
    }
  }
  fmt::print(stderr, "etcd-monitor {0}: {1}{2}; see etcd-monitor {0} --help\n", command, fault,
             advice);
  return kUsage;
}

int report_failure(const Error& error) {
  fmt::print(stderr, "etcd-monitor{}{}: {}\n", running_command.empty() ? "" : " ", running_command,
             error.message);
  return error.code == ErrorCode::kInvalidArgument ? kUsage : kUnhealthy;
}

int run(int argc, char** argv) {
  std::vector<std::string> arguments(argv + 1, argv + argc);
  std::string name;
  if (!arguments.empty() && !arguments.front().starts_with('-')) {
    name = arguments.front();
    arguments.erase(arguments.begin());
    if (!arguments.empty()) resolve_subcommand_alias(name, arguments.front());
  }
  const auto* const command = std::ranges::find(kCommands, name, &Command::name);
  enable_colours(os::shows_colours(os::kStdout));
  try {
    if (command == kCommands.end()) return finish_output(report_unknown_command(name));
    running_command = command->name;
    if (name.empty() && arguments.size() == 1 && asks_for_help(arguments)) {
      fmt::print("{}", program_overview());
      return finish_output(kOk);
    }
    return finish_output(command->run(arguments));
  } catch (const std::exception& error) {
    return exit_code_of(error);
  }
}

}  // namespace etcdmon::cli
