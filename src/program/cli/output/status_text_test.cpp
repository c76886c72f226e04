#include "cli/output/status_text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/rfc3339.hpp"
#include "cli/output/style.hpp"
#include "openapi/testing/from_json.hpp"

namespace etcdmon::cli {
namespace {

TEST(StatusText, HasTheTextsOfTheApi) {
  const auto status = nlohmann::json::parse(R"({
    "cluster": "prod", "state": "healthy", "voters": 3, "available": 3, "failures_tolerated": 1,
    "leader": "m1\u001b[2J", "distribution": null,
    "headline": {"text": "Writes are slow.", "impact": "They work.", "tone": "warning"},
    "verdicts": [{"severity": "warning", "check": "FsyncSlow", "summary": "Slow.", "detail": ""}],
    "cause": {"certainty": "likely", "text": "The disk of m2 is slow.", "evidence": ["80 ms"]},
    "next": {"text": "Look at it.", "host": "h2", "command": "iostat\ndf", "touches": "nothing"}})");
  EXPECT_EQ(cluster_status_text(status, {}, Detail::kAll),
            "prod: Writes are slow. They work.\n"
            "  3 of 3 voting members available, failure tolerance 1, leader m1 [2J\n"
            "  warning  FsyncSlow: Slow.\n"
            "  Most likely cause: The disk of m2 is slow.\n    80 ms.\n\n"
            "  Next: Look at it.\n  Run on h2 (changes nothing):\n    iostat\n    df\n");
}

TEST(StatusText, OmitsFieldsOfAnotherType) {
  const auto status = nlohmann::json::parse(R"({
    "cluster": "prod", "voters": 3, "available": "all", "leader": 7, "verdicts": {"check": "x"},
    "headline": {"text": "Writes are slow.", "impact": "They work.", "since": 5},
    "cause": "disk", "next": {"text": "Look at it.", "command": ["df"]}})");
  EXPECT_EQ(cluster_status_text(status, {}, Detail::kAll),
            "prod: Writes are slow. They work.\n"
            "  ? of 3 voting members available, failure tolerance ?\n\n"
            "  Next: Look at it.\n");
}

TEST(StatusText, ShowsTheLoadOfEachMemberAndItsWindows) {
  const auto members = nlohmann::json::parse(R"({"members": [
    {"id_hex": "b", "name": "m2", "role": "follower", "reach": "hung", "state": "down",
     "responds": false, "db_size": 1000},
    {"id_hex": "a", "name": "m1", "role": "leader", "state": "serving", "db_size": 2600000000}]})");
  auto metrics = nlohmann::json::parse(R"({"members": [
    {"id_hex": "a", "failing": {"reads": false, "writes": true},
     "metrics": {"read_requests_per_second": 200, "write_requests_per_second": 6,
                 "probe_read_p50_seconds": 0.00125, "wal_fsync_p99_seconds": null}}]})");
  const std::string table = R"(
  MEMBER  ROLE      STATE    READS/S  WRITES/S  READ P50  FSYNC P99  DB SIZE
  m1      leader    serving  200      failing   1.25 ms   -          2.6 GB
  m2      follower  down     -        -         -         -          -
)";
  EXPECT_EQ(member_load_text(members, metrics, Detail::kAll), table);
  metrics["windows"] = {{"rates_seconds", 6}, {"quantiles_seconds", 12}, {"probes_seconds", 60}};
  EXPECT_EQ(member_load_text(members, metrics, Detail::kAll),
            table + "  Rates cover the last 6 s, read latency 60 s and fsync latency 12 s.\n");
  EXPECT_EQ(member_load_text(members, metrics, Detail::kBrief), table);
  EXPECT_EQ(member_load_text(nlohmann::json::object(), metrics, Detail::kAll), "");

  metrics["error_ratio"] = 0;
  metrics["rejected_ratio"] = 0.21;
  metrics["rejected"] = nlohmann::json::array(
      {{{"code", "InvalidArgument"}, {"method", "Authenticate"}, {"per_second", 6}}});
  const auto with_rejections = member_load_text(members, metrics, Detail::kAll);
  EXPECT_TRUE(with_rejections.starts_with(
      table +
      "  Requests: 0 % failed, 21 % rejected (Authenticate InvalidArgument 6 per second).\n"))
      << with_rejections;
  metrics["rejections_matter"] = false;
  EXPECT_EQ(member_load_text(members, metrics, Detail::kBrief), table);

  for (const auto& [seconds, text] :
       {std::pair(0.01239, " 12.4 ms "), std::pair(0.81789, " 818 ms "), std::pair(0.9999, " 1 s "),
        std::pair(2.345678, " 2.35 s ")}) {
    metrics["members"][0]["metrics"]["probe_read_p50_seconds"] = seconds;
    EXPECT_THAT(member_load_text(members, metrics, Detail::kBrief), testing::HasSubstr(text));
  }
}

TEST(StatusText, HasTheVerdictsOnlyWithAllDetails) {
  const auto status = nlohmann::json::parse(R"({"cluster": "prod",
    "verdicts": [{"severity": "warning", "check": "FsyncSlow", "summary": "Slow."}]})");
  EXPECT_THAT(cluster_status_text(status, {}, Detail::kAll), testing::HasSubstr("FsyncSlow"));
  EXPECT_THAT(cluster_status_text(status, {}, Detail::kBrief),
              testing::Not(testing::HasSubstr("FsyncSlow")));
}

TEST(StatusText, HasTheBestEvidenceAndWarnsAboutBackups) {
  const nlohmann::json status{
      {"cause",
       {{"certainty", "certain"}, {"text", "The disk is slow."}, {"evidence", {"80 ms", "more"}}}},
      {"backup", {{"trouble", "the last backup failed"}}},
      {"next", {{"text", "Check it."}}}};
  EXPECT_EQ(cause_and_next_step_text(status, Detail::kBrief),
            "  Cause: The disk is slow.\n    80 ms.\n  Warning: the last backup failed.\n\n"
            "  Next: Check it.\n");
}

TEST(Prose, HasOneOrTwoSentencesOnALine) {
  const std::string longer = std::string(112, 'x') + " y.";
  const struct {
    std::optional<std::size_t> terminal;
    std::string text, lines;
  } table[] = {{{}, "", ""},
               {{}, "A. B. C.", "Next: A. B.\n  C.\n"},
               {{}, "It is 0.5 s. " + longer, "Next: It is 0.5 s.\n  " + longer + "\n"},
               {{}, longer, "Next: " + longer + "\n"},
               {200, longer, "Next: " + std::string(112, 'x') + "\n  y.\n"},
               {30, "Start m3, and do not restart anything.",
                "Next: Start m3, and do not\n  restart anything.\n"}};
  for (const auto& [terminal, text, lines] : table) {
    wrap_prose_at(terminal);
    EXPECT_EQ(prose("Next: ", text, 2), lines);
  }
  wrap_prose_at(std::nullopt);
}

TEST(RelativeTime, IsAnAgeOrTheTimeThatRemains) {
  const auto now = *parse_rfc3339("2026-03-02T03:00:00Z");
  const std::pair<const char*, const char*> table[] = {{"2026-03-02T02:56:20Z", "3 min 40 s ago"},
                                                       {"2026-03-02T04:59:59.9Z", "in 2 h"},
                                                       {"2026-03-02T03:00:00.2Z", "just now"}};
  for (const auto& [time, expected] : table)
    EXPECT_EQ(relative_time(*parse_rfc3339(time), now), expected);
  EXPECT_EQ(relative_time(std::nullopt, now), "");
}

TEST(StatusText, NamesTheWorstProblemOfWhichNobodyWasNotified) {
  const auto alerts = openapi::read<openapi::Alerts>(nlohmann::json::parse(R"({"alerts": [
      {"rank": 2, "not_notified": "Nobody was notified of FdHigh yet."},
      {"rank": 0, "not_notified": null},
      {"rank": 1, "not_notified": "Nobody was notified of QuorumLost yet."}]})"));
  for (const auto detail : {Detail::kBrief, Detail::kAll}) {
    EXPECT_THAT(cluster_status_text({}, {}, detail, alerts),
                testing::EndsWith("\n  Nobody was notified of QuorumLost yet.\n"));
  }
}

}  // namespace
}  // namespace etcdmon::cli
