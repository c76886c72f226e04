#include "cli/output/screen.hpp"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "cli/output/style.hpp"
#include "ctl/text/table.hpp"
#include "model/advice.hpp"
#include "model/diagnosis.hpp"
#include "top/row.hpp"

namespace etcdmon::cli {

namespace {

constexpr std::size_t kLongestLine = 120;
// A narrower column would have a word on each line.
constexpr std::size_t kNarrowestColumn = 20;

std::optional<std::size_t> prose_width;

std::string_view take_sentence(std::string_view& text) {
  const auto end = text.find(". ");
  const auto sentence = text.substr(0, end == std::string_view::npos ? end : end + 1);
  text.remove_prefix(std::min(sentence.size() + 1, text.size()));
  return sentence;
}

std::string lines_of_prose(std::string_view first, std::string_view text, std::size_t indent,
                           bool breaks_sentences) {
  const auto width = std::min(prose_width.value_or(kLongestLine), kLongestLine);
  std::string out;
  std::string start(first);
  while (!text.empty()) {
    const auto used = ctl::display_width(start);
    const auto room = std::max(width, used + kNarrowestColumn) - used;
    std::string line(take_sentence(text));
    auto rest = text;
    const auto second = take_sentence(rest);
    if (!second.empty() && ctl::display_width(line) + ctl::display_width(second) < room) {
      line += fmt::format(" {}", second);
      text = rest;
    }
    for (const auto& part : breaks_sentences ? top::wrap(line, room) : std::vector{line}) {
      out += start + part + "\n";
      start.assign(indent, ' ');
    }
  }
  return out;
}

std::string command_lines(const std::string& command) {
  std::string out;
  std::istringstream lines(command);
  for (std::string line; std::getline(lines, line);)
    out += fmt::format("    {}\n", printable_line(line));
  return out;
}

}  // namespace

AllFlag::AllFlag(Options& owner, std::string_view adds)
    : Switch(owner, "all", fmt::format("Also print {}.", adds)) {}

void wrap_prose_at(std::optional<std::size_t> terminal_width) {
  prose_width = terminal_width;
}

std::string prose(std::string_view first, std::string_view text, std::size_t indent) {
  return lines_of_prose(first, text, indent, prose_width.has_value());
}

std::string timed_lines(const std::vector<std::pair<std::string, std::string>>& rows) {
  std::size_t width = 0;
  for (const auto& [time, text] : rows) width = std::max(width, time.size());
  std::string out;
  for (const auto& [time, text] : rows)
    out += lines_of_prose(fmt::format("  {:<{}}  ", time, width), text, width + 4, true);
  return out;
}

std::string_view cause_label(std::string_view certainty) {
  return model::label_of(model::parse_certainty(certainty));
}

std::string cause_lines(std::string_view certainty, std::string_view text) {
  return prose(fmt::format("  {}: ", cause_label(certainty)), text, 4);
}

std::string next_step_lines(const openapi::NextStep& next, Detail detail) {
  if (next.text.empty()) return {};
  auto out = "\n" + prose("  Next: ", next.text, 2);
  if (!next.command.empty()) {
    const model::Advice step{.host = next.host, .command = next.command, .where = next.where};
    const bool says_changes = detail == Detail::kAll && !next.touches.empty();
    out += fmt::format("  {}{}:\n{}", step.lead_in(),
                       says_changes ? fmt::format(" (changes {})", next.touches) : "",
                       command_lines(next.command));
  }
  return out + prose("  ", next.then, 2) + command_lines(next.then_command);
}

ScreenTimes::ScreenTimes(WallTime stated, const TimeZone& zone)
    : zone_(zone), stated_(timeline_time(stated, zone)) {}

std::string ScreenTimes::of(WallTime time, bool is_to_the_minute) const {
  auto text = is_to_the_minute ? timeline_minute(time, zone_) : timeline_time(time, zone_);
  const auto zone = stated_.substr(stated_.rfind(' '));
  if (text.ends_with(zone)) text.resize(text.size() - zone.size());
  const auto day = stated_.substr(0, stated_.find(' ') + 1);
  return text.starts_with(day) ? text.substr(day.size()) : text;
}

}  // namespace etcdmon::cli
