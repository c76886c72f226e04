#include "cli/start_up.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "app/state_directory.hpp"
#include "cli/command.hpp"
#include "cli/detail/default_endpoint.hpp"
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

// "etcd-monitor check"; of the monitor itself "etcd-monitor".
std::string command_of(const Usage& usage) {
  const auto name = usage.line.find(' ') + 1;
  return usage.line.substr(0, usage.line[name] == '[' ? name - 1 : usage.line.find(' ', name));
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

// The monitor logs its warnings in its own format, and `config check` prints them.
void warn_about_default_endpoint(const Usage& usage, StartUp& start) {
  if (!start.loaded.has_default_endpoint) return;
  auto warning = warning_about_etcdctl_variables(start.request.environment);
  if (warning.empty()) return;
  if (usage.settings.empty()) {
    start.loaded.warnings.push_back(std::move(warning));
  } else if (has_flag(flags_of(usage, {}), "endpoints")) {
    fmt::print(stderr, "{}: {}\n", command_of(usage), warning);
  }
}

void print_help(const Usage& usage, const std::vector<config::FlagSpec>& own) {
  fmt::print("Usage: {}\n\n{}\n\n", usage.line, usage.about);
  if (!usage.examples.empty()) fmt::print("Examples:\n{}\n", usage.examples);
  fmt::print("{}", config::flag_help(flags_of(usage, own)));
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
    print_help(usage, out.request.extra_flags);
    return {std::nullopt, kOk};
  }
  if (out.loaded.wants_version) return {std::nullopt, run_version({})};
  if (!out.loaded.issues.empty()) {
    fmt::print(stderr, "{}", config::to_string(out.loaded.issues));
    fmt::print(stderr, "etcd-monitor: nothing was started; see {} --help\n", command_of(usage));
    return {std::nullopt, kUsage};
  }
  warn_about_default_endpoint(usage, out);
  // The monitor itself reads them when it has opened its state.
  if (!usage.settings.empty() && has_flag(flags_of(usage, {}), "endpoints"))
    app::recall_members(out.loaded.settings);
  return {std::move(out), kOk};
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
  constexpr std::array<std::string_view, 3> kPrint{"complete", "help", "version"};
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
