// `completion`: scripts for shells, and the completions that they request at every TAB.
#include "cli/other/completion.hpp"

#include <cstdio>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "cli/commands.hpp"
#include "config/flag_aliases.hpp"
#include "ctl/shell/completer.hpp"
#include "ctl/shell/completion_script.hpp"
#include "ctl/text/words.hpp"

namespace etcdmon::cli {

namespace {

void add_commands(std::set<std::string>& out) {
  for (const auto& family : command_families())
    for (auto& name : listed_names(family)) out.insert(std::move(name));
}

void add_words_of(std::set<std::string>& out, const Command& command, Words before,
                  const std::string& word) {
  std::erase_if(before, [](const std::string& each) { return each.starts_with('-'); });
  const auto path = find_path(command, before);
  if (word.starts_with('-')) {
    for (const auto& flag : path.back()->action.make_options()->flags())
      out.insert(fmt::format("--{}{}", flag.name, flag.value.empty() ? "" : "="));
    for (const auto& [alias, flag] : config::kFlagAliases) {
      const bool is_common = alias == "output" || alias == "comment";
      if (is_common && out.contains(fmt::format("--{}=", flag)))
        out.insert(fmt::format("--{}=", alias));
    }
    return;
  }
  if (path.size() <= before.size()) return;
  for (const auto& each : path.back()->subcommands) out.insert(each.name);
}

Result<Exit> print_completion_script(const Options& options) {
  fmt::print("{}", ctl::completion_script(options.command).value());
  return Exit::kOk;
}

Result<Exit> print_completions(const Options& options) {
  if (options.arguments.size() != 1) return usage_error("requires a command line as one argument");
  for (const auto& word : completions_of(options.arguments[0])) fmt::print("{}\n", word);
  return Exit::kOk;
}

}  // namespace

std::vector<std::string> completions_of(std::string_view line) {
  const auto space = line.find_last_of(" \t");
  if (space == std::string_view::npos) return {};
  const std::string word(line.substr(space + 1));
  auto before = ctl::split_words(line.substr(0, space)).value_or(std::vector<std::string>{});
  if (before.empty()) return {};
  before.erase(before.begin());
  if (!before.empty() && before.front() == "ctl") {
    // Completing keys needs a connection to a cluster, which only ctl's shell has.
    const auto no_keys = [](const std::string&) { return std::vector<std::string>{}; };
    return ctl::completions(std::move(before), word, no_keys);
  }
  const bool named = !before.empty() && !before.front().starts_with('-');
  const std::string name = named ? before.front() : "run";
  if (named) before.erase(before.begin());
  std::set<std::string> possible;
  if (!named && before.empty() && !word.starts_with('-')) {
    add_commands(possible);
  } else if (const auto command = command_named(name)) {
    add_words_of(possible, **command, before, word);
  }
  std::vector<std::string> out;
  for (const auto& one : possible) {
    if (one.starts_with(word)) out.push_back(one);
  }
  return out;
}

Command completion_command() {
  Command command{.name = "completion",
                  .summary = "print the completion script for bash, zsh or fish",
                  .examples =
                      "  source <(etcd-monitor completion bash)\n"
                      "  source <(etcd-monitor completion zsh)\n"
                      "  etcd-monitor completion fish | source\n"};
  for (const std::string shell : {"bash", "zsh", "fish"})
    command.subcommands.push_back(
        {shell, "", "print the script for " + shell, print_completion_script});
  return command;
}

Command complete_command() {
  return {
      .name = "complete",
      .arguments = "LINE",
      .action = print_completions,
      .about = "Prints the completions of the last word of LINE. The completion scripts run it.",
      .takes_rest = true};
}

}  // namespace etcdmon::cli
