#include "cli/command/parsers.hpp"

#include <algorithm>

#include "base/units.hpp"

namespace etcdmon::cli {

Result<std::string> any_text(const std::string& text) {
  return text;
}

Result<std::string> nonempty_text(const std::string& text) {
  if (text.empty()) return usage_error("must not be empty");
  return text;
}

Result<Duration> positive_duration(const std::string& text) {
  ETCDMON_TRY(const auto duration, parse_duration(text));
  if (duration <= Duration::zero()) return usage_error("must be greater than 0");
  return duration;
}

Result<const distribution::Distribution*> known_distribution(const std::string& name) {
  const auto* const found = &distribution::find(name);
  if (found->name.empty()) return usage_error("{}", distribution::describe_unknown(name));
  return found;
}

Parser<std::string> one_of(std::string kind, Words choices) {
  return [kind = std::move(kind),
          choices = std::move(choices)](const std::string& text) -> Result<std::string> {
    if (std::ranges::find(choices, text) != choices.end()) return text;
    return usage_error("unknown {} \"{}\"; use {}", kind, text, alternatives(choices));
  };
}

std::string alternatives(const Words& words) {
  std::string text;
  for (const auto& word : words) {
    if (!text.empty()) text += &word == &words.back() ? " or " : ", ";
    text += word;
  }
  return text;
}

Result<ClusterId> hexadecimal_id(const std::string& text) {
  if (const auto id = parse_hex(text)) return ClusterId{*id};
  return usage_error("\"{}\" is not a hexadecimal id", text);
}

}  // namespace etcdmon::cli
