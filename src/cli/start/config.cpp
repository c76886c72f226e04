// `config`: creates, checks, prints and documents the configuration.
#include <algorithm>
#include <cstdio>
#include <iterator>
#include <span>

#include <fmt/format.h>

#include "app/settings_check.hpp"
#include "cli/command/command.hpp"
#include "cli/command/start_up.hpp"
#include "cli/output/json.hpp"
#include "cli/start/config_init.hpp"
#include "config/describe.hpp"

namespace etcdmon::cli {

namespace {

const Usage& config_usage() {
  static const Usage kUsage{
      .line = "etcd-monitor config init|check|show|docs|schema [flags]",
      .about =
          "init: tests the connection flags, and writes a short configuration with a channel; see "
          "`config init --help`.\ncheck: lists all errors in the configuration; exit code 2 if "
          "there are any.\nshow: "
          "prints the effective configuration from defaults, file, environment and flags, without "
          "secrets.\ndocs: prints the reference in Markdown. schema: prints a JSON Schema for "
          "editors.",
      .examples =
          "  etcd-monitor config init --endpoints=etcd1:2379 "
          "--slack=https://hooks.slack.com/services/...\n"
          "  etcd-monitor config check --config=/etc/etcd-monitor/config.yaml\n"
          "  etcd-monitor config show --endpoints=localhost:2379\n",
      .words = {"init", "check", "show", "docs", "schema"}};
  return kUsage;
}

config::FlagSpec config_output_flag() {
  auto flag = output_flag("Output");
  flag.doc = "check, show: simple or json.";
  return flag;
}

// Also reads the files that the settings refer to, as the monitor does at start and later.
int check_settings(const app::Loaded& loaded) {
  auto warnings = loaded.warnings;
  std::ranges::move(disabled_channel_warnings(loaded.settings), std::back_inserter(warnings));
  const auto& teams = loaded.settings.alerts.teams;
  if (teams.enabled &&
      teams.webhook_url.reveal().find(".webhook.office.com/") != std::string::npos) {
    warnings.emplace_back(
        "alerts.teams.webhook_url is a retired Office 365 connector, which may accept messages "
        "without delivering them: use the URL of a Teams workflow");
  }
  auto errors = start_errors(loaded.settings, warnings);
  std::ranges::move(service_errors(loaded.settings), std::back_inserter(errors));
  std::ranges::move(backup_errors(loaded.settings), std::back_inserter(errors));
  if (wants_json(loaded.flags)) {
    print_as_json({{"valid", errors.empty()}, {"errors", errors}, {"warnings", warnings}});
    return errors.empty() ? kOk : kUsage;
  }
  for (const auto& warning : warnings) fmt::print("warning: {}\n", warning);
  for (const auto& error : errors) fmt::print(stderr, "{}\n", error);
  if (!errors.empty()) return kUsage;
  fmt::print("the configuration is valid\n");
  return kOk;
}

// Without settings: the output is the same for every configuration, also for an invalid one.
// Release 0.1.0 accepted all flags of the settings here.
int describe(const std::string& what, std::span<const std::string> arguments) {
  const auto flags = config::parse_flags(app::settings_flags(), arguments);
  for (const auto& flag : flags.values)
    fmt::print(stderr, "--{}: has no effect on `config {}`\n", flag.name, what);
  auto issues = flags.issues;
  for (const auto& argument : flags.arguments)
    issues.push_back({{argument, 0}, {}, "unexpected argument"});
  if (!issues.empty()) {
    fmt::print(stderr, "{}", config::to_string(issues));
    return kUsage;
  }
  if (what == "docs")
    fmt::print("{}", config::markdown(app::Settings::schema()));
  else
    fmt::print("{}\n", config::json_schema(app::Settings::schema(), "etcd-monitor"));
  return kOk;
}

}  // namespace

int run_config(const std::vector<std::string>& arguments) {
  // It has flags of its own, and does not read the file.
  const auto given = config::parse_flags(app::settings_flags(), arguments).arguments;
  if (!given.empty() && given[0] == "init") return run_config_init(arguments);
  const auto asks = [](const std::string& word) { return word == "--help" || word == "-help"; };
  const bool describes = !arguments.empty() && (arguments[0] == "docs" || arguments[0] == "schema");
  if (describes && std::ranges::none_of(arguments, asks))
    return describe(arguments[0], std::span(arguments).subspan(1));
  auto [start, exit] =
      start_up(arguments, config_usage(), {config_output_flag()}, true, &check_output_flag);
  if (!start) return exit;
  const auto& words = start->loaded.flags.arguments;
  const std::string what = words.size() == 1 ? words[0] : "";
  if (what == "check") return check_settings(start->loaded);
  if (what == "show") {
    const auto all = config::dump(start->loaded.settings);
    fmt::print(
        "{}", wants_json(start->loaded.flags) ? config::to_json(all) + "\n" : config::to_yaml(all));
    return kOk;
  }
  if (what == "docs" || what == "schema") return describe(what, {});
  return report_subcommand("config", words, {"init", "check", "show", "docs", "schema"});
}

}  // namespace etcdmon::cli
