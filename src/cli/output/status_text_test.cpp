#include "cli/output/status_text.hpp"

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
  EXPECT_EQ(cluster_status_text(status, {}),
            "prod: Writes are slow. They work.\n"
            "  3 of 3 voting members available, failure tolerance 1, leader m1 [2J\n"
            "  warning  FsyncSlow: Slow.\n\n"
            "  Most likely cause: The disk of m2 is slow.\n    80 ms\n\n"
            "  Next: Look at it.\n  Run on h2 (changes nothing):\n    iostat\n    df\n");
}

TEST(StatusText, OmitsFieldsOfAnotherType) {
  const auto status = nlohmann::json::parse(R"({
    "cluster": "prod", "voters": 3, "available": "all", "leader": 7, "verdicts": {"check": "x"},
    "headline": {"text": "Writes are slow.", "impact": "They work.", "since": 5},
    "cause": "disk", "next": {"text": "Look at it.", "command": ["df"]}})");
  EXPECT_EQ(cluster_status_text(status, {}),
            "prod: Writes are slow. They work.\n"
            "  ? of 3 voting members available, failure tolerance ?\n\n"
            "  Next: Look at it.\n");
}

TEST(StatusText, ShowsTheLoadOfEachMemberAndItsWindows) {
  const auto members = nlohmann::json::parse(R"({"members": [
    {"id_hex": "b", "name": "m2", "role": "follower", "reach": "hung", "state": "down",
     "responds": false, "db_size": 1000},
    {"id_hex": "a", "name": "m1", "role": "leader", "reach": "reachable", "db_size": 2600000000}]})");
  auto metrics = nlohmann::json::parse(R"({"members": [
    {"id_hex": "a", "failing": {"reads": false, "writes": true},
     "metrics": {"read_requests_per_second": 200, "write_requests_per_second": 6,
                 "probe_read_p99_seconds": 0.00125, "wal_fsync_p99_seconds": null}}]})");
  const std::string table = R"(
  MEMBER  ROLE      STATE      READS/S  WRITES/S  READ P99  FSYNC P99  DB SIZE
  m1      leader    reachable  200      failing   1.25 ms   -          2.6 GB
  m2      follower  down       -        -         -         -          -
)";
  EXPECT_EQ(member_load_text(members, metrics), table);
  metrics["windows"] = {{"rates_seconds", 6}, {"quantiles_seconds", 12}, {"probes_seconds", 60}};
  EXPECT_EQ(member_load_text(members, metrics),
            table + "  Rates cover the last 6 s, read latency 60 s and fsync latency 12 s.\n");
  EXPECT_EQ(member_load_text(nlohmann::json::object(), metrics), "");

  metrics["error_ratio"] = 0;
  metrics["rejected_ratio"] = 0.21;
  metrics["rejected"] = nlohmann::json::array(
      {{{"code", "InvalidArgument"}, {"method", "Authenticate"}, {"per_second", 6}}});
  const auto with_rejections = member_load_text(members, metrics);
  EXPECT_TRUE(with_rejections.starts_with(
      table +
      "  Requests: 0 % failed, 21 % rejected (Authenticate InvalidArgument 6 per second).\n"))
      << with_rejections;

  metrics["totals"] = metrics["members"][0]["metrics"] = {{"probe_read_p50_seconds", 0.00075}};
  const auto with_few_probes = member_load_text(members, metrics);
  EXPECT_NE(with_few_probes.find("READ P50"), std::string::npos) << with_few_probes;
  EXPECT_NE(with_few_probes.find("0.75 ms"), std::string::npos) << with_few_probes;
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

}  // namespace
}  // namespace etcdmon::cli
