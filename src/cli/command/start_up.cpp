#include "cli/command/start_up.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <iterator>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "app/state_directory.hpp"
#include "cli/command/command.hpp"
#include "cli/command/help.hpp"
#include "cli/target/default_endpoint.hpp"
#include "cli/target/target.hpp"
#include "config/flag_aliases.hpp"
#include "config/flags.hpp"
#include "config/list.hpp"

namespace etcdmon::cli {

namespace {

// Set while completion collects the flags of a command.
KnownWords* recorded = nullptr;

bool has_flag(const std::vector<config::FlagSpec>& flags, std::string_view name) {
  return std::ranges::find(flags, name, &config::FlagSpec::name) != flags.end();
}

bool uses(const Usage& usage, const config::FlagSpec& flag) {
  const auto& used = usage.settings;
  const auto has = [&used](const std::string& name) {
    return std::ranges::find(used, name) != used.end();
  };
  if (flag.name == "config" && !usage.reads_configuration) return false;
  if (used.empty() || has(flag.name)) return true;
  return flag.group == "General" || (has(flag.group) && flag.name != "run-benchmark");
}

// The flags of the command, then those of the settings that it uses.
std::vector<config::FlagSpec> flags_of(const Usage& usage,
                                       const std::vector<config::FlagSpec>& own) {
  auto flags = own;
  for (auto& flag : app::settings_flags()) {
    if (uses(usage, flag) && !has_flag(own, flag.name)) flags.push_back(std::move(flag));
  }
  return flags;
}

// "etcd-monitor check".
std::string command_of(const Usage& usage) {
  const auto name = usage.line.find(' ') + 1;
  return usage.line.substr(0, usage.line.find(' ', name));
}

std::vector<config::Issue> unused_settings(const Usage& usage,
                                           const std::vector<config::FlagSpec>& own,
                                           const config::ParsedFlags& given) {
  std::vector<config::Issue> issues;
  for (const auto& flag : app::settings_flags()) {
    if (uses(usage, flag) || has_flag(own, flag.name) || given.last(flag.name) == nullptr) continue;
    issues.push_back(
        {{"--" + flag.name, 0}, {}, fmt::format("has no effect on `{}`", command_of(usage))});
  }
  return issues;
}

// A command with --token asks a monitor, and takes --endpoints only to switch to etcd.
bool connects_to_etcd(const Usage& usage, const std::vector<config::FlagSpec>& own) {
  return !usage.settings.empty() && has_flag(flags_of(usage, {}), "endpoints") &&
         !has_flag(own, "token");
}

// The monitor logs its warnings in its own format, and `config check` prints them.
void warn_about_default_endpoint(const Usage& usage, StartUp& start) {
  if (!start.loaded.has_default_endpoint) return;
  auto warning = warning_about_etcdctl_variables(start.request.environment);
  if (usage.settings.empty()) {
    if (!warning.empty()) start.loaded.warnings.push_back(std::move(warning));
  } else if (connects_to_etcd(usage, start.request.extra_flags)) {
    if (warning.empty())
      warning = warning_about_login(start.request.environment, config::read_file);
    if (!warning.empty()) fmt::print(stderr, "{}: {}\n", command_of(usage), warning);
  }
}

// "-o" for the issue's "--w", if the user has written that alias.
std::string flag_as_typed(const std::string& source, std::span<const std::string> arguments) {
  const auto name_in = [](std::string_view word) {
    word.remove_prefix(std::min(word.find_first_not_of('-'), word.size()));
    return word;
  };
  if (!source.starts_with('-')) return source;
  const auto flag = name_in(source);
  for (const auto& argument : arguments) {
    auto typed = argument.substr(0, argument.find('='));
    const auto is_alias = [&](const config::FlagAlias& each) {
      return each.alias == name_in(typed) && each.flag == flag;
    };
    const bool is_short = flag.size() == 1 && name_in(typed) == flag;
    if (typed.starts_with('-') && (is_short || std::ranges::any_of(config::kFlagAliases, is_alias)))
      return typed;
  }
  return source;
}

}  // namespace

StartUpResult start_up(const std::vector<std::string>& arguments, const Usage& usage,
                       std::vector<config::FlagSpec> extra_flags, bool takes_arguments,
                       CheckFlags check_flags) {
  if (recorded != nullptr) {
    *recorded = {usage.words, flags_of(usage, extra_flags)};
    return {std::nullopt, kOk};
  }
  StartUp out;
  out.request.arguments = arguments;
  out.request.environment = config::process_environment();
  out.request.extra_flags = std::move(extra_flags);
  out.request.takes_arguments = takes_arguments;
  out.request.check_flags = [usage, own = out.request.extra_flags,
                             check = std::move(check_flags)](const config::ParsedFlags& flags) {
    auto issues = unused_settings(usage, own, flags);
    if (!check) return issues;
    for (auto& issue : check(flags)) issues.push_back(std::move(issue));
    return issues;
  };
  out.loaded = load_settings(out.request);
  if (out.loaded.wants_help) {
    fmt::print("{}", command_help_text(usage, flags_of(usage, out.request.extra_flags),
                                       out.loaded.flags.arguments));
    return {std::nullopt, kOk};
  }
  if (out.loaded.wants_version) return {std::nullopt, run_version({})};
  if (!out.loaded.issues.empty()) {
    report_flag_issues(out.loaded.issues, arguments);
    fmt::print(stderr, "etcd-monitor: nothing was started; see {} --help\n", command_of(usage));
    return {std::nullopt, kUsage};
  }
  warn_about_default_endpoint(usage, out);
  const auto* const cluster = out.loaded.flags.last("cluster");
  if (cluster != nullptr && connects_to_etcd(usage, out.request.extra_flags)) {
    if (const auto index = select_cluster(out.loaded.settings, cluster); !index)
      return {std::nullopt, report_failure(index.error())};
  }
  // The monitor itself reads them when it has opened its state.
  if (!usage.settings.empty() && has_flag(flags_of(usage, {}), "endpoints"))
    app::recall_members(out.loaded.settings);
  return {std::move(out), kOk};
}

OwnFlagsResult start_without_settings(const std::vector<std::string>& arguments, const Usage& usage,
                                      std::vector<config::FlagSpec> flags, bool takes_arguments,
                                      const CheckFlags& check_flags) {
  flags.push_back({"help", "", "Print this help and exit.", "", "", "General"});
  if (recorded != nullptr) {
    *recorded = {usage.words, std::move(flags)};
    return {std::nullopt, kOk};
  }
  auto given = config::parse_flags(flags, arguments);
  if (given.is_on("help")) {
    fmt::print("{}", command_help_text(usage, std::move(flags), given.arguments));
    return {std::nullopt, kOk};
  }
  auto issues = given.issues;
  if (!takes_arguments && !given.arguments.empty())
    issues.push_back({{given.arguments.front(), 0}, {}, "unexpected argument"});
  if (check_flags) std::ranges::move(check_flags(given), std::back_inserter(issues));
  if (!issues.empty()) return {std::nullopt, report_flag_issues(std::move(issues), arguments)};
  return {std::move(given), kOk};
}

bool asks_for_help(const std::vector<std::string>& arguments) {
  return std::ranges::any_of(arguments, [](const std::string& word) {
    return word == "--help" || word == "-help" || word == "-h";
  });
}

int report_flag_issues(std::vector<config::Issue> issues, std::span<const std::string> arguments) {
  for (auto& issue : issues) issue.origin.source = flag_as_typed(issue.origin.source, arguments);
  fmt::print(stderr, "{}", config::to_string(issues));
  return kUsage;
}

std::vector<config::Issue> ignored_flags(const config::ParsedFlags& flags,
                                         std::string_view subcommand,
                                         std::span<const SubcommandFlag> table) {
  std::vector<config::Issue> issues;
  for (const auto& [flag, subcommands] : table) {
    const auto users = config::split_list(subcommands);
    if (flags.last(flag) == nullptr || std::ranges::find(users, subcommand) != users.end())
      continue;
    issues.push_back({{fmt::format("--{}", flag), 0},
                      {},
                      fmt::format("has no effect on `{}`, only on: {}", subcommand, subcommands)});
  }
  return issues;
}

KnownWords known_words(const Command& command) {
  KnownWords words;
  // These commands print at once, whatever their arguments.
  constexpr std::array<std::string_view, 2> kPrint{"complete", "help"};
  if (std::ranges::find(kPrint, command.name) != kPrint.end()) return words;
  recorded = &words;
  command.run({"--help"});
  recorded = nullptr;
  return words;
}

Logger make_logger(const app::LoggingSettings& settings) {
  return Logger(log::stderr_sink(settings.level, settings.format));
}

}  // namespace etcdmon::cli
