#include "top/paragraphs.hpp"

#include <string>

#include <fmt/format.h>

namespace etcdmon::top {

void add_lines(std::vector<Row>& rows, const Size& size, std::size_t column, std::string_view text,
               Style style) {
  for (const auto& line : wrap(text, size.width - column - 1))
    rows.emplace_back(size.width).put(column, line, style);
}

std::string effect_text(const model::Advice& step) {
  if (step.touches.empty()) return {};
  return step.touches == "nothing" ? "read-only" : "changes " + step.touches;
}

void add_then(std::vector<Row>& rows, const Size& size, const model::Advice& step) {
  if (!step.then.empty()) add_lines(rows, size, 1, step.then, Style::kPlain);
  if (!step.then_command.empty()) add_lines(rows, size, 3, step.then_command, Style::kGood);
}

void add_step(std::vector<Row>& rows, const Size& size, const model::Advice& step) {
  add_lines(rows, size, 1, step.text, Style::kPlain);
  if (step.command.empty()) return;
  add_lines(rows, size, 3, step.command, Style::kGood);
  const auto where = step.host.empty() ? std::string() : fmt::format("on {}, ", step.host);
  add_lines(rows, size, 3, where + effect_text(step), Style::kLabel);
  add_then(rows, size, step);
}

}  // namespace etcdmon::top
