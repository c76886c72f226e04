#include "backup/restore/proposal.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

TEST(RestoreProposal, ListsTheSurvivorTheNewestBackupsAndTheChosenOne) {
  const std::vector<BackupRecord> backups{
      {.name = "a"}, {.name = "b"}, {.name = "c"}, {.name = "d"}, {.name = "e"}};
  const DatabaseFile file{.record = {.name = "e", .revision = 9}};
  const CurrentMembers alive{.survivor = Survivor{"m", SourceMember{.revision = 8}}};
  const struct {
    RestoreSource source;
    CurrentMembers current;
    std::string listed;  // names with revisions; *: chosen
  } table[] = {
      {{.contents = file}, {}, "e9* "},
      {{.contents = file}, {.survivor = Survivor{"m"}}, "m-1 e9* "},
      {{.contents = file, .backups = backups}, alive, "m8 a0 b0 c0 e0* "},
      {{.contents = file, .is_survivor = true, .backups = backups}, alive, "m9* a0 b0 c0 "},
      {{.contents = file, .is_survivor = true}, alive, "m9* "},
  };
  for (const auto& row : table) {
    std::string listed;
    for (const auto& each : list_candidates(row.source, row.current))
      listed +=
          fmt::format("{}{}{} ", each.name, each.revision.value_or(-1), each.is_chosen ? "*" : "");
    EXPECT_EQ(listed, row.listed);
  }
}

TEST(RestoreProposal, SaysWhatIsLost) {
  const struct {
    bool is_survivor;
    WallTime taken_at;
    std::int64_t reached;
    std::string text;
  } table[] = {
      {true, test::kNow, 12, "surviving member m1. Only changes after revision 9,"},
      {false, test::kNow, 9, "All changes after noon will be lost: the backup has revision 9."},
      {false, {}, 0, "All changes after revision 9 will be lost."},
      {false, test::kNow, 12, "lost: the backup has revision 9, and the cluster had reached 12."},
  };
  for (const auto& row : table) {
    const RestoreSource source{
        .contents = {.record = {.taken_at = row.taken_at, .member = "m1", .revision = 9}},
        .is_survivor = row.is_survivor};
    EXPECT_THAT(describe_loss("prod", source, {.revision = row.reached}, "noon"),
                testing::HasSubstr(row.text));
  }
}

TEST(RestoreProposal, ChoosesTheMembersAndTheRevisionToExceed) {
  using Members = std::vector<model::MemberEntry>;
  const Members live{{.name = "live"}}, wanted{{.name = "wanted"}}, saved{{.name = "saved"}};
  const RestoreSource stored{.backups = {{.revision = 5, .members = saved}, {.revision = 70}}};
  const struct {
    RestoreSource source;
    CurrentMembers current;
    Members members, old_members;
    std::int64_t last_revision;
    std::string note;  // up to its first comma
  } table[] = {
      {stored, {.members = live, .revision = 80, .has_answer = true}, live, live, 80, ""},
      {stored, {.members = live, .revision = 6}, live, live, 70, "No member responded"},
      {stored, {}, saved, saved, 70, "Neither the members nor the monitor responded"},
      {stored, {.members = live, .wanted = wanted}, wanted, live, 70, ""},
      {stored, {.wanted = wanted}, wanted, saved, 70, ""},
      {{}, {}, {}, {}, 0, ""},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(&row - table);
    const auto options = complete_options({}, row.source, row.current);
    EXPECT_EQ(options.members, row.members);
    EXPECT_EQ(options.old_members, row.old_members);
    EXPECT_EQ(options.last_revision, row.last_revision);
    const auto notes = restore_notes(row.source, row.current, {});
    EXPECT_EQ(notes.empty() ? "" : notes[0].substr(0, notes[0].find(',')), row.note);
  }
}

TEST(RestoreProposal, BeginsWithTheSurvivorAndSaysHowToLeaveOutLostHosts) {
  CurrentMembers current{.members = {{.name = "s1", .peer_urls = {"https://a:2380"}},
                                     {.name = "s2", .peer_urls = {"https://b:2380"}}},
                         .has_answer = true};
  current.survivor = Survivor{"s2"};
  const RestoreSource source{.contents = {.has_checksum = true}, .is_survivor = true};
  EXPECT_EQ(complete_options({}, source, current).members.at(0).name, "s2");
  EXPECT_THAT(restore_notes(source, current, {}),
              testing::ElementsAre(testing::HasSubstr(" --initial-cluster=s2=https://b:2380 ")));
  current.wanted = current.members;
  EXPECT_EQ(complete_options({}, source, current).members.at(0).name, "s1");
  EXPECT_THAT(restore_notes(source, current, {}), testing::IsEmpty());
}

TEST(RestoreProposal, PassesTheSourceAndItsWarningsToThePlan) {
  using testing::HasSubstr;
  const RestoreSource source{
      .contents = {.has_checksum = false, .has_nospace_alarm = true, .has_corrupt_alarm = true},
      .file = "/b.db",
      .download = "curl",
      .is_copy = true,
      .notes = {"first"}};
  const auto options = complete_options({.bump_revision = 7}, source, {.etcd_version = "3.5.9"});
  EXPECT_EQ(options.snapshot, "/b.db");
  EXPECT_EQ(options.download, "curl");
  EXPECT_TRUE(options.is_copy);
  EXPECT_FALSE(options.has_checksum);
  EXPECT_EQ(options.bump_revision, 7U);
  EXPECT_EQ(options.etcd_version, "3.5.9");
  EXPECT_THAT(restore_notes(source, {}, {.notes = {"last"}}),
              testing::ElementsAre("first", HasSubstr("no checksum"), HasSubstr("NOSPACE"),
                                   HasSubstr("CORRUPT"), "last"));
}

TEST(RestoreProposal, WarnsAboutMembersThatShareAHost) {
  const struct {
    PlanCommands first, second;
    std::size_t notes;
  } table[] = {
      {{"m1", "a"}, {"m2", "a"}, 1},
      {{"m1", "a"}, {"m2", "b"}, 0},
      {{"m1", ""}, {"m2", ""}, 0},
      {{"", "a"}, {"m2", "a"}, 0},
  };
  for (const auto& row : table) {
    const PlanStep step{.commands = {row.first, row.second}};
    EXPECT_EQ(restore_notes({}, {}, {.steps = {step, step}}).size(), row.notes);
  }
}

}  // namespace
}  // namespace etcdmon::backup
