#include "cli/command/command.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::cli {

const Command* find_command(const std::vector<Command>& commands, std::string_view word) {
  const auto found = std::ranges::find_if(commands, [word](const Command& each) {
    return each.name == word || std::ranges::count(each.aliases, word) > 0;
  });
  return found == commands.end() ? nullptr : &*found;
}

Command other_spelling(Command command, std::string name, const std::string& usual) {
  command.name = std::move(name);
  command.summary = fmt::format("the same as `{}`", usual);
  command.same_as = usual;
  for (auto& each : command.subcommands)
    each = other_spelling(each, each.name, fmt::format("{} {}", usual, each.name));
  return command;
}

CommandPath find_path(const Command& command, const Words& words) {
  CommandPath path{&command};
  for (const auto& word : words) {
    const auto* const next = find_command(path.back()->subcommands, word);
    if (next == nullptr) break;
    path.push_back(next);
  }
  return path;
}

std::string full_name(const CommandPath& path) {
  std::string name = "etcd-monitor";
  for (const auto* const command : path) name += " " + command->name;
  return name;
}

std::string form_of(const Command& command) {
  return command.arguments.empty() ? command.name : command.name + " " + command.arguments;
}

std::vector<Runnable> runnable_below(const Command& command) {
  std::vector<Runnable> all;
  for (const auto& each : command.subcommands) {
    if (each.action.run) all.push_back({"", &each});
    for (const auto& below : runnable_below(each))
      all.push_back({each.name + " " + below.parents, below.command});
  }
  return all;
}

}  // namespace etcdmon::cli
