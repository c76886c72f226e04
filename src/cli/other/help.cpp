// `help` and `version`.
#include "cli/command/help.hpp"

#include <fmt/ranges.h>

#include "base/version.hpp"
#include "cli/commands.hpp"
#include "cli/output/json.hpp"

namespace etcdmon::cli {

namespace {

constexpr std::string_view kProgramIntroduction =
    "Usage: etcd-monitor [COMMAND] [flags]\n\n"
    "Monitors etcd clusters from the outside, and reports problems and their causes.\n"
    "Without a command, it runs the monitor.\n\n";

constexpr std::string_view kProgramExamples =
    "Examples:\n"
    "  etcd-monitor --endpoints=localhost:2379\n"
    "  etcd-monitor --config=/etc/etcd-monitor/config.yaml\n"
    "  etcd-monitor status --cluster=prod -o json\n";

Result<Exit> print_help(const Options& options) {
  auto words = options.arguments;
  if (!words.empty() && !words[0].starts_with('-') && words[0] != "help") {
    ETCDMON_TRY(const auto* const command, command_named(words[0]));
    words.erase(words.begin());
    words.emplace_back("--help");
    return execute(*command, std::move(words));
  }
  fmt::print("{}", kProgramIntroduction);
  for (const auto& family : command_families()) {
    fmt::print("{}:\n", family.job);
    for (const auto& command : family.commands)
      if (!command.summary.empty()) fmt::print("  {:<12} {}\n", command.name, command.summary);
    fmt::print("\n");
  }
  fmt::print("{}\nFlags and examples for a command: etcd-monitor COMMAND [SUBCOMMAND] --help\n",
             kProgramExamples);
  return Exit::kOk;
}

Result<Exit> print_version(const PrintOptions& options) {
  return print_answer(options.output, {{"version", version()}, {"compiler", compiler()}},
                      version_text());
}

}  // namespace

std::string program_overview() {
  std::string text(kProgramIntroduction);
  for (const auto& family : command_families())
    text += fmt::format("  {:<20}{}\n", family.job, fmt::join(listed_names(family), ", "));
  return fmt::format(
      "{}\n{}\nMore help:\n"
      "  etcd-monitor help              what each command does\n"
      "  etcd-monitor COMMAND --help    its subcommands, flags and examples\n"
      "  etcd-monitor run --help        the flags of the monitor\n",
      text, kProgramExamples);
}

Command help_command() {
  return {.name = "help", .summary = "print this help", .action = print_help, .takes_rest = true};
}

Command version_command() {
  return {.name = "version",
          .summary = "print the version",
          .action = print_version,
          .about = "Prints the version of this program and the compiler it was built with.",
          .examples = "  etcd-monitor version -o json\n"};
}

}  // namespace etcdmon::cli
