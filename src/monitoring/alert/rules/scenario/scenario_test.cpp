#include <limits>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/rules/scenario/run.hpp"
#include "alert/rules/scenario/test_file.hpp"

namespace etcdmon::alert::scenario {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

std::string steps(std::string_view text) {
  const auto made = promql::parse_steps(text);
  if (!made) return made.error().message;
  std::string out;
  for (const auto& step : *made) {
    if (!out.empty()) out += ' ';
    out += step.what == promql::Step::What::kValue   ? promql::go_number(step.value)
           : step.what == promql::Step::What::kEnded ? "end"
                                                     : "_";
  }
  return out;
}

TEST(SeriesNotation, IsPromtools) {
  EXPECT_EQ(steps("1 2.5 -3"), "1 2.5 -3");
  EXPECT_EQ(steps("0+10x3"), "0 10 20 30");
  EXPECT_EQ(steps("5-2x2"), "5 3 1");
  EXPECT_EQ(steps("-1.5+1x2"), "-1.5 -0.5 0.5");
  EXPECT_EQ(steps("7x2 _ _x2 stale"), "7 7 7 _ _ _ end");
  EXPECT_EQ(steps("1e3 NaN Inf"), "1000 NaN +Inf");
  EXPECT_EQ(steps(""), "");
  EXPECT_THAT(steps("1+x3"), HasSubstr("1+x3"));
  EXPECT_THAT(steps("1+2"), HasSubstr("must end with x"));
  EXPECT_THAT(steps("one"), HasSubstr("expected a number"));
  EXPECT_THAT(steps("1xx3"), HasSubstr("must end with x and a count"));
  for (const auto* text : {"0x9999999999", "0+1x1000000", "_x1000000", "0x99999999999999999999"})
    EXPECT_THAT(steps(text), HasSubstr("at most 1,000,000 values")) << text;
}

UserRulePtr rule() {
  std::vector<UserRuleFault> faults;
  return UserRule::make({.alert = "Down",
                         .expr = "up == 0",
                         .wait = std::chrono::minutes(2),
                         .keep = std::chrono::minutes(2),
                         .labels = {{"severity", "critical"}},
                         .annotations = {{"summary", "{{ $labels.instance }}"}}},
                        faults);
}

Test down_from_2_to_6() {
  Test test{.name = "test 1", .interval = 60'000};
  test.input = {{R"(up{instance="a"})", "1 1 0x4 1x10"}};
  return test;
}

AlertCase at(promql::Millis minute, std::vector<ExpectedAlert> expected) {
  return {.at = minute * 60'000, .alert = "Down", .expected = std::move(expected)};
}

TEST(Scenario, AnAlertWaitsFiresIsKeptAndIsOver) {
  auto test = down_from_2_to_6();
  const ExpectedAlert firing{{{"alertname", "Down"}, {"instance", "a"}, {"severity", "critical"}},
                             {{"summary", "a"}}};
  test.alerts = {at(3, {}), at(4, {firing}), at(8, {firing}), at(9, {})};
  EXPECT_THAT(run(test, 60'000, {rule()}), IsEmpty());
}

TEST(Scenario, SaysWhatDiffers) {
  auto test = down_from_2_to_6();
  test.alerts = {
      at(3, {{{{"alertname", "Down"}, {"instance", "a"}, {"severity", "critical"}}, {}}}),
      at(5, {{{{"alertname", "Down"}, {"instance", "a"}, {"severity", "critical"}},
              {{"summary", "b"}}}}),
      at(6, {})};
  test.expressions = {{.at = 60'000, .expression = "up", .expected = {{"up", {}, 1}}}};
  std::vector<std::string> lines;
  for (const auto& difference : run(test, 60'000, {rule()}))
    lines.insert(lines.end(), difference.lines.begin(), difference.lines.end());
  EXPECT_THAT(
      lines,
      ElementsAre(
          R"(missing: {instance="a", severity="critical"})",
          R"(annotation summary of {instance="a", severity="critical"}: expected "b", got "a")",
          HasSubstr(R"(not expected: {instance="a", severity="critical"})"),
          R"(not expected: up{instance="a"} 1)", "missing: up 1"));
}

TEST(Scenario, InfinityIsNoNumber) {
  scenario::Test test{.name = "test 1", .interval = 60'000};
  test.input = {{"size", "Inf"}};
  const auto differs = [&test](double expected) {
    test.expressions = {{.at = 0, .expression = "size", .expected = {{"size", {}, expected}}}};
    return !run(test, 60'000, {}).empty();
  };
  constexpr auto kInfinity = std::numeric_limits<double>::infinity();
  EXPECT_FALSE(differs(kInfinity));
  EXPECT_TRUE(differs(12'345));
  EXPECT_TRUE(differs(-kInfinity));
}

TEST(TestFile, ARepeatedSeriesReplacesTheFirst) {
  const auto file = parse_test_file(R"(
tests:
  - input_series:
      - {series: 'up{job="etcd", instance="a"}', values: 0x5}
      - {series: 'up{instance="b"}', values: 0x5}
      - {series: 'up{instance="a", job="etcd"}', values: 1x5}
)",
                                    "test.yml");
  ASSERT_THAT(file.issues, IsEmpty());
  ASSERT_THAT(file.tests.at(0).input, SizeIs(2));
  EXPECT_EQ(file.tests[0].input[0].values, "1x5");
}

TEST(TestFile, ReadsInfinityAsYamlWritesIt) {
  const auto file = parse_test_file(
      "tests: [{promql_expr_test: [{expr: up, exp_samples: [{labels: up, value: .inf}, "
      "{labels: up, value: -.Inf}, {labels: up, value: .5}, {value: 1.5}]}]}]",
      "test.yml");
  std::vector<double> values;
  for (const auto& sample : file.tests.at(0).expressions.at(0).expected)
    values.push_back(sample.value);
  constexpr auto kInfinity = std::numeric_limits<double>::infinity();
  EXPECT_THAT(values, ElementsAre(kInfinity, -kInfinity, 0.5, 1.5));
}

TEST(TestFile, RefusesRepeatedKeys) {
  const auto file = parse_test_file(R"(
tests:
  - alert_rule_test: [{alertname: A, exp_alerts: [{exp_labels: {a: b, a: c}}]}]
    alert_rule_test: []
tests: []
)",
                                    "test.yml");
  std::vector<std::string> messages;
  for (const auto& issue : file.issues) messages.push_back(config::to_string(issue));
  EXPECT_THAT(messages,
              ElementsAre("test.yml:5: tests: is already set on line 2; remove one of them",
                          "test.yml:4: tests[0].alert_rule_test: is already set on line 3; "
                          "remove one of them",
                          "test.yml:3: tests[0].alert_rule_test.exp_labels.a: is already set "
                          "on line 3; remove one of them"));
}

TEST(TestFile, SaysOnWhichLineItIsWrong) {
  const auto file = parse_test_file(R"(rule_files: [own.yml]
tests:
  - interval: 1m
    input_series:
      - series: 'up{a=~"b"}'
        values: '1x'
    alert_rule_test:
      - eval_time: 5m
        alertnam: Down
    promql_expr_test:
      - expr: sum(
        eval_time: 1m
)",
                                    "test.yml");
  std::vector<std::string> messages;
  for (const auto& issue : file.issues) messages.push_back(config::to_string(issue));
  EXPECT_THAT(messages, SizeIs(5));
  EXPECT_THAT(messages,
              testing::Contains(HasSubstr("test.yml:9: tests[0].alert_rule_test.alertnam: "
                                          "unknown key; did you mean `alertname`?")));
  EXPECT_THAT(messages, testing::Contains(HasSubstr("test.yml:11: tests[0].promql_expr_test.expr: "
                                                    "column 5")));
}

}  // namespace
}  // namespace etcdmon::alert::scenario
