#include <chrono>
#include <cstdlib>
#include <ctime>
#include <fstream>
#include <iterator>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/testing/folders.hpp"
#include "base/testing/patterns.hpp"
#include "model/alert.hpp"
#include "model/cluster_view.hpp"
#include "model/durations.hpp"
#include "model/event.hpp"
#include "model/headline.hpp"
#include "model/metric.hpp"
#include "model/notification.hpp"
#include "model/testing/all_checks.hpp"
#include "model/verdict.hpp"
#include "os/process.hpp"

namespace etcdmon::model {
namespace {

// An enumerator that name_of() does not know would repeat the name of its fallback.
template <class Enum>
void expect_distinct_names(Enum last, const char* pattern) {
  std::set<std::string_view> seen;
  for (int i = 0; i <= static_cast<int>(last); ++i) {
    const auto name = name_of(static_cast<Enum>(i));
    EXPECT_THAT(std::string(name), matches_pattern(pattern));
    EXPECT_TRUE(seen.insert(name).second) << name;
  }
}

TEST(Names, AreDistinctAndInOneStyle) {
  constexpr auto* kSnake = "[a-z0-9_]+";
  expect_distinct_names(Severity::kCritical, kSnake);
  expect_distinct_names(Reach::kUnstarted, kSnake);
  expect_distinct_names(State::kDown, kSnake);
  expect_distinct_names(LinkState::kCut, kSnake);
  expect_distinct_names(PartitionKind::kSplit, kSnake);
  expect_distinct_names(EventKind::kMaintenanceEnded, kSnake);
  expect_distinct_names(AlertState::kResolved, kSnake);
  expect_distinct_names(AlertEvent::What::kResolved, kSnake);
  expect_distinct_names(NotificationKind::kTest, kSnake);
  expect_distinct_names(Timed::kProbeWrite, kSnake);
  expect_distinct_names(NotificationStatus::kResolved, kSnake);
  expect_distinct_names(Impact::kWrongData, kSnake);
  expect_distinct_names(Tone::kUnknown, kSnake);
}

TEST(Headline, ShowsItsTimesInTheLocalTimeZone) {
  os::set_variable("TZ", "CET-1");
  const WallTime now(std::chrono::sys_days(std::chrono::year(2026) / 12 / 22) +
                     std::chrono::hours(9));
  for (const auto& [ago, text] : std::vector<std::pair<std::chrono::hours, std::string>>{
           {{}, "10:00 UTC+1"},
           {std::chrono::hours(10), "00:00 UTC+1"},
           {std::chrono::hours(11), "2026-12-21 23:00 UTC+1"},
           {std::chrono::hours(-48), "2026-12-24 10:00 UTC+1"},
           {std::chrono::hours(240), "2026-12-12 10:00 UTC+1"}}) {
    const Headline headline{.text = {}, .impact = {}, .since = now - ago};
    EXPECT_EQ(with_times("It fails since {since}.", headline, now), "It fails since " + text + ".");
  }
  EXPECT_EQ(with_times("Until {until}.", {}, now), "Until an unknown time.");
}

TEST(Notification, NamesRoundTrip) {
  for (int i = 0; i <= static_cast<int>(NotificationKind::kTest); ++i)
    EXPECT_EQ(parse_notification_kind(name_of(static_cast<NotificationKind>(i))),
              static_cast<NotificationKind>(i));
  EXPECT_EQ(parse_notification_kind("nothing"), std::nullopt);
}

TEST(Notification, MessageIdsDifferWithinAGroup) {
  Notification first;
  first.dedup_key = "00c0ffee00c0ffee";
  first.created_at = WallTime(std::chrono::seconds(1));
  auto later = first;
  later.created_at += std::chrono::nanoseconds(1);
  auto resolved = first;
  resolved.kind = NotificationKind::kResolved;
  EXPECT_EQ(message_id(first), "00c0ffee00c0ffee-new-3b9aca00");
  EXPECT_NE(message_id(first), message_id(later));
  EXPECT_NE(message_id(first), message_id(resolved));
}

TEST(Notification, HasTheSeverityOfItsFiringAlerts) {
  Notification notification;
  const auto add = [&](Severity severity, bool resolved) {
    auto& alert = notification.alerts.emplace_back();
    alert.severity = severity;
    alert.resolved = resolved;
  };
  add(Severity::kCritical, true);
  EXPECT_EQ(severity_of(notification), Severity::kCritical);
  add(Severity::kInfo, false);
  EXPECT_EQ(severity_of(notification), Severity::kInfo);
  add(Severity::kWarning, false);
  EXPECT_EQ(severity_of(notification), Severity::kWarning);
}

TEST(Check, NamesRoundTrip) {
  for (const auto& definition : check_definitions()) {
    EXPECT_THAT(std::string(definition.name), matches_pattern("[A-Z][A-Za-z]+"));
    EXPECT_EQ(name_of(definition.check), definition.name);
    EXPECT_EQ(parse_check(definition.name), definition.check);
  }
  EXPECT_EQ(parse_check("NoSuchCheck"), std::nullopt);
  EXPECT_EQ(parse_check(""), std::nullopt);
}

TEST(Verdict, CountsAgainstHealthByCheckAndSeverity) {
  EXPECT_TRUE(counts_against_health({.check = Check::kQuorumLost}));
  EXPECT_FALSE(counts_against_health({.check = Check::kQuorumLost, .severity = Severity::kInfo}));
  EXPECT_FALSE(
      counts_against_health({.check = Check::kMonitorStalled, .severity = Severity::kCritical}));
}

TEST(Metric, NamesRoundTripAndAreDocumented) {
  std::set<std::string_view> seen;
  for (const auto& doc : metric_definitions()) {
    EXPECT_EQ(parse_metric(doc.name), doc.metric) << doc.name;
    EXPECT_THAT(std::string(doc.name), matches_pattern("[a-z][a-z0-9_]*[a-z0-9]"));
    EXPECT_TRUE(seen.insert(doc.name).second) << doc.name;
    EXPECT_TRUE(doc.help.ends_with('.')) << doc.name;
  }
  EXPECT_EQ(seen.size(), kMetricCount);
  EXPECT_EQ(parse_metric("no_such_metric"), std::nullopt);
}

TEST(Metric, EveryOneHasItsRowInTheApiReference) {
  std::ifstream file(testing_folders::source() + "/docs/reference/metrics.md");
  const std::string page{std::istreambuf_iterator<char>(file), {}};
  for (const auto& metric : metric_definitions()) {
    const auto row = "| `" + std::string(metric.name) + "` | " + std::string(metric.help) + " |\n";
    EXPECT_NE(page.find(row), std::string::npos)
        << "docs/reference/metrics.md needs this row: " << row;
  }
}

TEST(MetricValues, UnknownIsNullAndNeverZero) {
  MetricValues values;
  for (const auto& metric : metric_definitions())
    EXPECT_EQ(values.get(metric.metric), std::nullopt);
  values.set(Metric::kProposalsPending, 0);
  EXPECT_EQ(values.get(Metric::kProposalsPending), 0.0);
  EXPECT_EQ(values.get(Metric::kUp), std::nullopt);
}

TEST(PeerMatrix, IsRowMajor) {
  PeerMatrix peers;
  peers.members = {MemberId{1}, MemberId{2}};
  peers.cells = {LinkState::kUp, LinkState::kCut, LinkState::kSuspect, LinkState::kUp};
  EXPECT_EQ(peers.at(0, 1), LinkState::kCut);
  EXPECT_EQ(peers.at(1, 0), LinkState::kSuspect);
}

TEST(StatusSample, AMemberThatNamesItselfLeads) {
  StatusSample status;
  EXPECT_FALSE(status.is_leader());
  status.leader = MemberId{1};
  EXPECT_FALSE(status.is_leader());
  status.member_id = MemberId{1};
  EXPECT_TRUE(status.is_leader());
}

// The names of metrics say which quantile of which operation they are.
TEST(Quantiles, MatchTheNamesOfTheirMetrics) {
  for (const auto& doc : metric_definitions()) {
    const std::string name(doc.name);
    const auto quantile = quantile_of(doc.metric);
    const auto end = name.rfind("_p");
    const bool is_one = name.ends_with("_p50_seconds") || name.ends_with("_p95_seconds") ||
                        name.ends_with("_p99_seconds");
    ASSERT_EQ(quantile.has_value(), is_one) << name;
    if (!quantile) continue;
    EXPECT_EQ(quantile->share, std::stod("0." + name.substr(end + 2, 2))) << name;
    EXPECT_EQ(name_of(quantile->timed), name.substr(0, end) + "_durations");
    const bool needs_many = name.starts_with("probe") && !name.ends_with("_p50_seconds");
    EXPECT_EQ(quantile->least > 1, needs_many) << name;
  }
}

}  // namespace
}  // namespace etcdmon::model
