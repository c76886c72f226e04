// `help`, `version`, and the help texts of all commands.
#include "cli/command/help.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/version.hpp"
#include "cli/command/command.hpp"
#include "cli/output/json.hpp"
#include "config/list.hpp"

namespace etcdmon::cli {

namespace {

struct CommandGroup {
  std::string_view job;
  std::string_view commands;
};
constexpr std::array kCommandGroups{
    CommandGroup{"Get started", "demo, config, run, login, logout"},
    CommandGroup{"Check status", "status, top, check"},
    CommandGroup{"Respond to alerts", "incident, alerts, silence, rules"},
    CommandGroup{"Find the cause", "explain, explain-log, history, anomalies, report"},
    CommandGroup{"Work on a cluster", "member, maintenance, repair, backup, bench, ctl"},
    CommandGroup{"Manage the monitor", "health, user, token, fleet, state, bundle"},
    CommandGroup{"Other", "completion, version, help"}};

constexpr std::string_view kProgramIntroduction =
    "Usage: etcd-monitor [COMMAND] [flags]\n\n"
    "Monitors etcd clusters from the outside, and reports problems and their causes.\n"
    "Without a command, it runs the monitor.\n\n";
constexpr std::string_view kProgramExamples =
    "Examples:\n"
    "  etcd-monitor --endpoints=localhost:2379\n"
    "  etcd-monitor --config=/etc/etcd-monitor/config.yaml\n"
    "  etcd-monitor status --cluster=prod -o json\n";

std::vector<std::string> split_help_text(std::string_view text, std::string_view separator) {
  std::vector<std::string> parts;
  while (!text.empty()) {
    const auto end = std::min(text.find(separator), text.size());
    parts.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + separator.size(), text.size()));
  }
  return parts;
}

bool begins_with_words(std::string_view text, std::string_view words) {
  return text.starts_with(words) && (text.size() == words.size() || text[words.size()] == ' ');
}

// Reduces the help of a command to one of its subcommands.
class SubcommandHelp {
 public:
  SubcommandHelp(const Usage& usage, std::string_view typed)
      : usage_(usage),
        command_(usage.line.substr(0, usage.line.find(' ', usage.line.find(' ') + 1))),
        name_(subcommand_in(typed)),
        about_(usage.about) {
    for (const auto& words : usage.words) {
      if (const auto at = about_.find(fmt::format(". {}: ", words)); at != std::string::npos)
        about_[at + 1] = '\n';
    }
  }

  bool is_chosen() const { return !name_.empty(); }

  Usage usage() const {
    Usage reduced{
        .line = fmt::format("{} {} [flags]", command_, form()), .about = {}, .examples = {}};
    std::vector<std::string> paragraphs;
    for (const auto& paragraph : split_help_text(about_, "\n\n"))
      if (auto kept = reduce(paragraph); !kept.empty()) paragraphs.push_back(std::move(kept));
    reduced.about = fmt::format("{}", fmt::join(paragraphs, "\n\n"));
    for (const auto& example : split_help_text(usage_.examples, "\n")) {
      const auto at = example.find(command_ + " ");
      if (at != std::string::npos &&
          subcommand_in(example.substr(at + command_.size() + 1)) == name_)
        reduced.examples += example + "\n";
    }
    return reduced;
  }

  bool uses(const config::FlagSpec& flag) const {
    if (label_of(flag.doc).empty()) return !flag.doc.starts_with("Without a subcommand: ");
    return std::ranges::any_of(split_help_text(flag.doc, ". "),
                               [this](const std::string& sentence) { return is_own(sentence); });
  }

 private:
  // The longest one with which `text` begins; empty: none.
  std::string subcommand_in(std::string_view text) const {
    std::string found;
    for (const auto& words : usage_.words)
      if (words.size() > found.size() && begins_with_words(text, words)) found = words;
    return found;
  }

  // The subcommands with which `text` begins.
  std::vector<std::string> label_of(std::string_view text) const {
    if (text.starts_with("  ")) {
      auto name = subcommand_in(text.substr(2));
      return name.empty() ? std::vector<std::string>() : std::vector{std::move(name)};
    }
    const auto colon = text.find(": ");
    if (colon == std::string_view::npos) return {};
    const auto names = config::split_list(text.substr(0, colon));
    const bool is_label = std::ranges::all_of(
        names, [this](const std::string& name) { return subcommand_in(name) == name; });
    return is_label ? names : std::vector<std::string>();
  }

  bool is_own(std::string_view text) const {
    const auto names = label_of(text);
    return std::ranges::find(names, name_) != names.end();
  }

  // A line without a label continues the one before it.
  std::string reduce(const std::string& paragraph) const {
    std::vector<std::string> kept;
    bool keeps = true;
    for (auto& line : split_help_text(paragraph, "\n")) {
      if (!label_of(line).empty()) keeps = is_own(line);
      if (keeps) kept.push_back(std::move(line));
    }
    return fmt::format("{}", fmt::join(kept, "\n"));
  }

  // "approve ID", from a row of the description or from the alternatives in the usage line.
  std::string form() const {
    std::vector<std::string> forms;
    for (const auto& line : split_help_text(about_, "\n"))
      if (line.starts_with("  ")) forms.push_back(line.substr(2, line.find("  ", 2) - 2));
    auto alternatives = usage_.line.substr(command_.size() + 1);
    alternatives.resize(std::min(alternatives.find(" [flags]"), alternatives.size()));
    for (auto& each : split_help_text(alternatives, "|")) forms.push_back(std::move(each));
    const auto found = std::ranges::find_if(
        forms, [this](const std::string& each) { return subcommand_in(each) == name_; });
    return found == forms.end() ? name_ : *found;
  }

  const Usage& usage_;
  std::string command_;  // "etcd-monitor repair"
  std::string name_;     // "approve"; empty: none was typed
  std::string about_;    // each label begins a line
};

// Each flag is shown once, under the name that all commands have for it.
std::vector<config::FlagSpec> with_common_names(std::vector<config::FlagSpec> flags) {
  const auto has = [&flags](std::string_view name) {
    return std::ranges::find(flags, name, &config::FlagSpec::name) != flags.end();
  };
  // In `report`, --output names a file.
  const std::string_view long_name = has("output") ? "format" : "output";
  const bool has_comment = has("comment");
  const auto is_format = [](const config::FlagSpec& flag) {
    return flag.value == "format" &&
           (flag.name == "w" || flag.name == "write-out" || flag.name == "format");
  };
  if (const auto first = std::ranges::find_if(flags, is_format); first != flags.end()) {
    first->name = fmt::format("{}, -o", long_name);
    first->doc += " Also -w, --write-out.";
    std::erase_if(flags, is_format);
  }
  for (auto& flag : flags) {
    if (flag.name != "reason" || has_comment) continue;
    flag.name = "comment";
    flag.doc += " Also --reason.";
  }
  return flags;
}

std::string command_list_text() {
  std::string text;
  for (const auto& [job, names] : kCommandGroups) {
    text += fmt::format("{}:\n", job);
    for (const auto& name : config::split_list(names)) {
      const auto command = std::ranges::find(commands(), name, &Command::name);
      if (command != commands().end()) text += fmt::format("  {:<12} {}\n", name, command->summary);
    }
    text += "\n";
  }
  return text;
}

}  // namespace

std::string program_overview() {
  std::string text(kProgramIntroduction);
  for (const auto& [job, names] : kCommandGroups) text += fmt::format("  {:<20}{}\n", job, names);
  return fmt::format(
      "{}\n{}\nMore help:\n"
      "  etcd-monitor help              what each command does\n"
      "  etcd-monitor COMMAND --help    its subcommands, flags and examples\n"
      "  etcd-monitor run --help        the flags of the monitor\n",
      text, kProgramExamples);
}

std::string command_help_text(const Usage& usage, std::vector<config::FlagSpec> flags,
                              const std::vector<std::string>& words) {
  const SubcommandHelp subcommand(usage, fmt::format("{}", fmt::join(words, " ")));
  const auto shown = subcommand.is_chosen() ? subcommand.usage() : usage;
  if (subcommand.is_chosen())
    std::erase_if(flags, [&subcommand](const auto& flag) { return !subcommand.uses(flag); });
  auto text = fmt::format("Usage: {}\n\n{}\n\n", shown.line, shown.about);
  if (!shown.examples.empty()) text += fmt::format("Examples:\n{}\n", shown.examples);
  return text + config::flag_help(with_common_names(std::move(flags)));
}

int run_help(const std::vector<std::string>& arguments) {
  for (const auto& command : commands()) {
    if (arguments.empty() || command.name != arguments.front() || command.run == &run_help)
      continue;
    std::vector<std::string> words(arguments.begin() + 1, arguments.end());
    words.emplace_back("--help");
    return command.run(words);
  }
  const bool is_command = !arguments.empty() && !arguments.front().starts_with('-');
  if (is_command && arguments.front() != "help") return report_unknown_command(arguments.front());
  fmt::print("{}{}{}\nFlags and examples for a command: etcd-monitor COMMAND [SUBCOMMAND] --help\n",
             kProgramIntroduction, command_list_text(), kProgramExamples);
  return kOk;
}

int run_version(const std::vector<std::string>& arguments) {
  const Usage usage{
      .line = "etcd-monitor version [flags]",
      .about = "Prints the version of this program and the compiler it was built with.",
      .examples = "  etcd-monitor version -o json\n"};
  const auto [flags, exit] =
      start_without_settings(arguments, usage, {output_flag("Output")}, false, &check_output_flag);
  if (!flags) return exit;
  if (wants_json(*flags))
    print_as_json({{"version", version()}, {"compiler", compiler()}});
  else
    fmt::print("etcd-monitor {}\ncompiler: {}\n", version(), compiler());
  return kOk;
}

}  // namespace etcdmon::cli
