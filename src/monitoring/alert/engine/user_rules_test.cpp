#include "alert/engine/user_rules.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/rules/rule_settings.hpp"
#include "alert/rules/user/rule_file.hpp"
#include "alert/testing/scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::AlertEvent;
using model::Severity;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

// Two members with a new metrics page every 10 s.
class OwnRules : public testing::Test {
 protected:
  OwnRules() : scene_(Scene::of(3)) {
    for (const auto* name : {"infra1", "infra2"}) {
      auto series = std::make_shared<series::LabelledSeries>(series::MemberSeries::Options{});
      series->set_own_labels({{"cluster", "prod"},
                              {"job", "etcd"},
                              {"member", name},
                              {"member_id", name == std::string("infra1") ? "1" : "2"}});
      size_.push_back(*series->add_column("size", {}));
      series_.push_back(std::move(series));
    }
  }

  void use(std::vector<UserRuleText> texts) {
    rules_ = tuned_rules({}, {}, {}, texts);
    engine_.set_rules(rules_);
    source_ = {};
  }
  /// A new page for each member, and a step of the engine.
  std::vector<std::string> page(double first, double second) {
    scene_.advance(10s);
    const double values[] = {first, second};
    for (std::size_t i = 0; i < series_.size(); ++i)
      series_[i]->append(scene_.now.steady, std::span(values + i, 1));
    return step();
  }
  std::vector<std::string> step() {
    source_.set_members({series_.begin(), series_.end()}, scene_.now);
    auto input = scene_.input();
    RuleInput with{input.seen, input.assessment, input.members, input.thresholds, {}, &source_};
    std::vector<std::string> event_names;
    for (const auto& event : engine_.step(scene_.now, with)) {
      events_.push_back(event);
      event_names.push_back(fmt::format("{} {} {}", model::name_of(event.what), event.alert.rule,
                                        event.alert.subject));
    }
    return event_names;
  }
  RuleStatus status(std::string_view rule) const {
    for (auto& status : engine_.status()) {
      if (status.rule->user && status.rule->rule->name == rule) return status;
    }
    return {};
  }

  Scene scene_;
  std::vector<std::shared_ptr<series::LabelledSeries>> series_;
  std::vector<series::SeriesId> size_;
  LiveSource source_;
  std::vector<ActiveRule> rules_;
  WordedEngine engine_{"prod", {}};
  std::vector<AlertEvent> events_;
};

TEST_F(OwnRules, GoTheWayOfBuiltInOnes) {
  use({{.alert = "Large",
        .expr = "size > 100",
        .wait = 20s,
        .keep = 15s,
        .labels = {{"severity", "critical"}, {"team", "storage of {{ $labels.member }}"}},
        .annotations = {{"summary", "{{ $labels.member }}: {{ $value }}"},
                        {"description", "too large"},
                        {"runbook_url", "https://wiki/large"},
                        {"dashboard", "https://graphs"}}}});
  EXPECT_THAT(page(50, 60), IsEmpty());
  EXPECT_THAT(page(50, 160), ElementsAre("pending Large infra2"));
  EXPECT_THAT(page(50, 170), IsEmpty());
  EXPECT_THAT(page(50, 180), ElementsAre("firing Large infra2"));
  const auto& alert = events_.back().alert;
  EXPECT_EQ(alert.id, fingerprint("prod", "Large", "infra2"));
  EXPECT_EQ(alert.severity, Severity::kCritical);
  EXPECT_EQ(alert.summary, "infra2: 180");
  EXPECT_EQ(alert.detail, "too large\ndashboard: https://graphs");
  EXPECT_EQ(alert.runbook, "https://wiki/large");
  using Texts = std::map<std::string, std::string>;
  EXPECT_EQ(to_notified(alert).annotations,
            (Texts{{"dashboard", "https://graphs"}, {"description", "too large"}}))
      << "receivers look them up by name";
  EXPECT_EQ(alert.value, 180);
  EXPECT_EQ(alert.threshold, 100);
  EXPECT_EQ(alert.labels->at("team"), "storage of infra2");
  EXPECT_EQ(alert.labels->at("cluster"), "prod");
  EXPECT_EQ(alert.labels->at("severity"), "critical");
  EXPECT_EQ(alert.labels->at("member_id"), "2");
  EXPECT_THAT(page(50, 60), IsEmpty()) << "it is kept for 15 s";
  EXPECT_THAT(page(50, 60), ElementsAre("resolved Large infra2"));
  const auto seen = status("Large");
  EXPECT_TRUE(seen.has_data);
  EXPECT_EQ(seen.value, 60);
  EXPECT_EQ(seen.subject, "infra2");
  EXPECT_EQ(seen.threshold, 100);
}

TEST_F(OwnRules, ThatChangeAllAtOnceTakeSeveralSteps) {
  constexpr std::size_t kRules = 200;
  std::vector<UserRuleText> texts;
  for (std::size_t i = 0; i < kRules; ++i)
    texts.push_back({.alert = fmt::format("Large{}", i), .expr = "size > 100", .wait = 10s});
  use(texts);
  for (const auto& [value, what] : {std::pair(200, "pending"), {200, "firing"}, {0, "resolved"}}) {
    SCOPED_TRACE(what);
    std::set<std::string> all;
    for (auto events = page(value, value); !events.empty(); scene_.advance(25ms), events = step()) {
      EXPECT_LT(events.size(), 2 * Engine::kEventsPerStep);
      EXPECT_EQ(events.size() % 2, 0U) << "the alerts of a rule stay together";
      EXPECT_THAT(events, testing::Each(testing::StartsWith(what)));
      all.insert(events.begin(), events.end());
      if (all.size() < 2 * kRules) {
        EXPECT_EQ(engine_.next_due(), scene_.now.steady + 25ms);
      }
    }
    EXPECT_THAT(all, SizeIs(2 * kRules));
  }
}

TEST_F(OwnRules, WithoutATextSayWhatTheyMeasured) {
  struct Row {
    const char* expr;
    const char* summary;
  };
  for (const auto& row :
       {Row{"size == 0", "size of infra1 of prod is 0."},
        Row{"size > 100", "size of infra2 of prod is 160 (limit 100)."},
        Row{"size / 2 > 70",
            "The rule Own is firing for infra2 of prod: its value is 80 (limit 70)."},
        Row{"sum(size) > 100", "The rule Own is firing for prod: its value is 160 (limit 100)."}}) {
    use({{.alert = "Own", .expr = row.expr, .annotations = {{"dashboard", "https://graphs"}}}});
    (void)page(0, 160);
    ASSERT_FALSE(events_.empty()) << row.expr;
    EXPECT_EQ(events_.back().alert.summary, row.summary);
    EXPECT_EQ(events_.back().alert.detail,
              fmt::format("condition: {}\ndashboard: https://graphs", row.expr));
    events_.clear();
    (void)page(1, 1);
    ASSERT_FALSE(events_.empty()) << row.expr;
    EXPECT_THAT(events_.back().alert.summary, testing::StartsWith("Own is no longer firing for "));
    events_.clear();
  }
}

// After a restart of the monitor, a member that is down is only an address at first.
TEST_F(OwnRules, KeepTheSubjectUntilTheMemberIsKnownAgain) {
  const auto name_second = [this](bool is_known) {
    series::LabelledSeries::Labels labels{
        {"cluster", "prod"}, {"job", "etcd"}, {"instance", "10.0.0.2:2379"}};
    labels["member"] = is_known ? "infra2" : "http://10.0.0.2:2379";
    if (is_known) labels["member_id"] = "2";
    series_[1]->set_own_labels(labels);
  };
  name_second(true);
  use({{.alert = "Gone", .expr = "size == 0"}});
  EXPECT_THAT(page(1, 0), ElementsAre("firing Gone infra2"));
  WordedEngine after("prod", rules_);
  after.restore(engine_.state());
  std::swap(engine_, after);
  name_second(false);
  for (int i = 0; i < 3; ++i) EXPECT_THAT(page(1, 0), IsEmpty());
  name_second(true);
  for (int i = 0; i < 3; ++i) EXPECT_THAT(page(1, 0), IsEmpty());
  EXPECT_EQ(engine_.active()->front()->labels->at("member"), "infra2");
  EXPECT_THAT(page(1, 1), ElementsAre("resolved Gone infra2"));
}

TEST_F(OwnRules, CanDependOnOtherAlerts) {
  use({{.alert = "Large", .expr = "size > 100", .wait = 20s},
       {.alert = "Waits", .expr = "ALERTS{alertname=\"Large\", alertstate=\"pending\"}"},
       {.alert = "Alone", .expr = "size > 10 unless on(member) ALERTS{alertname=\"Large\"}"},
       {.alert = "Range", .expr = "count_over_time(ALERTS[5m]) > 1"}});
  EXPECT_THAT(page(0, 400), testing::Contains("pending Large infra2"));
  EXPECT_THAT(page(0, 400), testing::Contains(HasSubstr("firing Waits infra2")));
  EXPECT_THAT(page(0, 400), testing::Contains("firing Large infra2"));
  EXPECT_THAT(page(0, 400), testing::Contains(HasSubstr("resolved Waits infra2")));
  EXPECT_EQ(status("Alone").firing, 0U);
  EXPECT_THAT(status("Waits").missing_series, IsEmpty());
  EXPECT_THAT(status("Range").missing_series, ElementsAre("ALERTS over a range"));
}

TEST_F(OwnRules, AlertsAreStillKnownWhenTheClockIsSetBack) {
  use({{.alert = "Large", .expr = "size > 100"},
       {.alert = "Alone",
        .expr = "size > 10 unless on(member) ALERTS{alertname=\"Large\", alertstate=\"firing\"}",
        .wait = 10s}});
  (void)page(0, 400);
  (void)page(0, 400);
  scene_.now.wall -= 1h;
  for (int i = 0; i < 3; ++i) EXPECT_THAT(page(0, 400), IsEmpty());
}

TEST_F(OwnRules, ATemplateCanComputeTheSeverity) {
  use({{.alert = "Large",
        .expr = "size > 100",
        .labels = {{"severity", "{{ if gt $value 200.0 }}Critical{{ else }}info{{ end }}"}},
        .annotations = {{"summary", "{{ $labels }}"}}}});
  EXPECT_THAT(page(50, 160), ElementsAre("firing Large infra2"));
  EXPECT_EQ(events_.back().alert.severity, Severity::kInfo);
  EXPECT_THAT(events_.back().alert.summary, HasSubstr("map[__name__:size cluster:prod "));
  EXPECT_THAT(page(50, 260), ElementsAre("changed Large infra2"));
  EXPECT_EQ(events_.back().alert.severity, Severity::kCritical);
}

TEST_F(OwnRules, AComputedSeverityKeepsItsTextForRoutes) {
  const auto* const severity = "{{ if gt $value 200.0 }}page{{ else }}ticket{{ end }}";
  use({{.alert = "Large", .expr = "size > 100", .labels = {{"severity", severity}}}});
  (void)page(50, 160);
  EXPECT_EQ(events_.back().alert.labels->at("severity"), "ticket");
  EXPECT_THAT(page(50, 260), ElementsAre("changed Large infra2"));
  EXPECT_EQ(events_.back().alert.labels->at("severity"), "page");
}

TEST_F(OwnRules, AnEqualityIsExplainedByItsCondition) {
  const std::map<std::string, std::string> summary{{"summary", "it is gone"}};
  use({{.alert = "Gone", .expr = "size == 0", .annotations = summary}});
  (void)page(50, 0);
  EXPECT_EQ(events_.back().alert.detail, "condition: size == 0");
  use({{.alert = "Large", .expr = "size > 0", .annotations = summary}});
  (void)page(50, 0);
  EXPECT_EQ(events_.back().alert.detail, "");
}

TEST_F(OwnRules, TheWorstOfAnEqualityIsWhatIsNearest) {
  use({{.alert = "Gone", .expr = "size == 0"}, {.alert = "Odd", .expr = "size != 50"}});
  (void)page(50, 0);
  EXPECT_EQ(status("Gone").subject, "infra2");
  EXPECT_EQ(status("Gone").value, 0);
  EXPECT_EQ(status("Odd").subject, "infra2");
  (void)page(20, 40);
  EXPECT_EQ(status("Gone").value, 20);
  EXPECT_EQ(status("Odd").value, 20);
}

TEST_F(OwnRules, TwoOfOneNameAreTwoAlerts) {
  use({{.alert = "Large", .expr = "size > 100", .labels = {{"severity", "warning"}}},
       {.alert = "Large", .expr = "size > 200", .labels = {{"severity", "critical"}}},
       {.alert = "Large", .expr = "size > 300", .labels = {{"severity", "critical"}}}});
  EXPECT_THAT(page(0, 400), ElementsAre("firing Large infra2 [severity=warning]",
                                        "firing Large infra2 [severity=critical]",
                                        "firing Large infra2 [severity=critical #2]"));
  WordedEngine after("prod", rules_);
  after.restore(engine_.state());
  std::swap(engine_, after);
  EXPECT_THAT(page(0, 400), IsEmpty()) << "a restart reports none of them again";
  EXPECT_THAT(page(0, 150), ElementsAre("resolved Large infra2 [severity=critical]",
                                        "resolved Large infra2 [severity=critical #2]"));
}

TEST_F(OwnRules, OneTakesTheBuiltInOnesPlace) {
  use({{.alert = "etcdNoLeader", .expr = "size > 100"}});
  std::size_t in_force = 0;
  for (const auto& active : rules_) {
    if (active.rule->name == "etcdNoLeader" && active.tuning.enabled) ++in_force;
  }
  EXPECT_EQ(in_force, 1U);
  EXPECT_THAT(page(0, 400), ElementsAre("firing etcdNoLeader infra2"));
}

TEST_F(OwnRules, WhatCannotBeEvaluatedIsAFaultAndEndsNothing) {
  use({{.alert = "Large", .expr = "size > 100"}});
  EXPECT_THAT(page(0, 400), SizeIs(1));
  use({{.alert = "Large", .expr = "size * on(job) size > 100"}});
  EXPECT_THAT(page(0, 400), IsEmpty());
  EXPECT_THAT(status("Large").fault, HasSubstr("several elements"));
  EXPECT_THAT(*engine_.active(), SizeIs(1));
}

TEST_F(OwnRules, UnknownSeriesAreNamed) {
  series_[0]->add_column("calls", {{"code", "OK"}});
  use({{.alert = "Dead", .expr = "size > 1 and on(member) nothing{x=\"y\"} > 0"},
       {.alert = "Elsewhere", .expr = "size{job=\"other\"} > 1"},
       {.alert = "Either", .expr = "nothing > 1 or size > 1"},
       {.alert = "Absence", .expr = "absent(nothing) or size unless nothing"},
       {.alert = "Late", .expr = "rate(sent_failures_total[5m]) > 0"},
       {.alert = "Quiet", .expr = "calls{code=\"Unavailable\"} > 1"},
       {.alert = "Relabelled", .expr = "calls{code=\"OK\", pod=\"a\", job=\"etcd\"} > 1"},
       {.alert = "Without", .expr = "calls{pod=\"\", code!=\"OK\"} > 1"}});
  step();
  EXPECT_THAT(status("Dead").missing_series, ElementsAre("nothing"));
  EXPECT_THAT(status("Elsewhere").missing_series, ElementsAre("size{job=\"other\"}"));
  EXPECT_THAT(status("Relabelled").missing_series, ElementsAre("calls{pod=\"a\"}"));
  for (const auto* fed : {"Either", "Absence", "Late", "Without"})
    EXPECT_THAT(status(fed).missing_series, IsEmpty()) << fed;
  EXPECT_THAT(status("Quiet").missing_series, IsEmpty()) << "the value may come later";
}

TEST_F(OwnRules, ARuleIsNotDeadAnyMoreOnceItsMetricIsThere) {
  use({{.alert = "Late", .expr = "later > 1"}});
  step();
  for (auto& member : scene_.seen.members) member.scrape.emplace();
  for (auto& member : scene_.members) member.scrapes = 3;
  series_[0]->add_column("later", {});
  EXPECT_THAT(step(), testing::Not(testing::Contains("pending DeadRule Late")));
}

TEST_F(OwnRules, AReloadThatLeavesARuleAloneLeavesItsAlertsAlone) {
  const UserRuleText kept{.alert = "Large", .expr = "size > 100", .wait = 30s};
  use({kept});
  page(0, 400);
  page(0, 400);
  use({{.alert = "Other", .expr = "size > 1000"}, kept});
  EXPECT_THAT(step(), IsEmpty());
  page(0, 400);
  EXPECT_THAT(page(0, 400), ElementsAre("firing Large infra2"));
  use({{.alert = "Other", .expr = "size > 1000"}});
  EXPECT_THAT(step(), ElementsAre("resolved Large infra2"));
}

TEST_F(OwnRules, ACorrectedLabelReachesWhatFiresAlready) {
  UserRuleText rule{.alert = "Large", .expr = "size > 100", .labels = {{"team", "a"}}};
  use({rule});
  EXPECT_THAT(page(0, 400), ElementsAre("firing Large infra2"));
  rule.labels["team"] = "b";
  use({rule});
  EXPECT_THAT(page(0, 400), ElementsAre("changed Large infra2"));
  EXPECT_EQ((*engine_.active())[0]->labels->at("team"), "b");
  EXPECT_THAT(page(0, 500), IsEmpty());
  rule.labels["severity"] = "info";
  use({rule});
  EXPECT_THAT(page(0, 600), ElementsAre("changed Large infra2"));
  EXPECT_EQ(events_.back().alert.severity, Severity::kInfo);
  EXPECT_EQ(events_.back().alert.value, 600);
  rule.labels = {{"severity", "critical"}, {"team", "b"}};
  use({rule});
  (void)page(0, 600);
  rule.labels.erase("severity");
  use({rule});
  EXPECT_THAT(page(0, 600), ElementsAre("changed Large infra2"));
  EXPECT_EQ(events_.back().alert.labels->at("severity"), "warning");
}

TEST_F(OwnRules, OverAllInstancesIsOverAllMembers) {
  // The condition of etcd's mixin for too few members.
  use({{.alert = "TooFew",
        .expr = "sum(size == bool 1) without (instance) < count(size) without (instance) / 2"}});
  EXPECT_THAT(page(0, 1), IsEmpty()) << "one of two is half of them";
  EXPECT_THAT(page(0, 0), ElementsAre("firing TooFew "));
}

TEST_F(OwnRules, LookAtRangesAndMomentsBefore) {
  use({{.alert = "Grows", .expr = "increase(size{member=\"infra1\"}[1m]) > 40"},
       {.alert = "Falls", .expr = "size < size offset 20s"},
       {.alert = "Grew", .expr = "max_over_time((size > 0)[30s:10s]) > 55"}});
  std::vector<std::string> event_names;
  for (int i = 1; i <= 7; ++i) {
    for (auto& line : page(i * 10.0, 50 - i)) event_names.push_back(line);
  }
  EXPECT_THAT(event_names, testing::UnorderedElementsAre(
                               "firing Falls infra2", "firing Grew infra1", "firing Grows infra1"));
}

// After a start of the monitor, everything seems to stand still.
TEST_F(OwnRules, ThatFireForLackOfValuesWaitForTheWholeRange) {
  use({{.alert = "Stands", .expr = "increase(size[1m]) == 0"}});
  for (int i = 0; i < 6; ++i) EXPECT_THAT(page(50, 50), IsEmpty()) << i;
  EXPECT_THAT(page(50, 50), ElementsAre("firing Stands infra1", "firing Stands infra2"));
}

TEST(RuleFile, ReadsWhatPrometheusReads) {
  const auto file = parse_rule_file(R"(
groups:
  - name: etcd
    interval: 30s
    rules:
      - alert: Large
        expr: |
          size
            > 100
        for: 1h30m
        keep_firing_for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.member }}"
)",
                                    "own.yml");
  ASSERT_THAT(file.issues, IsEmpty());
  ASSERT_THAT(file.rules, SizeIs(1));
  EXPECT_EQ(file.rules[0].wait, 90min);
  EXPECT_EQ(file.rules[0].origin, "own.yml, group etcd");
}

TEST(RuleFile, SaysOnWhichLineItIsWrong) {
  const auto file = parse_rule_file(R"(groups:
  - name: etcd
    rules:
      - alert: Large
        exp: size > 100
      - alert: Broken
        expr: size >
      - record: job:size:sum
        expr: sum(size)
      - alert: Text
        expr: size > 1
        for: five
        annotations: {summary: "{{ range }}"}
      - alert: Twice
        expr: size > 1
        expr: size > 2
        labels: {team: a, team: b}
)",
                                    "own.yml");
  std::vector<std::string> messages;
  for (const auto& issue : file.issues) messages.push_back(config::to_string(issue));
  EXPECT_THAT(messages,
              ElementsAre(HasSubstr("own.yml:5: groups[0].rules[0].exp: unknown key; did "
                                    "you mean `expr`?"),
                          HasSubstr("own.yml:4: groups[0].rules[0].expr: Large: is required"),
                          HasSubstr("own.yml:7: groups[0].rules[1].expr: Broken: column 7"),
                          HasSubstr("own.yml:8: groups[0].rules[2].record: recording"),
                          HasSubstr("own.yml:12: groups[0].rules[3].for: \"five\""),
                          HasSubstr("own.yml:13: groups[0].rules[3].annotations: Text"),
                          HasSubstr("own.yml:16: groups[0].rules[4].expr: is already set on "
                                    "line 15; remove one of them"),
                          HasSubstr("own.yml:17: groups[0].rules[4].labels.team: is already "
                                    "set on line 17")));
}

TEST(RuleFile, RefusesASecondListOfGroupsInAKubernetesObject) {
  const auto file = parse_rule_file(R"(kind: PrometheusRule
spec: {groups: []}
spec: {groups: []}
)",
                                    "own.yml");
  ASSERT_THAT(file.issues, SizeIs(1));
  EXPECT_EQ(config::to_string(file.issues[0]),
            "own.yml:3: spec: is already set on line 2; remove one of them");
}

}  // namespace
}  // namespace etcdmon::alert
