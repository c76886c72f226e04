// `completion`: scripts for shells, and the completions that they request at every TAB.
#include "cli/other/completion.hpp"

#include <algorithm>
#include <cstdio>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "cli/command/command.hpp"
#include "cli/command/start_up.hpp"
#include "config/flag_aliases.hpp"
#include "ctl/shell/completer.hpp"
#include "ctl/shell/completion_script.hpp"
#include "ctl/text/words.hpp"

namespace etcdmon::cli {

namespace {

// For every path that begins with `typed`: its next word.
void add_next(std::set<std::string>& out, const std::vector<std::string>& paths,
              const std::string& typed) {
  for (const auto& path : paths) {
    if (!path.starts_with(typed)) continue;
    const auto rest = std::string_view(path).substr(typed.size());
    out.emplace(rest.substr(0, rest.find(' ')));
  }
}

void add_commands(std::set<std::string>& out) {
  for (const auto& command : commands()) {
    if (!command.name.empty() && !command.summary.empty()) out.emplace(command.name);
  }
}

void add_words_of(std::set<std::string>& out, const Command& command,
                  const std::vector<std::string>& before, const std::string& word) {
  if (command.name == "completion") {
    out = {"bash", "fish", "zsh"};
    return;
  }
  const auto known = known_words(command);
  if (word.starts_with('-')) {
    for (const auto& flag : known.flags)
      out.insert(fmt::format("--{}{}", flag.name, flag.value.empty() ? "" : "="));
    for (const auto& [alias, flag] : config::kFlagAliases) {
      const bool is_common = alias == "output" || alias == "comment";
      if (is_common && out.contains(fmt::format("--{}=", flag)))
        out.insert(fmt::format("--{}=", alias));
    }
    return;
  }
  std::string typed;
  for (const auto& one : before) {
    if (!one.starts_with('-')) typed += one + " ";
  }
  add_next(out, known.paths, typed);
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
  const std::string name = named ? before.front() : "";
  if (named) before.erase(before.begin());
  std::set<std::string> possible;
  if (!named && before.empty() && !word.starts_with('-')) {
    add_commands(possible);
  } else if (const auto command = std::ranges::find(commands(), name, &Command::name);
             command != commands().end()) {
    add_words_of(possible, *command, before, word);
  }
  std::vector<std::string> out;
  for (const auto& one : possible) {
    if (one.starts_with(word)) out.push_back(one);
  }
  return out;
}

int run_completion(const std::vector<std::string>& arguments) {
  const auto script = arguments.size() == 1 ? ctl::completion_script(arguments.front())
                                            : std::optional<std::string_view>{};
  if (script) {
    fmt::print("{}", *script);
    return kOk;
  }
  const bool helps = asks_for_help(arguments);
  fmt::print(helps ? stdout : stderr,
             "Usage: etcd-monitor completion bash|zsh|fish\n\nPrints the shell completion script. "
             "To load it:\n\n"
             "  bash: source <(etcd-monitor completion bash)\n"
             "  zsh:  source <(etcd-monitor completion zsh)\n"
             "  fish: etcd-monitor completion fish | source\n");
  return helps ? kOk : kUsage;
}

int run_complete(const std::vector<std::string>& arguments) {
  if (arguments.size() != 1) return kUsage;
  for (const auto& word : completions_of(arguments.front())) fmt::print("{}\n", word);
  return kOk;
}

}  // namespace etcdmon::cli
