#include "cli/alerts/alert_text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/rfc3339.hpp"
#include "cli/output/style.hpp"
#include "cli/target/monitor_client.hpp"
#include "openapi/testing/from_json.hpp"

namespace etcdmon::cli {
namespace {

using nlohmann::json;
using testing::HasSubstr;

const WallTime kAlertsNow = *parse_rfc3339("2026-03-02T03:22:47Z");

std::vector<HandledAlert> unhandled(const json& alerts) {
  std::vector<HandledAlert> out;
  for (const auto& alert : alerts) out.push_back({openapi::read<openapi::ListedAlert>(alert)});
  return out;
}

TEST(Columns, AreAsWideAsTheirWidestCell) {
  EXPECT_EQ(columns({{"ID", "BY"}, {"42", "ānna"}, {"long one", ""}}),
            "ID        BY\n42        ānna\nlong one\n");
}

TEST(StoryText, ListsEventsInOrder) {
  const json story = {{"alert",
                       {{"id", "0a"},
                        {"severity", "critical"},
                        {"rule", "NoLeader"},
                        {"cluster", "prod"},
                        {"state", "firing"},
                        {"summary", "no leader for 3 s"},
                        {"runbook", "docs/runbooks/NoLeader.md"}}},
                      {"muted_by", nullptr},
                      {"acknowledgement", {{"by", "ops"}, {"at", "2026-03-02T03:20:00Z"}}},
                      {"transitions",
                       {{{"at", "2026-03-02T03:12:47Z"},
                         {"what", "firing"},
                         {"severity", "critical"},
                         {"summary", "no leader for 3 s"}}}},
                      {"deliveries",
                       {{{"at", "2026-03-02T03:12:48.5Z"},
                         {"channel", "slack"},
                         {"result", "delivered"},
                         {"why", nullptr},
                         {"took_ms", 31}},
                        {{"at", "2026-03-02T03:12:47.1Z"},
                         {"channel", "slack"},
                         {"result", "retry"},
                         {"why", "HTTP 503"},
                         {"took_ms", 5}}}}};
  EXPECT_EQ(story_text(story, kAlertsNow, TimeZone::utc()),
            "0a  critical NoLeader on prod\n"
            "state     firing\n"
            "summary   no leader for 3 s\n"
            "runbook   etcd-monitor rules show NoLeader\n"
            "acked     by ops, 2 min 47 s ago\n"
            "\n"
            "2026-03-02 03:12:47 UTC  firing    critical   no leader for 3 s\n"
            "2026-03-02 03:12:47 UTC  -> slack  retry      HTTP 503\n"
            "2026-03-02 03:12:48 UTC  -> slack  delivered  in 31 ms\n");
}

TEST(AlertsText, HasALineAndASummaryEach) {
  const json alerts = {{{"id", "9f3b7a12c04d5e66"},
                        {"severity", "critical"},
                        {"state", "firing"},
                        {"cluster", "prod"},
                        {"rule", "NoLeader"},
                        {"summary", "no leader for 3 s"},
                        {"pending_since", "2026-03-02T03:12:44.123Z"},
                        {"firing_since", "2026-03-02T03:12:47.4Z"}},
                       {{"id", "1"},
                        {"severity", "info"},
                        {"state", "pending"},
                        {"cluster", "prod"},
                        {"rule", "FsyncSlow"},
                        {"summary", "slow"},
                        {"pending_since", "2026-03-02T03:12:44Z"},
                        {"firing_since", nullptr}}};
  EXPECT_EQ(alerts_text(unhandled(alerts), kAlertsNow, Detail::kBrief),
            "ID                SEVERITY  STATE    SINCE       CLUSTER  RULE\n"
            "9f3b7a12c04d5e66  critical  firing   10 min ago  prod     NoLeader\n"
            "    no leader for 3 s\n"
            "1                 info      pending  10 min ago  prod     FsyncSlow\n"
            "    slow\n");
  EXPECT_EQ(alerts_text({}, kAlertsNow, Detail::kBrief), "no alerts are pending or firing\n");
}

TEST(AlertsText, HasOneRowForEachProblem) {
  const auto alerts = json::parse(R"([
    {"id": "1", "severity": "critical", "state": "firing", "cluster": "prod", "rule": "AlarmNospace",
     "summary": "It is full.", "headline": {"text": "It was full."},
     "problem_ended_at": "2026-03-02T03:22:40Z"},
    {"id": "2", "state": "firing", "rule": "QuotaSteps", "folded_into": "1"},
    {"id": "3", "state": "pending", "rule": "FsyncSlow", "problem_ended_at": "2026-03-02T03:20:00Z"}])");
  auto all = unhandled(alerts);
  EXPECT_EQ(alerts_text(all, kAlertsNow, Detail::kBrief),
            "ID  SEVERITY  STATE  SINCE    CLUSTER  RULE\n"
            "1   critical  ended  7 s ago  prod     AlarmNospace and 1 related alert\n"
            "    It was full.\n\nAdd --all to list every alert.\n");
  EXPECT_THAT(alerts_text(all, kAlertsNow, Detail::kAll),
              testing::AllOf(HasSubstr("QuotaSteps"), HasSubstr("FsyncSlow"),
                             testing::Not(HasSubstr("--all"))));
  all.erase(all.begin());
  EXPECT_THAT(alerts_text(all, kAlertsNow, Detail::kBrief), HasSubstr("QuotaSteps"))
      << "a filter has removed the leading alert";
}

TEST(NoteCare, NamesTheAcknowledgingUserAndTheSilence) {
  const json listed = {
      {{"id", "1"}, {"labels", {{"alertname", "NoLeader"}, {"cluster", "prod"}}}},
      {{"id", "2"}, {"labels", {{"alertname", "FsyncSlow"}, {"cluster", "prod"}}}}};
  const json acknowledged = {{"acknowledgements", {{{"alert_id", "1"}, {"by", "ann"}}}}};
  const auto silence = [](const char* id, const char* state, const char* matcher) {
    return json{{"id", id}, {"state", state}, {"matchers", json::array({matcher})}};
  };
  const json silences = {
      {"silences",
       {silence("a", "active", "rule=FsyncSlow"), silence("b", "expired", "cluster=prod")}}};
  auto handled = unhandled(listed);
  add_handling(handled, acknowledged, silences);
  auto alerts = alerts_document(handled)["alerts"];
  EXPECT_EQ(alerts[0]["acknowledged_by"], "ann");
  EXPECT_EQ(alerts[0]["silenced_by"], nullptr);
  EXPECT_EQ(alerts[1]["acknowledged_by"], nullptr);
  EXPECT_EQ(alerts[1]["silenced_by"], "a");
  EXPECT_THAT(alerts_text(handled, kAlertsNow, Detail::kBrief),
              testing::AllOf(HasSubstr("acknowledged by ann"), HasSubstr("muted by silence a")));
}

TEST(Columns, KeepEachCellOnItsLine) {
  EXPECT_EQ(columns({{"a\x1b[31mred\nline", "b"}}), "a [31mred line  b\n");
}

TEST(UrlEscape, LeavesOnlyWhatIsPlain) {
  EXPECT_EQ(url_escape("prod-1_a.b~c"), "prod-1_a.b~c");
  EXPECT_EQ(url_escape("a b/c?&=é"), "a%20b%2Fc%3F%26%3D%C3%A9");
}

}  // namespace
}  // namespace etcdmon::cli
