#include "backup/restore/target.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/record.hpp"
#include "backup/restore/current_members.hpp"

namespace etcdmon::backup {
namespace {

using enum TargetVerdict::Outcome;

Sighting sighting(std::uint64_t id, std::int64_t revision, bool has_leader,
                  std::vector<std::string> peers = {"a", "b"}) {
  return {"e", ClusterId{id}, revision, has_leader, std::move(peers), "3.6.1"};
}

ExpectedTarget planned_for(std::string_view state) {
  return {.cluster = "prod", .states = {parse_target_state(state).value()}, .backup_revision = 50};
}

TEST(RestoreTarget, MustBeRelatedToTheBackupUnlessItIsEmptyOrNamed) {
  const std::vector<model::MemberEntry> prod{{.peer_urls = {"a"}}, {.peer_urls = {"b"}}};
  const std::vector<model::MemberEntry> other{{.peer_urls = {"c"}}};
  const BackupRecord backup{.cluster_id = ClusterId{7}, .members = prod};
  const struct {
    const char* about;
    CurrentMembers current;
    bool is_accepted;
  } table[] = {
      {"staging", {.members = other, .revision = 9, .has_answer = true, .id = ClusterId{8}}, false},
      {"moved", {.members = other, .revision = 9, .has_answer = true, .id = ClusterId{7}}, true},
      {"restored", {.members = prod, .revision = 9, .has_answer = true, .id = ClusterId{8}}, true},
      {"empty", {.members = other, .revision = 1, .has_answer = true, .id = ClusterId{8}}, true},
      {"named", {.members = other, .wanted = other, .revision = 9, .has_answer = true}, true},
      {"down", {.members = other, .revision = 9}, true}};
  for (const auto& row : table)
    EXPECT_EQ(require_related(backup, row.current).has_value(), row.is_accepted) << row.about;
}

TEST(RestoreTarget, IsComparedWithThePlan) {
  const struct {
    std::string planned;
    Sighting seen;
    TargetVerdict::Outcome outcome;
    std::string text;
  } table[] = {{"7/60/a,b", sighting(7, 900, true), kAsPlanned, ""},
               {"7/60/a,b", sighting(7, 60, false), kAsPlanned, ""},
               {"7/0/a,b", sighting(7, 60, false), kAsPlanned, ""},
               {"any/0/a,b", sighting(9, 1, true, {"c"}), kAsPlanned, ""},
               {"7/3/a,b", sighting(7, 49, true), kAsPlanned, ""},
               {"7/3/a,b", sighting(7, 50, true), kMayWork, "prod may have its data back"},
               {"7/0/a,b", sighting(7, 60, true), kMayWork, "prod is working"},
               {"any/0/a,b", sighting(9, 2, true), kMayWork, "prod is working"},
               {"7/60/a,b", sighting(9, 60, false), kDiffers, "is not the one of this plan"},
               {"7/60/a,b", sighting(7, 60, true, {"a", "b", "c"}), kDiffers, "leave out c."},
               {"any/0/a,b", sighting(7, 60, false, {"a"}), kDiffers, "no longer has b."}};
  for (const auto& [planned, seen, outcome, text] : table) {
    const auto verdict = judge_target(planned_for(planned), {.sightings = {seen}});
    EXPECT_EQ(verdict.outcome, outcome) << planned << ": " << verdict.text;
    EXPECT_THAT(verdict.text, testing::HasSubstr(text));
  }
}

TEST(RestoreTarget, TellsAClusterThatIsDownFromOneThatRefusesTheLogin) {
  const auto expected = planned_for("7/60/a,b");
  EXPECT_EQ(judge_target(expected, {}).outcome, kAsPlanned);
  EXPECT_EQ(judge_target(expected, {.denial = "authentication failed"}).outcome, kMayWork);
}

TEST(RestoreTarget, AcceptsEachPartOfASplitCluster) {
  const Survey split{
      .sightings = {sighting(7, 40, true), sighting(7, 60, true), sighting(9, 5, false, {"c"})}};
  auto expected = planned_for("any/0/a");
  expected.states = states_of(split);
  ASSERT_EQ(expected.states.size(), 2U);
  EXPECT_EQ(judge_target(expected, split).outcome, kAsPlanned);
}

TEST(RestoreTarget, FindsAMemberAmongTheNewHosts) {
  auto expected = planned_for("any/0/a,b");
  expected.is_elsewhere = true;
  EXPECT_EQ(judge_target(expected, {.sightings = {sighting(9, 5, true, {"c"})}}).outcome,
            kAsPlanned);
  EXPECT_EQ(judge_target(expected, {.sightings = {sighting(7, 5, true, {"b", "c"})}}).outcome,
            kMayWork);
}

TEST(RestoreTarget, RefusesAnOlderRelease) {
  auto expected = planned_for("7/60/a,b");
  for (const auto& [needed, outcome] : {std::pair{"3.6", kAsPlanned}, {"3.7", kDiffers}}) {
    expected.needed_release = needed;
    EXPECT_EQ(judge_target(expected, {.sightings = {sighting(7, 60, true)}}).outcome, outcome);
  }
}

TEST(RestoreTarget, IsReadAsItIsWritten) {
  const TargetState state{ClusterId{0xab}, 7, {"http://[::1]:2380", "https://a:2380"}};
  EXPECT_EQ(parse_target_state(to_string(state)).value(), state);
  for (const auto* const text : {"", "ab", "ab/", "ab/7", "xy/7/a", "ab/x/a"})
    EXPECT_FALSE(parse_target_state(text)) << text;
}

}  // namespace
}  // namespace etcdmon::backup
