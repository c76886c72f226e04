#include <cctype>
#include <string_view>

#include <fmt/format.h>

#include "insight/report/document.hpp"
#include "insight/report/formats.hpp"

namespace etcdmon::insight {

namespace {

bool is_word_character(char c) {
  return static_cast<unsigned char>(c) >= 0x80 || std::isalnum(static_cast<unsigned char>(c)) != 0;
}

// Text of users must neither end a cell nor become a link, a heading or HTML. An underscore within
// a word has no meaning, and many names have one.
std::string markdown_escaped(std::string_view text) {
  constexpr std::string_view kSpecial = "\\`*[]<>|~&_";
  std::string escaped;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const bool is_in_word = i > 0 && i + 1 < text.size() && is_word_character(text[i - 1]) &&
                            is_word_character(text[i + 1]);
    if (kSpecial.find(c) != std::string_view::npos && !(c == '_' && is_in_word)) escaped += '\\';
    escaped += static_cast<unsigned char>(c) < ' ' ? ' ' : c;
  }
  return escaped;
}

void append_table(std::string& out, const Section& section) {
  std::string line;
  for (std::size_t i = 0; i < section.columns.size(); ++i) {
    out += fmt::format("| {} ", markdown_escaped(section.columns[i]));
    line += section.rows.front()[i].is_number ? "|---:" : "|---";
  }
  out += fmt::format("|\n{}|\n", line);
  for (const auto& row : section.rows) {
    for (const auto& cell : row) {
      const auto text = markdown_escaped(cell.text);
      out += cell.mark == Mark::kBad ? fmt::format("| **{}**", text) : fmt::format("| {}", text);
      if (!cell.detail.empty()) out += fmt::format(" ({})", markdown_escaped(cell.detail));
      out += ' ';
    }
    out += "|\n";
  }
}

}  // namespace

std::string report_markdown(const Report& report) {
  const auto document = to_document(report);
  std::string out =
      fmt::format("# {}\n\n{}\n\n**{}**\n", markdown_escaped(document.title),
                  markdown_escaped(document.period), markdown_escaped(document.summary));
  for (const auto& section : document.sections) {
    out += fmt::format("\n## {}\n\n", markdown_escaped(section.heading));
    if (!section.text.empty()) out += fmt::format("{}\n\n", markdown_escaped(section.text));
    if (section.rows.empty()) {
      out += fmt::format("{}\n", markdown_escaped(section.if_empty));
      continue;
    }
    append_table(out, section);
    out += fmt::format("\nSource: {}.\n", markdown_escaped(section.source));
  }
  return out + fmt::format("\n{}\n", markdown_escaped(document.footer));
}

}  // namespace etcdmon::insight
