#include "cli/command/suggestions.hpp"

#include <algorithm>
#include <iterator>
#include <sstream>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/shell_word.hpp"
#include "config/suggest.hpp"
#include "ctl/command_line/command_table.hpp"

namespace etcdmon::cli {

namespace {

constexpr std::size_t kMaxSuggestions = 4;

struct Synonyms {
  Words words;
  Words commands;  ///< whole commands, or names of subcommands
};

// Only what cannot be derived from the names of the commands.
const std::vector<Synonyms>& command_synonyms() {
  static const std::vector<Synonyms> kSynonyms{
      {{"start", "serve", "server", "monitor", "daemon"},
       {"run", "maintenance start", "demo start"}},
      {{"setup"}, {"config init"}},
      {{"install"}, {"service apply"}},
      {{"validate", "lint"}, {"config check"}},
      {{"diagnose"}, {"status", "explain"}},
      {{"info"}, {"status"}},
      {{"dashboard", "ui"}, {"run", "top"}},
      {{"log", "logs"}, {"explain-log", "demo log"}},
      {{"metrics"}, {"history export"}},
      {{"mute"}, {"silence add", "anomalies mute"}},
      {{"snapshot", "save"}, {"backup now", "ctl snapshot"}},
      {{"restore", "recover"}, {"backup restore-plan", "ctl snapshot restore", "ctl undelete"}},
      {{"defrag", "defragment"}, {"ctl defrag", "repair plan"}},
      {{"ls"}, {"list"}},
      {{"rm", "del", "delete", "remove"}, {"ctl del", "remove", "expire", "revoke"}},
      {{"stop"}, {"maintenance end", "repair stop-all", "demo kill"}}};
  return kSynonyms;
}

// "backup now" for "backup" and "now".
std::string command_below(std::string_view parent, std::string_view name) {
  return fmt::format("{}{}{}", parent, parent.empty() ? "" : " ", name);
}

std::string last_word_of(const std::string& command) {
  return command.substr(command.rfind(' ') + 1);
}

void add_command_tree(Words& all, std::string_view parent, const Command& command) {
  const auto path = command_below(parent, command.name);
  all.push_back(path);
  for (const auto& each : command.subcommands) add_command_tree(all, path, each);
}

// Also groups such as "ctl snapshot".
Words every_command(std::span<const Command* const> commands) {
  Words all;
  for (const auto* const command : commands) add_command_tree(all, "", *command);
  for (const auto& spec : ctl::command_specs()) {
    for (const auto path : {spec.path.substr(0, spec.path.find(' ')), spec.path}) {
      auto command = command_below("ctl", path);
      if (std::ranges::count(all, command) == 0) all.push_back(std::move(command));
    }
  }
  return all;
}

// "silence add" for "alerts silence add".
std::string usual_spelling(std::span<const Command* const> commands, const std::string& name) {
  std::istringstream in(name);
  const Words words(std::istream_iterator<std::string>(in), {});
  for (const auto* const command : commands) {
    if (words.empty() || command->name != words.front()) continue;
    const auto& same_as = find_path(*command, {words.begin() + 1, words.end()}).back()->same_as;
    if (!same_as.empty()) return same_as;
  }
  return name;
}

// Of the commands whose last word fits, those with the fewest words.
template <class Fits>
Words shortest_commands(const Words& commands, const Fits& fits) {
  const auto depth = [](const std::string& command) { return std::ranges::count(command, ' '); };
  Words found;
  for (const auto& command : commands) {
    if (!fits(last_word_of(command))) continue;
    if (!found.empty() && depth(command) < depth(found.front())) found.clear();
    if (found.empty() || depth(command) == depth(found.front())) found.push_back(command);
  }
  return found;
}

Words commands_with_name(const Words& commands, const std::string& name) {
  return shortest_commands(commands, [&name](const std::string& each) { return each == name; });
}

Words commands_with_synonym(const Words& commands, const std::string& word) {
  Words found;
  for (const auto& row : command_synonyms()) {
    if (std::ranges::count(row.words, word) == 0) continue;
    for (const auto& meant : row.commands) {
      std::ranges::move(std::ranges::count(commands, meant) > 0
                            ? Words{meant}
                            : commands_with_name(commands, meant),
                        std::back_inserter(found));
    }
  }
  return found;
}

// An abbreviation, a typing error, or a longer form: "compact", "chekc", "benchmark".
Words commands_with_similar_name(const Words& commands, const std::string& word) {
  auto longer = shortest_commands(commands, [&word](const std::string& name) {
    return word.size() >= 3 && name.starts_with(word);
  });
  if (!longer.empty()) return longer;
  Words names;
  std::ranges::transform(commands, std::back_inserter(names), last_word_of);
  if (const auto near = config::closest(word, names); !near.empty())
    return commands_with_name(commands, near);
  return shortest_commands(commands, [&word](const std::string& name) {
    return name.size() >= 4 && word.starts_with(name);
  });
}

Words commands_meant(const Words& all, const UnknownCommand& typed) {
  Words below;
  Words direct;
  for (const auto& command : all) {
    if (command.starts_with(command_below(typed.parent, ""))) below.push_back(command);
    if (command == command_below(typed.parent, last_word_of(command))) direct.push_back(command);
  }
  // `member promote` and `user grant-role` are commands of etcdctl.
  const auto of_ctl = "ctl " + command_below(typed.parent, typed.word);
  for (const auto& found :
       {commands_with_synonym(below, typed.word), commands_with_name(below, typed.word),
        Words(static_cast<std::size_t>(std::ranges::count(all, of_ctl)), of_ctl),
        commands_with_similar_name(direct, typed.word),
        commands_with_similar_name(below, typed.word)}) {
    if (!found.empty()) return found;
  }
  return {};
}

}  // namespace

std::string suggest_command(std::span<const Command* const> commands, const UnknownCommand& typed) {
  const auto all = every_command(commands);
  auto meant = commands_meant(all, typed);
  // `history /registry/` and `history deployment/web` are commands of ctl, with their argument.
  const auto is_parent = [&typed](const auto& spec) { return spec.path == typed.parent; };
  const bool is_argument = meant.empty() || typed.word.find('/') != std::string::npos;
  if (is_argument && std::ranges::any_of(ctl::command_specs(), is_parent)) {
    return fmt::format("for a key or an object, use `etcd-monitor ctl {} {}`", typed.parent,
                       shell_word(typed.word));
  }
  const auto has_next = std::ranges::find_if(meant, [&](const std::string& command) {
    return std::ranges::count(all, command_below(command, typed.next)) > 0;
  });
  if (has_next != meant.end()) meant = {command_below(*has_next, typed.next)};
  if (meant.empty()) return {};
  // Below another spelling, the user only needs the next word.
  if (usual_spelling(commands, typed.parent) == typed.parent) {
    for (const auto& command : std::exchange(meant, {})) {
      auto usual = usual_spelling(commands, command);
      if (std::ranges::count(meant, usual) == 0) meant.push_back(std::move(usual));
    }
  }
  meant.resize(std::min(meant.size(), kMaxSuggestions));
  const auto prefix = command_below(typed.parent, "");
  for (auto& command : meant) {
    command = command.starts_with(prefix) ? fmt::format("\"{}\"", command.substr(prefix.size()))
                                          : fmt::format("\"etcd-monitor {}\"", command);
  }
  return fmt::format("did you mean {}?", alternatives(meant));
}

std::string suggest_flag_with_value(const Options& options, const std::string& name) {
  if (options.has_format(name)) return fmt::format("did you mean -o {}?", name);
  // --log-format=json is rarely meant. `run` is also what runs if the command is missing.
  if (name == "json") {
    return options.command == "run" ? "did you mean --log-format=json, or a command such as "
                                      "`etcd-monitor status -o json`?"
                                    : "";
  }
  for (const auto& flag : options.flags()) {
    // The choices of a setting: "console|json".
    const bool has_choices = flag.value.find('|') != std::string::npos;
    if (!has_choices || ("|" + flag.value + "|").find("|" + name + "|") == std::string::npos)
      continue;
    return fmt::format("did you mean --{}={}?", flag.name, name);
  }
  return {};
}

}  // namespace etcdmon::cli
