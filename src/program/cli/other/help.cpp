// `help` and `version`.
#include "cli/command/help.hpp"

#include <algorithm>
#include <array>

#include <fmt/ranges.h>

#include "base/version.hpp"
#include "cli/commands.hpp"
#include "cli/output/print_json.hpp"

namespace etcdmon::cli {

namespace {

struct CommonQuestion {
  std::string_view text;
  std::string_view command;
};

constexpr auto kCommonQuestions = std::to_array<CommonQuestion>({
    {"What is wrong?", "status"},
    {"Why?", "explain"},
    {"A member does not start.", "check --hosts --config=FILE"},
    {"I deleted something.", "ctl deletions --config=FILE"},
    {"The cluster is lost.", "backup restore-plan --config=FILE"},
});

constexpr std::string_view kProgramIntroduction =
    "Usage: etcd-monitor [COMMAND] [flags]\n\n"
    "Monitors etcd clusters from the outside, and reports problems and their causes.\n"
    "Without a command, it runs the monitor.\n\n";

constexpr std::string_view kProgramExamples =
    "Examples:\n"
    "  etcd-monitor --endpoints=localhost:2379\n"
    "  etcd-monitor --config=/etc/etcd-monitor/config.yaml\n";

std::string list_of_commands() {
  std::string text(kProgramIntroduction);
  for (const auto& family : command_families()) {
    text += fmt::format("{}:\n", family.job);
    for (const auto& command : family.commands)
      if (!command.summary.empty())
        text += fmt::format("  {:<13} {}\n", command.name, command.summary);
    text += "\n";
  }
  text += kProgramExamples;
  for (const auto& [question, command] : kCommonQuestions)
    text += fmt::format("  etcd-monitor {:<35}# {}\n", command, question);
  return text + "\nFlags and examples for a command: etcd-monitor COMMAND [SUBCOMMAND] --help\n";
}

// Empty: `words` name a command.
std::string help_topic(const Words& words) {
  if (words.empty() || words[0] == "help") return list_of_commands();
  if (words[0] == "flags") return shared_flags_help();
  if (words[0] == "--help-all") return command_reference();
  return words[0].starts_with('-') ? program_overview() : std::string();
}

Result<Exit> print_help(const Options& options) {
  auto words = options.arguments;
  if (const auto text = help_topic(words); !text.empty()) {
    fmt::print("{}", text);
    return Exit::kOk;
  }
  ETCDMON_TRY(const auto* const command, command_named(words[0]));
  words.erase(words.begin());
  if (std::ranges::count(words, "--help-all") == 0) words.emplace_back("--help");
  return execute(*command, std::move(words));
}

Result<Exit> print_version(const PrintOptions& options) {
  return print_answer(options.output, {{"version", version()}, {"compiler", compiler()}},
                      version_text());
}

}  // namespace

std::string program_overview() {
  std::string text;
  for (const auto& [question, command] : kCommonQuestions)
    text += fmt::format("{:<26}etcd-monitor {}\n", question, command);
  text +=
      "FILE is the monitor's configuration. Without one, use --endpoints=HOST:2379.\n\n"
      "Usage: etcd-monitor [COMMAND] [flags]\n"
      "Monitors etcd clusters from the outside. Without a command, it runs the monitor:\n"
      "  etcd-monitor --endpoints=localhost:2379\n\n";
  for (const auto& family : command_families()) {
    auto names = listed_names(family);
    std::erase_if(names, [&family](const std::string& name) {
      return find_command(family.commands, name)->is_for_programs;
    });
    text += fmt::format("  {:<20}{}\n", family.job, fmt::join(names, ", "));
  }
  return text +
         "\nMore help:\n"
         "  etcd-monitor help              what each command does\n"
         "  etcd-monitor COMMAND --help    its purpose, examples and flags\n"
         "  etcd-monitor run --help        the flags of the monitor\n"
         "  etcd-monitor --help-all        every command and flag\n";
}

Command help_command() {
  return {.name = "help",
          .arguments = "[COMMAND...|flags]",
          .summary = "print this list; `help flags` prints the shared flags",
          .action = print_help,
          .about =
              "Lists all commands, or prints the help of one. `help flags` prints the flags that "
              "many commands take.",
          .takes_rest = true};
}

Command version_command() {
  return {.name = "version",
          .summary = "print the version",
          .action = print_version,
          .about = "Prints the version of this program and the compiler it was built with.",
          .examples = "  etcd-monitor version -o json\n"};
}

}  // namespace etcdmon::cli
