#include "base/short_text.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace etcdmon {

namespace {

// Shorter ones are hard to distinguish.
constexpr std::size_t kShortestName = 8;

bool starts_character(char byte) {
  return (static_cast<unsigned char>(byte) & 0xC0U) != 0x80U;
}

// The position of the character with this number.
std::size_t position_of(std::string_view text, std::size_t character) {
  std::size_t at = 0;
  for (; at < text.size(); ++at) {
    if (starts_character(text[at]) && character-- == 0) break;
  }
  return at;
}

}  // namespace

std::size_t count_characters(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count_if(text, starts_character));
}

std::string shorten_name(std::string_view name, std::size_t room) {
  const auto length = count_characters(name);
  if (length <= room || room == 0) return std::string(name.substr(0, room == 0 ? 0 : name.size()));
  const auto end = (room - 1) / 2;
  return fmt::format("{}…{}", name.substr(0, position_of(name, room - 1 - end)),
                     name.substr(position_of(name, length - end)));
}

std::string join_to_fit(const std::vector<std::string>& names, std::size_t room) {
  constexpr std::string_view kAnd = " and ";
  if (names.empty()) return "one member";
  if (names.size() == 1) return shorten_name(names.front(), room);
  const auto left = room - std::min(room, kAnd.size());
  const bool fits = count_characters(names[0]) + count_characters(names[1]) <= left;
  if (names.size() > 2 || (!fits && left < 2 * kShortestName))
    return fmt::format("{} members", names.size());
  // A short name leaves its room to the other one.
  const auto first = std::min(count_characters(names[0]), left / 2);
  const auto second = std::min(count_characters(names[1]), left - first);
  return fmt::format("{}{}{}", shorten_name(names[0], left - second), kAnd,
                     shorten_name(names[1], second));
}

std::string first_sentence(std::string_view text) {
  const auto end = text.find(". ");
  return std::string(end == std::string_view::npos ? text : text.substr(0, end + 1));
}

std::string shorten_sentence(std::string_view text, std::size_t room) {
  while (!text.empty() && text.back() == ' ') text.remove_suffix(1);
  const bool is_complete =
      text.ends_with('.') || text.ends_with('!') || text.ends_with('?') || text.ends_with("…");
  if (count_characters(text) + (is_complete ? 0 : 1) <= room)
    return fmt::format("{}{}", text, is_complete ? "" : ".");
  const auto start = text.substr(0, position_of(text, room));
  if (const auto end = start.rfind(". "); end != std::string_view::npos)
    return std::string(start.substr(0, end + 1));
  const auto words = text.substr(0, position_of(text, room - 1));
  const auto space = words.rfind(' ');
  return fmt::format("{}…",
                     words.substr(0, space == std::string_view::npos ? words.size() : space));
}

}  // namespace etcdmon
