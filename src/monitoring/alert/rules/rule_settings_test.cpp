#include "alert/rules/rule_settings.hpp"

#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

Tuning tuning_of(std::string_view rule, std::vector<RuleSettings> common,
                 std::vector<RuleSettings> own = {}) {
  const auto rules = tuned_rules({}, common, own);
  return std::ranges::find(rules, rule, [](const auto& active) { return active.rule->name; })
      ->tuning;
}

struct WaitCase {
  const char* name;
  RuleSettings settings;
  std::chrono::seconds warning;
  std::chrono::seconds critical;
};

class RuleWaits : public testing::TestWithParam<WaitCase> {};

TEST_P(RuleWaits, OfEachSeverity) {
  const auto& [name, settings, warning, critical] = GetParam();
  const auto tuning = tuning_of(settings.name, {settings});
  EXPECT_EQ(tuning.wait[1], warning);
  EXPECT_EQ(tuning.wait[2], critical);
}

INSTANTIATE_TEST_SUITE_P(
    Table, RuleWaits,
    testing::Values(
        WaitCase{"Default", {.name = "QuorumAtRisk"}, 5min, 1h},
        WaitCase{
            "ShorterForKeepsTheTimeOfCritical", {.name = "QuorumAtRisk", .wait = 10s}, 10s, 1h},
        WaitCase{
            "LongerForKeepsTheDistance", {.name = "QuorumAtRisk", .wait = 30min}, 30min, 85min},
        WaitCase{"ForCriticalAlone", {.name = "QuorumAtRisk", .wait_critical = 15min}, 5min, 15min},
        WaitCase{"Both", {.name = "QuorumAtRisk", .wait = 10s, .wait_critical = 2min}, 10s, 2min},
        WaitCase{"CriticalIsFirstWithAFixedSeverity",
                 {.name = "QuorumAtRisk", .wait = 10s, .severity = model::Severity::kCritical},
                 10s,
                 10s},
        WaitCase{"WhereCriticalIsSoonerForIsTheTimeOfBoth",
                 {.name = "etcdHighNumberOfFailedGRPCRequests", .wait = 2min},
                 2min,
                 2min},
        WaitCase{"OneTimeForAllLimits", {.name = "FdHigh", .wait = 10min}, 10min, 10min},
        WaitCase{"ForCriticalOfALimit",
                 {.name = "FdHigh", .wait = 10min, .wait_critical = 0s},
                 10min,
                 0s}),
    [](const auto& info) { return info.param.name; });

TEST(RuleWaits, ThoseOfOneClusterReplaceTheCommonOnes) {
  const std::vector<RuleSettings> common{{.name = "QuorumAtRisk", .wait = 1h, .wait_critical = 2h}};
  const auto own = tuning_of("QuorumAtRisk", common, {{.name = "QuorumAtRisk", .wait = 10s}});
  EXPECT_EQ(own.wait[1], 10s);
  EXPECT_EQ(own.wait[2], 2h);
}

TEST(RuleWaits, EachRuleWithALaterCriticalAlertKeepsItLater) {
  int later = 0;
  for (const auto& rule : catalogue()) {
    if (rule.tuning.wait[2] <= rule.tuning.wait[1]) continue;
    ++later;
    const auto tuning =
        tuning_of(rule.name, {{.name = std::string(rule.name), .wait = Rule::kAbsence}});
    EXPECT_LT(tuning.wait[1], tuning.wait[2]) << rule.name;
  }
  EXPECT_GT(later, 0);
}

TEST(RuleWaits, ForCriticalNeedsACriticalAlert) {
  struct Row {
    RuleSettings settings;
    const char* message;
  };
  for (const auto& [settings, message] : {
           Row{{.name = "FsyncSlow", .wait_critical = 1min}, "FsyncSlow has no critical limit"},
           Row{{.name = "FdHigh", .critical = WrittenLimit{.off = true}, .wait_critical = 1min},
               "FdHigh has no critical limit"},
           Row{{.name = "QuorumAtRisk",
                .wait_critical = 1min,
                .severity = model::Severity::kWarning},
               "use `for`"},
           Row{{.name = "MemberHung", .wait_critical = 10s}, "must be at least 1m"},
           Row{{.alert = "Own", .expr = "up == 0", .wait_critical = 10s}, "built-in rules"},
       }) {
    const auto errors = settings.check();
    ASSERT_EQ(errors.size(), 1U) << message;
    EXPECT_EQ(errors[0].key, "for_critical");
    EXPECT_THAT(errors[0].message, HasSubstr(message));
  }
  const RuleSettings with_limit{.name = "FsyncSlow",
                                .critical = WrittenLimit{.value = 1, .unit = Unit::kSeconds},
                                .wait_critical = 1min};
  EXPECT_TRUE(with_limit.check().empty());
}

TEST(LimitOrder, ALimitThatWouldNeverApplyIsRefused) {
  const auto of = [](double value) { return WrittenLimit{.value = value, .unit = Unit::kPercent}; };
  const struct {
    const char* name;
    std::vector<RuleSettings> common;
    std::vector<RuleSettings> own;
    const char* key;
  } cases[] = {
      {"both written",
       {{.name = "FdHigh", .warning = of(70), .critical = of(60)}},
       {},
       "common[0].warning"},
      {"above the default", {}, {{.name = "FdHigh", .warning = of(95)}}, "own[0].warning"},
      {"info", {{.name = "QuotaSteps", .info = of(80)}}, {}, "common[0].info"},
      {"a rule that fires below its limit",
       {{.name = "etcdDatabaseHighFragmentationRatio", .warning = of(20), .critical = of(30)}},
       {},
       "common[0].warning"},
      {"in order", {{.name = "FdHigh", .warning = of(60), .critical = of(70)}}, {}, ""},
      {"only a default is overtaken", {{.name = "FdHigh", .critical = of(50)}}, {}, ""},
      {"critical is off",
       {{.name = "FdHigh", .warning = of(95), .critical = WrittenLimit{.off = true}}},
       {},
       ""},
      {"critical waits longer",
       {{.name = "FdHigh", .warning = of(95), .wait_critical = 1h}},
       {},
       ""},
      {"critical is raised for all clusters",
       {{.name = "FdHigh", .critical = of(99)}},
       {{.name = "FdHigh", .warning = of(95)}},
       ""},
  };
  for (const auto& each : cases) {
    std::string keys;
    for (const auto& error : check_limit_order(each.common, "common", each.own, "own"))
      keys += error.key;
    EXPECT_EQ(keys, each.key) << each.name;
  }
}

TEST(WrittenLimit, IsReadAsItIsShown) {
  using Codec = config::Codec<WrittenLimit>;
  for (const auto* text : {"off", "95%", "10ms", "0.1/s", "1000", "36h"}) {
    const auto limit = Codec::parse(config::Node::plain(text));
    ASSERT_TRUE(limit) << text;
    EXPECT_EQ(Codec::parse(Codec::to_node(*limit)), *limit) << text;
  }
  for (const auto* text : {"", "-1", "5 apples", "%", "1e999"})
    EXPECT_FALSE(Codec::parse(config::Node::plain(text))) << text;
}

TEST(WrittenLimit, SuggestsThePointUnlessTheCommaMayGroupDigits) {
  const auto error_for = [](const char* text) {
    const auto limit = config::Codec<WrittenLimit>::parse(config::Node::plain(text));
    return limit ? std::string() : limit.error().message;
  };
  EXPECT_THAT(error_for("99,5%"), HasSubstr("use 99.5%"));
  EXPECT_THAT(error_for("1,000"), HasSubstr("use off, or a number"));
}

TEST(RuleSettings, ChangeCommonlyAndForOneCluster) {
  const std::vector<RuleSettings> common = {
      {.name = "FsyncSlow", .enabled = false},
      {.name = "etcdHighFsyncDurations",
       .warning = WrittenLimit{.value = 0.2, .unit = Unit::kSeconds},
       .critical = WrittenLimit{.off = true},
       .wait = 5min}};
  const std::vector<RuleSettings> own = {
      {.name = "etcdHighFsyncDurations",
       .warning = WrittenLimit{.value = 0.3, .unit = Unit::kSeconds}},
      {.name = "ViewDivergence", .severity = model::Severity::kWarning}};
  const auto rules = tuned_rules({}, common, own);
  const auto tuning = [&](std::string_view name) {
    return std::ranges::find(rules, name, [](const auto& r) { return r.rule->name; })->tuning;
  };
  EXPECT_FALSE(tuning("FsyncSlow").enabled);
  EXPECT_EQ(tuning("etcdHighFsyncDurations").limits[1], 0.3);
  EXPECT_EQ(tuning("etcdHighFsyncDurations").limits[2], std::nullopt);
  EXPECT_EQ(tuning("etcdHighFsyncDurations").wait[1], 5min);
  EXPECT_EQ(tuning("ClusterIdMismatch").severity, model::Severity::kWarning)
      << "one of those an alias stands for";
}

TEST(RuleSettings, OneSeverityKeepsTheMildestLimitAndItsPatience) {
  const std::vector<RuleSettings> own = {
      {.name = "etcdNoLeader", .severity = model::Severity::kWarning},
      {.name = "QuotaSteps", .severity = model::Severity::kCritical},
      {.name = "QuorumAtRisk", .severity = model::Severity::kCritical}};
  const auto rules = tuned_rules({}, own, {});
  const auto tuning = [&](std::string_view name) {
    return std::ranges::find(rules, name, [](const auto& r) { return r.rule->name; })->tuning;
  };
  EXPECT_EQ(tuning("etcdNoLeader").limits, (Limits{std::nullopt, 1.0, std::nullopt}));
  EXPECT_EQ(tuning("etcdNoLeader").wait[1], 1min);
  EXPECT_EQ(tuning("QuotaSteps").limits, (Limits{std::nullopt, std::nullopt, 65.0}));
  EXPECT_EQ(tuning("QuorumAtRisk").wait[2], 5min);
}

TEST(RuleSettings, SayWhatIsWrongWithThem) {
  struct Row {
    RuleSettings settings;
    const char* says;
  };
  const WrittenLimit percent{.value = 50, .unit = Unit::kPercent};
  for (const auto& row : {
           Row{{}, "name a built-in rule"},
           Row{{.name = "FdHigh", .warning = percent, .severity = model::Severity::kWarning},
               "cannot be combined"},
           Row{{.name = "etcdNoLeader", .warning = WrittenLimit{.value = 2}},
               "is derived from the"},
           Row{{.name = "NoLeader", .warning = percent}, "has no limits"},
           Row{{.name = "FsyncSlow", .info = percent}, "must be a limit such as 10s"},
           Row{{.name = "MemberHung", .wait = 10s}, "must be at least 1m"},
       }) {
    const auto complaints = row.settings.check();
    ASSERT_EQ(complaints.size(), 1U) << row.says;
    EXPECT_THAT(complaints[0].message, testing::HasSubstr(row.says));
  }
  EXPECT_TRUE((RuleSettings{.name = "FdHigh", .warning = percent}.check().empty()));
}

}  // namespace
}  // namespace etcdmon::alert
