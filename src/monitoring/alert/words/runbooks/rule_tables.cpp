#include "alert/words/runbooks/rule_tables.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/words/runbooks/runbooks.hpp"
#include "base/units.hpp"
#include "model/verdict.hpp"

namespace etcdmon::alert {

std::string waits_of(const Rule& rule) {
  std::vector<std::string> waits;
  for (std::size_t s = 0; s < kSeverities; ++s) {
    auto wait = format_duration(rule.tuning.wait[s]);
    const bool used = !rule.measures() || rule.tuning.limits[s];
    if (used && std::ranges::find(waits, wait) == waits.end()) waits.push_back(std::move(wait));
  }
  return fmt::format("{}", fmt::join(waits, ", "));
}

namespace {

// "warning above 80%; critical above 90%", or what the runbook says about it.
std::string severity_of_rule(const Rule& rule) {
  if (!rule.measures() || rule.values.limit_follows) {
    constexpr std::string_view kStart = "Severity: ";
    const auto* const page = find_runbook(rule.name);
    const auto text = page == nullptr ? std::string_view() : page->text;
    const auto begin = std::min(text.find(kStart), text.size() - kStart.size()) + kStart.size();
    return std::string(text.substr(begin, text.find(" · ", begin) - begin));
  }
  std::vector<std::string> limits;
  for (std::size_t s = 0; s < kSeverities; ++s) {
    if (const auto& limit = rule.tuning.limits[s])
      limits.push_back(fmt::format("{} {} {}", name_of(static_cast<model::Severity>(s)),
                                   rule.beyond == Rule::Beyond::kAbove ? "above" : "below",
                                   to_text(rule.unit, *limit)));
  }
  return fmt::format("{}", fmt::join(limits, "; "));
}

// "10m", or "warning: 10m; critical: 5m" if they differ.
std::string waits_by_severity(const Rule& rule, const std::vector<model::Severity>& severities) {
  auto waits = waits_of(rule);
  if (waits.find(',') == std::string::npos) return waits;
  std::vector<std::string> named;
  for (const auto severity : severities) {
    const auto wait = rule.tuning.wait.at(static_cast<std::size_t>(severity));
    named.push_back(fmt::format("{}: {}", name_of(severity), format_duration(wait)));
  }
  return fmt::format("{}", fmt::join(named, "; "));
}

std::string table_row_of(const Rule& rule) {
  const auto conditions = severity_of_rule(rule);
  std::vector<model::Severity> severities;
  std::vector<std::string_view> names;
  for (std::size_t s = 0; s < kSeverities; ++s) {
    const auto severity = static_cast<model::Severity>(s);
    if (conditions.find(name_of(severity)) == std::string::npos) continue;
    severities.push_back(severity);
    names.push_back(name_of(severity));
  }
  const bool is_fixed = names.size() == 1 && names.front() == conditions;
  return fmt::format("| [{0}]({0}.md) | {1} | {2} | {3} | {4} |\n", rule.name,
                     fmt::join(names, ", "), waits_by_severity(rule, severities), rule.help,
                     is_fixed ? "" : conditions);
}

}  // namespace

std::string rule_table() {
  std::string table =
      "| rule | severity | `for` | meaning | severity of the finding |\n|---|---|---|---|---|\n";
  for (const auto& rule : catalogue()) table += table_row_of(rule);
  return table;
}

std::string precedence_table() {
  std::string table = "| yields | to |\n|---|---|\n";
  for (const auto& rule : catalogue()) {
    const auto& others = rule.relations.yields_to;
    if (!others.empty()) table += fmt::format("| {} | {} |\n", rule.name, fmt::join(others, ", "));
  }
  return table;
}

}  // namespace etcdmon::alert
