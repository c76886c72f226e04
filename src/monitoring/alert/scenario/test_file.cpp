#include "alert/scenario/test_file.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "alert/rule_file.hpp"
#include "promql/evaluate.hpp"
#include "promql/parser.hpp"

namespace etcdmon::alert::scenario {

using config::Node;
using promql::Millis;

namespace {

constexpr Millis kDefaultInterval = 60'000;

// YAML writes .inf, -.inf and .nan.
std::string without_yaml_dot(std::string text) {
  const auto dot = text.find('.');
  const auto letter = dot < 2 && dot + 1 < text.size() ? text[dot + 1] : '0';
  if (std::string_view("iInN").find(letter) != std::string_view::npos) text.erase(dot, 1);
  return text;
}

class Reader : private NodeReader {
 public:
  explicit Reader(std::string source) : NodeReader(std::move(source)) {}

  TestFile run(std::string_view text) {
    const auto root = document(text);
    if (is_section(
            root, "",
            {"rule_files", "evaluation_interval", "group_eval_order", "tests", "fuzzy_compare"})) {
      for (const auto* file : entries(root.find("rule_files"), "rule_files"))
        file_.rule_files.push_back(text_of(file, "rule_files"));
      file_.evaluation_interval = or_default(
          span_of(root.find("evaluation_interval"), "evaluation_interval"), kDefaultInterval);
      for (const auto* test : entries(root.find("tests"), "tests")) take(*test);
    }
    file_.issues = std::move(issues());
    return std::move(file_);
  }

 private:
  static Millis or_default(std::chrono::milliseconds span, Millis otherwise) {
    return span.count() > 0 ? Millis{span.count()} : otherwise;
  }

  void take(const Node& node) {
    const auto path = fmt::format("tests[{}]", file_.tests.size());
    if (!is_section(node, path,
                    {"name", "interval", "input_series", "alert_rule_test", "promql_expr_test",
                     "external_labels", "external_url"}))
      return;
    Test test;
    test.name = text_of(node.find("name"), path + ".name");
    if (test.name.empty()) test.name = fmt::format("test {}", file_.tests.size() + 1);
    test.interval =
        or_default(span_of(node.find("interval"), path + ".interval"), file_.evaluation_interval);
    take_input(node.find("input_series"), path + ".input_series", test);
    for (const auto* entry : entries(node.find("alert_rule_test"), path + ".alert_rule_test"))
      take_alerts(*entry, path + ".alert_rule_test", test);
    for (const auto* entry : entries(node.find("promql_expr_test"), path + ".promql_expr_test"))
      take_expression(*entry, path + ".promql_expr_test", test);
    file_.tests.push_back(std::move(test));
  }

  void take_input(const Node* list, const std::string& path, Test& test) {
    std::map<std::string, std::size_t> places;  // in test.input, by series
    for (const auto* entry : entries(list, path)) {
      if (!is_section(*entry, path, {"series", "values"})) continue;
      InputSeries input{text_of(entry->find("series"), path + ".series"),
                        text_of(entry->find("values"), path + ".values")};
      const auto name = promql::parse_series_name(input.series);
      if (!name) refuse(entry->line, path + ".series", name.error().message);
      if (auto steps = promql::parse_steps(input.values); !steps)
        refuse(entry->line, path + ".values", steps.error().message);
      if (!name) continue;
      // As in promtool, a repeated series replaces the one before.
      const auto [place, is_new] =
          places.emplace(promql::text_of(name->metric, name->labels), test.input.size());
      if (is_new)
        test.input.push_back(std::move(input));
      else
        test.input[place->second] = std::move(input);
    }
  }

  void take_alerts(const Node& node, const std::string& path, Test& test) {
    if (!is_section(node, path, {"eval_time", "alertname", "exp_alerts"})) return;
    AlertCase made{.at = span_of(node.find("eval_time"), path + ".eval_time").count(),
                   .alert = text_of(node.find("alertname"), path + ".alertname")};
    if (made.alert.empty()) refuse(node.line, path + ".alertname", "is required");
    for (const auto* entry : entries(node.find("exp_alerts"), path + ".exp_alerts")) {
      if (!is_section(*entry, path + ".exp_alerts", {"exp_labels", "exp_annotations"})) continue;
      made.expected.push_back({texts_of(entry->find("exp_labels"), path + ".exp_labels"),
                               texts_of(entry->find("exp_annotations"), path)});
      made.expected.back().labels["alertname"] = made.alert;
    }
    test.alerts.push_back(std::move(made));
  }

  void take_expression(const Node& node, const std::string& path, Test& test) {
    if (!is_section(node, path, {"expr", "eval_time", "exp_samples"})) return;
    ExpressionCase made{.at = span_of(node.find("eval_time"), path + ".eval_time").count(),
                        .expression = text_of(node.find("expr"), path + ".expr")};
    if (auto parsed = promql::parse(made.expression, promql::Retention::kUnlimited); !parsed)
      refuse(node.line, path + ".expr", parsed.error().message);
    for (const auto* entry : entries(node.find("exp_samples"), path + ".exp_samples")) {
      if (!is_section(*entry, path + ".exp_samples", {"labels", "value"})) continue;
      const auto labels = text_of(entry->find("labels"), path + ".labels");
      auto name = promql::parse_series_name(labels.empty() ? "{}" : labels);
      const auto value = text_of(entry->find("value"), path + ".value");
      const auto steps = promql::parse_steps(without_yaml_dot(value));
      if (!name) {
        refuse(entry->line, path + ".labels", name.error().message);
      } else if (!steps || steps->size() != 1) {
        refuse(entry->line, path + ".value", fmt::format("\"{}\" is not a number", value));
      } else {
        made.expected.push_back(
            {std::move(name->metric), std::move(name->labels), steps->front().value});
      }
    }
    test.expressions.push_back(std::move(made));
  }

  TestFile file_;
};

// One alert of one rule over time.
struct Active {
  promql::Labels labels;
  std::map<std::string, std::string> annotations;
  Millis since = 0;
  bool firing = false;
  std::optional<Millis> gone_since;
};

class Course {
 public:
  explicit Course(const UserRule& rule) : rule_(rule) {}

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

std::vector<std::string> compare(const AlertCase& wanted, const std::vector<Course>& courses) {
  std::vector<std::string> lines;
  std::vector<const ExpectedAlert*> missing;
  for (const auto& expected : wanted.expected) missing.push_back(&expected);
  bool known = false;
  for (const auto& course : courses) {
    if (course.rule().text().alert != wanted.alert) continue;
    known = true;
    if (!course.fault().empty())
      lines.push_back(fmt::format("cannot be evaluated: {}", course.fault()));
    for (const auto& entry : course.active()) {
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

TestFile parse_test_file(std::string_view text, const std::string& source) {
  return Reader(source).run(text);
}

std::vector<Difference> run(const Test& test, Millis evaluation_interval,
                            const std::vector<UserRulePtr>& rules) {
  std::vector<Difference> differences;
  promql::MemorySource source(test.interval);
  for (const auto& input : test.input) {
    if (auto added = source.add(input.series, input.values); !added)
      return {{test.name, 0, input.series, {added.error().message}}};
  }
  std::vector<Course> courses;
  courses.reserve(rules.size());
  for (const auto& rule : rules) courses.emplace_back(*rule);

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
    for (auto& course : courses) {
      course.step(source, at);
      if (stores_alerts) course.store_alerts(source, at);
    }
    for (; next != cases.end() && next->at < at + evaluation_interval; ++next) {
      if (auto lines = compare(*next, courses); !lines.empty())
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
