// A rule file in every form in which editors, shells and web pages save it: it is read as the clean
// one, or refused with the cause.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/rules/user/rule_file.hpp"

namespace etcdmon::alert {
namespace {

const std::string kCleanRules = R"(groups:
  - name: etcd
    rules:
      - alert: Down
        expr: up{job="etcd"} == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} is down"}
)";

std::string with(std::string_view from, std::string_view to) {
  auto text = kCleanRules;
  for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

struct RuleForm {
  const char* name;
  std::string text;
  const char* refusal = nullptr;  ///< part of the message; null: it is read as the clean one
};

class RuleForms : public testing::TestWithParam<RuleForm> {};

TEST_P(RuleForms, AreReadOrRefusedWithTheCause) {
  const auto& [name, text, refusal] = GetParam();
  const auto file = parse_rule_file(text, "own.yml");
  const auto issues = config::to_string(file.issues);
  if (refusal != nullptr) {
    EXPECT_THAT(issues, testing::HasSubstr(refusal));
    return;
  }
  ASSERT_EQ(issues, "");
  EXPECT_EQ(file.rules, parse_rule_file(kCleanRules, "own.yml").rules);
}

INSTANTIATE_TEST_SUITE_P(
    Table, RuleForms,
    testing::Values(
        RuleForm{"Mark", "\xEF\xBB\xBF" + kCleanRules}, RuleForm{"CrLf", with("\n", "\r\n")},
        RuleForm{"Cr", with("\n", "\r")},
        RuleForm{"Kubernetes",
                 "apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\n"
                 "metadata: {name: a}\nspec:\n  " +
                     with("\n", "\n  ")},
        RuleForm{"QuotedInExpression", with("\"etcd\"} == 0", "\u201Cetcd\u201D} == 0"),
                 "own.yml:5: groups[0].rules[0].expr: Down: column 8: unexpected \"\u201C\"; in "
                 "bytes, it is \"\\xe2\\x80\\x9c\""},
        RuleForm{"OnlyAList", "- alert: Down\n  expr: up == 0\n", "has no `groups`"},
        RuleForm{"OnlyARule", "alert: Down\nexpr: up == 0\n", "has no `groups`"},
        RuleForm{"OnlyAGroup", "name: etcd\nrules: []\n", "has no `groups`"},
        RuleForm{"BlankInExpression", with(" == ", "\u00A0== "), R"(\xc2\xa0)"},
        RuleForm{"DashInExpression", with("== 0", "== \u22121"), R"(\xe2\x88\x92)"},
        RuleForm{"QuotedSeverity", with("critical", "\u201Ccritical\u201D"),
                 "labels: Down: severity: is not a severity"},
        RuleForm{"BlankAfterSeverity", with("critical", "critical\u00A0"),
                 R"(severity: is not a severity; in bytes, it is "critical\xc2\xa0")"},
        RuleForm{"BlankInTemplate", with("{{ $labels", "{{\u00A0$labels"), R"(\xc2\xa0)"},
        RuleForm{"FullWidthDuration", with("for: 1m", "for: \uFF11m"), R"(\xef\xbc\x91m)"},
        RuleForm{"CyrillicKey", with("expr:", "\u0435xpr:"),
                 R"("\xd0\xb5xpr"; did you mean `expr`?)"}),
    [](const auto& row) { return std::string(row.param.name); });

TEST(RuleFile, LabelsCanHaveAnyText) {
  std::vector<UserRuleFault> faults;
  EXPECT_NE(
      UserRule::make({.alert = "A", .expr = "up", .labels = {{"team", "\uFF24\uFF22"}}}, faults),
      nullptr);
}

TEST(RuleFile, SeverityIsReadInAnyCase) {
  for (const auto* text : {"critical", "Critical", "CRITICAL"}) {
    std::vector<UserRuleFault> faults;
    const auto rule =
        UserRule::make({.alert = "A", .expr = "up", .labels = {{"severity", text}}}, faults);
    ASSERT_NE(rule, nullptr);
    EXPECT_EQ(rule->severity(), model::Severity::kCritical) << text;
  }
}

}  // namespace
}  // namespace etcdmon::alert
