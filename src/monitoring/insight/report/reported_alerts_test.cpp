#include <algorithm>
#include <map>
#include <random>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "insight/report/report.hpp"
#include "insight/report/testing/sample_facts.hpp"

namespace etcdmon::insight {
namespace {

using namespace std::chrono_literals;
using model::AlertEvent;
using What = AlertEvent::What;

// Two years of alerts, which fire and end in turn.
std::vector<AlertEvent> random_alerts(std::mt19937& random) {
  std::vector<AlertEvent> events;
  for (int id = 0; id < 12; ++id) {
    AlertEvent event;
    event.alert.id = fmt::format("a{}", id);
    event.alert.cluster = fmt::format("c{}", id % 3);
    event.alert.rule = fmt::format("R{}", id % 4);
    event.at = test::kEnd - 730 * 24h;
    for (int i = 0; i < 60; ++i) {
      event.alert.severity = static_cast<model::Severity>(random() % 3);
      event.alert.firing_since.reset();
      event.alert.pending_since = event.at += std::chrono::seconds(1 + random() % 2'000'000);
      for (const auto what : {What::kPending, What::kFiring, What::kChanged, What::kResolved}) {
        event.what = what;
        if (what == What::kFiring) event.alert.firing_since = event.at;
        events.push_back(event);
        event.at += std::chrono::seconds(random() % 1'000);
      }
    }
  }
  std::ranges::shuffle(events, random);
  return events;
}

// The same from all events at once.
RuleAlerts naive_alerts(std::vector<AlertEvent> events, const ReportFacts& facts,
                        const std::string& cluster, const std::string& rule) {
  std::erase_if(events, [&](const AlertEvent& event) {
    return event.alert.cluster != cluster || event.alert.rule != rule || event.at < facts.from ||
           event.at >= facts.to || event.alert.severity == model::Severity::kInfo;
  });
  RuleAlerts all;
  std::map<std::string, std::vector<std::pair<WallTime, WallTime>>> firings;
  for (const auto& event : events) {
    all.count += event.what == What::kFiring ? 1 : 0;
    all.has_critical = all.has_critical || event.alert.severity == model::Severity::kCritical;
    if (event.what == What::kResolved)
      firings[event.alert.id].emplace_back(*event.alert.firing_since, event.at);
  }
  for (auto& [id, spans] : firings) {
    std::ranges::sort(spans);
    for (std::size_t i = 0; i < spans.size(); ++i) {
      all.lasted.push_back(spans[i].second - spans[i].first);
      if (i > 0) all.pauses.push_back(spans[i].first - spans[i - 1].second);
    }
  }
  return all;
}

std::vector<Duration> sorted(std::vector<Duration> spans) {
  std::ranges::sort(spans);
  return spans;
}

TEST(ReportedAlerts, AreThoseOfAllEventsAtOnce) {
  std::mt19937 random(1);
  for (int round = 0; round < 8; ++round) {
    const auto events = random_alerts(random);
    ReportFacts facts;
    facts.from = test::kEnd - std::chrono::hours(random() % (730UL * 24));
    facts.to = facts.from + std::chrono::minutes(1 + random() % (400UL * 24 * 60));
    facts.clusters = {{.name = "c0"}, {.name = "c2"}};
    ReportedAlerts alerts(facts);
    test::visit_all(events, alerts);
    EXPECT_FALSE(alerts.rules().contains("c1"));
    for (const std::string cluster : {"c0", "c2"}) {
      for (const std::string rule : {"R0", "R1", "R2", "R3"}) {
        const auto expected = naive_alerts(events, facts, cluster, rule);
        const auto& rules = alerts.rules().find(cluster)->second;
        const auto found = rules.find(rule);
        const auto actual = found == rules.end() ? RuleAlerts() : found->second;
        EXPECT_EQ(actual.count, expected.count);
        EXPECT_EQ(actual.has_critical, expected.has_critical);
        EXPECT_EQ(sorted(actual.lasted), sorted(expected.lasted));
        EXPECT_EQ(sorted(actual.pauses), sorted(expected.pauses));
      }
    }
  }
}

}  // namespace
}  // namespace etcdmon::insight
