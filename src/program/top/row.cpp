#include "top/row.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/json_text.hpp"
#include "ctl/text/table.hpp"

namespace etcdmon::top {

namespace {

struct AsciiCharacter {
  std::string_view character;
  std::string_view ascii;
};
constexpr std::array kAsciiCharacters = std::to_array<AsciiCharacter>({
    {"█", "#"}, {"▇", "*"}, {"▆", "+"}, {"▅", "="}, {"▄", "-"}, {"▃", ":"}, {"▂", "."},
    {"▁", "_"}, {"░", "."}, {"│", "|"}, {"┼", "+"}, {"╂", "+"}, {"┤", "|"}, {"─", "-"},
    {"━", "="}, {"╴", "."}, {"●", "*"}, {"▲", "!"}, {"✗", "X"}, {"○", "o"}, {"◌", "?"},
    {"▼", "v"}, {"—", "-"}, {"–", "-"}, {"·", "."}, {"’", "'"}, {"…", "~"}, {"┄", "?"},
});

// The first character, which is one byte if it is not valid UTF-8.
std::string_view first_character(std::string_view text) {
  return text.substr(0, std::max<std::size_t>(utf8_length(text), 1));
}

std::size_t columns_of_character(std::string_view character) {
  return character.size() == 1 ? 1 : ctl::display_width(character);
}

}  // namespace

std::size_t Row::put(std::size_t column, std::string_view text, Style style) {
  while (!text.empty()) {
    const auto character = first_character(text);
    const auto columns = columns_of_character(character);
    text.remove_prefix(character.size());
    if (columns == 0) {
      // An accent belongs to the character before it.
      if (column > 0 && column <= cells_.size()) cells_[column - 1].text += character;
      continue;
    }
    if (column + columns > cells_.size()) return cells_.size();
    cells_[column] = {std::string(character), style};
    for (std::size_t i = 1; i < columns; ++i) cells_[column + i] = {std::string(), style};
    column += columns;
  }
  return column;
}

void Row::put_right(std::size_t end, std::string_view text, Style style) {
  put(end - std::min(end, ctl::display_width(text)), text, style);
}

void Row::restyle(Style style) {
  for (auto& cell : cells_) cell.style = style;
}

void Row::to_ascii() {
  for (auto& cell : cells_) {
    if (cell.text.size() == 1) continue;
    const auto known = std::ranges::find(kAsciiCharacters, cell.text, &AsciiCharacter::character);
    cell.text = known == kAsciiCharacters.end() ? "?" : known->ascii;
  }
}

std::vector<Row::Span> Row::spans() const {
  std::vector<Span> out;
  for (const auto& cell : cells_) {
    if (out.empty() || out.back().style != cell.style) out.push_back({{}, cell.style});
    out.back().text += cell.text;
  }
  return out;
}

std::string Row::text() const {
  std::string out;
  for (const auto& cell : cells_) out += cell.text;
  out.erase(out.find_last_not_of(' ') + 1);
  return out;
}

std::string_view prefix_of_width(std::string_view text, std::size_t width) {
  std::size_t bytes = 0;
  std::size_t used = 0;
  while (bytes < text.size()) {
    const auto character = first_character(text.substr(bytes));
    used += columns_of_character(character);
    if (used > width) break;
    bytes += character.size();
  }
  return text.substr(0, bytes);
}

std::string shorten(std::string_view text, std::size_t width) {
  if (ctl::display_width(text) <= width) return std::string(text);
  return width == 0 ? std::string() : std::string(prefix_of_width(text, width - 1)) + "…";
}

std::vector<std::string> wrap(std::string_view text, std::size_t width) {
  width = std::max<std::size_t>(width, 2);
  std::vector<std::string> lines;
  while (ctl::display_width(text) > width) {
    auto line = prefix_of_width(text, width);
    // A line may also end right before a space.
    const auto space = text.substr(0, line.size() + 1).rfind(' ');
    const bool breaks = space != std::string_view::npos && space > 0;
    if (breaks) line = text.substr(0, space);
    lines.emplace_back(line);
    text.remove_prefix(line.size() + (breaks ? 1 : 0));
  }
  if (!text.empty() || lines.empty()) lines.emplace_back(text);
  return lines;
}

}  // namespace etcdmon::top
