// For each row of waits.def: an operator is told in advance, or the wait ends by itself. And what
// does not keep a full database from being repaired does no harm.
#include "repair/wait.hpp"

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/engine/engine.hpp"
#include "alert/testing/concluded.hpp"
#include "base/etcd_error.hpp"
#include "model/testing/all_checks.hpp"
#include "model/testing/states.hpp"
#include "repair/facts.hpp"
#include "repair/testing/clusters.hpp"
#include "repair/testing/simulated_monitor.hpp"

namespace etcdmon::repair {
namespace {

using namespace std::chrono_literals;
using model::Check;
using model::ClusterView;
using test::kMiB;
using test::Moment;
using testing::IsEmpty;

// A healthy cluster that needs nothing yet, and its monitor in `mode: auto`.
struct Site {
  Site() { resize(3); }

  void resize(std::uint64_t members) {
    cluster.state() = test::fragmented(members);
    for (auto& each : cluster.state().members) each.db_size = each.db_size_in_use;
  }
  etcd::MemberState& member(std::size_t number) { return cluster.state().members.at(number - 1); }
  const Memory& memory() { return monitor.loop().memory(); }
  WallTime now() const { return cluster.clock().now().wall; }

  void configure(const std::function<void(RemediationSettings&)>& change,
                 bool reads_disks = false) {
    auto settings = monitor.loop().settings();
    change(settings);
    monitor.configure(std::move(settings), reads_disks);
  }
  void add_learner() {
    resize(4);
    member(4).learner = true;
  }
  void add_verdict(Check check, MemberId id = {}) {
    cluster.adjust_view = [check, id](ClusterView& view) {
      view.assessment.verdicts.push_back({.check = check, .member = id, .summary = "It is so."});
    };
  }
  /// Silences, mute times and maintenances cannot be created without an end.
  void mute(Wait reason, Duration length) {
    each_tick = [this, reason, until = now() + length] {
      monitor.obstacles.clear();
      if (now() < until) monitor.obstacles.push_back({reason, "it is muted"});
    };
  }
  void maintain(Duration length) {
    cluster.adjust_view = [until = now() + length](ClusterView& view) {
      if (view.assessment.at.wall < until)
        view.maintenance = std::make_shared<const model::Maintenance>();
    };
  }
  void need(Kind kind) {
    for (auto& each : cluster.state().members) {
      each.db_size = 1'000 * kMiB;
      if (kind == Kind::kRecoverSpace) each.db_size = each.db_size_in_use = 2'048 * kMiB;
    }
    if (kind == Kind::kRecoverSpace)
      cluster.state().alarms = {{MemberId{2}, model::AlarmType::kNospace}};
  }

  /// False: it did not happen within 20 minutes.
  bool run_until(const std::function<bool()>& happened) {
    for (const auto until = now() + 20min; now() < until; cluster.advance(5s)) {
      each_tick();
      monitor.evaluate();
      if (happened()) return true;
    }
    return false;
  }
  bool run_until_repaired() {
    return run_until([this] {
      return cluster.state().alarms.empty() && member(2).db_size == member(2).db_size_in_use &&
             !memory().current;
    });
  }
  bool is_proposed() {
    return memory().current && memory().current->state == Plan::State::kProposed;
  }
  bool waits_for(Wait reason) {
    return monitor.loop().waiting().reason == reason ||
           (is_proposed() && std::ranges::count(memory().current->risks, reason) > 0);
  }
  void approve() { ASSERT_TRUE(monitor.loop().handle({.id = memory().current->id, .by = "ann"})); }

  test::SimulatedCluster cluster{Kind::kDefragment};
  test::SimulatedMonitor monitor{"a", cluster, test::settings(Mode::kAuto)};
  std::function<void()> each_tick = [] {};
};

struct WaitCase {
  Wait reason;
  std::function<void(Site&)> cause;
  Kind kind = Kind::kRecoverSpace;  ///< the repair that waits
  /// Notice::kOwnAlert. Empty: the alert does not follow from the view of the cluster, so
  /// tests/e2e/repairs_test.py shows it.
  std::string_view alert{};
};

void fail_a_defragmentation(Site& s) {
  s.need(Kind::kDefragment);
  s.monitor.at_moment = [](Moment moment) { return moment != Moment::kBeforeStep; };
  s.run_until([&s] { return !s.memory().ended.empty(); });
  s.monitor.at_moment = [](Moment) { return true; };
}

void watch_under_two_names(Site& s) {
  s.monitor.same_as = "first";
  s.each_tick = [first = std::make_shared<test::SimulatedMonitor>(
                     "b", s.cluster, test::settings(Mode::kAuto))] { first->evaluate(); };
}

void fill_a_disk(Site& s) {
  s.configure([](RemediationSettings&) {}, true);
  s.cluster.adjust_view = [](ClusterView& view) {
    for (auto& member : view.members) member.values.set(model::Metric::kDiskFree, 5e7);
  };
}

void fill_with_keys(Site& s) {
  s.need(Kind::kRecoverSpace);
  s.add_verdict(Check::kAlarmNospace, MemberId{2});
  s.monitor.live_keys = {.prefix = "/a/", .text = "/a/ has 2 GB.", .live_bytes = 2'000 * kMiB};
}

const WaitCase kWaitCases[] = {
    {Wait::kStopped, [](Site& s) { s.monitor.stopped = "ann has stopped all repairs"; }},
    {Wait::kNoLock, [](Site& s) { s.monitor.obstacles = {{Wait::kNoLock, "no PostgreSQL"}}; }},
    {Wait::kNoAccess,
     [](Site& s) {
       s.monitor.access = etcd_error(ErrorCode::kUnauthenticated, "authentication failed");
     }},
    {Wait::kNoAccess,
     [](Site& s) {
       s.monitor.access = etcd_error(ErrorCode::kPermissionDenied, "etcdserver: permission denied");
     }},
    {Wait::kOtherMonitor, &watch_under_two_names},
    {Wait::kNotSaved,
     [](Site& s) { s.monitor.at_moment = [](Moment at) { return at != Moment::kSave; }; }},
    {Wait::kFault, [](Site& s) { s.add_verdict(Check::kPartition); }, Kind::kRecoverSpace,
     "Partition"},
    {Wait::kMemberDown, [](Site& s) { s.member(3).up = false; }, Kind::kDefragment,
     "MemberUnreachable"},
    {Wait::kBusyLeader, [](Site& s) { s.add_verdict(Check::kBackendBusy, MemberId{1}); },
     Kind::kRecoverSpace, "BackendBusy"},
    {Wait::kNotReady, [](Site& s) { s.member(3).applied_index = 7; }},
    {Wait::kNotReady,
     [](Site& s) {
       s.cluster.adjust_view = [](ClusterView& view) {
         view.observation.members[0].status->errors.emplace_back("memberID:1 alarm:FUTURE ");
       };
     }},
    {Wait::kTooMuchData, &fill_with_keys, Kind::kRecoverSpace, "AlarmNospace"},
    {Wait::kSilenced, [](Site& s) { s.mute(Wait::kSilenced, 3min); }},
    {Wait::kMaintenance, [](Site& s) { s.maintain(3min); }, Kind::kDefragment},
    {Wait::kMuteTime, [](Site& s) { s.mute(Wait::kMuteTime, 3min); }, Kind::kDefragment},
    {Wait::kOtherWork, [](Site& s) { s.monitor.other = "a backup is being made"; }},
    {Wait::kPause,
     [](Site& s) {
       s.need(Kind::kRecoverSpace);
       s.run_until_repaired();
     }},
    {Wait::kNoRoom, &fill_a_disk},
    {Wait::kOutsideTimes,
     [](Site& s) { s.configure([](auto& each) { each.defragment.times = {"03:05-04:00"}; }); },
     Kind::kDefragment},
    {Wait::kSettling, [](Site&) {}},
    {Wait::kNoSpareVoter, [](Site& s) { s.member(3).up = false; }, Kind::kRecoverSpace,
     "MemberUnreachable"},
    {Wait::kTooFewVoters, [](Site& s) { s.resize(1); }},
    {Wait::kUnsafeRelease, [](Site& s) { s.member(3).version = "3.5.5"; }},
    {Wait::kDoubtfulRoom, &fail_a_defragmentation},
    {Wait::kUnknownQuota, [](Site& s) { s.member(3).db_size_quota = 0; }},
    {Wait::kLearner, [](Site& s) { s.add_learner(); }},
    {Wait::kMemberSilenced, [](Site& s) { s.mute(Wait::kMemberSilenced, 3min); }},
    {Wait::kRestarts,
     [](Site& s) {
       s.cluster.adjust_view = [until = s.now() + 10min](ClusterView& view) {
         view.assessment.members[2].restarts_15m = view.assessment.at.wall < until ? 3 : 0;
       };
     }},
    {Wait::kMixedVersions, [](Site& s) { s.member(3).version = "3.6.0"; }, Kind::kDefragment},
    {Wait::kApproval, [](Site& s) { s.configure([](auto& each) { each.mode = Mode::kApprove; }); }},
};

bool is_sent(std::string_view name) {
  const auto* const rule = alert::find_rule(name);
  return rule != nullptr && rule->tuning.enabled;
}

// Whether the default rules raise this alert, as a warning at least, while nothing is repaired.
bool fires(Site& site, std::string_view rule) {
  alert::WordedEngine engine("prod");
  const alert::Thresholds thresholds;
  for (const auto until = site.now() + 20min; site.now() < until; site.cluster.advance(5s)) {
    const auto view = site.cluster.view();
    const alert::RuleInput input{.seen = view->observation,
                                 .assessment = view->assessment,
                                 .members = view->members,
                                 .thresholds = thresholds};
    for (const auto& event : engine.step(site.cluster.clock().now(), input))
      if (event.alert.rule == rule && event.alert.state == model::AlertState::kFiring &&
          event.alert.severity != model::Severity::kInfo)
        return true;
  }
  return false;
}

void expect_notice(const WaitDefinition& row, const WaitCase& c) {
  Site site;
  c.cause(site);
  // While the repair is not needed yet.
  site.run_until([&site, until = site.now() + 10s] { return site.now() >= until; });
  const auto warning = site.monitor.readiness.warning;
  EXPECT_EQ(warning ? std::optional(warning->obstacle.reason) : std::nullopt,
            row.notice == Notice::kWarning ? std::optional(row.reason) : std::nullopt);
  if (row.notice == Notice::kOwnAlert && row.reason != Wait::kNotSaved) {
    EXPECT_TRUE(fires(site, c.alert)) << c.alert;
  }
  site.need(c.kind);
  ASSERT_TRUE(site.run_until([&] { return site.waits_for(row.reason); }))
      << site.monitor.loop().waiting().why;
  if (c.kind == Kind::kRecoverSpace && row.reason != Wait::kSettling) {
    EXPECT_TRUE(site.monitor.readiness.recovery_waits_for) << "the alert has to name it";
  }
  switch (row.notice) {
    case Notice::kWarning:
      EXPECT_THAT(row.fix, testing::Not(IsEmpty()));
      EXPECT_TRUE(is_sent("RepairBlocked"));
      break;
    case Notice::kOwnAlert:
      break;
    case Notice::kProposal:
      EXPECT_TRUE(site.is_proposed() && is_sent("RepairProposed"));
      EXPECT_TRUE(row.full == Restriction::kNone ||
                  site.monitor.loop().settings().mode == Mode::kApprove)
          << "in `mode: auto`, a proposal for a full database comes too late";
      break;
    case Notice::kEnds:
      EXPECT_TRUE(site.run_until_repaired()) << site.monitor.loop().waiting().why;
  }
  EXPECT_THAT(site.cluster.harms(), IsEmpty());
}

TEST(RepairWait, IsAnnouncedOrEndsByItself) {
  for (const auto& row : all_waits()) {
    SCOPED_TRACE(row.name);
    EXPECT_GT(std::ranges::count(kWaitCases, row.reason, &WaitCase::reason), 0)
        << "add a case to kWaitCases";
    for (const auto& c : kWaitCases)
      if (c.reason == row.reason) expect_notice(row, c);
  }
}

TEST(RepairWait, EveryVerdictThatBlocksARepairFiresItsAlert) {
  std::size_t blocking = 0;
  for (const auto& each : model::check_definitions()) {
    Site site;
    site.add_verdict(each.check,
                     each.subject == model::CheckSubject::kMember ? MemberId{2} : MemberId{});
    if (find_obstacles(*site.cluster.view(), site.cluster.clock().now().steady).empty()) continue;
    ++blocking;
    EXPECT_TRUE(fires(site, each.name)) << each.name;
  }
  EXPECT_GT(blocking, 20U);
}

TEST(RepairWait, EndsWhenTheLoginWorksAgain) {
  Site site;
  site.monitor.evaluate();
  site.monitor.access = etcd_error(ErrorCode::kUnauthenticated, "authentication failed");
  EXPECT_TRUE(site.run_until([&site] { return site.monitor.readiness.warning.has_value(); }));
  site.monitor.access = Error{ErrorCode::kUnavailable, "refused", Cause::kRefused};
  site.need(Kind::kRecoverSpace);
  site.cluster.advance(1min);
  site.monitor.evaluate();
  EXPECT_TRUE(site.waits_for(Wait::kNoAccess)) << "no answer proves nothing";
  site.monitor.access = {};
  EXPECT_TRUE(site.run_until_repaired());
  EXPECT_FALSE(site.monitor.readiness.warning);
}

void keep_a_replaced_address(Site& s) {
  s.cluster.adjust_view = [](ClusterView& view) {
    view.observation.members.emplace_back();
    view.assessment.members.push_back({.reach = model::Reach::kUnreachable,
                                       .state = model::usual_state(model::Reach::kUnreachable)});
    view.members.emplace_back();
  };
}

// Returns the number of moments at which the monitor could be killed.
std::size_t expect_recovery(const std::function<void(Site&)>& cause,
                            std::optional<std::size_t> killed_at) {
  Site site;
  cause(site);
  site.need(Kind::kRecoverSpace);
  std::size_t moments = 0;
  site.monitor.at_moment = [&moments, killed_at](Moment) {
    if (moments++ == killed_at) throw test::Killed();
    return true;
  };
  EXPECT_TRUE(site.run_until_repaired()) << site.monitor.loop().waiting().why;
  EXPECT_THAT(site.cluster.harms(), IsEmpty());
  return moments;
}

TEST(FullDatabase, IsRepairedWithoutHarmInSpiteOf) {
  const std::pair<const char*, std::function<void(Site&)>> table[] = {
      {"TheAddressOfAReplacedMember", &keep_a_replaced_address},
      {"AMuteTime", [](Site& s) { s.mute(Wait::kMuteTime, 24h); }},
      {"AMaintenance", [](Site& s) { s.maintain(24h); }},
      {"AHalfFinishedUpgrade", [](Site& s) { s.member(3).version = "3.6.0"; }},
      {"OneDeadMemberOfFive",
       [](Site& s) {
         s.resize(5);
         s.member(5).up = false;
       }},
      {"ADeadLearner",
       [](Site& s) {
         s.add_learner();
         s.member(4).up = false;
       }},
      {"ALearnerThatMayBePromoted",
       [](Site& s) {
         s.add_learner();
         s.configure([](auto& each) { each.repairs.push_back(Kind::kPromote); });
       }},
  };
  for (const auto& [name, cause] : table) {
    SCOPED_TRACE(name);
    const auto moments = expect_recovery(cause, std::nullopt);
    for (std::size_t moment = 0; moment < moments && !HasFailure(); ++moment) {
      SCOPED_TRACE(moment);
      expect_recovery(cause, moment);
    }
  }
}

TEST(FullDatabase, IsRepairedWithALearnerAfterAnApproval) {
  Site site;
  site.add_learner();
  site.need(Kind::kRecoverSpace);
  ASSERT_TRUE(site.run_until([&site] { return site.waits_for(Wait::kApproval); }));
  EXPECT_THAT(site.monitor.loop().next_steps(), testing::Contains("promote m4 to a voter"));
  EXPECT_THAT(site.cluster.steps(), IsEmpty());
  site.approve();
  site.monitor.restart();
  EXPECT_TRUE(site.run_until_repaired());
  EXPECT_THAT(site.cluster.harms(), IsEmpty());
}

TEST(FullDatabase, KeepsItsProposalWhileTheRiskComesAndGoes) {
  Site site;
  site.member(3).up = false;
  site.need(Kind::kRecoverSpace);
  ASSERT_TRUE(site.run_until([&site] { return site.is_proposed(); }));
  const auto id = site.memory().current->id;
  int ticks = 0;
  site.each_tick = [&] { site.member(3).up = ++ticks % 6 < 4; };
  site.run_until([&] { return !site.is_proposed() || ticks == 60; });
  ASSERT_TRUE(site.is_proposed());
  EXPECT_EQ(site.memory().current->id, id);
  site.each_tick = [&site] { site.member(3).up = true; };
  EXPECT_TRUE(site.run_until_repaired());
}

TEST(FullDatabase, AsksIfASecondMemberOfFiveDies) {
  for (const bool comes_back : {false, true}) {
    Site site;
    site.resize(5);
    site.member(5).up = false;
    site.need(Kind::kRecoverSpace);
    ASSERT_TRUE(site.run_until([&site] { return site.cluster.steps().size() == 2; }));
    site.member(4).up = false;
    ASSERT_TRUE(site.run_until([&site] { return site.is_proposed(); }));
    EXPECT_EQ(site.cluster.steps().size(), 2U);
    if (comes_back)
      site.member(4).up = true;
    else
      site.approve();
    EXPECT_TRUE(site.run_until_repaired());
    EXPECT_EQ(site.memory().ended.size(), 1U) << "it is the same repair";
    EXPECT_EQ(site.cluster.harms().empty(), comes_back) << "the operator accepted the lost quorum";
  }
}

}  // namespace
}  // namespace etcdmon::repair
