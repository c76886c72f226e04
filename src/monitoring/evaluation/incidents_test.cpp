// One evaluation decides the incident of an alert, with its headline and its cause.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"
#include "evaluation/evaluate.hpp"

namespace etcdmon::evaluation {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

class EvaluatedIncidents : public testing::Test {
 protected:
  EvaluatedIncidents() {
    for (int second = 0; second < 12; ++second) step();
  }

  void step(std::vector<ExpiredLeases> expired_leases = {}) {
    cluster_.run(1);
    auto [state, output] = evaluate(std::move(state_),
                                    {.monitoring = cluster_.options,
                                     .seen = cluster_.observation,
                                     .views = cluster_.member_views(),
                                     .expired_leases = std::move(expired_leases)},
                                    {});
    state_ = std::move(state);
    output_ = std::move(output);
  }
  /// Steps until the alert of this rule has such an event, and returns it.
  model::Alert await(model::AlertEvent::What what, std::string_view rule) {
    for (int second = 0; second < 600; ++second) {
      step();
      for (const auto& event : output_.events.alerts) {
        if (event.what == what && event.alert.rule == rule) return event.alert;
      }
    }
    ADD_FAILURE() << rule << " is not " << name_of(what);
    return {};
  }
  model::Alert lose_quorum() {
    for (const auto* const member : {"s2", "s3"})
      cluster_[member].mode = collect::test::Mode::kDead;
    cluster_.follow({"s1"}, {}, cluster_["s1"].term);
    return await(model::AlertEvent::What::kFiring, "QuorumLost");
  }
  static model::Incident changed(const Events& events, const std::string& id) {
    for (const auto& record : events.incidents) {
      if (record.incident.id == id) return record.incident;
    }
    ADD_FAILURE() << "the incident " << id << " has not changed";
    return {};
  }

  collect::test::TestCluster cluster_{"shop", {"s1", "s2", "s3"}};
  State state_{"shop"};
  Output output_;
};

TEST_F(EvaluatedIncidents, AreCompleteInTheStepInWhichAnAlertFires) {
  const auto alert = lose_quorum();
  const auto& view = *output_.view;
  EXPECT_THAT(*view.alerts, testing::Contains(testing::Pointee(testing::AllOf(
                                testing::Field(&model::Alert::id, alert.id),
                                testing::Field(&model::Alert::incident, alert.incident)))));
  EXPECT_EQ(view.conclusion.first_incident, alert.incident);
  EXPECT_EQ(view.conclusion.incidents.at(alert.incident).headline, view.conclusion.headline);
  EXPECT_EQ(view.conclusion.incident_leads.at(alert.incident), view.conclusion.lead);
  const auto analysis = changed(output_.events, alert.incident).analysis;
  EXPECT_THAT(analysis.value_or(model::IncidentAnalysis{}).cause.members,
              testing::ElementsAre("s2", "s3"));
}

TEST_F(EvaluatedIncidents, AreHandedOnOnlyWhenTheyChange) {
  const auto alert = lose_quorum();
  for (int second = 0; second < 180; ++second) step();
  EXPECT_THAT(output_.events.incidents, testing::IsEmpty());
  step({{.count = 30, .since = cluster_.observation.at.wall}});
  EXPECT_EQ(changed(output_.events, alert.incident).expired_leases, 30);
  EXPECT_THAT(output_.view->conclusion.incidents.at(alert.incident).headline.impact,
              HasSubstr("30 leases expired."));
}

TEST_F(EvaluatedIncidents, ContinueAfterAReloadAndEndWithTheMonitoring) {
  const auto alert = lose_quorum();
  const auto now = cluster_.observation.at;
  State successor("shop");
  successor.continue_from(std::move(state_), true, now);
  state_ = std::move(successor);
  step();
  EXPECT_EQ(output_.view->conclusion.first_incident, alert.incident);
  const auto ended = changed(end_all(state_, now), alert.incident);
  EXPECT_EQ(ended.ended_at, now.wall);
  EXPECT_TRUE(ended.analysis.value_or(model::IncidentAnalysis{}).cause.is_known());
}

TEST_F(EvaluatedIncidents, AreNotNamedByASingleCheck) {
  state_.incidents.reset();
  EXPECT_EQ(lose_quorum().incident, "");
  EXPECT_EQ(output_.view->conclusion.first_incident, "");
}

}  // namespace
}  // namespace etcdmon::evaluation
