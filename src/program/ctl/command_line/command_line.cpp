#include "ctl/command_line/command_line.hpp"

#include <algorithm>
#include <cstddef>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "config/suggest.hpp"

namespace etcdmon::ctl {

namespace {

constexpr std::string_view kProgram = "etcd-monitor ctl";

// "lease grant" is in the groups "lease" and "".
bool is_below(const CommandSpec& command, std::string_view group) {
  return group.empty() || (command.path.size() > group.size() && command.path.starts_with(group) &&
                           command.path[group.size()] == ' ');
}

std::string joined(std::string_view group, std::string_view word) {
  if (group.empty() || word.empty()) return std::string(group.empty() ? word : group);
  return fmt::format("{} {}", group, word);
}

// The words that may follow a group.
std::vector<std::string> choices(std::string_view group) {
  std::set<std::string> names;
  for (const auto& command : command_specs()) {
    if (!is_below(command, group)) continue;
    const auto rest = command.path.substr(group.empty() ? 0 : group.size() + 1);
    names.emplace(rest.substr(0, rest.find(' ')));
  }
  return {names.begin(), names.end()};
}

Error unknown(std::string_view group, const std::string& word,
              const std::vector<std::string>& names) {
  std::string near;
  for (const auto& name : names) {
    if (name.starts_with(word) || config::edit_distance(word, name) <= 2) near += "\n\t" + name;
  }
  // "endpoint health" for `health`.
  for (const auto& command : command_specs()) {
    if (group.empty() && command.path.ends_with(" " + word))
      near += fmt::format("\n\t{}", command.path);
  }
  if (!near.empty()) near = "\n\nDid you mean this?" + near + "\n";
  return Error{ErrorCode::kInvalidArgument, fmt::format("unknown command \"{}\" for \"{}\"{}", word,
                                                        joined(kProgram, group), near)};
}

// Expands an abbreviation.
Result<std::string> choose(std::string_view group, const std::string& word) {
  const auto names = choices(group);
  if (std::ranges::find(names, word) != names.end()) return word;
  std::vector<std::string> possible;
  for (const auto& name : names) {
    if (name.starts_with(word)) possible.push_back(name);
  }
  // `h`, `r` and `u` mean `help`, `role` and `user`, as in etcdctl.
  if (possible.size() > 1)
    std::erase_if(possible, [](const auto& name) {
      return name == "history" || name == "revert" || name == "undelete";
    });
  // A mistyped `del`, such as `delet KEY`, must not succeed.
  std::erase(possible, "deletions");
  if (possible.size() == 1) return possible.front();
  return unknown(group, word, names);
}

std::vector<Flag> flags_below(std::string_view group) {
  std::vector<Flag> flags(global_flags().begin(), global_flags().end());
  for (const auto& command : command_specs()) {
    if (command.path != group && !is_below(command, group)) continue;
    flags.insert(flags.end(), command.flags.begin(), command.flags.end());
  }
  return flags;
}

// Whether the value of the flag `word` is the next word.
bool takes_next(const FlagValues& known, const std::string& word) {
  if (word.find('=') != std::string::npos) return false;
  if (word.starts_with("--")) {
    const Flag* flag = known.find(std::string_view(word).substr(2));
    return flag == nullptr ? word != "--help" : flag->type != Flag::Type::kSwitch;
  }
  const Flag* flag = known.find(word.back());
  return flag != nullptr && flag->type != Flag::Type::kSwitch;
}

// The index of the first word that is neither a flag nor the value of one.
std::optional<std::size_t> first_argument(std::string_view group,
                                          std::span<const std::string> words) {
  const FlagValues known(flags_below(group));
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i] == "--") return std::nullopt;
    if (words[i].size() < 2 || words[i].front() != '-') return i;
    if (takes_next(known, words[i])) ++i;
  }
  return std::nullopt;
}

struct FoundCommand {
  std::string path;  ///< of a command or a group
  std::vector<std::string> rest;
};

Result<FoundCommand> find_command(std::span<const std::string> words) {
  FoundCommand found{"", {words.begin(), words.end()}};
  while (find_command_spec(found.path) == nullptr) {
    const auto at = first_argument(found.path, found.rest);
    if (!at) break;
    ETCDMON_TRY(const auto name, choose(found.path, found.rest[*at]));
    found.path = joined(found.path, name);
    found.rest.erase(found.rest.begin() + static_cast<std::ptrdiff_t>(*at));
  }
  return found;
}

void append_flags(std::string& out, std::span<const Flag> flags) {
  std::size_t widest = 0;
  std::vector<std::string> names;
  for (const auto& flag : flags) {
    constexpr std::string_view kValues[] = {"", " n", " n", " text", " time", " list"};
    names.push_back(fmt::format("{}--{}{}",
                                flag.shorthand == 0 ? "    " : fmt::format("-{}, ", flag.shorthand),
                                flag.name, kValues[static_cast<std::size_t>(flag.type)]));
    widest = std::max(widest, names.back().size());
  }
  for (std::size_t i = 0; i < flags.size(); ++i) {
    const auto& flag = flags[i];
    const auto value = flag.default_value;
    const bool has_default = !value.empty() && value != "0" && value != "false";
    out += fmt::format("  {:<{}}  {}{}\n", names[i], widest, flag.help,
                       has_default ? fmt::format(" ({})", value) : "");
  }
}

std::string command_help(const CommandSpec& command) {
  std::string out = fmt::format("{} {}: {}\n\nUsage: {} {}{}{} [flags]\n", kProgram, command.path,
                                command.summary, kProgram, command.path,
                                command.arguments.empty() ? "" : " ", command.arguments);
  if (!command.details.empty()) out += fmt::format("\n{}\n", command.details);
  if (!command.flags.empty()) {
    out += "\nFlags:\n";
    append_flags(out, command.flags);
  }
  out += fmt::format("\nGlobal flags: {} options\n", kProgram);
  return out;
}

std::string introduction_of_ctl() {
  return fmt::format(
      "{0}: a replacement for etcdctl, with the same commands, flags and output.\n"
      "\nUsage: {0} command [flags]\n\nCommands:\n",
      kProgram);
}

std::string commands_below(std::string_view group) {
  std::size_t widest = 0;
  for (const auto& command : command_specs()) {
    if (is_below(command, group)) widest = std::max(widest, command.path.size());
  }
  std::string out;
  for (const auto& command : command_specs()) {
    if (!is_below(command, group)) continue;
    out += fmt::format("  {:<{}}  {}\n", command.path, widest, command.summary);
  }
  return out;
}

// A group has one line, with the names of its commands.
std::string overview_of_ctl() {
  auto out = introduction_of_ctl();
  for (const auto& name : choices("")) {
    if (name == "help" || name == "options") continue;  // the last lines name them
    const auto* const command = find_command_spec(name);
    out += fmt::format("  {:<11}  {}\n", name,
                       command != nullptr ? std::string(command->summary)
                                          : fmt::to_string(fmt::join(choices(name), ", ")));
  }
  return out + fmt::format(
                   "\nHelp for a command: {0} help get (all commands: {0} --help-all)\n"
                   "Global flags: {0} options\n",
                   kProgram);
}

std::string group_help(std::string_view group) {
  if (group.empty()) return overview_of_ctl();
  return fmt::format(
      "Usage: {0} {1} command [flags]\n\nCommands:\n{2}\n"
      "Help for a command: {0} help {3}\nGlobal flags: {0} options\n",
      kProgram, group, commands_below(group), joined(group, choices(group).front()));
}

std::string help_of(const CommandSpec& command) {
  if (command.path != "options") return command_help(command);
  std::string out =
      "Global flags. Each can also be set by an environment variable such as "
      "ETCDCTL_ENDPOINTS;\nthe flag takes precedence.\n\n";
  append_flags(out, global_flags());
  return out;
}

}  // namespace

std::string list_all_commands() {
  return introduction_of_ctl() + commands_below("");
}

Result<std::string> help_for(std::span<const std::string> words) {
  ETCDMON_TRY(const auto found, find_command(words));
  const auto* command = find_command_spec(found.path);
  return command == nullptr ? group_help(found.path) : help_of(*command);
}

Result<CommandLine> parse_command_line(std::span<const std::string> words,
                                       Environment environment) {
  ETCDMON_TRY(auto found, find_command(words));
  CommandLine line;
  line.command = find_command_spec(found.path);
  line.flags = FlagValues(flags_below(found.path));
  ETCDMON_TRY(auto arguments, parse_flags(line.flags, found.rest));
  line.arguments = std::move(arguments.words);
  line.separator = arguments.separator;
  if (line.command == nullptr) {
    line.help = group_help(found.path);
  } else if (arguments.wants_help || line.command->path == "options") {
    line.help = help_of(*line.command);
  } else if (line.command->path == "help") {
    ETCDMON_TRY(line.help, help_for(line.arguments));
  } else {
    ETCDMON_TRY(line.warnings, read_environment(line.flags, global_flags(), environment));
  }
  return line;
}

}  // namespace etcdmon::ctl
