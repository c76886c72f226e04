#include "cli/start/doctor/finding.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/printable_text.hpp"

namespace etcdmon::cli::doctor {

namespace {

std::string_view outcome_name(Outcome outcome) {
  if (outcome == Outcome::kOk) return "ok";
  if (outcome == Outcome::kWarning) return "warning";
  return outcome == Outcome::kFailed ? "failed" : "unknown";
}

Outcome worst_outcome(const std::vector<Line>& lines) {
  auto worst = Outcome::kOk;
  for (const auto& line : lines) worst = std::max(worst, line.finding.outcome);
  return worst == Outcome::kWarning ? Outcome::kOk : worst;
}

nlohmann::json null_if_empty(const std::string& text) {
  return text.empty() ? nlohmann::json() : nlohmann::json(printable_line(text));
}

}  // namespace

std::string to_text(const Line& line) {
  const auto& finding = line.finding;
  auto text =
      fmt::format("{:<8} {:<14} {}{}{}\n",
                  finding.outcome == Outcome::kFailed ? "FAILED" : outcome_name(finding.outcome),
                  line.condition, line.subject, line.subject.empty() ? "" : ": ",
                  printable_line(finding.summary));
  if (!finding.fix.empty())
    text += fmt::format("{:<23} Fix: {}\n", "", printable_line(finding.fix));
  return text;
}

nlohmann::json to_json(const std::vector<Line>& lines) {
  auto checks = nlohmann::json::array();
  for (const auto& [condition, subject, finding] : lines) {
    checks.push_back({{"check", condition},
                      {"subject", null_if_empty(subject)},
                      {"result", outcome_name(finding.outcome)},
                      {"summary", printable_line(finding.summary)},
                      {"fix", null_if_empty(finding.fix)}});
  }
  return {{"result", outcome_name(worst_outcome(lines))}, {"checks", checks}};
}

Exit exit_code(const std::vector<Line>& lines) {
  const auto worst = worst_outcome(lines);
  if (worst == Outcome::kOk) return Exit::kOk;
  return worst == Outcome::kFailed ? Exit::kFailed : Exit::kUnknown;
}

}  // namespace etcdmon::cli::doctor
