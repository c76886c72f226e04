#include "app/daemon/settings_changes.hpp"

#include <functional>
#include <ostream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::app {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

// Two clusters, one of them named like an option that applies without new connections.
Settings two_clusters() {
  Settings settings;
  settings.clusters.resize(2);
  settings.clusters[0].name = "prod.rules";
  settings.clusters[1].name = "test";
  return settings;
}

struct Change {
  const char* name;
  std::function<void(Settings&)> apply;
  std::set<std::string> reconnect;
  friend std::ostream& operator<<(std::ostream& os, const Change& c) { return os << c.name; }
};

class SettingsChangesTable : public testing::TestWithParam<Change> {};

TEST_P(SettingsChangesTable, NamesTheClustersToReconnect) {
  const auto before = two_clusters();
  auto after = before;
  GetParam().apply(after);
  const auto changes = compare(before, after);
  EXPECT_EQ(changes.lines.size(), 1U);
  EXPECT_THAT(changes.need_restart, IsEmpty());
  EXPECT_EQ(changes.reconnect, GetParam().reconnect);
}

INSTANTIATE_TEST_SUITE_P(
    Table, SettingsChangesTable,
    testing::Values(
        Change{"Password",
               [](Settings& s) { s.clusters[0].password = Secret("new"); },
               {"prod.rules"}},
        Change{"PasswordOfAnother",
               [](Settings& s) { s.clusters[1].password = Secret("new"); },
               {"test"}},
        Change{"Rules", [](Settings& s) { s.clusters[0].rules = {{.name = "FsyncSlow"}}; }, {}},
        Change{
            "Thresholds", [](Settings& s) { s.clusters[1].thresholds.max_leader_changes = 1; }, {}},
        Change{"CommonThresholds",
               [](Settings& s) { s.monitoring.thresholds.max_leader_changes = 1; },
               {}},
        Change{"PulseInterval",
               [](Settings& s) { s.monitoring.pulse_interval = Milliseconds(2'000); },
               {"prod.rules", "test"}},
        Change{"Console", [](Settings& s) { s.alerts.console.enabled = false; }, {}}),
    testing::PrintToStringParamName());

struct ChangeEvent {
  const char* name;
  std::function<void(Settings&)> apply;
  std::vector<std::string> clusters;
  std::string settings;
  friend std::ostream& operator<<(std::ostream& os, const ChangeEvent& c) { return os << c.name; }
};

class SettingsChangeEvents : public testing::TestWithParam<ChangeEvent> {};

TEST_P(SettingsChangeEvents, NameTheSettingsToTheClustersConcerned) {
  const auto before = two_clusters();
  auto after = before;
  GetParam().apply(after);
  const WallTime at(std::chrono::hours(1));
  const auto events = events_of(compare(before, after), {"prod.rules", "test"}, at);
  std::vector<std::string> clusters;
  for (const auto& event : events) {
    clusters.push_back(event.cluster);
    EXPECT_EQ(event.kind, model::EventKind::kConfigurationChanged);
    EXPECT_EQ(event.at, at);
    EXPECT_EQ(event.subject, GetParam().settings.starts_with("api.") ? "" : "monitoring settings");
    EXPECT_EQ(event.text, "The configuration of the monitor changed: " + GetParam().settings + ".");
  }
  EXPECT_EQ(clusters, GetParam().clusters);
}

INSTANTIATE_TEST_SUITE_P(
    Table, SettingsChangeEvents,
    testing::Values(ChangeEvent{"Nothing", [](Settings&) {}, {}, ""},
                    ChangeEvent{"PasswordOfOneCluster",
                                [](Settings& s) { s.clusters[1].password = Secret("new"); },
                                {"test"},
                                "clusters[test].password"},
                    ChangeEvent{"CommonThresholds",
                                [](Settings& s) { s.monitoring.thresholds.max_leader_changes = 1; },
                                {"prod.rules", "test"},
                                "monitoring.thresholds.max_leader_changes"},
                    ChangeEvent{"RuleFile",
                                [](Settings& s) { s.alerts.file_rules.resize(1); },
                                {"prod.rules", "test"},
                                "alerts.rule_files"},
                    ChangeEvent{"UsersWithoutTheirNames",
                                [](Settings& s) {
                                  s.api.auth.users.resize(2);
                                  s.api.auth.users[0].name = "alice";
                                  s.api.auth.users[1].name = "bob";
                                },
                                {"prod.rules", "test"},
                                "api.auth.users"},
                    ChangeEvent{
                        "ManySettings",
                        [](Settings& s) {
                          s.alerts.rules.resize(9);
                          for (auto& rule : s.alerts.rules)
                            rule.name = "R" + std::to_string(&rule - s.alerts.rules.data());
                        },
                        {"prod.rules", "test"},
                        "alerts.rules[R0], alerts.rules[R1], alerts.rules[R2], alerts.rules[R3], "
                        "alerts.rules[R4] and 4 other settings"}),
    testing::PrintToStringParamName());

TEST(SettingsChanges, NameWhatNeedsARestart) {
  const auto before = two_clusters();
  auto after = before;
  after.api.port = 9090;
  const auto changes = compare(before, after);
  EXPECT_THAT(changes.lines, ElementsAre("api.port: 8080 -> 9090"));
  EXPECT_THAT(changes.need_restart, ElementsAre("api.port"));
}

}  // namespace
}  // namespace etcdmon::app
