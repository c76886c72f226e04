// When alerts on rates of five minutes begin and end.
#include <functional>
#include <utility>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Metric;
using testing::ElementsAre;
using testing::ElementsAreArray;

using Minutes = std::vector<std::pair<double, double>>;

struct RateCase {
  std::string name;
  const char* rule;
  double rate;      ///< while the problem lasts
  Minutes problem;  ///< from and to
  std::vector<std::string> events;
};

// Its values at each page, every ten seconds.
class Rate {
 public:
  Rate(double rate, Minutes problem) : rate_(rate), problem_(std::move(problem)) {}

  double over(Duration window, Duration at) const {
    int failing = 0;
    int pages = 0;
    for (auto back = Duration(0); back < window; back += 10s) {
      ++pages;
      const double minute = std::chrono::duration<double>(at - back).count() / 60;
      failing += std::ranges::any_of(problem_, [minute](const auto& span) {
        return minute > span.first && minute <= span.second;
      });
    }
    return rate_ * failing / pages;
  }

 private:
  double rate_;
  Minutes problem_;
};

void set_rates(Scene& scene, std::string_view rule, double value, double recent) {
  if (rule == "etcdHighNumberOfFailedGRPCRequests") {
    scene.set(Metric::kErrorRatio, value).set(Metric::kRequestRate, 100);
    scene.members[0].recent.error_ratio = recent;
  } else if (rule == "HeartbeatFailures") {
    scene.set(Metric::kHeartbeatFailureRate, value);
    scene.members[0].recent.failed_heartbeats = recent;
  } else {
    scene.set(Metric::kProposalsFailedRate, value);
    scene.members[0].recent.failed_proposals = recent;
  }
}

class RecentRates : public testing::TestWithParam<RateCase> {};

TEST_P(RecentRates, EndTheAlertSoonAfterItsProblem) {
  const auto& tested = GetParam();
  const Rate rate(tested.rate, tested.problem);
  auto scene = Scene::of(1);
  const auto* const rule = find_rule(tested.rule);
  WordedEngine engine("prod", {{rule, rule->tuning}});
  std::vector<std::string> events;
  for (auto at = Duration(0); at < 60min; at += 10s) {
    set_rates(scene, tested.rule, rate.over(5min, at), rate.over(1min, at));
    for (const auto& event : engine.step(scene.now, scene.input())) {
      if (event.what == model::AlertEvent::What::kPending) continue;
      const auto minute = std::chrono::duration<double>(at).count() / 60;
      events.push_back(
          fmt::format("{:.1f} {} {}{}", minute, name_of(event.what), name_of(event.alert.severity),
                      event.what == model::AlertEvent::What::kResolved ? ": " + event.alert.summary
                                                                       : std::string()));
    }
    scene.advance(10s);
  }
  EXPECT_THAT(events, ElementsAreArray(tested.events));
}

const std::vector<RateCase> kRateCases = {
    {"RequestsThatFailForAMinute", "etcdHighNumberOfFailedGRPCRequests", 0.57, {{5, 6}}, {}},
    {"RequestsThatFailForLong",
     "etcdHighNumberOfFailedGRPCRequests",
     0.57,
     {{5, 15}},
     {"10.5 firing critical",
      "16.8 resolved critical: Requests to infra1 of prod are succeeding again. The error rate was "
      "high for 9 "
      "min 40 s."}},
    {"AProblemThatPausesIsOneAlert",
     "etcdHighNumberOfFailedGRPCRequests",
     0.57,
     {{5, 15}, {16.5, 20}},
     {"10.5 firing critical",
      "21.8 resolved critical: Requests to infra1 of prod are succeeding again. The error rate was "
      "high for 15 "
      "min."}},
    {"HeartbeatsThatWereLateForAMinute", "HeartbeatFailures", 2, {{5, 6}}, {}},
    {"HeartbeatsThatAreLateForLong",
     "HeartbeatFailures",
     2,
     {{5, 15}},
     {"7.3 firing warning",
      "16.8 resolved warning: infra1 of prod is no longer sending heartbeats late. They were late "
      "for 9 min 30 s."}},
    {"ProposalsThatFailForLong",
     "etcdHighNumberOfFailedProposals",
     50,
     {{5, 25}},
     {"20.7 firing warning",
      "26.8 resolved warning: Writes through infra1 of prod are succeeding again. The error rate "
      "was high for 19 "
      "min."}},
    {"ProposalsThatFailedForTenMinutes", "etcdHighNumberOfFailedProposals", 50, {{5, 15}}, {}},
};

TEST(RecentRatesOfAnAlertThatFires, DoNotMakeItCriticalAfterTheRepair) {
  auto scene = Scene::of(1);
  const auto* const rule = find_rule("etcdHighNumberOfFailedGRPCRequests");
  WordedEngine engine("prod", {{rule, rule->tuning}});
  const auto severity_after = [&](Duration time, double average, double newest) {
    set_rates(scene, rule->name, average, average);
    auto last = scene.members[0].values;
    last.set(Metric::kErrorRatio, newest);
    scene.members[0].short_values =
        std::make_shared<const model::ShortValues>(model::ShortValues{last, last});
    for (Duration passed{0}; passed < time; passed += 10s, scene.advance(10s))
      (void)engine.step(scene.now, scene.input());
    return engine.active()->at(0)->severity;
  };
  EXPECT_EQ(severity_after(11min, 0.02, 0.02), model::Severity::kWarning);
  EXPECT_EQ(severity_after(280s, 0.5, 0.5), model::Severity::kWarning);
  EXPECT_EQ(severity_after(40s, 0.3, 0), model::Severity::kWarning) << "the wait is over";
  EXPECT_EQ(severity_after(10s, 0.3, 0.5), model::Severity::kCritical);
}

TEST(EarlySignsOfAPartition, DoNotFireJustAfterAMemberHasRecovered) {
  auto scene = Scene::of(3);
  const auto* const rule = find_rule("PartitionSuspected");
  WordedEngine engine("prod", {{rule, rule->tuning}});
  scene.assessment.partition.suspected = true;
  scene.assessment.members[1].state.since = scene.now.steady;
  const auto state_after = [&](Duration time) {
    for (Duration passed{0}; passed < time; passed += 10s, scene.advance(10s))
      (void)engine.step(scene.now, scene.input());
    return engine.active()->at(0)->state;
  };
  EXPECT_EQ(state_after(110s), model::AlertState::kPending);
  EXPECT_EQ(state_after(20s), model::AlertState::kFiring);
}

INSTANTIATE_TEST_SUITE_P(Table, RecentRates, testing::ValuesIn(kRateCases),
                         [](const auto& tested) { return tested.param.name; });

}  // namespace
}  // namespace etcdmon::alert
