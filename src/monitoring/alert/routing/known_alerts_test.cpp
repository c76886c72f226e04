#include "alert/routing/known_alerts.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::alert {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

KnownAlerts known_alerts() {
  return {.clusters = {"prod", "test"},
          .rules = {"QuorumLost", "MemberHung"},
          .severities = {"info", "warning", "critical"}};
}

RoutingOptions without_inhibition() {
  RoutingOptions options;
  options.inhibit.clear();
  return options;
}

struct ConditionCase {
  const char* name;
  std::vector<const char*> matchers;  ///< of a route, and of the routes below it
  const char* warning;                ///< empty: all conditions can be met
};

class UnmetConditions : public testing::TestWithParam<ConditionCase> {};

TEST_P(UnmetConditions, AreFoundInRoutesAndInhibitionRules) {
  auto options = without_inhibition();
  auto* route = &options.root;
  for (const auto* matchers : GetParam().matchers) {
    route->routes = {{.name = "root/a", .matchers = promql::parse_matcher_list(matchers).value()}};
    route = &route->routes[0];
  }
  const auto found = unmet_matchers(options, known_alerts());
  if (std::string_view(GetParam().warning).empty()) {
    EXPECT_THAT(found, IsEmpty());
    return;
  }
  EXPECT_THAT(found, ElementsAre(HasSubstr(GetParam().warning)));
  if (GetParam().matchers.size() > 1) return;
  const auto matchers = promql::parse_matcher_list(GetParam().matchers[0]).value();
  options.root.routes.clear();
  options.inhibit = {{matchers, {}, {}}, {{}, matchers, {}}};
  EXPECT_THAT(unmet_matchers(options, known_alerts()),
              ElementsAre(HasSubstr("source of an"), HasSubstr("target of an")));
}

INSTANTIATE_TEST_SUITE_P(
    Table, UnmetConditions,
    testing::Values(
        ConditionCase{"MisspeltLabel",
                      {"serverity=critical"},
                      "no alert has the label serverity; did you mean severity?"},
        ConditionCase{
            "UnknownLabel", {"team=db"}, "no alert has the label team; the labels are alertname"},
        ConditionCase{"MissingLabelIsMet", {"team!=db"}, ""},
        ConditionCase{"TwoValues",
                      {"severity=critical,severity=warning"},
                      "no alert matches severity=\"critical\" and severity=\"warning\"; to match "
                      "any of them, use severity=~\"critical|warning\""},
        ConditionCase{
            "TwoRules", {"rule=QuorumLost,rule=MemberHung"}, "use rule=~\"QuorumLost|MemberHung\""},
        ConditionCase{"PatternAndValue", {"cluster=~test.*,cluster=prod"}, "no alert matches"},
        ConditionCase{"NothingIsLeft",
                      {"severity!=critical,severity!=warning,severity!=info"},
                      "no alert matches"},
        ConditionCase{"ValueWithinPattern", {"cluster=~prod.*,cluster=prod"}, ""},
        ConditionCase{
            "BelowAnotherValue", {"severity=critical", "severity=info"}, "no alert matches"},
        ConditionCase{"BelowThePattern", {"severity=~critical|info", "severity=info"}, ""}),
    [](const auto& row) { return std::string(row.param.name); });

TEST(KnownAlertLabels, OfUserRulesMayComeFromTheirSeries) {
  auto known = known_alerts();
  known.labels.emplace_back("team");
  known.words = {"sum", "by", "zone"};
  auto options = without_inhibition();
  const auto found = [&](const char* matcher) {
    options.root.routes = {
        {.name = "root/a", .matchers = promql::parse_matcher_list(matcher).value()}};
    return unmet_matchers(options, known);
  };
  for (const auto* fine : {"team=db", "zone=a", "grpc_code=Unavailable"})
    EXPECT_THAT(found(fine), IsEmpty()) << fine;
  EXPECT_THAT(found("taem=db"), ElementsAre(HasSubstr("did you mean team?")));
}

TEST(KnownAlertLabels, AreCheckedInLists) {
  auto options = without_inhibition();
  options.root.group_by = {"alertname", "clustr"};
  options.root.routes = {{.name = "root/a", .group_by = {"..."}},
                         {.name = "root/b", .group_by = options.root.group_by}};
  options.root.routes[0].continue_matching = true;
  options.inhibit = {{{}, {}, {"cluster", "subjekt"}}};
  EXPECT_THAT(unmet_matchers(options, known_alerts()),
              ElementsAre("group_by: no alert has the label clustr; did you mean cluster?",
                          HasSubstr("subjekt; did you mean subject?")));
}

TEST(UnreachableRoutes, AreBehindOneThatTakesEveryAlert) {
  auto options = without_inhibition();
  options.root.routes = {{.name = "root/all"}, {.name = "root/b"}};
  for (auto& route : options.root.routes) route.group_by = options.root.group_by;
  EXPECT_THAT(unmet_matchers(options, known_alerts()),
              ElementsAre(HasSubstr("route root/all matches every alert")));
  options.root.routes[0].continue_matching = true;
  EXPECT_THAT(unmet_matchers(options, known_alerts()), IsEmpty());
}

TEST(UserRuleConditions, NameWhatDoesNotExist) {
  const auto found = [](const char* expr, const char* severity) {
    std::vector<UserRuleFault> faults;
    const auto rule =
        UserRule::make({.alert = "Own", .expr = expr, .labels = {{"severity", severity}}}, faults);
    return unmet_conditions(*rule, known_alerts());
  };
  for (const auto* severity :
       {"critical", "page", "ticket", "Warning", "P1", "{{ $labels.severity }}"})
    EXPECT_THAT(found("up{cluster=\"prod\", zone=\"a\"} == 0", severity), IsEmpty()) << severity;
  EXPECT_THAT(found("up == 0", "critcal"),
              ElementsAre("rule Own: \"critcal\" is not a severity; did you mean critical?"));
  for (const auto* severity : {"crit", "CRIT"})
    EXPECT_THAT(found("up == 0", severity), ElementsAre(HasSubstr("did you mean critical?")));
  EXPECT_THAT(found("up{cluster=\"prd\"} == 0", "info"),
              ElementsAre(HasSubstr("did you mean prod?")));
  EXPECT_THAT(found("ALERTS{alertname=\"QuorumLst\"}", "info"),
              ElementsAre(HasSubstr("did you mean QuorumLost?")));
}

}  // namespace
}  // namespace etcdmon::alert
