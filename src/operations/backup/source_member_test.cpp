#include "backup/source_member.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "model/testing/states.hpp"

namespace etcdmon::backup {
namespace {

using model::Reach;

struct Member {
  std::string name;
  Reach reach = Reach::kReachable;
  bool healthy = true;
  bool leader = false;
  bool voter = true;
  std::uint64_t applied = 100;
  std::optional<std::uint64_t> lag = 0;
  bool corrupt = false;
  bool has_leader = true;
  bool learner = false;
};

model::ClusterView view_of(const std::vector<Member>& members) {
  model::ClusterView view;
  view.cluster = "prod";
  view.observation.alarms.emplace();
  std::uint64_t number = 0;
  for (const auto& member : members) {
    const MemberId id{++number};
    model::MemberFacts facts;
    facts.entry.id = id;
    facts.entry.learner = member.learner;
    facts.endpoint = "http://" + member.name + ":2379";
    if (model::usual_state(member.reach).responds()) {
      facts.status.emplace();
      if (member.has_leader) facts.status->leader = MemberId{1};
      facts.status->version = "3.5.16";
      facts.status->raft_applied_index = member.applied;
    }
    view.observation.members.push_back(std::move(facts));
    if (member.corrupt) view.observation.alarms->push_back({id, model::AlarmType::kCorrupt});
    view.assessment.members.push_back(
        {.id = id,
         .name = member.name,
         .reach = member.reach,
         .state = model::usual_state(member.reach),
         .reason = model::usual_state(member.reach).responds() ? "" : "refused",
         .voter = member.voter,
         .leader = member.leader,
         .healthy = member.healthy,
         .lag = member.lag});
  }
  return view;
}

struct SourceCase {
  const char* name;
  std::vector<Member> members;
  std::string chosen;  ///< one letter for each member, in the order to try
  std::string caveat;
  friend std::ostream& operator<<(std::ostream& os, const SourceCase& c) { return os << c.name; }
};

class ChooseSource : public testing::TestWithParam<SourceCase> {};

TEST_P(ChooseSource, TakesTheMemberThatSuffersLeast) {
  const auto sources = choose_sources(view_of(GetParam().members));
  ASSERT_TRUE(sources) << sources.error().message;
  std::string chosen;
  for (const auto& source : *sources) {
    chosen += source.name;
    EXPECT_EQ(source.endpoint, "http://" + source.name + ":2379");
    EXPECT_THAT(source.caveat, testing::StartsWith(GetParam().caveat));
    EXPECT_EQ(source.caveat.empty(), GetParam().caveat.empty());
  }
  EXPECT_EQ(chosen, GetParam().chosen);
}

TEST(HasGoodSource, NeedsAHealthCheckTheLeaderAndAHealthyFollower) {
  const Member leader{.name = "a", .leader = true};
  const Member silent{.name = "c", .reach = Reach::kUnknown};
  const struct {
    const char* name;
    std::vector<Member> members;
    bool was_checked;
    bool is_good;
  } table[] = {
      {"OneIsSilent", {leader, {.name = "b"}, silent}, true, true},
      {"BeforeTheHealthCheck", {leader, {.name = "b"}, silent}, false, false},
      {"FollowerLags", {leader, {.name = "b", .lag = 900'000}, silent}, true, false},
      {"FollowerIsCorrupt", {leader, {.name = "b", .corrupt = true}, silent}, true, false},
      {"LeaderIsSilent",
       {{.name = "a", .reach = Reach::kUnknown, .leader = true}, {.name = "b"}},
       true,
       false},
  };
  for (const auto& row : table) {
    auto view = view_of(row.members);
    if (row.was_checked) view.observation.last_health_check = SteadyTime();
    EXPECT_EQ(has_good_source(view), row.is_good) << row.name;
  }
}

constexpr const char* kNoFollower = "no follower is healthy";
constexpr const char* kNoneHealthy = "no member is healthy";

INSTANTIATE_TEST_SUITE_P(
    Table, ChooseSource,
    testing::Values(
        SourceCase{
            "Follower", {{.name = "a", .leader = true}, {.name = "b"}, {.name = "c"}}, "bca", ""},
        SourceCase{"SingleMember", {{.name = "a", .leader = true}}, "a", ""},
        SourceCase{"NoLearner",
                   {{.name = "a", .leader = true}, {.name = "b", .voter = false}, {.name = "c"}},
                   "ca",
                   ""},
        SourceCase{"NoneThatLagsBehind",
                   {{.name = "a", .leader = true}, {.name = "b", .lag = 900'000}},
                   "a",
                   kNoFollower},
        SourceCase{"NoneWithCorruptData",
                   {{.name = "a", .leader = true}, {.name = "b", .corrupt = true}, {.name = "c"}},
                   "ca",
                   ""},
        SourceCase{"LeaderIsTheOnlyOneLeft",
                   {{.name = "a", .leader = true}, {.name = "b", .reach = Reach::kUnreachable}},
                   "a",
                   kNoFollower},
        SourceCase{"NewestFollowerOfALeaderThatDoesNotAnswer",
                   {{.name = "a", .reach = Reach::kUnreachable, .leader = true},
                    {.name = "b", .applied = 10, .lag = std::nullopt},
                    {.name = "c", .applied = 90, .lag = std::nullopt}},
                   "c",
                   ""},
        SourceCase{
            "SurvivorWithoutALeader",
            {{.name = "a", .reach = Reach::kUnreachable}, {.name = "b", .has_leader = false}},
            "b",
            "it is not part of a quorum"},
        SourceCase{"SameDataWithoutQuorum",
                   {{.name = "a", .healthy = false}, {.name = "b", .healthy = false}},
                   "ab",
                   kNoneHealthy},
        // The last chance to save the data.
        SourceCase{"NewestDataWithoutQuorum",
                   {{.name = "a", .healthy = false, .applied = 70},
                    {.name = "b", .healthy = false, .applied = 90},
                    {.name = "c", .reach = Reach::kUnreachable}},
                   "b",
                   kNoneHealthy}),
    testing::PrintToStringParamName());

TEST(ChooseSource, WarnsOnlyAboutTheMemberThatHasNoLeader) {
  for (const std::string alone : {"b", "c"}) {
    const auto sources = choose_sources(view_of({{.name = "a", .leader = true},
                                                 {.name = "b", .has_leader = alone != "b"},
                                                 {.name = "c", .has_leader = alone != "c"}}));
    ASSERT_TRUE(sources);
    ASSERT_EQ(sources->size(), 3U);
    for (const auto& source : *sources)
      EXPECT_EQ(source.caveat.empty(), source.name != alone) << source.name << ", " << alone;
  }
}

TEST(ChooseSource, SaysWhyNoMemberCan) {
  const auto source =
      choose_sources(view_of({{.name = "a", .reach = Reach::kUnreachable},
                              {.name = "n", .reach = Reach::kUnreachable, .voter = false},
                              {.name = "b", .voter = false, .learner = true},
                              {.name = "c", .corrupt = true},
                              {.name = "d", .voter = false}}));
  ASSERT_FALSE(source);
  EXPECT_EQ(source.error().message,
            "no member of prod can send a snapshot: a: refused; n: refused; b: is a learner; c: "
            "has a CORRUPT alarm; d: is not in the known member list, so its role is unknown");
}

TEST(ChooseSource, UnderACorruptAlarmTakesOnlyTheMajority) {
  const struct {
    const char* name;
    std::uint64_t blamed;
    std::vector<MemberId> majority;
    std::string chosen;
  } table[] = {{"the alarm has no member", 0, {MemberId{1}, MemberId{3}}, "ca"},
               {"a corrupt leader blames a follower", 2, {MemberId{2}, MemberId{3}}, "bc"},
               {"no majority", 0, {}, "bca"}};
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    auto view = view_of({{.name = "a", .leader = true}, {.name = "b"}, {.name = "c"}});
    EXPECT_EQ(choose_sources(view).value().front().has_majority, std::nullopt);
    view.observation.alarms->push_back({MemberId{row.blamed}, model::AlarmType::kCorrupt});
    const auto sources = choose_sources(view, row.majority);
    ASSERT_TRUE(sources);
    std::string chosen;
    for (const auto& source : *sources) {
      chosen += source.name;
      EXPECT_EQ(source.has_majority, !row.majority.empty());
    }
    EXPECT_EQ(chosen, row.chosen);
  }
}

TEST(ChooseSource, SeesACorruptAlarmInTheStatusOfAMember) {
  auto seen = view_of({{.name = "a"}}).observation;
  seen.alarms.reset();
  EXPECT_FALSE(has_corrupt_alarm(seen));
  seen.members[0].status->errors = {"alarm:CORRUPT "};
  EXPECT_TRUE(has_corrupt_alarm(seen));
}

TEST(Witnesses, AreAskedOnlyIfTheClusterCanSpareThem) {
  const Member leader{.name = "a", .leader = true};
  const Member down{.name = "z", .reach = Reach::kUnreachable, .healthy = false};
  const Member learner{.name = "l", .voter = false, .learner = true};
  const struct {
    std::vector<Member> members;
    std::uint64_t db_size;
    const char* asked;
  } table[] = {
      {{leader, {"b"}, {"c"}, learner}, 1'000, "ca"},
      {{leader, {"b"}, {"c"}}, 3'000'000'000, ""},
      {{leader, {"b"}, down}, 1'000, ""},
      {{leader, {"b"}, {"c"}, {"d"}, down}, 1'000, "cda"},
  };
  for (const auto& row : table) {
    auto view = view_of(row.members);
    view.observation.members[1].status->db_size = row.db_size;
    const auto witnesses = choose_sources(view).value().front().witnesses;
    std::string asked;
    for (const auto& other : witnesses.others) asked += other.name;
    EXPECT_EQ(witnesses.source.name, "b");
    EXPECT_EQ(asked, row.asked);
  }
}

}  // namespace
}  // namespace etcdmon::backup
