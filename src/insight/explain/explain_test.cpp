#include "insight/explain/explain.hpp"

#include <functional>
#include <limits>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/moment.hpp"
#include "base/rfc3339.hpp"

namespace etcdmon::insight {
namespace {

using model::Metric;
using std::chrono::minutes;
using std::chrono::seconds;
using testing::HasSubstr;

const WallTime kAsked = *parse_rfc3339("2026-12-20T03:12:00Z");

// Three hours in which nothing happens, on three members.
class QuietPast {
 public:
  QuietPast() {
    past_.at = kAsked;
    past_.from = kAsked - kReadBefore;
    for (const auto& needed : needed_metrics()) {
      const auto count = static_cast<std::size_t>((kReadBefore + kReadAfter) / needed.step);
      for (const auto* member : {"m1", "m2", "m3", ""}) {
        if (needed.of_members == std::string(member).empty()) continue;
        past_.series.push_back({.metric = needed.metric, .member = member, .step = needed.step});
        // Small regular changes, as every series has them.
        for (std::size_t i = 0; i < count; ++i)
          past_.series.back().values.push_back(0.003 + 0.0001 * static_cast<double>(i % 7));
      }
    }
  }

  QuietPast& set(Metric metric, const std::string& member, minutes before, double value) {
    for (auto& series : past_.series) {
      if (series.metric != metric || series.member != member) continue;
      const auto first = static_cast<std::size_t>((kReadBefore - before) / series.step);
      std::fill(series.values.begin() + static_cast<std::ptrdiff_t>(first), series.values.end(),
                value);
    }
    return *this;
  }
  QuietPast& add(seconds before, std::string type, std::string subject, std::string text,
                 MemberId member = MemberId{1}) {
    past_.events.push_back({.at = kAsked - before,
                            .type = std::move(type),
                            .severity = model::Severity::kWarning,
                            .cluster = "prod",
                            .member = member,
                            .subject = std::move(subject),
                            .text = std::move(text)});
    return *this;
  }
  QuietPast& alert(seconds before, std::string type, std::string text, std::string_view id) {
    add(before, std::move(type), "Partition", std::move(text), {});
    past_.events.back().detail = fmt::format(R"({{"alert_id": "{}"}})", id);
    return *this;
  }
  RecordedPast& past() { return past_; }

 private:
  RecordedPast past_;
};

const Occurrence& first_cause(const Explanation& explanation) {
  return *std::ranges::find(explanation.occurrences, std::size_t{1}, &Occurrence::rank);
}

TEST(Explain, SaysThatNothingUnusualHappened) {
  const auto found = explain(QuietPast().past());
  EXPECT_TRUE(found.occurrences.empty());
  EXPECT_EQ(found.summary, "Nothing unusual happened in the preceding 30 min.");
  EXPECT_FALSE(found.history_begins);
}

TEST(Explain, NamesTheDiskBeforeItsConsequences) {
  QuietPast quiet;
  quiet.set(Metric::kWalFsyncP99, "m1", minutes(8), 0.26)
      .set(Metric::kProbeReadP50, "", minutes(7), 0.4)
      .add(seconds(400), "leader_changed", "m2", "The leader changed from m1 to m2 (term 3).");
  const auto found = explain(quiet.past());
  const auto& first = first_cause(found);
  EXPECT_EQ(name_of(first.cause), "disk");
  EXPECT_EQ(first.member, "m1");
  EXPECT_EQ(first.at, kAsked - minutes(8));
  EXPECT_EQ(
      found.summary,
      "The cause is not known. What changed: p99 fsync time "
      "of m1 rose from 3.3 ms to 0.26 s; then median read latency rose from 3.3 ms to 0.4 s, and "
      "the leader changed from m1 to m2 (term 3).");
  for (const auto& occurrence : found.occurrences)
    EXPECT_EQ(occurrence.explained_by, occurrence.rank == 1 ? 0 : 1) << occurrence.text;
}

TEST(Explain, NamesStoppedMembersBeforeTheDelaysOfTheOthers) {
  QuietPast quiet;
  quiet.set(Metric::kPeerRttP99, "m1", minutes(4), 1.5);
  quiet.add(seconds(304), "member_down", "m3", "m3 is down.");
  const auto found = explain(quiet.past());
  EXPECT_EQ(name_of(first_cause(found).cause), "member") << found.summary;
  // A network that was slow before is the cause.
  quiet.set(Metric::kPeerRttP99, "m1", minutes(6), 1.5);
  EXPECT_EQ(name_of(first_cause(explain(quiet.past())).cause), "network");
}

TEST(Explain, DoesNotBlameAMemberThatOnlyTheMonitorCannotReach) {
  QuietPast quiet;
  quiet.set(Metric::kPeerRttP99, "m1", minutes(4), 1.5);
  quiet.add(seconds(304), "member_down", "m3", "m3 is not responding.");
  quiet.set(Metric::kStateCode, "m3", minutes(20), 6).set(Metric::kStateCode, "m3", minutes(10), 1);
  quiet.set(Metric::kStateCode, "m3", minutes(5), 3);
  EXPECT_EQ(name_of(first_cause(explain(quiet.past())).cause), "network");
  // Its peers lose it too.
  quiet.set(Metric::kStateCode, "m3", minutes(4), 6);
  EXPECT_EQ(name_of(first_cause(explain(quiet.past())).cause), "member");
}

TEST(Explain, SeparatesAStarvedProcessFromASlowDisk) {
  QuietPast quiet;
  quiet.set(Metric::kWalFsyncP50, "m3", minutes(8), 0.05)
      .set(Metric::kWalFsyncP99, "m3", minutes(8), 0.3)
      .set(Metric::kScrapeDuration, "m3", minutes(8), 0.5);
  EXPECT_EQ(name_of(first_cause(explain(quiet.past())).cause), "latency");
}

TEST(Explain, DoesNotReportRegularPeaks) {
  QuietPast quiet;
  for (auto& series : quiet.past().series) {
    if (series.metric != Metric::kWalFsyncP99) continue;
    for (std::size_t i = 0; i < series.values.size(); i += 30) series.values[i] = 0.2;
  }
  EXPECT_TRUE(explain(quiet.past()).occurrences.empty());
}

TEST(Explain, FindsTwiceAsManyWritesWithinAMinute) {
  QuietPast quiet;
  for (auto& series : quiet.past().series) {
    if (series.metric != Metric::kRevision) continue;
    const auto doubled = static_cast<std::size_t>((kReadBefore - minutes(1)) / series.step);
    double revision = 1'000'000;
    for (std::size_t i = 0; i < series.values.size(); ++i)
      series.values[i] = revision += i < doubled ? 150 : 300;
  }
  const auto found = explain(quiet.past());
  EXPECT_EQ(name_of(first_cause(found).cause), "load") << found.summary;
  EXPECT_EQ(first_cause(found).text, "key changes rose from 15 per second to 30 per second");
}

TEST(Explain, ReportsOnlyUnusuallyLargeCompactions) {
  QuietPast quiet;
  for (auto& series : quiet.past().series) {
    if (series.metric != Metric::kCompactRevision) continue;
    // Kubernetes compacts every five minutes.
    for (std::size_t i = 0; i < series.values.size(); ++i) {
      const auto compactions = i / 30;
      series.values[i] = 60'000 * static_cast<double>(compactions);
    }
  }
  EXPECT_TRUE(explain(quiet.past()).occurrences.empty());
  for (auto& series : quiet.past().series) {
    if (series.metric != Metric::kCompactRevision) continue;
    const auto large = static_cast<std::ptrdiff_t>((kReadBefore - minutes(3)) / series.step);
    std::for_each(series.values.begin() + large, series.values.end(),
                  [](double& value) { value += 900'000; });
  }
  EXPECT_EQ(name_of(first_cause(explain(quiet.past())).cause), "compaction");
}

TEST(Explain, CountsRepeatedEvents) {
  QuietPast quiet;
  for (int i = 0; i < 5; ++i)
    quiet.add(seconds(300 - i * 10), "leader_changed", fmt::format("m{}", i % 3 + 1), "…");
  const auto found = explain(quiet.past());
  ASSERT_EQ(found.occurrences.size(), 1U);
  EXPECT_EQ(found.occurrences[0].text, "the leader changed 5 times");
  EXPECT_EQ(found.occurrences[0].at, kAsked - seconds(300));
}

TEST(Explain, ReportsAnAlertWithTheTimeOfItsFinding) {
  QuietPast quiet;
  quiet.alert(seconds(300), "alert_pending", "m2 may be cut off.", "a")
      .alert(seconds(240), "alert_firing", "m1 and m2 cannot reach each other.", "a");
  const auto found = explain(quiet.past());
  ASSERT_EQ(found.occurrences.size(), 1U);
  EXPECT_EQ(found.occurrences[0].at, kAsked - seconds(300));
  EXPECT_EQ(name_of(found.occurrences[0].cause), "network");
}

TEST(Explain, UsesTheFindingThatTheAlertReports) {
  QuietPast quiet;
  const std::string text = "m1 and m2 cannot reach each other.";
  // It was also raised before, and again after the alert.
  for (const int before : {60, 300, 900}) quiet.alert(seconds(before), "alert_pending", text, "a");
  quiet.alert(seconds(270), "alert_pending", text, "another");
  quiet.alert(seconds(240), "alert_firing", text, "a");
  const auto found = explain(quiet.past());
  ASSERT_EQ(found.occurrences.size(), 1U);
  EXPECT_EQ(found.occurrences[0].at, kAsked - seconds(300));
}

TEST(Explain, FindsEventsWithoutValues) {
  QuietPast quiet;
  quiet.past().series.clear();
  quiet.add(minutes(20), "compacted", "", "Revisions were removed.", {})
      .add(minutes(10), "member_restarted", "m1", "m1 restarted.")
      .add(minutes(40), "member_down", "m2", "m2 is unreachable.");
  const auto found = explain(quiet.past());
  EXPECT_EQ(found.occurrences.size(), 2U);
  EXPECT_EQ(found.searched_from, kAsked - kSearched);
  EXPECT_EQ(found.summary, "Possible cause: m1 restarted.");
}

TEST(Explain, JoinsAlertsOfTheSameRule) {
  QuietPast quiet;
  for (int i = 1; i <= 3; ++i)
    quiet.add(seconds(300 - i), "alert_firing", "FsyncSlow", fmt::format("Disk {} is slow.", i));
  const auto found = explain(quiet.past());
  ASSERT_EQ(found.occurrences.size(), 1U);
  EXPECT_EQ(found.occurrences[0].text, "Disk 1 is slow (3 alerts like this)");
}

TEST(Explain, ListsThirtyFindingsAlsoIfTheCauseOfOneIsNotAmongThem) {
  QuietPast quiet;
  quiet.add(seconds(500), "member_down", "m1", "m1 is down.");
  for (int i = 0; i < 28; ++i)
    quiet.add(seconds(450 - i), "alert_firing", fmt::format("Rule{}", i), "Orders are late.");
  // The lost leader explains the election, which was logged first.
  quiet.add(seconds(300), "leader_changed", "m2", "The leader changed from m1 to m2 (term 3).")
      .add(seconds(290), "leader_lost", "prod", "prod has no leader.", {})
      .add(seconds(280), "leader_lost", "prod", "prod has no leader.", {});
  const auto found = explain(quiet.past());
  ASSERT_EQ(found.occurrences.size(), 30U);
  EXPECT_EQ(name_of(first_cause(found).cause), "member");
  for (const auto& occurrence : found.occurrences)
    EXPECT_LE(occurrence.explained_by, 30U) << occurrence.text;
}

TEST(Explain, IgnoresAlertsAboutLastingConditions) {
  QuietPast quiet;
  quiet.add(seconds(300), "alert_firing", "KnownBadVersion", "prod runs etcd 3.5.16.", {});
  EXPECT_TRUE(explain(quiet.past()).occurrences.empty());
  quiet.add(seconds(200), "alert_firing", "OrdersLate", "Orders are late.", {});
  EXPECT_EQ(name_of(first_cause(explain(quiet.past())).cause), "other");
}

TEST(Explain, ListsAChangedConfigurationOfTheMonitor) {
  const std::string type = "configuration_changed";
  const std::string limits =
      "The configuration of the monitor changed: monitoring.thresholds.max_latency.";
  const std::string reports = "The configuration of the monitor changed: reports.schedule.";
  const auto add_alert = [](QuietPast& quiet) {
    quiet.add(seconds(250), "alert_firing", "ClusterLatency", "Reads of prod are slow.", {});
  };

  QuietPast lowered;
  lowered.add(seconds(300), type, std::string(kMonitoringSettings), limits, {})
      .add(seconds(290), type, "", reports, {});
  add_alert(lowered);
  const auto found = explain(lowered.past());
  EXPECT_EQ(found.occurrences.size(), 3U);
  EXPECT_EQ(found.summary,
            "Possible cause: the configuration of the monitor changed: "
            "monitoring.thresholds.max_latency; then reads of prod are slow.");

  QuietPast unrelated;
  unrelated.add(seconds(300), type, "", reports, {});
  add_alert(unrelated);
  EXPECT_EQ(first_cause(explain(unrelated.past())).event_type, "alert_firing");

  QuietPast quiet;
  quiet.add(seconds(300), type, "", reports, {});
  EXPECT_EQ(explain(quiet.past()).summary,
            "Nothing unusual was found. The only change: the configuration of the monitor changed: "
            "reports.schedule.");

  // What the members measured does not depend on the monitor.
  QuietPast slow;
  slow.add(minutes(5), type, std::string(kMonitoringSettings), limits, {})
      .set(Metric::kWalFsyncP99, "m1", minutes(4), 0.26);
  EXPECT_EQ(name_of(first_cause(explain(slow.past())).cause), "disk");
}

TEST(Explain, BelievesARecordedDiagnosis) {
  QuietPast quiet;
  quiet.set(Metric::kPeerRttP99, "m1", minutes(5), 0.9);
  quiet.add(seconds(250), "cause_found", "cpu", "m1 gets too little CPU. It is slow.", {});
  EXPECT_THAT(explain(quiet.past()).summary,
              testing::StartsWith("Most likely root cause: m1 gets too little CPU"));
}

TEST(Explain, PutsADiagnosisWithItsEvidenceBeforeValuesThatChangedLongBefore) {
  QuietPast quiet;
  for (const auto metric : {Metric::kPeerRttP99, Metric::kWalFsyncP99, Metric::kBackendCommitP99})
    quiet.set(metric, "m1", minutes(10), 9);
  quiet.set(Metric::kProbeReadP50, "", minutes(10), 9).set(Metric::kErrorRatio, "", minutes(10), 1);
  quiet.add(seconds(60), "cause_found", "cpu", "m1 gets too little CPU. It answers in 2 s.", {});
  EXPECT_EQ(explain(quiet.past()).summary,
            "Most likely root cause: m1 gets too little CPU. It answers in 2 s.");
}

TEST(Explain, BlamesNeitherCpuNorNetworkWithoutADiagnosis) {
  for (const auto metric : {Metric::kPeerRttP99, Metric::kScrapeDuration}) {
    QuietPast quiet;
    quiet.set(metric, "m1", minutes(5), 0.9);
    EXPECT_THAT(explain(quiet.past()).summary, testing::StartsWith("The cause is not known."));
  }
}

TEST(Explain, DoesNotBlameADiskThatWasRepairedBefore) {
  QuietPast quiet;
  quiet.set(Metric::kWalFsyncP99, "m1", minutes(10), 0.9)
      .set(Metric::kWalFsyncP99, "m1", minutes(7), 0.003)
      .add(seconds(570), "cause_found", "disk", "The disk of m1 is slow.", {})
      .add(seconds(560), "leader_changed", "m2", "The leader changed.");
  EXPECT_THAT(explain(quiet.past()).summary, HasSubstr("root cause: the disk of m1 is slow"));
  quiet.add(seconds(60), "leader_changed", "m3", "The leader changed.");
  EXPECT_EQ(explain(quiet.past()).summary,
            "The cause is not known. What changed: the leader changed 2 times.");
}

TEST(Explain, IgnoresABenchmarkThatWasRefused) {
  QuietPast quiet;
  quiet.add(seconds(60), "benchmark_ended", "mixed", "Benchmark 1 failed: permission denied.", {});
  EXPECT_TRUE(explain(quiet.past()).occurrences.empty());
  quiet.past().events[0].detail = R"({"started_at": "2026-12-20T03:10:00Z"})";
  EXPECT_EQ(name_of(first_cause(explain(quiet.past())).cause), "benchmark")
      << "it ran for a minute";
}

TEST(Explain, FindsAnExpiredCertificate) {
  QuietPast quiet;
  quiet.past().certificates = {{"m1", kAsked - minutes(5)}, {"m2", kAsked + minutes(60)}};
  quiet.add(seconds(200), "member_down", "m1", "m1 is unreachable.");
  EXPECT_EQ(first_cause(explain(quiet.past())).text, "the TLS certificate of m1 expired");
}

TEST(Explain, UsesTheStartOfABenchmark) {
  QuietPast quiet;
  quiet.add(seconds(30), "benchmark_ended", "write-heavy", "write-heavy: 900 requests a second",
            {});
  quiet.past().events.back().detail = R"({"started_at":"2026-12-20T03:05:00Z"})";
  EXPECT_EQ(first_cause(explain(quiet.past())).at, kAsked - minutes(7));
}

TEST(Explain, SaysWhenTheHistoryBegins) {
  RecordedPast empty{.at = kAsked, .from = kAsked - kReadBefore};
  EXPECT_EQ(explain(empty).summary, "There is no history for this time.");
  empty.history_begins = kAsked + std::chrono::hours(30);
  EXPECT_EQ(explain(empty).summary,
            "The history does not go back far enough to explain this time.");

  QuietPast late;
  for (auto& series : late.past().series) {
    const auto missing = minutes(120) / series.step;
    std::fill_n(series.values.begin(), missing, std::numeric_limits<double>::quiet_NaN());
  }
  const auto found = explain(late.past());
  EXPECT_EQ(found.history_begins, kAsked - minutes(60));
  EXPECT_EQ(found.searched_from, kAsked - minutes(15));
}

struct MomentCase {
  std::string_view text;
  std::string_view expected;  ///< empty: refused
};

TEST(ParseMoment, AcceptsWhatOperatorsPaste) {
  const auto now = *parse_rfc3339("2026-12-20T10:00:00Z");
  const std::vector<MomentCase> cases = {
      {"03:12", "2026-12-20T03:12:00Z"},
      {"11:00", "2026-12-19T11:00:00Z"},
      {"03:12:30", "2026-12-20T03:12:30Z"},
      {"2026-12-18T03:12Z", "2026-12-18T03:12:00Z"},
      {"2026-12-18 03:12 UTC", "2026-12-18T03:12:00Z"},
      {"2026-12-18T03:12:07+01:00", "2026-12-18T02:12:07Z"},
      {"2026-12-18T03:12+01:00", "2026-12-18T02:12:00Z"},
      {"2026-12-18 03:12:07", "2026-12-18T03:12:07Z"},
      {"2h", "2026-12-20T08:00:00Z"},
      {"-90m", "2026-12-20T08:30:00Z"},
      {"0s", "2026-12-20T10:00:00Z"},
      {"", ""},
      {"25:00", ""},
      {"yesterday", ""},
      {"2026-12-21T00:00Z", ""},
      {"--2h", ""},
  };
  for (const auto& [text, expected] : cases) {
    const auto at = parse_moment(text, now);
    EXPECT_EQ(at ? to_rfc3339(*at) : "", expected) << text;
    if (!at) {
      EXPECT_THAT(at.error().message, HasSubstr(" is "));
    }
  }
}

}  // namespace
}  // namespace etcdmon::insight
