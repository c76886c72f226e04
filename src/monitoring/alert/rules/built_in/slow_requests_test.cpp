// When alerts about slow requests and round trips begin and end, and how severe they are.
#include <gtest/gtest.h>

#include "alert/rules/rule_settings.hpp"
#include "alert/testing/scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Metric;
using model::Severity;

// The monitor's own requests are measured over ten minutes.
TEST(SlowRequests, EndsSoonAfterTheMemberIsFastAgain) {
  const auto measured = [](float up_to) {
    return std::make_shared<const model::Durations>(model::Durations{
        {model::Timed::kProbeRead, up_to / 2, 0}, {model::Timed::kProbeRead, up_to, 100}});
  };
  auto scene = Scene::of(1);
  const auto* const rule = find_rule("etcdGRPCRequestsSlow");
  WordedEngine engine("prod", {{rule, rule->tuning}});
  const auto run = [&](std::chrono::minutes time) {
    std::string ended;
    for (auto left = time; left > 0min; left -= 1min) {
      scene.advance(1min);
      for (const auto& event : engine.step(scene.now, scene.input())) {
        if (event.what == model::AlertEvent::What::kResolved) ended = event.alert.summary;
      }
    }
    return ended;
  };
  scene.set(Metric::kProbeReadP99, 1);
  scene.members[0].durations = measured(2);
  EXPECT_EQ(run(20min), "");
  ASSERT_EQ(engine.active()->size(), 1U);
  scene.members[0].durations = measured(0.002F);
  EXPECT_EQ(run(3min), "") << "a disk may stall every few minutes";
  EXPECT_EQ(run(3min), "infra1 of prod is fast again. It was slow for 18 min.");
}

// The alerts of the other members are no news once a channel knows of slow reads.
TEST(SlowReads, NameEveryMemberThatIsSlow) {
  auto scene = Scene::of(4);
  scene.members[0].read_probe_median_1m_ms = 150;
  scene.members[1].read_probe_median_1m_ms = 2;
  scene.members[2].read_probe_median_1m_ms = 900;
  scene.stop(2);
  EXPECT_EQ(scene.fires("HighLatency", 2min).value().detail,
            "Measured by this monitor's own linearizable reads, over one minute.");
  scene.members[3].read_probe_median_1m_ms = 2'800;
  EXPECT_EQ(scene.fires("HighLatency", 2min).value().detail,
            "Measured by this monitor's own linearizable reads, over one minute. Also slow: "
            "infra4 (2.8 s).");
}

TEST(SlowRoundTrips, AreNotReportedForWhatAnOutageLeavesBehind) {
  const auto* const rule = find_rule("etcdMemberCommunicationSlow");
  auto scene = Scene::of(3);
  WordedEngine engine("prod", {{rule, rule->tuning}});
  const auto fires_within = [&](std::chrono::minutes time) {
    for (auto left = time; left > 0min; left -= 1min) {
      scene.advance(1min);
      (void)engine.step(scene.now, scene.input());
    }
    return !engine.active()->empty() && engine.active()->at(0)->state == model::AlertState::kFiring;
  };
  scene.set(Metric::kPeerRttP99, 3);
  scene.assessment.partition.kind = model::PartitionKind::kIsolatedMember;
  scene.assessment.partition.cut_links = {{MemberId{1}, MemberId{3}}};
  EXPECT_FALSE(fires_within(5min));
  scene.assessment.partition = {};
  EXPECT_FALSE(fires_within(7min));
  EXPECT_TRUE(fires_within(4min)) << "the network is slow";
}

// The monitor's own requests may be slow because the monitor is.
TEST(SlowRequests, AreCriticalIfEtcdMeasuredThemOrTheUserSaysSo) {
  const auto* const rule = find_rule("etcdGRPCRequestsSlow");
  auto scene = Scene::of(1);
  const auto severity_after = [&scene](WordedEngine& engine, std::chrono::minutes time) {
    for (auto left = time; left > 0min; left -= 1min) {
      scene.advance(1min);
      (void)engine.step(scene.now, scene.input());
    }
    return engine.active()->at(0)->severity;
  };
  scene.set(Metric::kProbeReadP99, 0.2);
  WordedEngine by_default("prod", {{rule, rule->tuning}});
  EXPECT_EQ(severity_after(by_default, 1min), Severity::kWarning) << "pending";
  EXPECT_EQ(severity_after(by_default, 20min), Severity::kWarning);
  scene.set(Metric::kServerReadP99, 0.3);
  EXPECT_EQ(severity_after(by_default, 1min), Severity::kCritical);
  scene.members[0].values = {};
  scene.set(Metric::kProbeReadP99, 0.2);
  EXPECT_EQ(severity_after(by_default, 1min), Severity::kCritical)
      << "a slow member's metrics page may time out";

  const std::vector<RuleSettings> fixed{
      {.name = std::string(rule->name), .severity = Severity::kCritical}};
  auto rules = tuned_rules({}, fixed, {});
  std::erase_if(rules, [rule](const ActiveRule& active) { return active.rule != rule; });
  WordedEngine as_set("prod", rules);
  EXPECT_EQ(severity_after(as_set, 20min), Severity::kCritical);
}

TEST(SlowReads, NeverSeemToBeAtTheirLimit) {
  for (const auto& [ms, text] :
       {std::pair{100.2, "0.101 s"}, {103.5, "0.104 s"}, {243.0, "0.24 s"}}) {
    auto scene = Scene::of(1);
    scene.members[0].read_probe_median_1m_ms = ms;
    EXPECT_THAT(scene.fires("HighLatency", 1min).value().summary,
                testing::EndsWith(std::string(text) + " (limit 0.1 s)."));
  }
}

TEST(SlowReads, AreNotReportedAfterTheyHaveEnded) {
  const auto* const rule = find_rule("HighLatency");
  auto scene = Scene::of(3);
  scene.members[0].read_probe_median_1m_ms = 900;
  WordedEngine engine("prod", {{rule, rule->tuning}});
  const struct {
    Duration last_read;
    bool fires;
  } steps[] = {{900ms, false}, {900ms, false}, {3ms, false},
               {3ms, false},   {900ms, true},  {3ms, true}};
  for (const auto& step : steps) {
    scene.advance(30s);
    const auto now = scene.now.steady;
    scene.seen.members[0].linearizable_read = model::ProbeOutcome{now - step.last_read, now, {}};
    (void)engine.step(scene.now, scene.input());
    EXPECT_EQ(engine.active()->at(0)->state == model::AlertState::kFiring, step.fires);
  }
  EXPECT_EQ(engine.active()->at(0)->evidence, model::Evidence::kFound) << "one read is no recovery";
}

// The value covers ten minutes, so two short incidents keep it above the limit for the whole wait.
TEST(SlowRequests, AreNotReportedForTwoShortIncidentsOrAfterARecovery) {
  const struct {
    const char* name;
    std::vector<std::pair<Duration, Duration>> slow;
    bool fires;
  } table[] = {
      {"all the time", {{0s, 11min}}, true},
      {"every three minutes", {{0s, 1min}, {3min, 4min}, {6min, 7min}, {9min, 11min}}, true},
      {"twice", {{0s, 1min}, {9min, 11min}}, false},
      {"until just before the end of the wait", {{0s, 592s}}, false}};
  const auto* const rule = find_rule("etcdGRPCRequestsSlow");
  for (const auto& row : table) {
    auto scene = Scene::of(1);
    scene.set(Metric::kProbeReadP99, 1);
    WordedEngine engine("prod", {{rule, rule->tuning}});
    bool has_fired = false;
    for (Duration time = 0s; time < 15min; time += 4s) {
      const auto was_slow_within = [&](Duration window) {
        return std::ranges::any_of(row.slow, [&](const auto& period) {
          return time >= period.first && time < period.second + window;
        });
      };
      scene.advance(4s);
      const float p99 = was_slow_within(1min) ? 2 : 0.002F;
      scene.members[0].durations = std::make_shared<const model::Durations>(model::Durations{
          {model::Timed::kProbeRead, p99 / 2, 0}, {model::Timed::kProbeRead, p99, 100}});
      const auto now = scene.now.steady;
      scene.seen.members[0].linearizable_read =
          model::ProbeOutcome{now - (was_slow_within(0s) ? 1000ms : 2ms), now, {}};
      for (const auto& event : engine.step(scene.now, scene.input()))
        has_fired = has_fired || event.what == model::AlertEvent::What::kFiring;
    }
    EXPECT_EQ(has_fired, row.fires) << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::alert
