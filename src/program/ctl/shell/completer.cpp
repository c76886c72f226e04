#include "ctl/shell/completer.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "ctl/command_line/command_table.hpp"
#include "ctl/shell/shell_line.hpp"

namespace etcdmon::ctl {

namespace {

// Commands whose arguments are keys.
constexpr std::array<std::string_view, 8> kTakeKeys = {"decode",  "del", "du",       "get",
                                                       "history", "put", "top-keys", "watch"};

// The command or group at the beginning of `words`.
std::string path_of(const std::vector<std::string>& words) {
  std::string path;
  for (const auto& word : words) {
    if (word.starts_with('-')) continue;
    const auto longer = path.empty() ? word : fmt::format("{} {}", path, word);
    const bool known = std::ranges::any_of(command_specs(), [&longer](const CommandSpec& command) {
      return command.path == longer || command.path.starts_with(longer + " ");
    });
    if (!known) break;
    path = longer;
  }
  return path;
}

struct FlagValueNames {
  std::string_view flag;
  std::string_view values;
};
constexpr std::array kValues{FlagValueNames{"compat", "3.4 3.5 3.6 3.7"},
                             FlagValueNames{"consistency", "l s"},
                             FlagValueNames{"load", "s m l xl"},
                             FlagValueNames{"order", "ASCEND DESCEND"},
                             FlagValueNames{"sort-by", "CREATE KEY MODIFY VALUE VERSION"},
                             FlagValueNames{"write-out", "simple fields json protobuf table"}};

// The flag whose value `word` is, if its values are known: "--write-out=js", or "js" after "-w".
std::string_view flag_with_values(const std::vector<std::string>& before, std::string_view word) {
  const bool joined = word.starts_with("--") && word.find('=') != std::string_view::npos;
  auto name = joined ? word.substr(0, word.find('='))
                     : std::string_view(before.empty() ? std::string_view{} : before.back());
  if (!joined && word.starts_with('-')) return {};
  if (name == "-w") name = "--write-out";
  if (!name.starts_with("--")) return {};
  const auto* const found = std::ranges::find(kValues, name.substr(2), &FlagValueNames::flag);
  return found == kValues.end() ? std::string_view{} : found->flag;
}

void add_values(std::set<std::string>& out, std::string_view flag, bool with_flag) {
  auto values = std::ranges::find(kValues, flag, &FlagValueNames::flag)->values;
  while (!values.empty()) {
    const auto value = values.substr(0, values.find(' '));
    out.insert(with_flag ? fmt::format("--{}={}", flag, value) : std::string(value));
    values.remove_prefix(std::min(value.size() + 1, values.size()));
  }
}

void add_flags(std::set<std::string>& out, std::span<const Flag> flags) {
  for (const auto& flag : flags) {
    out.insert(fmt::format("--{}{}", flag.name, flag.type == Flag::Type::kSwitch ? "" : "="));
  }
}

void add_next_words(std::set<std::string>& out, const std::string& path) {
  const std::string before = path.empty() ? "" : path + " ";
  for (const auto& command : command_specs()) {
    if (!command.path.starts_with(before)) continue;
    const auto rest = command.path.substr(before.size());
    out.emplace(rest.substr(0, rest.find(' ')));
  }
}

}  // namespace

std::vector<std::string> completions(std::vector<std::string> before, const std::string& word,
                                     const KeySource& keys) {
  before = without_program(std::move(before));
  const auto path = path_of(before);
  std::set<std::string> possible;
  const auto* const command = find_command_spec(path);
  if (const auto flag = flag_with_values(before, word); !flag.empty()) {
    add_values(possible, flag, word.starts_with('-'));
  } else if (word.starts_with('-')) {
    if (command != nullptr) add_flags(possible, command->flags);
    add_flags(possible, global_flags());
  } else if (command == nullptr) {
    add_next_words(possible, path);
  } else if (path == "completion") {
    possible = {"bash", "fish", "zsh"};
  } else if (std::ranges::find(kTakeKeys, path) != kTakeKeys.end()) {
    for (auto& key : keys(word)) possible.insert(std::move(key));
  }
  std::vector<std::string> out;
  for (const auto& one : possible) {
    if (one.starts_with(word)) out.push_back(one);
  }
  return out;
}

}  // namespace etcdmon::ctl
