#include "cli/output/style.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "base/time_text.hpp"
#include "base/units.hpp"
#include "ctl/text/table.hpp"

namespace etcdmon::cli {

namespace {

bool colours_are_enabled = false;

std::string_view escape_code_of(model::Tone tone) {
  switch (tone) {
    case model::Tone::kOk:
      return "\x1b[32m";
    case model::Tone::kWarning:
      return "\x1b[33m";
    case model::Tone::kCritical:
      return "\x1b[31;1m";
    case model::Tone::kNotice:
    case model::Tone::kUnknown:
      break;
  }
  return {};
}

model::Tone tone_of_cell(std::string_view cell) {
  constexpr std::array<std::string_view, 4> kCritical{"critical", "unreachable", "hung", "failed"};
  if (std::ranges::find(kCritical, cell) != kCritical.end()) return model::Tone::kCritical;
  return cell == "warning" ? model::Tone::kWarning : model::Tone::kUnknown;
}

}  // namespace

void enable_colours(bool enabled) {
  colours_are_enabled = enabled;
}

std::string coloured(std::string_view text, model::Tone tone) {
  const auto code = colours_are_enabled ? escape_code_of(tone) : std::string_view();
  return code.empty() ? std::string(text) : fmt::format("{}{}\x1b[0m", code, text);
}

std::string columns(std::vector<std::vector<std::string>> rows) {
  for (auto& row : rows) std::ranges::transform(row, row.begin(), printable_line);
  std::vector<std::size_t> widths;
  for (const auto& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i)
      widths[i] = std::max(widths[i], ctl::display_width(row[i]));
  }
  std::string out;
  for (const auto& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) {
      line += coloured(row[i], tone_of_cell(row[i]));
      line.append(widths[i] - ctl::display_width(row[i]) + 2, ' ');
    }
    line.erase(line.find_last_not_of(' ') + 1);
    out += line + '\n';
  }
  return out;
}

std::string relative_time(std::optional<WallTime> time, WallTime now) {
  if (!time) return {};
  const auto age = std::chrono::round<std::chrono::seconds>(now - *time);
  if (age.count() == 0) return "just now";
  return age.count() > 0 ? human_duration(age) + " ago" : "in " + human_duration(-age);
}

std::string timeline_time(std::optional<WallTime> time, const TimeZone& zone) {
  if (!time) return {};
  return exact_time(std::chrono::floor<std::chrono::seconds>(*time), zone);
}

std::string timeline_minute(WallTime time, const TimeZone& zone) {
  auto text = exact_time(std::chrono::floor<std::chrono::minutes>(time), zone);
  return text.erase(text.rfind(' ') - 3, 3);
}

std::string text_or_dash(const std::string& text) {
  return text.empty() ? "-" : text;
}

}  // namespace etcdmon::cli
