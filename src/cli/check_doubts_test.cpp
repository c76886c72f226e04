#include "cli/detail/check_doubts.hpp"

#include <string_view>

#include <gtest/gtest.h>

#include "alert/testing/scene.hpp"

namespace etcdmon::cli {
namespace {

// The second member is (w)ell, (l)ate, (b)usy, (h)ung, or fails a (r)ead; or (q)uorum is lost.
std::shared_ptr<const model::ClusterView> checked_view(char state) {
  auto scene = alert::Scene::of(3);
  auto& assessment = scene.assessment;
  scene.seen.last_health_check.emplace();
  assessment.leader.leader = MemberId{1};
  assessment.healthy = state != 'h' && state != 'q';
  assessment.quorum.has_quorum = state != 'q';
  if (state == 'l') assessment.members[1].reach = model::Reach::kSuspect;
  if (state == 'b') assessment.members[1].reach = model::Reach::kBackendBusy;
  if (state == 'h') assessment.members[1].reach = model::Reach::kHung;
  if (state == 'r') {
    auto& facts = scene.seen.members[1];
    facts.pulse.emplace();
    facts.linearizable_read.emplace().error = {ErrorCode::kDeadlineExceeded, "", Cause::kTimeout};
  }
  auto view = std::make_shared<model::ClusterView>();
  view->cluster = std::string(1, state);
  view->observation = scene.seen;
  view->assessment = assessment;
  view->members = scene.members;
  return view;
}

TEST(CheckDoubts, LastUntilEveryMemberHasServedARequest) {
  for (const char state : std::string_view("wlbr"))
    EXPECT_EQ(is_in_doubt(*checked_view(state)), state != 'w') << state;
}

TEST(CheckDoubts, LastUntilThePeersHaveHadTimeToProveALoss) {
  using enum model::Presence;
  const struct {
    model::Presence presence;
    int seconds;
    bool is_in_doubt;
  } table[] = {{kUnknown, 1, true}, {kUnknown, 8, false}, {kDown, 1, false}};
  for (const auto& row : table) {
    auto view = *checked_view('h');
    view.assessment.verdicts.push_back({model::Check::kMemberUnreachable,
                                        model::Severity::kWarning,
                                        MemberId{2},
                                        "infra2",
                                        {},
                                        {},
                                        {}});
    auto& member = view.assessment.members[1];
    member.reach = model::Reach::kUnreachable;
    member.cause = Cause::kUnreachable;
    member.healthy = false;
    member.presence = row.presence;
    member.since = view.assessment.at.steady - std::chrono::seconds(row.seconds);
    EXPECT_EQ(is_in_doubt(view), row.is_in_doubt) << name_of(row.presence) << row.seconds;
  }
}

TEST(CheckDoubts, NameMembersWhoseOlderConnectionsMayWork) {
  using enum model::Presence;
  const struct {
    char state;
    model::Presence presence;
    std::optional<SteadyTime> connected;
    std::vector<std::string> names;
  } table[] = {{'h', kWorks, {}, {"infra2"}},
               {'h', kUnknown, {}, {"infra2"}},
               {'h', kWorks, SteadyTime{}, {}},
               {'h', kDown, {}, {}},
               {'w', kWorks, {}, {}}};
  for (const auto& row : table) {
    auto view = *checked_view(row.state);
    view.assessment.members[1].presence = row.presence;
    view.observation.members[1].connection.last_up = row.connected;
    EXPECT_EQ(members_without_connection(view), row.names) << row.state << name_of(row.presence);
  }
}

TEST(CheckResult, IsTheLastFailureUntilTheMemberWorks) {
  const struct {
    std::string_view states;
    std::string_view result;
  } table[] = {{"wl", "l"},  {"hl", "h"}, {"hbr", "h"}, {"hlw", "w"},
               {"hwl", "l"}, {"hq", "q"}, {"ql", "l"}};
  for (const auto& row : table) {
    CheckResult result;
    for (const char state : row.states) result.add(checked_view(state));
    EXPECT_EQ(result.view()->cluster, row.result) << row.states;
  }
}

TEST(CheckResult, IsNotHealthyIfTheTimeEndsInDoubt) {
  const struct {
    char state;
    std::optional<bool> healthy;
  } table[] = {{'w', true}, {'l', std::nullopt}, {'b', std::nullopt}, {'h', false}};
  for (const auto& row : table) {
    CheckResult result;
    result.add(checked_view(row.state));
    result.time_out();
    EXPECT_EQ(result.view()->assessment.healthy, row.healthy) << row.state;
  }
}

TEST(CheckDoubts, OutlastTheShutdownOfAMember) {
  const struct {
    model::Presence presence;
    int refused_for_seconds;
    bool is_in_doubt;
  } table[] = {{model::Presence::kWorks, 2, true},
               {model::Presence::kWorks, 11, false},
               {model::Presence::kDown, 2, false}};
  for (const auto& row : table) {
    auto view = *checked_view('w');
    auto& member = view.assessment.members[1];
    member.reach = model::Reach::kUnreachable;
    member.cause = Cause::kRefused;
    member.presence = row.presence;
    member.since = view.assessment.at.steady - std::chrono::seconds(row.refused_for_seconds);
    EXPECT_EQ(is_in_doubt(view), row.is_in_doubt) << row.refused_for_seconds;
  }
}

TEST(CheckDoubts, LastUntilANewLeaderHasServedARead) {
  auto view = *checked_view('h');
  view.assessment.quorum.has_quorum.reset();
  view.assessment.verdicts.push_back(
      {.check = model::Check::kNoLeader,
       .severity = model::Severity::kCritical,
       .since = view.assessment.at.steady - std::chrono::minutes(1)});
  EXPECT_TRUE(is_in_doubt(view));
}

std::shared_ptr<model::ClusterView> failing_for(int seconds, model::Check check) {
  auto view = std::make_shared<model::ClusterView>(*checked_view('h'));
  view->assessment.members[1].presence = model::Presence::kWorks;
  view->assessment.verdicts.push_back(
      {.check = check,
       .severity = model::Severity::kWarning,
       .member = MemberId{2},
       .subject = "infra2",
       .since = view->assessment.at.steady - std::chrono::seconds(seconds)});
  return view;
}

TEST(CheckDoubts, OutlastAShortStallOfAMember) {
  for (const auto check : {model::Check::kMemberHung, model::Check::kReadFailing}) {
    EXPECT_FALSE(is_in_doubt(*failing_for(10, check)));
    const auto view = failing_for(4, check);
    EXPECT_TRUE(is_in_doubt(*view));
    view->assessment.members[1].presence = model::Presence::kDown;
    EXPECT_FALSE(is_in_doubt(*view)) << "its peers have lost it";
  }
}

TEST(CheckDoubts, LastUntilEveryVoterIsJudgedAlthoughOneHasFailed) {
  const auto view = failing_for(10, model::Check::kMemberHung);
  auto& other = view->assessment.members[2];
  other.reach = model::Reach::kUnknown;
  EXPECT_TRUE(is_in_doubt(*view));
  other.reason = "the member list has no client URL for it";
  EXPECT_FALSE(is_in_doubt(*view));
}

TEST(CheckDoubts, LastWhileAllReadsTimeOutAlthoughAMemberHasFailed) {
  const auto view = failing_for(10, model::Check::kMemberHung);
  for (auto& facts : view->observation.members) {
    facts.pulse.emplace();
    facts.linearizable_read.emplace().error = {ErrorCode::kDeadlineExceeded, "", Cause::kTimeout};
  }
  EXPECT_TRUE(is_in_doubt(*view));
  view->observation.members[0].linearizable_read.emplace();
  EXPECT_FALSE(is_in_doubt(*view));
}

TEST(CheckResult, IsALongStallUnlessTheMemberIsFastAgain) {
  const struct {
    int stalled_seconds;
    int last_read_ms;
    bool is_healthy;
  } table[] = {{4, 2'000, true}, {7, 2'000, false}, {7, 3, true}};
  for (const auto& row : table) {
    const auto after = std::make_shared<model::ClusterView>(*checked_view('w'));
    after->observation.members[1].linearizable_read.emplace().finished +=
        std::chrono::milliseconds(row.last_read_ms);
    CheckResult result;
    result.add(failing_for(row.stalled_seconds, model::Check::kMemberHung));
    result.add(after);
    EXPECT_EQ(result.view()->assessment.healthy, row.is_healthy) << row.stalled_seconds;
  }
}

TEST(CheckResult, IsNotReopenedByADoubtAfterTheCheck) {
  const struct {
    char checked;
    char later;
    char result;
  } table[] = {{'w', 'b', 'w'}, {'w', 'q', 'q'}, {'q', 'l', 'l'}};
  for (const auto& row : table) {
    CheckResult result;
    result.add(checked_view(row.checked));
    result.refresh(checked_view(row.later));
    EXPECT_EQ(result.view()->cluster.front(), row.result) << row.checked << row.later;
  }
}

}  // namespace
}  // namespace etcdmon::cli
