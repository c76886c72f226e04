#include "repair/repair_loop.hpp"

#include <cstdint>
#include <functional>
#include <iterator>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "repair/testing/simulated_monitor.hpp"

namespace etcdmon::repair {
namespace {

using test::Killed;
using test::Moment;
using test::SimulatedCluster;
using test::SimulatedMonitor;
using testing::HasSubstr;
using testing::IsEmpty;
using namespace std::chrono_literals;
using enum Plan::State;

constexpr Kind kKinds[] = {Kind::kDefragment, Kind::kRecoverSpace, Kind::kCompact,
                           Kind::kPromote,    Kind::kDisarm,       Kind::kMoveLeader};

TEST(SimulatedCluster, NoticesHarmfulSteps) {
  SimulatedCluster cluster(Kind::kRecoverSpace);
  cluster.begin({.kind = Step::Kind::kDisarm});
  for (const std::uint64_t id : {1U, 2U})
    cluster.begin({.kind = Step::Kind::kDefragment, .member = MemberId{id}});
  EXPECT_THAT(cluster.harms(),
              testing::ElementsAre(HasSubstr("no space yet"), HasSubstr("no space yet"),
                                   HasSubstr("no space yet"), "defragment m1: it leads the cluster",
                                   "defragment m1: it has no free space",
                                   "defragment m2: m1 does not respond either",
                                   "defragment m2: the others have no quorum",
                                   "defragment m2: it has no free space"));
}

// A cluster that needs one repair, and a monitor that is interrupted at one of its moments.
class InterruptedRepair {
 public:
  using Interrupt = std::function<bool(InterruptedRepair&, Moment)>;

  explicit InterruptedRepair(Kind need, std::size_t moment = 0, Interrupt interrupt = {})
      : cluster_(need), monitor_("a", cluster_, SimulatedCluster::settings_for(need)) {
    monitor_.at_moment = [this, moment, interrupt = std::move(interrupt)](Moment kind) {
      return moments_++ != moment || !interrupt || interrupt(*this, kind);
    };
  }

  /// Returns the repair; it is only proposed if none has ended.
  Plan run() {
    const auto ended = [this]() -> const std::vector<Plan>& {
      return monitor_.loop().memory().ended;
    };
    for (int tick = 0; tick < 200 && ended().empty(); ++tick) evaluate();
    // Nothing may follow.
    for (int tick = 0; tick < 10; ++tick) evaluate();
    return ended().empty() ? Plan() : ended().front();
  }

  SimulatedCluster& cluster() { return cluster_; }
  SimulatedMonitor& monitor() { return monitor_; }
  std::size_t moments() const { return moments_; }

  /// No step may begin from now on, except the one that the monitor is about to send.
  void forbid_steps(Moment now) {
    allowed_steps_ = cluster_.steps().size() + (now == Moment::kBeforeStep ? 1 : 0);
  }
  void allow_steps() { allowed_steps_ = 100; }
  void run_until_idle() {
    for (int tick = 0; tick < 200; ++tick) evaluate();
  }
  void expect_no_harm() const {
    EXPECT_THAT(cluster_.harms(), IsEmpty());
    EXPECT_LE(cluster_.steps().size(), allowed_steps_) << "a step began too late";
  }

 private:
  void evaluate() {
    monitor_.evaluate();
    cluster_.advance(5s);
  }

  SimulatedCluster cluster_;
  SimulatedMonitor monitor_;
  std::size_t moments_ = 0;
  std::size_t allowed_steps_ = 100;
};

// Runs every kind of repair as often as it has moments, and interrupts each of them once.
void interrupt_everywhere(
    const InterruptedRepair::Interrupt& interrupt,
    const std::function<void(InterruptedRepair&, InterruptedRepair& undisturbed)>& check) {
  for (const auto kind : kKinds) {
    InterruptedRepair undisturbed(kind);
    const auto expected = undisturbed.run();
    ASSERT_EQ(expected.state, kDone) << name_of(kind) << ": " << expected.result;
    undisturbed.expect_no_harm();
    for (std::size_t moment = 0; moment < undisturbed.moments(); ++moment) {
      Moment interrupted{};
      InterruptedRepair repair(kind, moment, [&](InterruptedRepair& self, Moment now) {
        interrupted = now;
        return interrupt(self, now);
      });
      SCOPED_TRACE(testing::Message() << name_of(kind) << ", moment " << moment);
      check(repair, undisturbed);
      repair.expect_no_harm();
      if (testing::Test::HasFailure()) FAIL() << "interrupted at " << name_of(interrupted);
    }
  }
}

TEST(RepairLoop, EndsTheSameIfTheMonitorIsKilled) {
  for (const bool saves_late : {false, true}) {
    interrupt_everywhere([](InterruptedRepair&, Moment) -> bool { throw Killed(); },
                         [saves_late](InterruptedRepair& repair, InterruptedRepair& undisturbed) {
                           repair.monitor().saves_late = saves_late;
                           const auto ended = repair.run();
                           EXPECT_EQ(ended.state, kDone) << ended.result;
                           EXPECT_FALSE(ended.has_open_step());
                           EXPECT_EQ(repair.cluster().summary(), undisturbed.cluster().summary());
                         });
  }
}

TEST(RepairLoop, DoesNoHarmIfTheMonitorIsKilledAgainAndAgain) {
  for (unsigned seed = 0; seed < 60; ++seed) {
    const auto kind = kKinds[seed % std::size(kKinds)];
    SCOPED_TRACE(testing::Message() << name_of(kind) << ", seed " << seed);
    std::mt19937 random(seed);
    InterruptedRepair repair(kind);
    repair.monitor().saves_late = seed % 2 == 0;
    repair.monitor().at_moment = [&random](Moment) {
      if (random() % 8 == 0) throw Killed();
      return true;
    };
    const auto ended = repair.run();
    repair.expect_no_harm();
    if (ended.state != kDone) {
      EXPECT_THAT(ended.result, HasSubstr("stopped during 3 steps"));
    }
  }
}

TEST(RepairLoop, EndsARepairThatIsInterruptedAgainAndAgain) {
  for (const auto kind : kKinds) {
    InterruptedRepair repair(kind);
    repair.monitor().at_moment = [](Moment moment) {
      if (moment == Moment::kBeforeStep) throw Killed();
      return true;
    };
    const auto ended = repair.run();
    EXPECT_EQ(ended.state, kFailed) << name_of(kind);
    EXPECT_THAT(ended.result, HasSubstr("stopped during 3 steps"));
    EXPECT_EQ(ended.steps.size(), 3U);
  }
}

TEST(RepairLoop, EndsTheSameOrFailsIfAConnectionBreaks) {
  interrupt_everywhere([](InterruptedRepair&, Moment) { return false; },
                       [](InterruptedRepair& repair, InterruptedRepair& undisturbed) {
                         const auto ended = repair.run();
                         if (ended.state == kDone) {
                           EXPECT_EQ(repair.cluster().summary(), undisturbed.cluster().summary());
                         } else {
                           EXPECT_EQ(ended.state, kFailed);
                           EXPECT_THAT(ended.result, HasSubstr("the connection was reset"));
                         }
                       });
}

TEST(RepairLoop, BeginsNoStepAfterARejection) {
  interrupt_everywhere(
      [](InterruptedRepair& repair, Moment now) {
        auto& loop = repair.monitor().loop();
        if (!loop.memory().current) return true;
        repair.forbid_steps(now);
        const auto rejected = loop.handle({.kind = Request::Kind::kReject,
                                           .id = loop.memory().current->id,
                                           .by = "ann",
                                           .reason = "a backup runs"});
        EXPECT_TRUE(rejected);
        return true;
      },
      [](InterruptedRepair& repair, InterruptedRepair&) {
        const auto ended = repair.run();
        if (ended.state != kDone) {
          EXPECT_EQ(ended.state, kRejected);
          EXPECT_THAT(ended.result, HasSubstr("by ann: a backup runs"));
        }
      });
}

TEST(RepairLoop, NoLongerWaitsForAPauseThatWasEnded) {
  InterruptedRepair repair(Kind::kRecoverSpace);
  repair.monitor().at_moment = [&repair](Moment) {
    auto& loop = repair.monitor().loop();
    if (const auto& current = loop.memory().current)
      static_cast<void>(
          loop.handle({.kind = Request::Kind::kReject, .id = current->id, .by = "ann"}));
    return true;
  };
  ASSERT_EQ(repair.run().state, kRejected);
  repair.run_until_idle();
  auto& loop = repair.monitor().loop();
  ASSERT_THAT(loop.waiting().why, HasSubstr("rejected"));
  ASSERT_TRUE(loop.resume({.by = "ann"}));
  EXPECT_EQ(loop.waiting().why, "");
}

TEST(RepairLoop, MakesABackupBeforeItDeletesTheHistory) {
  for (const auto kind : {Kind::kRecoverSpace, Kind::kCompact}) {
    std::size_t steps_before = 1;
    InterruptedRepair repair(kind);
    repair.monitor().at_moment = [&](Moment moment) {
      if (moment == Moment::kBackUp) steps_before = repair.cluster().steps().size();
      return moment != Moment::kBackUp;
    };
    const auto ended = repair.run();
    EXPECT_EQ(ended.state, kDone) << "without a backup, the repair continues";
    EXPECT_EQ(ended.backup, "No backup was made.");
    EXPECT_EQ(steps_before, 0U);
  }
}

TEST(RepairLoop, EndsABackupThatKeepsADatabaseFull) {
  for (const auto kind : {Kind::kRecoverSpace, Kind::kDefragment}) {
    InterruptedRepair repair(kind);
    repair.monitor().other = "a backup is being made";
    const auto ended = repair.run();
    EXPECT_EQ(ended.state == kDone, kind == Kind::kRecoverSpace) << name_of(kind);
  }
}

TEST(RepairLoop, KeepsTheFirstRejectionDuringAStep) {
  InterruptedRepair repair(Kind::kDefragment);
  std::vector<bool> accepted;
  repair.monitor().at_moment = [&](Moment moment) {
    auto& loop = repair.monitor().loop();
    if (moment != Moment::kDuringStep) return true;
    for (const auto* const by : {"ann", "bob"})
      accepted.push_back(loop.handle({.kind = Request::Kind::kReject,
                                      .id = loop.memory().current->id,
                                      .by = by,
                                      .reason = std::string(by) + "'s backup"})
                             .has_value());
    return true;
  };
  const auto ended = repair.run();
  EXPECT_THAT(accepted, testing::ElementsAre(true, false));
  EXPECT_EQ(ended.state, kRejected);
  EXPECT_EQ(ended.result, "Stopped by ann: ann's backup");
}

TEST(RepairLoop, KeepsARejectionAfterARestart) {
  bool is_rejected = false;
  interrupt_everywhere(
      [&is_rejected](InterruptedRepair& repair, Moment) -> bool {
        auto& loop = repair.monitor().loop();
        is_rejected = loop.memory().current.has_value();
        if (!is_rejected) return true;
        repair.forbid_steps(Moment::kReadState);
        EXPECT_TRUE(loop.handle(
            {.kind = Request::Kind::kReject, .id = loop.memory().current->id, .by = "ann"}));
        EXPECT_THAT(loop.next_steps(), IsEmpty());
        throw Killed();
      },
      [&is_rejected](InterruptedRepair& repair, InterruptedRepair&) {
        const auto ended = repair.run();
        EXPECT_EQ(ended.state, is_rejected ? kRejected : kDone) << ended.result;
      });
}

TEST(RepairLoop, BeginsNoStepAfterItIsTurnedOff) {
  const std::function<void(RemediationSettings&)> changes[] = {
      [](RemediationSettings& settings) { settings.mode = Mode::kOff; },
      [](RemediationSettings& settings) { settings.mode = Mode::kObserve; },
      [](RemediationSettings& settings) { settings.repairs.clear(); }};
  for (const auto& change : changes) {
    interrupt_everywhere(
        [&change](InterruptedRepair& repair, Moment now) {
          auto settings = repair.monitor().loop().settings();
          change(settings);
          repair.monitor().loop().configure(std::move(settings), false);
          repair.forbid_steps(now);
          return true;
        },
        [](InterruptedRepair& repair, InterruptedRepair&) {
          const auto ended = repair.run();
          if (ended.ended) {
            EXPECT_EQ(ended.result, "Repairs were turned off.");
          }
        });
  }
}

TEST(RepairLoop, BeginsNoStepAfterAllRepairsWereStopped) {
  interrupt_everywhere(
      [](InterruptedRepair& repair, Moment now) {
        repair.monitor().stopped = "ann has stopped all repairs: maintenance";
        repair.forbid_steps(now);
        return true;
      },
      [](InterruptedRepair& repair, InterruptedRepair& undisturbed) {
        const auto ended = repair.run();
        if (ended.ended && ended.state != kDone) {
          EXPECT_EQ(ended.result, "ann has stopped all repairs: maintenance.");
        }
        EXPECT_THAT(repair.monitor().loop().waiting().why, HasSubstr("ann has stopped"));
        // What is left is found out again.
        repair.monitor().stopped.clear();
        repair.allow_steps();
        EXPECT_TRUE(repair.monitor().loop().resume({.by = "ann"}));
        repair.run_until_idle();
        EXPECT_EQ(repair.cluster().summary(), undisturbed.cluster().summary());
      });
}

TEST(RepairLoop, ListsTheNextStepsWithoutTheOneThatRuns) {
  for (const auto kind : kKinds) {
    SCOPED_TRACE(name_of(kind));
    std::vector<std::vector<std::string>> listed;
    InterruptedRepair repair(kind);
    repair.monitor().at_moment = [&](Moment moment) {
      const auto& loop = repair.monitor().loop();
      if (moment != Moment::kDuringStep) return true;
      auto& steps = listed.emplace_back();
      for (const auto& record : loop.memory().current->steps) steps.push_back(to_text(record.step));
      steps.insert(steps.end(), loop.next_steps().begin(), loop.next_steps().end());
      return true;
    };
    const auto ended = repair.run();
    std::vector<std::string> expected;
    for (const auto& record : ended.steps) expected.push_back(to_text(record.step));
    EXPECT_THAT(listed, testing::AllOf(testing::SizeIs(expected.size()), testing::Each(expected)));
  }
}

TEST(RepairLoop, DropsARequestAfterARestart) {
  SimulatedCluster cluster(Kind::kPromote);
  SimulatedMonitor monitor("a", cluster, SimulatedCluster::settings_for(Kind::kMoveLeader));
  ASSERT_TRUE(
      monitor.loop().handle({.kind = Request::Kind::kMoveLeader, .member = "m1", .by = "ann"}));
  monitor.restart();
  for (int tick = 0; tick < 5; ++tick, cluster.advance(5s)) monitor.evaluate();
  EXPECT_THAT(cluster.steps(), IsEmpty());
  EXPECT_EQ(monitor.loop().memory().ended.at(0).state, kCancelled);
}

TEST(RepairLoop, CarriesOutARequestOnlyWhileItsClientWaits) {
  struct Case {
    const char* name;
    bool needs_keep_alive;
    std::string_view kept_alive;
    Plan::State end;
  };
  for (const auto& c :
       {Case{"Waits", true, "5f", kDone}, Case{"Killed", true, "", kRejected},
        Case{"WaitsForAnother", true, "60", kRejected}, Case{"Dashboard", false, "", kDone}}) {
    for (const int blocked_ticks : {1, 10}) {
      SCOPED_TRACE(c.name);
      SimulatedCluster cluster(Kind::kPromote);
      SimulatedMonitor monitor("a", cluster, SimulatedCluster::settings_for(Kind::kMoveLeader));
      ASSERT_TRUE(monitor.loop().handle({.kind = Request::Kind::kMoveLeader,
                                         .id = "5f",
                                         .member = "m1",
                                         .by = "ann",
                                         .needs_keep_alive = c.needs_keep_alive}));
      for (int tick = 0; tick < 15; ++tick, cluster.advance(5s)) {
        monitor.other = tick < blocked_ticks ? "a backup is running" : "";
        monitor.loop().keep_alive(c.kept_alive);
        monitor.evaluate();
      }
      EXPECT_EQ(monitor.loop().memory().ended.at(0).state, c.end);
      EXPECT_EQ(cluster.steps().empty(), c.end == kRejected);
    }
  }
}

TEST(RepairLoop, KeepsAProposalAfterARestart) {
  for (const auto kind : kKinds) {
    SimulatedCluster cluster(kind);
    auto settings = SimulatedCluster::settings_for(kind);
    settings.mode = Mode::kApprove;
    SimulatedMonitor monitor("a", cluster, std::move(settings));
    const auto evaluate = [&](int times) {
      for (; times > 0; --times, cluster.advance(5s)) monitor.evaluate();
    };
    evaluate(30);
    ASSERT_TRUE(monitor.loop().memory().current) << name_of(kind);
    const auto id = monitor.loop().memory().current->id;
    monitor.restart();
    evaluate(30);
    ASSERT_TRUE(monitor.loop().memory().current) << name_of(kind);
    EXPECT_THAT(cluster.steps(), IsEmpty());
    EXPECT_TRUE(monitor.loop().handle({.id = id, .by = "ann", .reason = "a quiet hour"}));
    evaluate(60);
    ASSERT_EQ(monitor.loop().memory().ended.size(), 1U) << name_of(kind);
    EXPECT_EQ(monitor.loop().memory().ended.front().state, kDone);
    EXPECT_EQ(monitor.loop().memory().ended.front().approved_by, "ann");
    EXPECT_EQ(monitor.loop().memory().ended.front().approval_reason, "a quiet hour");
  }
}

// Two monitors that share a Redis. At one of its moments, the first one loses its connection to
// Redis for some minutes, or is killed and not restarted.
class TwoMonitors {
 public:
  enum class Fault : std::uint8_t { kNone, kNoRedis, kKilled };

  TwoMonitors(Kind need, Fault fault, std::size_t moment)
      : cluster_(need),
        first_("a", cluster_, SimulatedCluster::settings_for(need), &redis_),
        second_("b", cluster_, SimulatedCluster::settings_for(need), &redis_) {
    first_.meanwhile = [this] { evaluate(second_); };
    second_.meanwhile = [this] { evaluate(first_); };
    first_.at_moment = [this, fault, moment](Moment) {
      if (moments_++ != moment || fault == Fault::kNone) return true;
      if (fault == Fault::kNoRedis) {
        first_.has_redis = false;
        redis_returns_ = cluster_.clock().now().steady + 5min;
        return true;
      }
      is_killed_ = true;
      throw Killed();
    };
  }

  /// Returns the repair, as the second monitor shows it.
  Plan run() {
    for (int tick = 0; tick < 300 && !has_ended(); ++tick) evaluate_both();
    // Nothing may follow.
    for (int tick = 0; tick < 10; ++tick) evaluate_both();
    EXPECT_THAT(cluster_.harms(), IsEmpty());
    const auto& ended = second_.loop().memory().ended;
    EXPECT_LE(ended.size(), 1U);
    return ended.empty() ? Plan() : ended.front();
  }

  const SimulatedCluster& cluster() const { return cluster_; }
  std::size_t moments() const { return moments_; }

 private:
  void evaluate(SimulatedMonitor& monitor) {
    if (cluster_.clock().now().steady >= redis_returns_) first_.has_redis = true;
    const bool runs = &monitor == &second_ || !is_killed_;
    if (monitor.is_idle() && runs) monitor.evaluate();
  }

  void evaluate_both() {
    evaluate(first_);
    evaluate(second_);
    cluster_.advance(5s);
  }

  /// On all monitors that run.
  bool has_ended() {
    const auto& ended = second_.loop().memory().ended;
    return !ended.empty() && (is_killed_ || first_.loop().memory().ended == ended);
  }

  SimulatedCluster cluster_;
  test::SimulatedRedis redis_{};
  SimulatedMonitor first_;
  SimulatedMonitor second_;
  std::size_t moments_ = 0;
  SteadyTime redis_returns_{};
  bool is_killed_ = false;
};

TEST(RepairLoop, IsContinuedByAnotherMonitor) {
  // All moments would take many seconds.
  constexpr int kSamples = 8;
  std::mt19937 random(1);
  for (const auto kind : kKinds) {
    TwoMonitors undisturbed(kind, TwoMonitors::Fault::kNone, 0);
    const auto expected = undisturbed.run();
    ASSERT_EQ(expected.state, kDone) << name_of(kind) << ": " << expected.result;
    for (int sample = 0; sample < kSamples; ++sample) {
      const auto moment = random() % undisturbed.moments();
      const bool is_killed = sample % 2 == 0;
      SCOPED_TRACE(testing::Message() << name_of(kind) << ", moment " << moment
                                      << (is_killed ? ", killed" : ", without Redis"));
      TwoMonitors monitors(
          kind, is_killed ? TwoMonitors::Fault::kKilled : TwoMonitors::Fault::kNoRedis, moment);
      const auto ended = monitors.run();
      ASSERT_EQ(ended.state, kDone) << ended.result;
      ASSERT_EQ(monitors.cluster().summary(), undisturbed.cluster().summary());
    }
  }
}

TEST(RepairLoop, WaitsForTheStepOfAMonitorThatItReplaces) {
  SimulatedCluster cluster(Kind::kDefragment);
  auto settings = SimulatedCluster::settings_for(Kind::kDefragment);
  test::SimulatedRedis redis;
  SimulatedMonitor first("a", cluster, settings, &redis);
  SimulatedMonitor second("b", cluster, settings, &redis);
  first.at_moment = [](Moment moment) {
    if (moment == Moment::kDuringStep) throw Killed();
    return true;
  };
  for (int tick = 0; tick < 20 && cluster.steps().empty(); ++tick, cluster.advance(5s)) {
    first.evaluate();
    second.evaluate();
  }
  ASSERT_NE(cluster.blocked_member(), nullptr);
  // The operator does not wait until the lock has ended.
  settings.only_monitor = true;
  second.loop().configure(settings, false);
  second.has_redis = false;
  for (int tick = 0; tick < 60; ++tick, cluster.advance(5s)) second.evaluate();
  ASSERT_EQ(second.loop().memory().ended.size(), 1U);
  const auto& ended = second.loop().memory().ended.front();
  EXPECT_EQ(ended.state, kDone) << ended.result;
  EXPECT_THAT(cluster.harms(), IsEmpty());
}

TEST(RepairLoop, AwaitsDecisionsOfOtherMonitorsAfterAnOutageOfRedis) {
  SimulatedCluster cluster(Kind::kDefragment);
  test::SimulatedRedis redis;
  SimulatedMonitor monitor("a", cluster, SimulatedCluster::settings_for(Kind::kDefragment), &redis);
  monitor.stopped = "maintenance";
  const auto evaluate = [&] {
    cluster.advance(5s);
    monitor.evaluate();
    return monitor.loop().waiting().why;
  };
  for (int tick = 0; tick < 12; ++tick) EXPECT_EQ(evaluate(), "maintenance");
  monitor.stopped.clear();
  monitor.has_redis = false;
  EXPECT_THAT(evaluate(), testing::HasSubstr("Redis is unavailable"));
  monitor.has_redis = true;
  EXPECT_EQ(evaluate(), "Redis has just become available again");
  EXPECT_THAT(cluster.steps(), IsEmpty());
  for (int tick = 0; tick < 4; ++tick) evaluate();
  EXPECT_THAT(cluster.steps(), testing::Not(IsEmpty()));
}

}  // namespace
}  // namespace etcdmon::repair
