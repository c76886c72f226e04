#include "base/key_argument.hpp"

#include <fmt/format.h>

#include "base/go_text.hpp"
#include "base/printable_text.hpp"
#include "base/shell_word.hpp"

namespace etcdmon {

std::string key_argument(std::string_view key) {
  // After "--", an appended --yes would be an argument too. `ctl shell` cannot join quoted parts.
  const bool needs_escapes = key.starts_with('-') || key.find('\'') != std::string_view::npos ||
                             printable_line(key) != key;
  if (!needs_escapes) return shell_word(key);
  std::string word;
  for (const char c : key) {
    const bool is_plain =
        c >= ' ' && c <= '~' && c != '\'' && c != '"' && c != '\\' && (c != '-' || !word.empty());
    word += is_plain ? std::string(1, c) : hex_escaped({&c, 1});
  }
  return fmt::format("--escaped '{}'", word);
}

std::optional<std::string> unescaped_argument(std::string_view argument) {
  const auto quoted = fmt::format("\"{}\"", argument);
  std::string_view rest = quoted;
  auto value = take_quoted(rest);
  return rest.empty() ? value : std::nullopt;
}

}  // namespace etcdmon
