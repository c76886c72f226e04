#include "cli/command/help_layout.hpp"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>

namespace etcdmon::cli {

namespace {

constexpr std::size_t kHelpWidth = 100;

// The first line begins at the column `margin`, and the others are indented to it.
std::string wrap_help_line(const std::string& text, std::size_t margin) {
  std::string out;
  std::size_t column = margin;
  std::istringstream words(text);
  for (std::string word; words >> word;) {
    if (!out.empty()) {
      const bool fits = column + 1 + word.size() <= kHelpWidth;
      out += fits ? std::string(" ") : fmt::format("\n{:{}}", "", margin);
      column = fits ? column + 1 : margin;
    }
    out += word;
    column += word.size();
  }
  return out + "\n";
}

}  // namespace

std::string help_prose(std::string_view text) {
  std::string out;
  std::string pending;
  const auto flush = [&] {
    if (!pending.empty()) out += wrap_help_line(pending, 0);
    pending.clear();
  };
  std::istringstream lines{std::string(text)};
  for (std::string line; std::getline(lines, line);) {
    if (line.empty()) {
      flush();
      out += "\n";
      continue;
    }
    pending += line + " ";
    if (line.ends_with('.')) flush();
  }
  flush();
  return out;
}

std::string help_list(std::span<const HelpRow> rows) {
  std::size_t width = 0;
  for (const auto& row : rows) width = std::max(width, row.term.size());
  std::string out;
  for (const auto& [term, text] : rows)
    out += fmt::format("  {:<{}}  {}", term, width, wrap_help_line(text, width + 4));
  return out;
}

}  // namespace etcdmon::cli
