#include "cli/command/help.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <iterator>
#include <sstream>

#include <fmt/ranges.h>

#include "base/version.hpp"
#include "cli/command/help_layout.hpp"
#include "cli/target/monitor_options.hpp"

namespace etcdmon::cli {

namespace {

using FlagSpecs = std::vector<config::FlagSpec>;

enum class HelpLength : std::uint8_t { kShort, kFull };

constexpr std::size_t kShortHelpExamples = 5;

const FlagSpecs& shared_flags() {
  static const FlagSpecs kFlags = [] {
    auto flags = MonitorOptions().flags();
    std::erase_if(flags, [](const auto& flag) { return flag.group != kServerFlags; });
    std::ranges::move(settings_and_general_flags(), std::back_inserter(flags));
    return flags;
  }();
  return kFlags;
}

// A command's own flag may have the name of a shared one.
bool is_shared_flag(const config::FlagSpec& flag) {
  return std::ranges::any_of(shared_flags(), [&flag](const auto& each) {
    return each.name == flag.name && each.group == flag.group;
  });
}

// Each flag is shown under the name that all commands have for it.
FlagSpecs with_common_names(FlagSpecs flags, HelpLength length) {
  const bool is_full = length == HelpLength::kFull;
  for (auto& flag : flags) {
    if (flag.name == "w") {
      flag.name = "output, -o";
      if (is_full) flag.doc += " Also -w, --write-out.";
    } else if (flag.name == "reason" && flag.value == "text") {
      flag.name = "comment";
      if (is_full) flag.doc += " Also --reason.";
    }
  }
  return flags;
}

Words flag_groups(const FlagSpecs& flags) {
  Words groups;
  for (const auto& flag : flags)
    if (std::ranges::count(groups, flag.group) == 0) groups.push_back(flag.group);
  return groups;
}

std::string flag_list(const FlagSpecs& flags, HelpLength length) {
  std::vector<HelpRow> rows;
  for (const auto& flag : flags) {
    HelpRow row{"--" + flag.name, flag.doc};
    if (!flag.value.empty()) row.term += fmt::format(" <{}>", flag.value);
    if (!flag.default_value.empty()) row.text += fmt::format(" Default: {}.", flag.default_value);
    if (length == HelpLength::kFull && !flag.environment.empty())
      row.text += fmt::format(" [{}]", flag.environment);
    rows.push_back(std::move(row));
  }
  return help_list(rows);
}

Words flag_lists_by_group(const FlagSpecs& flags) {
  Words sections;
  for (const auto& group : flag_groups(flags)) {
    auto members = flags;
    std::erase_if(members, [&group](const auto& flag) { return flag.group != group; });
    sections.push_back(fmt::format("{}:\n{}", group, flag_list(members, HelpLength::kFull)));
  }
  return sections;
}

// Empty lines separate the sections that are not empty.
std::string join_help_sections(Words sections) {
  std::erase(sections, std::string());
  return fmt::to_string(fmt::join(sections, "\n"));
}

std::string help_section(std::string_view heading, const std::string& lines) {
  return lines.empty() ? lines : fmt::format("{}:\n{}", heading, lines);
}

std::string usage_of(const CommandPath& path) {
  const auto& command = *path.back();
  auto words = command.arguments;
  if (words.empty() && !command.subcommands.empty())
    words = command.action.run ? "[COMMAND]" : "COMMAND";
  return fmt::format("Usage: {}{}{} [flags]\n", full_name(path), words.empty() ? "" : " ", words);
}

std::string description_of(const Command& command) {
  if (!command.same_as.empty())
    return fmt::format("Another spelling of `etcd-monitor {}`.\n", command.same_as);
  if (!command.about.empty()) return help_prose(command.about);
  auto text = command.summary + ".";
  text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return help_prose(text);
}

std::string aliases_of(const Command& command) {
  if (command.aliases.empty()) return {};
  return fmt::format("Instead of `{}`, you can also write `{}`.\n", command.name,
                     fmt::join(command.aliases, "` or `"));
}

std::string list_subcommands(const Command& command, HelpLength length) {
  const bool is_short = length == HelpLength::kShort;
  std::vector<HelpRow> rows;
  Words minor;
  for (const auto& [parents, each] : runnable_below(command)) {
    if (is_short && !each->same_as.empty() && command.same_as.empty()) continue;
    if (is_short && each->is_for_programs) continue;
    if (is_short && each->is_minor)
      minor.push_back(parents + each->name);
    else
      rows.push_back({parents + form_of(*each), each->summary});
  }
  if (!minor.empty()) rows.push_back({"Also:", fmt::to_string(fmt::join(minor, ", "))});
  return help_section("Commands", help_list(rows));
}

// The command whose notes and details apply.
const Command& noted_command(const CommandPath& path) {
  return path.back()->notes.empty() && path.back()->details.empty() ? *path.front() : *path.back();
}

// Each with its continuation lines.
Words split_examples(const std::string& text) {
  Words examples;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (examples.empty() || !examples.back().ends_with("\\\n")) examples.emplace_back();
    examples.back() += line + "\n";
  }
  return examples;
}

std::string examples_of(const CommandPath& path, HelpLength length) {
  auto examples = split_examples(path.back()->examples);
  if (examples.empty()) {
    examples = split_examples(path.front()->examples);
    std::erase_if(examples, [name = full_name(path)](const std::string& example) {
      const auto at = example.find(name);
      return at == std::string::npos ||
             std::isalpha(static_cast<unsigned char>(example[at + name.size()])) != 0;
    });
  }
  if (length == HelpLength::kShort) examples.resize(std::min(examples.size(), kShortHelpExamples));
  return help_section("Examples", fmt::to_string(fmt::join(examples, "")));
}

// `omitted`: the flags that the short help does not describe.
std::string pointers_to_more_help(const CommandPath& path, const FlagSpecs& omitted) {
  constexpr auto kMostUsed = std::to_array<std::string_view>(
      {"config", "server", "token", "endpoints", "backup-directory", "cacert", "user"});
  constexpr std::size_t kMostNamed = 3;
  Words named;
  for (const auto name : kMostUsed)
    if (has_flag(omitted, name) && named.size() < kMostNamed)
      named.push_back(fmt::format("--{}", name));
  const auto name = full_name(path);
  std::string text;
  if (!path.back()->subcommands.empty())
    text += fmt::format("Help for a command: {} COMMAND --help\n", name);
  if (!named.empty())
    text +=
        fmt::format("Shared flags ({}, ...): etcd-monitor help flags\n", fmt::join(named, ", "));
  return text + fmt::format("All flags and details: {} --help-all\n", name);
}

FlagSpecs unshared_flags(const Command& command) {
  auto own = command.action.make_options()->flags();
  std::erase_if(own, is_shared_flag);
  return with_common_names(std::move(own), HelpLength::kFull);
}

// "Shared flags: Server, --api-port.": a group is named if the command takes all of it.
std::string name_shared_flags(const Command& command) {
  auto flags = command.action.make_options()->flags();
  std::erase_if(flags, std::not_fn(is_shared_flag));
  Words names;
  for (const auto& group : flag_groups(flags)) {
    if (std::ranges::count(flags, group, &config::FlagSpec::group) ==
        std::ranges::count(shared_flags(), group, &config::FlagSpec::group)) {
      names.push_back(group);
      continue;
    }
    for (const auto& flag : flags)
      if (flag.group == group) names.push_back("--" + flag.name);
  }
  return help_prose(fmt::format("Shared flags: {}.", fmt::join(names, ", ")));
}

}  // namespace

std::string short_help(const CommandPath& path) {
  const auto& command = *path.back();
  if (command.has_only_full_help) return full_help(path);
  const auto options = command.action.make_options();
  const auto all = options->flags();
  FlagSpecs shown;
  for (const auto& name : options->main_flags())
    std::ranges::copy_if(all, std::back_inserter(shown),
                         [&name](const auto& flag) { return flag.name == name; });
  auto omitted = all;
  std::erase_if(omitted, [&shown](const auto& flag) { return has_flag(shown, flag.name); });
  constexpr auto kShort = HelpLength::kShort;
  return join_help_sections(
      {usage_of(path), description_of(command), list_subcommands(command, kShort),
       help_prose(noted_command(path).notes), examples_of(path, kShort),
       help_section("Flags", flag_list(with_common_names(shown, kShort), kShort)),
       pointers_to_more_help(path, omitted)});
}

std::string full_help(const CommandPath& path) {
  const auto& command = *path.back();
  const auto& noted = noted_command(path);
  const auto flags = command.action.make_options()->flags();
  constexpr auto kFull = HelpLength::kFull;
  return join_help_sections({usage_of(path), description_of(command), aliases_of(command),
                             list_subcommands(command, kFull), help_prose(noted.notes),
                             help_prose(noted.details), examples_of(path, kFull),
                             config::flag_help(with_common_names(flags, kFull))});
}

std::string reference_entry(const CommandPath& path) {
  const auto& command = *path.back();
  if (command.full_help != nullptr) return command.full_help();
  Words sections{usage_of(path), description_of(command), aliases_of(command)};
  if (!command.same_as.empty()) return join_help_sections(std::move(sections));
  sections.insert(sections.end(),
                  {list_subcommands(command, HelpLength::kFull), help_prose(command.notes),
                   help_prose(command.details), help_section("Examples", command.examples)});
  if (!command.action.run || command.takes_rest) return join_help_sections(std::move(sections));
  auto flags = flag_lists_by_group(unshared_flags(command));
  // Repeating one group is easier to read than a reference to it.
  if (path.size() > 1 && flags.size() > 1 &&
      flags == flag_lists_by_group(unshared_flags(*path.front()))) {
    sections.push_back(fmt::format("It takes the flags of `{}`.\n", path.front()->name));
  } else {
    std::ranges::move(flags, std::back_inserter(sections));
    sections.push_back(name_shared_flags(command));
  }
  return join_help_sections(std::move(sections));
}

std::string shared_flags_help() {
  auto sections = flag_lists_by_group(shared_flags());
  sections.insert(
      sections.begin(),
      help_prose("Many commands take these flags; `etcd-monitor COMMAND --help-all` shows which.\n"
                 "A command that asks the monitor takes the group Server, and a command that "
                 "connects to etcd takes the group Connection. The other groups are settings of "
                 "the monitor. The name in brackets is the flag's environment variable."));
  return join_help_sections(std::move(sections));
}

std::string version_text() {
  return fmt::format("etcd-monitor {}\ncompiler: {}\n", version(), compiler());
}

}  // namespace etcdmon::cli
