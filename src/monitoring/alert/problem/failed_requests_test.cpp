#include "alert/problem/failed_requests.hpp"

#include <gtest/gtest.h>

#include "alert/rules/reported.hpp"
#include "alert/testing/concluded.hpp"
#include "alert/testing/scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Metric;

class FailedRequests : public testing::Test {
 protected:
  FailedRequests() { scene_.assessment.healthy = true; }

  // The shares of the last five minutes and of the present.
  model::Headline after(Duration time, double five_minutes, double now) {
    scene_.set(Metric::kRequestRate, 50).set(Metric::kErrorRatio, five_minutes);
    auto& member = scene_.members[0];
    auto present = member.values;
    present.set(Metric::kErrorRatio, now);
    member.short_values =
        std::make_shared<const model::ShortValues>(model::ShortValues{present, present});
    member.recent.error_ratio = now;
    for (Duration passed{0}; passed < time; passed += 10s) {
      scene_.advance(10s);
      (void)engine_.step(scene_.now, scene_.input());
    }
    view_.observation = scene_.seen;
    view_.assessment = scene_.assessment;
    view_.members = scene_.members;
    view_.alerts = engine_.active();
    return headline_of(view_);
  }

  Scene scene_ = Scene::of(3);
  WordedEngine engine_{"prod", [] {
                         auto rules = default_rules();
                         std::erase_if(rules, [](const ActiveRule& each) {
                           return each.rule->name != error_ratio_rule() &&
                                  each.rule->name != kLeasesExpired;
                         });
                         return rules;
                       }()};
  model::ClusterView view_;
};

TEST_F(FailedRequests, AreInTheHeadlineBeforeTheirAlertFires) {
  EXPECT_EQ(after(10s, 0.005, 0.005).text, "Healthy.");
  EXPECT_EQ(after(10s, 0.02, 0.22).text, "Healthy.") << "a burst";
  EXPECT_EQ(after(20s, 0.02, 0.22).text, "Requests are failing.");
  view_.metrics.failing_method = "Lock";
  const auto headline = after(1min, 0.06, 0.22);
  EXPECT_EQ(headline.text, "Lock requests are failing.");
  EXPECT_EQ(headline.tone, model::Tone::kCritical);
  EXPECT_EQ(headline.level, model::Impact::kSomeFail);
  EXPECT_EQ(view_.alerts->at(0)->state, model::AlertState::kPending);
  EXPECT_EQ(concluded(view_, engine_, scene_.input()).conclusion.lead.value().rule,
            error_ratio_rule());
  EXPECT_EQ(after(10s, 0.06, 0).text, "Healthy.");
  EXPECT_FALSE(concluded(view_, engine_, scene_.input()).conclusion.lead);
}

TEST_F(FailedRequests, ComeBeforeAnEarlierExpiryOfLeases) {
  scene_.reported[std::string(kLeasesExpired)] = {{.summary = "30 leases expired.", .value = 75}};
  EXPECT_EQ(after(10s, 0, 0).text, "Many leases have expired.");
  EXPECT_EQ(after(30s, 0.02, 0.22).text, "Requests are failing.");
  EXPECT_EQ(concluded(view_, engine_, scene_.input()).conclusion.lead.value().rule,
            error_ratio_rule());
  EXPECT_EQ(headline_of(*view_.alerts->at(0), &view_).impact,
            "Their clients have lost their locks and registrations.");
}

TEST_F(FailedRequests, AreNotDeniedByTheHeadlineOfAnotherProblem) {
  (void)after(30s, 0.02, 0.22);
  model::Alert other;
  other.rule = "BackupAge";
  EXPECT_EQ(headline_of(other, &view_).impact, "Some requests are failing.");
}

TEST_F(FailedRequests, AreANewProblemAfterAMinuteWithoutAny) {
  const auto first = after(1min, 0.22, 0.22).since;
  (void)after(30s, 0.15, 0);
  EXPECT_EQ(after(30s, 0.15, 0.22).since, first);
  (void)after(2min, 0.1, 0);
  EXPECT_GT(after(30s, 0.1, 0.22).since, first.value() + 3min);
  (void)after(1min, 0.1, 0.22);
  EXPECT_EQ(view_.alerts->at(0)->state, model::AlertState::kFiring) << "the wait has continued";
}

TEST_F(FailedRequests, AreInThePastOnceTheyHaveEnded) {
  EXPECT_EQ(after(6min, 0.22, 0.22).text, "Requests are failing.");
  EXPECT_EQ(view_.alerts->at(0)->state, model::AlertState::kFiring);
  EXPECT_EQ(after(20s, 0.15, 0).text, "Healthy.");
  EXPECT_EQ(headline_of(*view_.alerts->at(0), &view_).text, "Requests failed.");
}

}  // namespace
}  // namespace etcdmon::alert
