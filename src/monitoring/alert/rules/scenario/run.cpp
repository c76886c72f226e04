#include "alert/rules/scenario/run.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "promql/evaluate.hpp"
#include "promql/memory_source.hpp"
#include "promql/parser.hpp"

namespace etcdmon::alert::scenario {

using promql::Millis;

namespace {

// One alert of one rule over time.
struct Active {
  promql::Labels labels;
  std::map<std::string, std::string> annotations;
  Millis since = 0;
  bool firing = false;
  std::optional<Millis> gone_since;
};

class ProblemChange {
 public:
  explicit ProblemChange(const UserRule& rule) : rule_(rule) {}

  void step(const promql::Source& source, Millis at) {
    const auto seen = evaluate(rule_, source, at);
    fault_ = seen.fault;
    std::set<std::string> found;
    for (const auto& element : seen.found) {
      const auto key = promql::detail::signature(*element.labels, false, {});
      found.insert(key);
      const auto [place, fresh] = active_.try_emplace(key);
      auto& active = place->second;
      if (fresh) active.since = at;
      active.gone_since.reset();
      active.labels = rule_.labels(element);
      active.annotations = rule_.annotations(element);
    }
    for (auto entry = active_.begin(); entry != active_.end();) {
      auto& active = entry->second;
      const bool is_there = found.contains(entry->first);
      if (is_there) active.firing = active.firing || at - active.since >= rule_.text().wait.count();
      if (!is_there && !active.gone_since) active.gone_since = at;
      const bool over =
          !is_there && (!active.firing || at - *active.gone_since >= rule_.text().keep.count());
      entry = over ? active_.erase(entry) : std::next(entry);
    }
  }

  // As Prometheus does after each evaluation, so that later rules can use them.
  void store_alerts(promql::MemorySource& source, Millis at) {
    std::map<std::pair<std::string, promql::Labels>, double> series;
    for (const auto& [key, active] : active_) {
      constexpr double kMillis = 1e3;
      series[{"ALERTS_FOR_STATE", active.labels}] = static_cast<double>(active.since) / kMillis;
      auto labels = active.labels;
      labels["alertstate"] = active.firing ? "firing" : "pending";
      series[{"ALERTS", std::move(labels)}] = 1;
    }
    for (const auto& [name, value] : stored_) {
      if (!series.contains(name)) source.end(name.first, name.second, at);
    }
    for (const auto& [name, value] : series) source.append(name.first, name.second, {at, value});
    stored_ = std::move(series);
  }

  const UserRule& rule() const { return rule_; }
  const std::string& fault() const { return fault_; }
  const std::map<std::string, Active>& active() const { return active_; }

 private:
  const UserRule& rule_;
  std::map<std::string, Active> active_;
  std::map<std::pair<std::string, promql::Labels>, double>
      stored_;  ///< by store_alerts(), the last time
  std::string fault_;
};

std::string text_of_alert(promql::Labels labels,
                          const std::map<std::string, std::string>& annotations = {}) {
  labels.erase("alertname");
  auto text = promql::text_of({}, labels);
  for (const auto& [name, value] : annotations) text += fmt::format("\n    {}: {}", name, value);
  return text;
}

// How two alerts with the same labels differ.
void compare_annotations(const ExpectedAlert& expected, const Active& active,
                         std::vector<std::string>& lines) {
  std::set<std::string> names;
  for (const auto& [name, value] : expected.annotations) names.insert(name);
  for (const auto& [name, value] : active.annotations) names.insert(name);
  for (const auto& name : names) {
    const auto wanted = expected.annotations.find(name);
    const auto is = active.annotations.find(name);
    const auto quoted = [](auto found, const auto& map) {
      return found == map.end() ? std::string("not there") : fmt::format("\"{}\"", found->second);
    };
    const auto a = quoted(wanted, expected.annotations);
    const auto b = quoted(is, active.annotations);
    if (a != b)
      lines.push_back(fmt::format("annotation {} of {}: expected {}, got {}", name,
                                  text_of_alert(expected.labels), a, b));
  }
}

std::vector<std::string> compare(const AlertCase& wanted,
                                 const std::vector<ProblemChange>& changes) {
  std::vector<std::string> lines;
  std::vector<const ExpectedAlert*> missing;
  for (const auto& expected : wanted.expected) missing.push_back(&expected);
  bool known = false;
  for (const auto& change : changes) {
    if (change.rule().text().alert != wanted.alert) continue;
    known = true;
    if (!change.fault().empty())
      lines.push_back(fmt::format("cannot be evaluated: {}", change.fault()));
    for (const auto& entry : change.active()) {
      const auto& active = entry.second;
      if (!active.firing) continue;
      // Exact matches first, then alerts that match only in their labels.
      auto match = std::ranges::find_if(missing, [&](const ExpectedAlert* expected) {
        return expected->labels == active.labels && expected->annotations == active.annotations;
      });
      if (match == missing.end()) {
        match = std::ranges::find_if(missing, [&](const ExpectedAlert* expected) {
          return expected->labels == active.labels;
        });
      }
      if (match == missing.end()) {
        lines.push_back("not expected: " + text_of_alert(active.labels, active.annotations));
        continue;
      }
      compare_annotations(**match, active, lines);
      missing.erase(match);
    }
  }
  if (!known && !wanted.expected.empty()) lines.emplace_back("there is no rule with this name");
  for (const auto* expected : missing)
    lines.push_back("missing: " + text_of_alert(expected->labels, expected->annotations));
  return lines;
}

bool is_same(double a, double b) {
  constexpr double kRounding = 1e-13;
  if (std::isnan(a) || std::isnan(b)) return std::isnan(a) && std::isnan(b);
  if (std::isinf(a) || std::isinf(b)) return a == b;
  return std::abs(a - b) <= kRounding * std::max(std::abs(a), std::abs(b));
}

std::vector<std::string> compare(const ExpressionCase& wanted, const promql::Source& source) {
  const auto root = promql::parse(wanted.expression, promql::Retention::kUnlimited);
  if (!root) return {root.error().message};
  const auto type = (*root)->type;
  if (type == promql::Type::kRange || type == promql::Type::kString)
    return {fmt::format("cannot be evaluated: it returns {}", promql::name_of(type))};
  auto value = promql::Evaluator(source, wanted.at).evaluate(**root);
  if (!value) return {fmt::format("cannot be evaluated: {}", value.error().message)};
  if (value->is_scalar)
    value->vector.push_back({std::make_shared<const promql::Labels>(), {}, value->scalar});
  std::vector<std::string> lines;
  auto missing = wanted.expected;
  for (const auto& element : value->vector) {
    const auto match = std::ranges::find_if(missing, [&](const ExpectedSample& expected) {
      return expected.metric == element.name && expected.labels == *element.labels &&
             is_same(expected.value, element.value);
    });
    if (match == missing.end())
      lines.push_back(fmt::format("not expected: {} {}",
                                  promql::text_of(element.name, *element.labels),
                                  promql::go_number(element.value)));
    else
      missing.erase(match);
  }
  for (const auto& expected : missing)
    lines.push_back(fmt::format("missing: {} {}", promql::text_of(expected.metric, expected.labels),
                                promql::go_number(expected.value)));
  return lines;
}

// Storing all alerts costs more than the evaluation.
bool needs_alerts(const Test& test, const std::vector<UserRulePtr>& rules) {
  const auto names_them = [](const std::string& expression) {
    return expression.find("ALERTS") != std::string::npos;
  };
  return std::ranges::any_of(rules, names_them,
                             [](const auto& rule) { return rule->text().expr; }) ||
         std::ranges::any_of(test.expressions, names_them, &ExpressionCase::expression);
}

}  // namespace

std::vector<Difference> run(const Test& test, Millis evaluation_interval,
                            const std::vector<UserRulePtr>& rules) {
  std::vector<Difference> differences;
  promql::MemorySource source(test.interval);
  for (const auto& input : test.input) {
    if (auto added = source.add(input.series, input.values); !added)
      return {{test.name, 0, input.series, {added.error().message}}};
  }
  std::vector<ProblemChange> changes;
  changes.reserve(rules.size());
  for (const auto& rule : rules) changes.emplace_back(*rule);

  // A case uses the last evaluation at or before its time.
  auto cases = test.alerts;
  std::ranges::stable_sort(cases, {}, &AlertCase::at);
  auto next = cases.begin();
  Millis last = cases.empty() ? 0 : cases.back().at;
  const bool stores_alerts = needs_alerts(test, rules);
  if (stores_alerts) {
    for (const auto& wanted : test.expressions) last = std::max(last, wanted.at);
  }
  for (Millis at = 0; at <= last; at += evaluation_interval) {
    for (auto& change : changes) {
      change.step(source, at);
      if (stores_alerts) change.store_alerts(source, at);
    }
    for (; next != cases.end() && next->at < at + evaluation_interval; ++next) {
      if (auto lines = compare(*next, changes); !lines.empty())
        differences.push_back({test.name, next->at, next->alert, std::move(lines)});
    }
  }
  for (const auto& wanted : test.expressions) {
    if (auto lines = compare(wanted, source); !lines.empty())
      differences.push_back({test.name, wanted.at, wanted.expression, std::move(lines)});
  }
  return differences;
}

}  // namespace etcdmon::alert::scenario
