#include "insight/incident/neighbours.hpp"

#include <gtest/gtest.h>

#include "store/recorded_causes.hpp"

namespace etcdmon::insight {
namespace {

using namespace std::chrono_literals;

constexpr WallTime kFirstIncident{1'760'000'000s};

// Its id is also that of its alert.
model::Incident lasting(const char* id, const char* rule, const char* subject, Duration from,
                        Duration until) {
  return {.id = id,
          .cluster = "prod",
          .severity = model::Severity::kWarning,
          .started_at = kFirstIncident + from,
          .ended_at = kFirstIncident + until,
          .alerts = {id},
          .effect = {.rule = rule, .subject = subject, .since = kFirstIncident + from}};
}

class Neighbourhood : public testing::Test {
 protected:
  const model::Incident full_ = lasting("full", "AlarmNospace", "m1", 0min, 4min);
  const model::Incident down_ = lasting("down", "MemberUnreachable", "m2", 2min, 6min);
  const model::Incident again_ = lasting("again", "MemberUnreachable", "m2", 15min, 17min);
  const std::vector<const model::Incident*> all_{&full_, &down_, &again_};
};

TEST_F(Neighbourhood, EachEventIsShownWithTheIncidentsThatItMayConcern) {
  const struct {
    const char* type;
    const char* subject;
    Duration at;
    const char* shown_with;
    const char* explained_alert = "";
  } table[] = {
      {"writes_rose", "", -1min, "full "},           {"alarm_cleared", "m1", 3min, "full "},
      {"member_down", "m2", 2min, "down "},          {"member_up", "m2", 16min, "again "},
      {"cause_found", "", 3min, "down ", "down"},    {"member_restarted", "m3", 3min, "full down "},
      {"version_changed", "m2", 3min, "full down "}, {"writes_rose", "", 12min, "again "},
  };
  for (const auto& row : table) {
    const store::EventLogEntry event{
        .at = kFirstIncident + row.at,
        .type = row.type,
        .subject = row.subject,
        .detail = store::to_event_detail({.alerts = {row.explained_alert}})};
    std::string shown_with;
    for (const auto* const incident : all_) {
      std::vector events{event};
      const auto taken = Neighbours(*incident, all_).take_their_events(events);
      EXPECT_EQ(events.size() + taken.size(), 1U);
      if (!events.empty()) shown_with += incident->id + ' ';
    }
    EXPECT_EQ(shown_with, row.shown_with) << row.type << ' ' << row.subject;
  }
}

TEST_F(Neighbourhood, AnEventThatMayExplainTwoIncidentsIsShownWithBoth) {
  const struct {
    const char* rule;
    const char* subject;
    bool is_shown;
  } table[] = {{"ARuleOfTheUser", "", true},
               {"etcdHighFsyncDurations", "m2", true},
               {"etcdHighFsyncDurations", "m3", false},
               {"QuorumLost", "", true}};
  for (const auto& row : table) {
    const auto incident = lasting("later", row.rule, row.subject, 2min + 3ms, 5min);
    std::vector<store::EventLogEntry> events{
        {.at = kFirstIncident + 2min, .type = "member_down", .subject = "m2"}};
    EXPECT_EQ(Neighbours(incident, all_).take_their_events(events).empty(), row.is_shown)
        << row.rule << ' ' << row.subject;
  }
}

TEST_F(Neighbourhood, AnIncidentThatOverlapsDoesNotPrecede) {
  EXPECT_EQ(Neighbours(down_, all_).last_end_before(), std::nullopt);
  EXPECT_EQ(Neighbours(again_, all_).last_end_before(), down_.ended_at);
}

}  // namespace
}  // namespace etcdmon::insight
