// What the evaluation remembers of problems: after their end, and across a restart of the monitor.
#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/rules/impact.hpp"
#include "alert/words/headline/incident_summary.hpp"
#include "collect/testing/test_cluster.hpp"
#include "evaluation/evaluate.hpp"

namespace etcdmon::evaluation {
namespace {

using namespace std::chrono_literals;
using collect::test::Mode;
using model::EventKind;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class RememberedProblems : public testing::Test {
 protected:
  RememberedProblems() { watch(12s); }

  void watch(std::chrono::seconds time) {
    for (; time > 0s; --time) {
      cluster_.run(1);
      auto [state, output] = evaluate(std::move(state_),
                                      {.monitoring = cluster_.options,
                                       .seen = cluster_.observation,
                                       .views = cluster_.member_views()},
                                      {});
      state_ = std::move(state);
      view_ = output.view;
      if (auto unsaved = state_.problems.take_unsaved(now())) {
        saved_ = *std::move(unsaved);
        saved_at_ = now().wall;
      }
      note(output.events);
    }
  }
  void note(const Events& events) {
    for (const auto& event : events.cluster) events_.push_back(event.kind);
    for (const auto& event : events.alerts) {
      if (event.alert.rule == "QuorumLost") last_of_outage_ = event.alert;
    }
    for (const auto& record : events.incidents) {
      if (record.incident.effect.rule == "QuorumLost") incident_ = record.incident;
    }
    if (events.blind_spot) blind_spots_.push_back(*events.blind_spot);
  }
  /// The monitor stops now. `meanwhile` happens at once, and the monitor starts `gap` later.
  void restart(std::chrono::seconds gap, const std::function<void()>& meanwhile = [] {}) {
    const auto stopped_at = now().wall;
    alert::RestoredAlerts restored{.alerts = state_.engine.state()};
    auto open = state_.incidents->open_incidents();
    meanwhile();
    cluster_.run(static_cast<int>(gap.count()));
    for (auto& [id, record] : restored.alerts) {
      record.alert.evidence = model::Evidence::kAssumed;
      if (gap >= 5s && record.alert.firing_since) record.unobserved_since = stopped_at;
    }
    restored.continue_incidents(std::move(open), now());
    state_ = State("shop");
    state_.started = now().steady;
    state_.restore_alerts(std::move(restored), now());
    state_.restore_problems(saved_, stopped_at, now());
    events_.clear();
  }
  void lose_quorum() {
    for (const auto* const member : {"s2", "s3"}) cluster_[member].mode = Mode::kDead;
    cluster_.follow({"s1"}, {}, cluster_["s1"].term);
  }
  void recover() {
    for (const auto* const member : {"s2", "s3"}) cluster_[member].mode = Mode::kUp;
    cluster_.follow({"s1", "s2", "s3"}, "s1", cluster_["s1"].term + 1);
  }
  void stop_member_for(std::chrono::seconds time) {
    cluster_["s3"].mode = Mode::kDead;
    watch(time);
    cluster_["s3"].mode = Mode::kUp;
    watch(3s);
  }

  Now now() const { return cluster_.observation.at; }
  const model::Conclusion& concluded() const { return view_->conclusion; }
  std::string ended() const { return concluded().ended ? concluded().ended->text : ""; }
  std::ptrdiff_t count(EventKind kind) const { return std::ranges::count(events_, kind); }

  collect::test::TestCluster cluster_{"shop", {"s1", "s2", "s3"}};
  State state_{"shop"};
  model::ClusterViewPtr view_;
  alert::SavedProblems saved_;
  WallTime saved_at_;
  std::vector<EventKind> events_;
  std::vector<alert::BlindSpot> blind_spots_;
  model::Alert last_of_outage_;
  model::Incident incident_;
};

TEST_F(RememberedProblems, AreShownForTenMinutesAlsoWithoutAnAlertAndAfterARestart) {
  stop_member_for(20s);
  EXPECT_EQ(ended(), "s3 was down for 20 s.");
  watch(4min);
  restart(10s);
  watch(5min);
  EXPECT_EQ(ended(), "s3 was down for 20 s.");
  watch(1min);
  EXPECT_EQ(ended(), "");
  EXPECT_TRUE(saved_.empty());
}

TEST_F(RememberedProblems, AreNotShownIfTheyTookOnlyAMoment) {
  stop_member_for(2s);
  EXPECT_EQ(ended(), "");
}

TEST_F(RememberedProblems, ShowTheLastOfTwoOutagesWithItsOwnLength) {
  for (const auto lasts : {50s, 20s}) {
    lose_quorum();
    watch(lasts);
    recover();
    const auto recovered_at = now().wall;
    watch(40s);
    const auto lasted = [](std::chrono::seconds time) {
      return HasSubstr("could not write for " + std::to_string(time.count()) + " s");
    };
    EXPECT_THAT(ended(), testing::AnyOf(lasted(lasts), lasted(lasts + 1s), lasted(lasts + 2s)));
    EXPECT_LE(std::chrono::abs(concluded().ended.value().at - recovered_at), 2s);
  }
}

TEST_F(RememberedProblems, ThatBeganUnobservedHaveAMinimumLength) {
  restart(30s, [this] { lose_quorum(); });
  watch(25s);
  EXPECT_EQ(concluded().headline.impact, "All writes have failed since {since} or earlier.");
  EXPECT_THAT(concluded().lead.value().cause.text, Not(HasSubstr("at the same time")));
  ASSERT_EQ(blind_spots_.size(), 1U);
  EXPECT_EQ(blind_spots_[0].until - blind_spots_[0].since, 30s);
  recover();
  watch(5min);
  EXPECT_THAT(ended(), HasSubstr("could not write for at least 2"));
  EXPECT_THAT(last_of_outage_.summary, HasSubstr("at least 2"));
  EXPECT_THAT(alert::summary_of(incident_).headline.impact, HasSubstr("for at least 2"));
}

TEST_F(RememberedProblems, ThatBeginAfterTheFirstLookHaveAnExactStart) {
  restart(30s);
  watch(4s);
  lose_quorum();
  watch(25s);
  EXPECT_EQ(concluded().headline.impact, "All writes have failed since {since}.");
}

TEST_F(RememberedProblems, ContinueAcrossARestart) {
  for (const auto gap : {1s, 20s}) {
    SCOPED_TRACE(gap.count());
    lose_quorum();
    watch(15s);
    const auto before = concluded();
    restart(gap);
    watch(15s);
    EXPECT_EQ(concluded().headline, before.headline);
    EXPECT_EQ(concluded().members.at(2).since, before.members.at(2).since);
    for (const auto kind :
         {EventKind::kMemberDown, EventKind::kLeaderLost, EventKind::kVerdictRaised})
      EXPECT_EQ(count(kind), 0) << name_of(kind);
    EXPECT_EQ(std::exchange(blind_spots_, {}).size(), 1U);
    recover();
    watch(15min);
  }
}

TEST_F(RememberedProblems, HaveANextStepBeforeTheyAreProvenAgain) {
  lose_quorum();
  watch(15s);
  restart(20s);
  for (int second = 0; second < 15; ++second) {
    watch(1s);
    EXPECT_THAT(concluded().lead.value_or(model::Lead{}).advice.text, HasSubstr("Start s2 and s3"))
        << second << " s: " << concluded().headline.text;
  }
}

TEST_F(RememberedProblems, EndWithOneLeaderChangeInEachOutput) {
  lose_quorum();
  watch(15s);
  restart(20s);
  watch(60s);
  recover();
  watch(15s);
  EXPECT_EQ(count(EventKind::kLeaderChanged), 1);
  EXPECT_EQ(view_->assessment.leader.changes, 1U);
}

TEST_F(RememberedProblems, KeepTheirStartWhileTheirAlertIsPending) {
  cluster_["s3"].mode = Mode::kDead;
  watch(10s);
  const auto before = concluded().headline;
  restart(20s);
  watch(10s);
  EXPECT_EQ(concluded().headline, before);
  watch(60s);
  EXPECT_EQ(concluded().headline, before) << "now its alert fires";
}

TEST_F(RememberedProblems, ThatWereOverAfterOneRestartDoNotContinueAfterTheNext) {
  lose_quorum();
  watch(21s);
  restart(14s, [this] { recover(); });
  watch(80s);
  const auto healthy_at = now().wall;
  restart(15s, [this] { lose_quorum(); });
  watch(12s);
  std::vector<WallTime> starts;
  for (const auto& alert : *view_->alerts) {
    if (alert::impact_of(alert->rule, alert->subject) > model::Impact::kSlow)
      starts.push_back(alert->pending_since);
  }
  EXPECT_THAT(starts, testing::AllOf(Not(IsEmpty()), testing::Each(testing::Gt(healthy_at))));
}

TEST_F(RememberedProblems, ThatEndedUnobservedEndWhenTheMonitorStopped) {
  lose_quorum();
  watch(21s);
  EXPECT_LE(now().wall - saved_at_, 1s) << "a crash would lose more";
  const auto stopped_at = now().wall;
  restart(40s, [this] { recover(); });
  watch(10s);
  EXPECT_THAT(ended(), testing::AnyOf(HasSubstr("could not write for at least 20 s"),
                                      HasSubstr("could not write for at least 21 s")));
  EXPECT_EQ(concluded().ended.value().at, stopped_at);
  EXPECT_TRUE(concluded().ended.value().is_end_unobserved);
  EXPECT_EQ(count(EventKind::kMemberUp), 2);
  EXPECT_EQ(count(EventKind::kLeaderChanged), 1);
  EXPECT_THAT(*view_->problems, testing::Each(testing::Field(&alert::Problem::until, stopped_at)));
}

TEST_F(RememberedProblems, DoNotReportAQuickRestartOfAHealthyMonitor) {
  restart(1s);
  watch(10s);
  EXPECT_THAT(blind_spots_, IsEmpty());
  EXPECT_THAT(events_, ElementsAre());
}

}  // namespace
}  // namespace etcdmon::evaluation
