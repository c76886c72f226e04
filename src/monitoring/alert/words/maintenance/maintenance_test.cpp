#include <array>
#include <functional>
#include <ostream>
#include <random>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/problem/maintenance/expected_alerts.hpp"
#include "alert/problem/maintenance/next_stop.hpp"
#include "alert/problem/maintenance/progress.hpp"
#include "alert/testing/concluded.hpp"
#include "alert/testing/scene.hpp"
#include "alert/words/maintenance/steps.hpp"
#include "alert/words/maintenance/texts.hpp"
#include "base/short_text.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Check;
using model::Reach;
using model::StopObstacle;
using WorkState = model::MaintainedMember::State;

// A healthy cluster of which infra2 leads, during the maintenance of all its members.
struct Work {
  explicit Work(int voters = 3) {
    const auto scene = Scene::of(voters);
    view.cluster = "prod";
    view.version = 1;
    view.observation = scene.seen;
    view.observation.last_health_check = scene.now.steady;
    view.assessment = scene.assessment;
    view.members = scene.members;
    view.assessment.at = scene.now;
    view.assessment.healthy = true;
    lead(static_cast<std::size_t>(std::min(voters, 2)));
    for (auto& member : view.assessment.members) member.lag = 0;
    auto chosen = choose_members(view, {});
    maintenance = {.id = "m",
                   .cluster = "prod",
                   .members = std::move(chosen).value(),
                   .starts_at = now(),
                   .until = now() + 1h,
                   .by = "ann",
                   .reason = "new disks"};
    update();
  }

  WallTime now() const { return view.assessment.at.wall; }
  model::MemberAssessment& member(std::size_t number) {
    return view.assessment.members[number - 1];
  }
  void lead(std::size_t number) {
    for (auto& each : view.assessment.members) each.leader = false;
    member(number).leader = true;
    view.assessment.leader.leader = member(number).id;
    for (auto& each : view.observation.members) each.status->leader = member(number).id;
  }
  void update(std::string_view other_work = {}) {
    view.assessment.service = model::service_of(view.observation, view.assessment);
    follow(view, other_work, maintenance);
  }
  void after(Duration time) {
    view.assessment.at.steady += time;
    view.assessment.at.wall += time;
    update();
  }
  void stop(std::size_t number) {
    model::set_reach(member(number), Reach::kUnreachable);
    member(number).since = view.assessment.at.steady;
    auto& quorum = view.assessment.quorum;
    --quorum.available;
    quorum.failures_tolerated = std::max(0, quorum.available - quorum.quorum_size);
    quorum.has_quorum = quorum.available >= quorum.quorum_size;
    find(Check::kMemberUnreachable, member(number).name);
    update();
  }
  void start(std::size_t number, std::uint64_t lag = 0) {
    model::set_reach(member(number), Reach::kReachable);
    member(number).lag = lag;
    auto& quorum = view.assessment.quorum;
    ++quorum.available;
    quorum.failures_tolerated = std::max(0, quorum.available - quorum.quorum_size);
    quorum.has_quorum = quorum.available >= quorum.quorum_size;
    std::erase_if(view.assessment.verdicts, [&](const model::Verdict& verdict) {
      return verdict.subject == member(number).name;
    });
    view.assessment.healthy = view.assessment.verdicts.empty();
    update();
  }
  void restart(std::size_t number) {
    stop(number);
    after(10s);
    start(number);
  }
  void find(Check check, std::string subject = {}) {
    view.assessment.verdicts.push_back({.check = check,
                                        .severity = model::Severity::kCritical,
                                        .member = {},
                                        .subject = std::move(subject),
                                        .summary = "It is wrong.",
                                        .detail = {},
                                        .since = {}});
    if (counts_against_health(view.assessment.verdicts.back())) view.assessment.healthy = false;
  }
  model::Headline headline() {
    view.maintenance = std::make_shared<const model::Maintenance>(maintenance);
    return headline_of(view);
  }
  std::vector<std::string> order() const {
    std::vector<std::string> names;
    for (const auto& each : maintenance.members) names.push_back(each.name);
    return names;
  }

  model::ClusterView view;
  model::Maintenance maintenance;
};

struct ObstacleCase {
  const char* name;
  std::function<void(Work&)> change;
  StopObstacle obstacle;
  std::string_view reason;
  int voters = 3;

  friend std::ostream& operator<<(std::ostream& os, const ObstacleCase& c) { return os << c.name; }
};

class NextStop : public testing::TestWithParam<ObstacleCase> {};

TEST_P(NextStop, IsSafeOnlyWithoutObstacle) {
  const auto& expected = GetParam();
  Work work(expected.voters);
  expected.change(work);
  const auto next = find_next_stop(work.view, work.maintenance.members, {});
  EXPECT_EQ(name_of(next.obstacle), name_of(expected.obstacle));
  EXPECT_EQ(next.reason, expected.reason);
  EXPECT_EQ(next.is_safe(), expected.obstacle == StopObstacle::kNone);
}

// Changes the view only: the members of the maintenance keep their states.
std::function<void(Work&)> finds(Check check) {
  return [check](Work& work) { work.find(check); };
}
std::function<void(Work&)> has_reach(Reach reach) {
  return [reach](Work& work) { model::set_reach(work.view.assessment, 2, reach); };
}

const ObstacleCase kObstacles[] = {
    {"Nothing", [](Work&) {}, StopObstacle::kNone, "All members are up and have caught up."},
    {"AfterTheFirst", [](Work& work) { work.restart(1); }, StopObstacle::kNone,
     "infra1 is back and has caught up."},
    {"QuorumLost", finds(Check::kQuorumLost), StopObstacle::kQuorumLost, "Quorum is lost."},
    {"CorruptAlarm", finds(Check::kAlarmCorrupt), StopObstacle::kDataDiffers,
     "Members have different data."},
    {"DifferentHashes", finds(Check::kDataDivergence), StopObstacle::kDataDiffers,
     "Members have different data."},
    {"DifferentRevisions", finds(Check::kRevisionDivergence), StopObstacle::kDataDiffers,
     "Members have different data."},
    {"TwoClusters", finds(Check::kClusterIdMismatch), StopObstacle::kDataDiffers,
     "Members belong to two clusters."},
    {"TwoLeaders", finds(Check::kSplitBrain), StopObstacle::kTwoLeaders, "There are two leaders."},
    {"FullDatabase", finds(Check::kAlarmNospace), StopObstacle::kDatabaseFull,
     "The database is full."},
    {"NoLeader", finds(Check::kNoLeader), StopObstacle::kNoLeader, "The cluster has no leader."},
    {"Election", [](Work& work) { work.view.assessment.leader.leader.reset(); },
     StopObstacle::kNoLeader, "The cluster has no leader."},
    {"Disputed", finds(Check::kLeaderDisputed), StopObstacle::kNoLeader,
     "Two members claim to be the leader."},
    {"HealthNotKnown", [](Work& work) { work.view.assessment.healthy.reset(); },
     StopObstacle::kNotKnown, "The state of the cluster is not known yet."},
    {"MonitorWasLate", [](Work& work) { work.view.observation.round_void = true; },
     StopObstacle::kNotKnown, "The state of the cluster is not known yet."},
    {"QuorumNotKnown", [](Work& work) { work.view.assessment.quorum.has_quorum.reset(); },
     StopObstacle::kNotKnown, "The state of the cluster is not known yet."},
    {"MemberNotKnown", has_reach(Reach::kUnknown), StopObstacle::kNotKnown,
     "The state of the cluster is not known yet."},
    {"ChosenIsStopped", [](Work& work) { work.stop(1); }, StopObstacle::kMemberStopped,
     "infra1 is stopped."},
    {"ChosenCatchesUp",
     [](Work& work) {
       work.stop(1);
       work.start(1, 18'204);
     },
     StopObstacle::kMemberCatchesUp, "infra1 has not caught up yet."},
    {"OtherIsDown", has_reach(Reach::kUnreachable), StopObstacle::kMemberDown, "infra3 is down."},
    {"OtherHangs", has_reach(Reach::kHung), StopObstacle::kMemberDown, "infra3 is down."},
    {"OnlyTheMonitorHasLostTheNextOne",
     [](Work& work) {
       for (const auto state : {model::State::kUnknown, model::State::kOutOfReach}) {
         work.member(1).state = {state, model::Contact::kLost};
         work.update();
       }
     },
     StopObstacle::kNotKnown, "The monitor cannot reach infra1."},
    {"OtherNeverStarted", has_reach(Reach::kUnstarted), StopObstacle::kMemberUnwell,
     "infra3 is unhealthy or behind the leader."},
    {"OtherIsBusy", has_reach(Reach::kBackendBusy), StopObstacle::kMemberUnwell,
     "infra3 is unhealthy or behind the leader."},
    {"ConnectionHasJustEnded", has_reach(Reach::kSuspect), StopObstacle::kMemberUnwell,
     "infra3 is unhealthy or behind the leader."},
    {"OtherIsBehind", [](Work& work) { work.member(3).lag = 1'001; }, StopObstacle::kMemberUnwell,
     "infra3 is unhealthy or behind the leader."},
    {"OtherHasNoLeader",
     [](Work& work) { work.view.observation.members[2].status->leader = MemberId{}; },
     StopObstacle::kMemberUnwell, "infra3 is unhealthy or behind the leader."},
    {"Partition",
     [](Work& work) { work.view.assessment.partition.kind = model::PartitionKind::kPairwise; },
     StopObstacle::kNetworkSplit, "Some members may be unable to reach each other."},
    {"PartitionSuspected", [](Work& work) { work.view.assessment.partition.suspected = true; },
     StopObstacle::kNetworkSplit, "Some members may be unable to reach each other."},
    {"OnlyTwoVoters", [](Work&) {}, StopObstacle::kTooFewMembers,
     "Applications cannot write without infra1.", 2},
    {"OnlyOneVoter", [](Work&) {}, StopObstacle::kTooFewMembers,
     "Applications cannot write without infra1.", 1},
};

INSTANTIATE_TEST_SUITE_P(Maintenance, NextStop, testing::ValuesIn(kObstacles),
                         [](const auto& info) { return std::string(info.param.name); });

TEST(NextStopText, NamesARepair) {
  Work work;
  work.update("A repair is running");
  EXPECT_EQ(work.maintenance.next.obstacle, StopObstacle::kOtherWork);
  EXPECT_EQ(work.maintenance.next.reason, "A repair is running.");
}

TEST(NextStopText, FitsWithLongNames) {
  Work work(5);
  for (auto& member : work.maintenance.members) member.name = std::string(200, 'x');
  work.maintenance.members[0].state = WorkState::kCatchesUp;
  const auto next = find_next_stop(work.view, work.maintenance.members, {});
  EXPECT_LE(count_characters(next.reason), 90U);
  EXPECT_THAT(next.reason, testing::EndsWith(" has not caught up yet."));
}

TEST(Maintenance, StopsTheLeaderLast) {
  Work work(5);
  work.view.observation.members[4].entry.name = "infra10";
  work.maintenance.members = choose_members(work.view, {}).value();
  EXPECT_THAT(work.order(),
              testing::ElementsAre("infra1", "infra3", "infra4", "infra10", "infra2"));
  work.lead(1);
  work.update();
  EXPECT_EQ(work.maintenance.next.member, "infra2");
  EXPECT_EQ(work.order().back(), "infra1");
}

TEST(Maintenance, FollowsEachMember) {
  Work work;
  EXPECT_EQ(work.maintenance.next.member, "infra1");
  const auto stopped = work.now();
  work.stop(1);
  auto& first = work.maintenance.members.front();
  EXPECT_EQ(first.state, WorkState::kStopped);
  EXPECT_EQ(first.stopped_at, stopped);
  work.after(100s);
  work.start(1, 5'000);
  EXPECT_EQ(first.state, WorkState::kCatchesUp);
  EXPECT_EQ(first.back_at, stopped + 100s);
  work.member(1).lag = 12;
  work.after(20s);
  EXPECT_EQ(first.state, WorkState::kDone);
  EXPECT_EQ(first.done_at, stopped + 120s);
  EXPECT_EQ(work.maintenance.next.member, "infra3");
  // Others take about as long as the first one.
  work.stop(3);
  work.after(65s);
  EXPECT_EQ(work.maintenance.next.wait, 60s);
  EXPECT_EQ(work.headline().impact, "infra3 is stopped. About 1 min left.");
}

TEST(Maintenance, NoticesARestartBetweenTwoPulses) {
  Work work;
  const auto start_of = [](WallTime time) {
    return std::chrono::duration<double>(time.time_since_epoch()).count();
  };
  auto& page = work.view.observation.members[0].metrics.emplace();
  page.process_start_time = start_of(work.now() - 24h);
  work.update();
  work.after(1min);
  EXPECT_EQ(work.maintenance.members[0].state, WorkState::kWaits);
  // The clock of its host was set.
  page.process_start_time = start_of(work.now() - 23h);
  work.update();
  EXPECT_EQ(work.maintenance.members[0].state, WorkState::kWaits);
  page.process_start_time = start_of(work.now() - 5s);
  work.update();
  EXPECT_EQ(work.maintenance.members[0].state, WorkState::kDone);
  EXPECT_EQ(work.maintenance.members[0].name, "infra1");
}

TEST(Maintenance, EndsWithAllMembersDone) {
  Work work;
  for (const std::size_t number : {1UL, 3UL, 2UL}) {
    EXPECT_EQ(work.maintenance.next.member, work.member(number).name);
    EXPECT_TRUE(work.maintenance.next.is_safe()) << work.maintenance.next.reason;
    work.restart(number);
  }
  EXPECT_EQ(work.maintenance.next.member, "");
  EXPECT_TRUE(work.maintenance.next.is_safe());
  EXPECT_EQ(work.headline().text, "Healthy.");
}

TEST(Maintenance, CountsNoMemberWithTheOldVersionAsDone) {
  // infra2 crashes before the first member is upgraded, or later.
  for (const auto& order : {std::array{2UL, 1UL, 3UL}, {1UL, 2UL, 3UL}, {1UL, 3UL, 2UL}}) {
    Work work;
    const auto upgrade = [&work](std::size_t number) {
      work.stop(number);
      work.view.observation.members[number - 1].status->version = "3.7.1";
      work.start(number);
    };
    for (const auto number : order) number == 2 ? work.restart(2) : upgrade(number);
    EXPECT_EQ(work.headline().text, "Safe to restart infra2.");
    EXPECT_EQ(work.headline().impact, "infra2 was restarted, but still runs the old version.");
    upgrade(2);
    EXPECT_EQ(headline_of(work.maintenance, work.now()).text, "All members are done.");
  }
}

TEST(Maintenance, CountsAMemberThatWasUpgradedEarlierAsDone) {
  Work work;
  work.view.observation.members[0].status->version = "3.7.1";
  work.maintenance.members = choose_members(work.view, {"infra1", "infra3"}).value();
  work.restart(1);
  work.view.observation.members[2].status->version = "3.7.1";
  work.restart(3);
  EXPECT_EQ(work.maintenance.next.member, "");
}

TEST(Maintenance, ReportsAMemberThatFailsOutOfTurn) {
  const struct {
    const char* name;
    std::function<void(Work&)> before;
    std::size_t fails;
  } table[] = {
      {"AnotherOneIsNext", [](Work&) {}, 3},
      {"AnotherOneIsStopped", [](Work& work) { work.stop(1); }, 3},
      {"ItIsDoneAlready", [](Work& work) { work.restart(1); }, 1},
  };
  for (const auto& [name, before, fails] : table) {
    SCOPED_TRACE(name);
    Work work(5);
    before(work);
    work.stop(fails);
    const auto subject = work.member(fails).name;
    work.after(59s);
    EXPECT_TRUE(is_expected(work.maintenance, "LeaderChanges", "", work.now()));
    work.after(1s);
    EXPECT_FALSE(is_expected(work.maintenance, "MemberUnreachable", subject, work.now()));
    EXPECT_FALSE(is_expected(work.maintenance, "QuorumAtRisk", "", work.now()));
    EXPECT_FALSE(work.maintenance.next.is_safe());
    EXPECT_THAT(planned_steps(work.view, work.maintenance, {}).front().text,
                testing::StartsWith(subject + " went down out of turn."));
    // A script that restarts the members in another order waits for this.
    work.start(fails);
    const auto& members = work.maintenance.members;
    EXPECT_EQ(std::ranges::find(members, subject, &model::MaintainedMember::name)->state,
              WorkState::kDone);
  }
}

TEST(Maintenance, ExcusesAMemberThatWasDownBefore) {
  Work work;
  model::set_reach(work.member(3), Reach::kUnreachable);
  work.member(3).since = work.view.assessment.at.steady - 1h;
  work.after(5min);
  EXPECT_TRUE(is_expected(work.maintenance, "MemberUnreachable", "infra3", work.now()));
}

TEST(Maintenance, CountsRefusedWritesAsAPause) {
  for (const auto check :
       {Check::kAlarmNospace, Check::kAlarmCorrupt, Check::kQuorumLost, Check::kNoLeader}) {
    Work work;
    work.after(1min);
    work.find(check);
    work.view.assessment.verdicts.back().since = work.view.assessment.at.steady;
    work.after(23s);
    work.view.assessment.verdicts.clear();
    work.after(1min);
    work.maintenance.ended_at = work.now();
    EXPECT_EQ(headline_of(work.maintenance, work.now()).impact, "Writes paused for at most 23 s.");
  }
}

TEST(Maintenance, ChoosesMembersByNameOrId) {
  const Work work;
  const auto chosen = choose_members(work.view, {"infra3", "1"});
  ASSERT_TRUE(chosen);
  ASSERT_EQ(chosen->size(), 2U);
  EXPECT_EQ(chosen->at(0).name, "infra1");
  EXPECT_EQ(chosen->at(0).version_before, "3.6.99");
  const auto unknown = choose_members(work.view, {"infra3", "infra9"});
  ASSERT_FALSE(unknown);
  EXPECT_EQ(unknown.error().message,
            "no member \"infra9\"; the members are infra1, infra2 and infra3");
  EXPECT_EQ(choose_members({}, {}).error().code, ErrorCode::kUnavailable);
}

struct ExpectedCase {
  std::string_view rule;
  std::string_view subject;
  bool is_expected;
};

TEST(ExpectedAlerts, AreOnlyThoseThatTheWorkCauses) {
  Work work;
  work.maintenance.members = choose_members(work.view, {"infra1"}).value();
  const ExpectedCase table[] = {
      {"MemberUnreachable", "infra1", true},
      {"MemberUnreachable", "infra2", false},
      {"MemberHung", "infra1", true},
      {"MetricsUnavailable", "infra1", true},
      {"MetricsUnavailable", "infra3", false},
      {"QuorumAtRisk", "", true},
      {"AvailableNodes", "", true},
      {"LeaderChanges", "", true},
      {"VersionSkew", "", true},
      {"CrashLoop", "infra1", false},
      {"QuorumLost", "", false},
      {"etcdInsufficientMembers", "", false},
      {"NoLeader", "", false},
      {"etcdNoLeader", "infra1", false},
      {"SplitBrain", "", false},
      {"AlarmCorrupt", "infra1", false},
      {"DataDivergence", "infra1", false},
      {"RevisionDivergence", "infra1", false},
      {"DataRolledBack", "", false},
      {"AlarmNospace", "infra1", false},
      {"Partition", "", false},
      {"CertificateExpired", "infra1 client url", false},
      {"OwnRule", "infra1", false},
  };
  const auto expected = expected_alerts(work.maintenance, work.now());
  for (const auto& [rule, subject, is_expected_now] : table) {
    EXPECT_EQ(is_expected(work.maintenance, rule, subject, work.now()), is_expected_now)
        << rule << " " << subject;
    // The silences mute exactly the same.
    const promql::Labels labels{
        {"cluster", "prod"}, {"alertname", std::string(rule)}, {"subject", std::string(subject)}};
    EXPECT_EQ(promql::all_match(expected.of_members, labels) ||
                  promql::all_match(expected.of_cluster, labels),
              is_expected_now)
        << rule << " " << subject;
  }
}

TEST(ExpectedAlerts, EndAfterHalfAnHour) {
  Work work;
  work.stop(1);
  work.after(29min);
  EXPECT_TRUE(is_expected(work.maintenance, "MemberUnreachable", "infra1", work.now()));
  EXPECT_TRUE(is_expected(work.maintenance, "QuorumAtRisk", "", work.now()));
  work.after(1min);
  EXPECT_FALSE(is_expected(work.maintenance, "MemberUnreachable", "infra1", work.now()));
  EXPECT_FALSE(is_expected(work.maintenance, "QuorumAtRisk", "", work.now()));
  EXPECT_TRUE(is_expected(work.maintenance, "MemberUnreachable", "infra2", work.now()));
  const auto expected = expected_alerts(work.maintenance, work.now());
  EXPECT_EQ(expected.of_members.back().text(), "subject=~\"infra2|infra3\"");
  EXPECT_TRUE(expected.of_cluster.empty());
}

TEST(ExpectedAlerts, DoNotHideTheRiskOfAnotherLoss) {
  Work work(5);
  work.maintenance.members = choose_members(work.view, {"infra1"}).value();
  work.stop(1);
  EXPECT_TRUE(is_expected(work.maintenance, "QuorumAtRisk", "", work.now()));
  work.stop(4);
  EXPECT_FALSE(is_expected(work.maintenance, "QuorumAtRisk", "", work.now()));
  EXPECT_EQ(work.headline().text, "One more failure stops the cluster.");
}

TEST(ExpectedAlerts, StayMutedUntilTheMembersAreIdentified) {
  Work work;
  work.stop(1);
  work.member(1).id = MemberId{};
  work.update();
  EXPECT_FALSE(work.maintenance.has_unplanned_loss);
}

TEST(ExpectedAlerts, MatchOnlyWholeNames) {
  Work work;
  work.maintenance.members[0].name = "m.1";
  const auto expected = expected_alerts(work.maintenance, work.now());
  const auto matches = [&](const char* name) {
    return promql::all_match(
        expected.of_members,
        {{"cluster", "prod"}, {"alertname", "MemberUnreachable"}, {"subject", name}});
  };
  EXPECT_TRUE(matches("m.1"));
  EXPECT_FALSE(matches("mx1"));
  EXPECT_FALSE(matches("m.10"));
}

struct PlannedHeadline {
  const char* name;
  std::function<void(Work&)> change;
  std::string_view text;
  std::string_view impact;
  model::Tone tone;
};

TEST(MaintenanceHeadline, FollowsTheTable) {
  const PlannedHeadline table[] = {
      {"start", [](Work&) {}, "Safe to restart infra1.", "All members are up and have caught up.",
       model::Tone::kOk},
      {"stopped", [](Work& work) { work.stop(1); }, "Do not stop any other member.",
       "infra1 is stopped.", model::Tone::kWarning},
      {"behind",
       [](Work& work) {
         work.stop(1);
         work.start(1, 9'999);
       },
       "Do not stop any other member.", "infra1 has not caught up yet.", model::Tone::kWarning},
      {"next", [](Work& work) { work.restart(1); }, "Safe to restart infra3.",
       "infra1 is back and has caught up.", model::Tone::kOk},
      {"full", [](Work& work) { work.find(Check::kAlarmNospace, "infra1"); },
       "The database is full.", "All writes have failed since {since}.", model::Tone::kCritical},
      {"quorum",
       [](Work& work) {
         work.stop(1);
         work.stop(2);
         work.find(Check::kQuorumLost);
       },
       "Quorum is lost.", "All writes have failed since {since}.", model::Tone::kCritical},
  };
  for (const auto& expected : table) {
    Work work;
    expected.change(work);
    work.update();
    const auto found = work.headline();
    EXPECT_EQ(found.text, expected.text) << expected.name;
    EXPECT_EQ(found.impact, expected.impact) << expected.name;
    EXPECT_EQ(name_of(found.tone), name_of(expected.tone)) << expected.name;
  }
}

TEST(MaintenanceSteps, MoveTheLeaderBeforeItsRestart) {
  Work work;
  work.view.observation.distribution = "systemd";
  for (auto& member : work.view.observation.members)
    member.endpoint = "http://" + member.entry.name + ":2379";
  auto steps = planned_steps(work.view, work.maintenance, {});
  ASSERT_EQ(steps.size(), 1U);
  EXPECT_EQ(steps[0].text, "Do your work on infra1, and restart it.");
  EXPECT_EQ(steps[0].touches, "infra1 only");
  work.stop(1);
  steps = planned_steps(work.view, work.maintenance, {});
  ASSERT_EQ(steps.size(), 1U);
  EXPECT_THAT(steps[0].text, testing::StartsWith("Start infra1 again"));
  work.start(1);
  work.restart(3);
  steps = planned_steps(work.view, work.maintenance, {});
  ASSERT_EQ(steps.size(), 2U);
  EXPECT_EQ(steps[0].command, "etcd-monitor ctl --endpoints=http://infra2:2379 move-leader 1");
  work.lead(1);
  work.restart(2);
  steps = planned_steps(work.view, work.maintenance, {});
  ASSERT_EQ(steps.size(), 1U);
  EXPECT_EQ(steps[0].command, "etcd-monitor maintenance end --cluster=prod");
}

// A cluster whose members are stopped only when it is safe keeps its quorum.
TEST(MaintenanceProperty, SafeStopsKeepTheQuorum) {
  std::mt19937 random(7);  // NOLINT(cert-msc51-cpp): the same cases in each run
  const auto pick = [&random](std::size_t count) { return random() % count; };
  for (int run = 0; run < 300; ++run) {
    const auto voters = 3 + pick(5);
    Work work(static_cast<int>(voters));
    std::vector<bool> is_up(voters + 1, true);
    for (int step = 0; step < 40; ++step) {
      const auto number = 1 + pick(voters);
      const auto& next = work.maintenance.next;
      if (!is_up[number]) {
        work.start(number, pick(2) * 5'000);
        is_up[number] = true;
      } else if (next.is_safe() && !next.member.empty()) {
        const auto chosen = static_cast<std::size_t>(std::stoi(next.member.substr(5)));
        work.stop(chosen);
        is_up[chosen] = false;
      } else {
        work.member(number).lag = 0;
      }
      work.after(1s);
      const auto down = static_cast<std::size_t>(std::ranges::count(is_up, false));
      ASSERT_LE(down, 1U) << "run " << run << ", step " << step;
      ASSERT_EQ(work.view.assessment.quorum.has_quorum, true);
    }
  }
}

}  // namespace
}  // namespace etcdmon::alert
