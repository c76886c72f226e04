#include "cli/output/start_text.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/printable_text.hpp"

namespace etcdmon::cli {

namespace {

constexpr std::string_view kStepIndent = "       ";

// A command that asks for a password has two lines.
std::string lines_below_step(std::string_view command) {
  std::string text;
  for (std::string_view rest = command; !rest.empty();) {
    const auto line = rest.substr(0, rest.find('\n'));
    text += fmt::format("{}{}\n", kStepIndent, printable_line(line));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
  }
  return text;
}

std::string setting_change_text(const startup::SettingChange& change) {
  if (change.value.empty()) return "remove " + change.line;
  return change.now.empty() ? change.line : fmt::format("{}    (now: {})", change.line, change.now);
}

}  // namespace

std::string fix_step_text(const startup::FixStep& step, std::size_t number) {
  const auto where = step.host.empty() ? "" : fmt::format("On {}: ", step.host);
  auto text = fmt::format("  {}. {}\n", number, printable_line(where + step.text));
  for (const auto& change : step.settings)
    text += fmt::format("{}{}\n", kStepIndent, printable_line(setting_change_text(change)));
  return text + lines_below_step(step.command);
}

std::string start_finding_text(const startup::StartFinding& finding, std::string_view fix_command) {
  auto text = fmt::format("\ncritical: {}\n", printable_line(finding.headline));
  for (const auto& [fact, logged_by] : finding.evidence)
    text += fmt::format(
        "  {}\n",
        printable_line(logged_by.empty() ? fact : fmt::format("> {}: {}", logged_by, fact)));
  text += fmt::format("  Next: {}\n", printable_line(finding.fix.summary.text));
  if (!fix_command.empty())
    text += fmt::format("  This command asks once, and runs the steps below:\n{}",
                        lines_below_step(fix_command));
  std::size_t number = 0;
  for (const auto& step : finding.fix.steps) text += fix_step_text(step, ++number);
  if (!finding.fix.outcome.empty())
    text += fmt::format("  Expect: {}\n", printable_line(finding.fix.outcome));
  if (!finding.fix.undo.empty())
    text += fmt::format("  Undo: {}\n", printable_line(finding.fix.undo));
  return text;
}

}  // namespace etcdmon::cli
