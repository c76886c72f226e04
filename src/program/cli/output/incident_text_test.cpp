#include "cli/output/incident_text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/rfc3339.hpp"
#include "openapi/testing/from_json.hpp"

namespace etcdmon::cli {
namespace {

using nlohmann::json;

json open_incident() {
  return json::parse(R"({
    "id": "7c1f20-1", "cluster": "ledger", "started_at": "2026-12-22T00:48:07Z", "ended_at": null,
    "headline": {"text": "The database is full.", "impact": "It lasts.", "since": null, "until": null},
    "acknowledgement": {"by": "ann", "comment": "freeing space", "at": "2026-12-22T00:52:40Z"},
    "next": {"text": "Free space.", "host": "m1", "command": "df -h\ndu -sh .", "touches": "nothing"},
    "likely_cause": {"text": "The disk was full.", "certainty": "possible", "evidence": [
      {"text": "Free disk space of m3", "before": 9.1e9, "now": 0, "unit": "bytes",
       "at": "2026-12-22T00:20:00Z"}]},
    "facts": [
      {"since": "2026-12-21T23:36:20Z", "kind": "event", "text": "m2 is down.", "by": null},
      {"since": "2026-12-22T00:52:40Z", "kind": "acknowledgement", "text": "", "by": "ann"},
      {"since": "2026-12-22T00:55:02Z", "kind": "note", "text": "10 min\u001b[2J more", "by": "ben"}]
  })");
}

std::string printed(const json& story, Detail detail = Detail::kAll) {
  return incident_text(story, *parse_rfc3339("2026-12-22T00:58:12Z"), TimeZone::utc(), detail);
}

TEST(IncidentText, SaysWhatTheMonitorHasNotSeenAndWhenItLastNotified) {
  auto story = open_incident();
  story["acknowledgement"] = nullptr;
  story["is_start_unobserved"] = story["facts"][0]["is_start_unobserved"] = true;
  story["notified"] = json::array({"slack"});
  story["notified_at"] = "2026-12-22T00:48:08Z";
  story["last_notified_at"] = "2026-12-22T00:50:00Z";
  for (const auto* const text : {"since 2026-12-22 00:48:07 UTC or earlier.", "23:36:20 or earlier",
                                 "Notified at 00:48:08, last at 00:50:00: slack."})
    EXPECT_NE(printed(story).find(text), std::string::npos) << text << printed(story);
  story["problem_ended_at"] = "2026-12-22T00:53:00Z";
  story["ended_at"] = "2026-12-22T00:56:00Z";
  EXPECT_NE(printed(story).find("UTC or earlier to 00:53:00."), std::string::npos);
}

TEST(IncidentText, SaysWhatToDoWhileItIsOpen) {
  EXPECT_EQ(printed(open_incident()), R"(ledger: The database is full. It lasts.
  Possible cause: The disk was full.
    Free disk space of m3: 9.1 GB -> 0 B, since 00:20:00.

  Next: Free space.
  Run on m1 (changes nothing):
    df -h
    du -sh .

Incident 7c1f20-1, since 2026-12-22 00:48:07 UTC.
ann is working on it: freeing space

Timeline
  2026-12-21 23:36:20  m2 is down.
  00:52:40             ann acknowledged it
  00:55:02             ben: 10 min [2J more
)");
}

TEST(IncidentText, HasOneLineForEachFactWithTheKnownPrecision) {
  auto story = open_incident();
  story["facts"] = json::parse(R"([
    {"since": "2026-12-22T00:40:25Z", "until": "2026-12-22T00:44:10Z", "end": "ended",
     "is_to_the_minute": true, "text": "Writes rose."},
    {"since": "2026-12-22T00:41:05Z", "until": "2026-12-22T00:41:50Z", "end": "ended",
     "text": "m2 is down."},
    {"since": "2026-12-22T00:42:00Z", "end": "unknown", "text": "m1 is defragmenting."},
    {"since": "2026-12-22T00:48:07Z", "end": "ongoing", "text": "The database is full."}])");
  EXPECT_THAT(printed(story), testing::EndsWith(R"(Timeline
  00:40 to 00:44        Writes rose.
  00:41:05 to 00:41:50  m2 is down.
  00:42:00 to unknown   m1 is defragmenting.
  00:48:07 to now       The database is full.
)"));
}

TEST(IncidentText, LeavesOutWhatAKnownCauseCovers) {
  auto story = open_incident();
  story["facts"] = json::parse(R"([
    {"since": "2026-12-22T00:45:00Z", "end": "none", "kind": "event", "text": "m2 was elected."},
    {"since": "2026-12-22T00:48:07Z", "end": "ongoing", "kind": "cause", "text": "No space."},
    {"since": "2026-12-22T00:48:07Z", "end": "ongoing", "kind": "impact", "text": "It is full."}])");
  EXPECT_THAT(printed(story, Detail::kBrief),
              testing::EndsWith("Timeline\n  00:48:07 to now  It is full.\n"));
  EXPECT_THAT(printed(story), testing::HasSubstr("m2 was elected."));
  story["likely_cause"] = nullptr;
  EXPECT_THAT(printed(story, Detail::kBrief), testing::HasSubstr("m2 was elected."));
}

TEST(IncidentText, SaysThatTheCauseHasEnded) {
  auto story = open_incident();
  story["likely_cause"]["ended_at"] = "2026-12-22T00:56:00Z";
  EXPECT_THAT(printed(story),
              testing::HasSubstr(R"(Possible cause (until 00:56:00) was: "The disk was full.")"));
}

TEST(IncidentText, SaysHowLongEachStepTookAfterTheEnd) {
  auto story = open_incident();
  story["ended_at"] = "2026-12-22T01:42:19Z";
  story["began_at"] = "2026-12-22T00:47:07Z";
  story["notified_after_seconds"] = 15;
  story["acknowledged_after_seconds"] = 273;
  story["impact_after_seconds"] = 0;
  story["recovered_after_seconds"] = 1298.2;
  story["resolved_after_seconds"] = 3312;
  story["notified"] = {"slack"};
  story["budget_left_seconds"] = 1200;
  story["budget_seconds"] = 2592;
  story["ended_by"] = "m2 answers again.";
  story["likely_cause"] = nullptr;
  const auto text = printed(story);
  EXPECT_THAT(text, testing::HasSubstr(R"(2026-12-22 00:47:07 UTC to 01:42:19.

  alert sent           after 15 s         slack
  acknowledged         after 4 min 33 s   ann
  impact began         within 1 s
  problem ended        after 21 min 38 s
  all alerts resolved  after 55 min 12 s
  error budget left    20 of 43 min
)"));
  EXPECT_THAT(text, testing::HasSubstr("The cause is not known."));
  EXPECT_THAT(text, testing::HasSubstr("Resolution: m2 answers again."));
  EXPECT_THAT(text, testing::Not(testing::HasSubstr("Next:")));
  EXPECT_THAT(printed(story, Detail::kBrief), testing::Not(testing::HasSubstr("alert sent")));
  story["impact_after_seconds"] = nullptr;
  story["acknowledged_after_seconds"] = nullptr;
  story["acknowledgement"] = nullptr;
  EXPECT_THAT(printed(story), testing::HasSubstr(R"(
  acknowledged         never
  problem ended        after 21 min 38 s
)"));
}

}  // namespace
}  // namespace etcdmon::cli
