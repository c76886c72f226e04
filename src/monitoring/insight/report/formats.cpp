#include "insight/report/formats.hpp"

#include <array>
#include <cctype>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "base/html_text.hpp"
#include "insight/report/document.hpp"

namespace etcdmon::insight {

namespace {

// The colours and sizes of the dashboard: ui/src/styles/tokens.css. Mail programs know neither
// variables nor flexible boxes, so there are none.
constexpr std::string_view kReportStyle = R"css(
:root { color-scheme:light dark; }
body { margin:0; background:#ffffff; color:#14181c; font:16px/24px system-ui,-apple-system,"Segoe UI",Roboto,sans-serif; font-variant-numeric:tabular-nums; }
.page { max-width:60rem; margin:0 auto; padding:24px 16px; }
h1 { font-size:28px; line-height:36px; font-weight:650; margin:0; } h2 { font-size:16px; font-weight:650; margin:32px 0 4px; }
p { margin:4px 0 0; } .sub { color:#4b555e; } .summary { margin-top:16px; }
.figures { border:solid #dde1e5; border-width:1px 0; padding:12px 0 4px; margin-top:16px; }
.figure { display:inline-block; vertical-align:top; margin:0 32px 8px 0; font-size:13px; line-height:20px; color:#626c76; }
.figure b { display:block; font-size:20px; line-height:28px; font-weight:500; color:#14181c; }
table { border-collapse:collapse; width:100%; font-size:13px; line-height:20px; }
th { font-weight:400; color:#626c76; vertical-align:bottom; } th, td { text-align:left; padding:6px 12px 6px 0; }
td { border-top:1px solid #dde1e5; vertical-align:top; overflow-wrap:anywhere; }
.number { text-align:right; white-space:nowrap; padding-right:24px; } th.number { white-space:normal; }
.small { display:block; color:#626c76; font-size:12px; line-height:16px; }
.label { display:none; } .source { color:#626c76; font-size:12px; line-height:16px; margin-top:8px; overflow-wrap:anywhere; }
td .good, b.good { color:#13733a; } td .warning, b.warning { color:#855300; } td .bad, b.bad { color:#b4200e; font-weight:650; }
@media (max-width:640px) {
  h1 { font-size:20px; line-height:28px; } table, tbody, tr, td { display:block; } thead { display:none; }
  table { font-size:16px; line-height:24px; } tr { border-top:1px solid #dde1e5; padding:8px 0; } td { border:0; padding:0 0 4px; }
  .number { text-align:left; white-space:normal; } .label { display:inline; color:#626c76; } .small, .source { font-size:13px; line-height:20px; }
}
@media (prefers-color-scheme:dark) {
  body { background:#0f1317; color:#e9ecef; } .figure b { color:#e9ecef; } .sub { color:#b0b9c2; }
  .figure, th, .small, .source, .label { color:#8f99a3; } .figures, td, tr { border-color:#2a3138; }
  td .good, b.good { color:#4fc47a; } td .warning, b.warning { color:#f0b43a; } td .bad, b.bad { color:#ff8a7c; }
}
@media print {
  @page { margin:12mm; }
  :root { color-scheme:light; } body { background:#ffffff; color:#14181c; font-size:11px; line-height:15px; }
  .page { max-width:none; padding:0; } h1 { font-size:16px; line-height:20px; } h2 { font-size:12px; margin:12px 0 0; break-after:avoid; }
  .summary, .figures { margin-top:8px; } .figures { padding:6px 0 0; } .figure b { font-size:14px; line-height:18px; color:#14181c; }
  .figure, table { font-size:10px; line-height:13px; } th, td { padding-top:3px; padding-bottom:3px; } tr { break-inside:avoid; }
  .small, .source { font-size:9px; line-height:12px; } .source { margin-top:2px; }
}
)css";

constexpr std::string_view class_of(Mark mark) {
  constexpr std::array kClasses{"", "good", "warning", "bad"};  // in the order of Mark
  return kClasses.at(static_cast<std::size_t>(mark));
}

std::string cell_html(const Cell& cell, std::string_view column) {
  const std::string_view number = cell.is_number ? " class=\"number\"" : "";
  auto content = html_escaped(cell.text);
  if (cell.mark != Mark::kNone)
    content = fmt::format("<span class=\"{}\">{}</span>", class_of(cell.mark), content);
  if (!cell.detail.empty())
    content += fmt::format(" <span class=\"small\">{}</span>", html_escaped(cell.detail));
  return fmt::format("<td{}><span class=\"label\">{}: </span>{}</td>", number, html_escaped(column),
                     content);
}

void append_section(std::string& out, const Section& section) {
  out += fmt::format("<h2>{}</h2>\n", html_escaped(section.heading));
  if (!section.text.empty()) out += fmt::format("<p>{}</p>\n", html_escaped(section.text));
  if (section.rows.empty()) {
    out += fmt::format("<p class=\"sub\">{}</p>\n", html_escaped(section.if_empty));
    return;
  }
  out += "<table><thead><tr>";
  for (std::size_t i = 0; i < section.columns.size(); ++i) {
    out +=
        fmt::format("<th{}>{}</th>", section.rows.front()[i].is_number ? " class=\"number\"" : "",
                    html_escaped(section.columns[i]));
  }
  out += "</tr></thead><tbody>\n";
  for (const auto& row : section.rows) {
    out += "<tr>";
    for (std::size_t i = 0; i < row.size(); ++i) out += cell_html(row[i], section.columns[i]);
    out += "</tr>\n";
  }
  out += "</tbody></table>\n";
}

// For the tables that have rows.
std::vector<std::string> sources_of(const Document& document) {
  std::vector<std::string> sources;
  for (const auto& section : document.sections)
    if (!section.rows.empty())
      sources.push_back(fmt::format("{}: {}.", section.heading, section.source));
  return sources;
}
constexpr std::string_view kSourcesHeading = "Where the figures come from";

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

std::string report_html(const Report& report) {
  const auto document = to_document(report);
  std::string out = fmt::format(
      "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
      "<meta name=\"color-scheme\" content=\"light dark\">\n"
      "<title>{0}</title>\n<style>{1}</style></head><body><div class=\"page\">\n"
      "<h1>{0}</h1>\n<p class=\"sub\">{2}</p>\n<p class=\"summary\">{3}</p>\n"
      "<div class=\"figures\">",
      html_escaped(document.title), kReportStyle, html_escaped(document.period),
      html_escaped(document.summary));
  for (const auto& [value, name, mark] : document.figures) {
    out += fmt::format("<div class=\"figure\"><b class=\"{}\">{}</b>{}</div>\n", class_of(mark),
                       html_escaped(value), html_escaped(name));
  }
  out += "</div>\n";
  for (const auto& section : document.sections) append_section(out, section);
  const auto sources = sources_of(document);
  if (!sources.empty()) out += fmt::format("<h2>{}</h2>\n", kSourcesHeading);
  for (const auto& source : sources)
    out += fmt::format("<p class=\"source\">{}</p>\n", html_escaped(source));
  return out + fmt::format("<p class=\"source\">{}</p>\n</div></body></html>\n",
                           html_escaped(document.footer));
}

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
  }
  const auto sources = sources_of(document);
  if (!sources.empty()) out += fmt::format("\n## {}\n\n", kSourcesHeading);
  for (const auto& source : sources) out += fmt::format("- {}\n", markdown_escaped(source));
  return out + fmt::format("\n{}\n", markdown_escaped(document.footer));
}

}  // namespace etcdmon::insight
