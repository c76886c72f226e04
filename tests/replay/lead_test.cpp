// Which member, cause and step the evaluation chooses for faults that no recording has.
#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "app/evaluator.hpp"
#include "collect/testing/test_cluster.hpp"

namespace etcdmon::replay {
namespace {

using namespace std::chrono_literals;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

/// The members s1, s2 and s3, of which s1 leads. They have been healthy for two minutes.
class ChosenLead : public ::testing::Test {
 protected:
  ChosenLead() {
    for (const auto* const member : {"s1", "s2", "s3"}) set_syncs(member, 0.003);
    run(2min);
  }

  void run(std::chrono::seconds time) {
    for (; time > 0s; --time) {
      cluster_.run(1);
      const auto output = evaluator_.step({.monitoring = cluster_.options,
                                           .seen = cluster_.observation,
                                           .views = cluster_.member_views(),
                                           .reports = reports_});
      view_ = output.view;
    }
  }

  void set_reads(const std::string& member, std::chrono::milliseconds time) {
    cluster_[member].read_time = time;
    cluster_[member].read_median_ms = static_cast<double>(time.count());
  }
  void set_syncs(const std::string& member, double seconds) {
    cluster_[member].recent.syncs = model::RecentTimes{60, seconds, seconds, seconds, seconds};
  }
  void flood_with_writes() {
    const alert::LeadingWrites writes{.group = "/jobs/",
                                      .sentence = "Writes rose. Nearly all of them went to /jobs/.",
                                      .has_risen = true,
                                      .since = cluster_.observation.at.wall};
    reports_ = std::make_shared<const evaluation::Reports>(
        evaluation::Reports{.circumstances = std::make_shared<const alert::Circumstances>(
                                alert::Circumstances{.recent_writes = writes})});
  }
  void hold_elections(int count, std::chrono::seconds apart) {
    for (; count > 0; --count) {
      const auto term = cluster_["s1"].term + 1;
      cluster_.follow({"s1", "s2", "s3"}, term % 2 == 0 ? "s3" : "s1", term);
      run(apart);
    }
  }

  model::Lead lead() const { return view_->conclusion.lead.value_or(model::Lead()); }
  /// Messages are made of its summary and its step.
  model::Alert firing(std::string_view rule, std::string_view subject = {}) const {
    for (const auto& alert : *view_->alerts) {
      if (alert->rule == rule && alert->subject == subject && alert->firing_since) return *alert;
    }
    ADD_FAILURE() << rule << ' ' << subject << " is not firing";
    return {};
  }
  /// As its incident shows it; empty: not known.
  std::string recorded_cause_of(const model::Alert& alert) const {
    const auto& incidents = evaluator_.state.incidents;
    const auto* const incident = incidents ? incidents->find(alert.incident) : nullptr;
    return incident != nullptr && incident->analysis ? incident->analysis->cause.text : "(none)";
  }

  collect::test::TestCluster cluster_{"prod", {"s1", "s2", "s3"}};
  app::Evaluator evaluator_{.state = evaluation::State("prod")};
  std::shared_ptr<const evaluation::Reports> reports_;
  model::ClusterViewPtr view_;
};

TEST_F(ChosenLead, OfSlowRequestsIsTheMemberThatIsDown) {
  flood_with_writes();
  set_reads("s2", 200ms);
  run(45s);
  cluster_.kill("s3");
  run(25s);
  EXPECT_THAT(lead().advice.text, StartsWith("Start s3"));
  const auto step = *firing("HighLatency", "s2").next;
  EXPECT_THAT(step.text, AllOf(StartsWith("s3 of prod is down."), HasSubstr("/jobs/"),
                               HasSubstr("Start s3"), Not(HasSubstr("busiest"))));
  EXPECT_EQ(step.command, lead().advice.command);

  cluster_.start("s3");
  run(30s);
  EXPECT_THAT(firing("HighLatency", "s2").next->text, HasSubstr("Find the busiest client."));
}

TEST_F(ChosenLead, OfSlowRequestsKeepsAMeasuredCauseWhileAMemberIsDown) {
  set_reads("s2", 200ms);
  set_syncs("s2", 0.4);
  run(45s);
  cluster_.kill("s3");
  run(25s);
  EXPECT_THAT(lead().advice.text, StartsWith("Start s3"));
  EXPECT_THAT(firing("HighLatency", "s2").next->text, StartsWith("The disk of s2 is slow. Check"));
}

TEST_F(ChosenLead, OfSaturatedDisksNamesTheWrites) {
  flood_with_writes();
  for (const auto* const member : {"s1", "s2", "s3"}) set_syncs(member, 0.4);
  const auto names_writes = AllOf(StartsWith("Check the disk of s1: reduce the writes"),
                                  HasSubstr("writes rose. Nearly all of them went to /jobs/."));
  run(5min);
  EXPECT_EQ(lead().cause.kind, model::CauseKind::kDisk);
  EXPECT_THAT(lead().advice.without_cause().text, names_writes) << "without an alert";

  set_reads("s2", 400ms);
  flood_with_writes();
  run(70s);
  EXPECT_THAT(firing("HighLatency", "s2").next->without_cause().text, names_writes);
}

TEST_F(ChosenLead, OfASlowDiskLeavesOutWritesThatRoseLongBefore) {
  flood_with_writes();
  run(5min);
  set_syncs("s2", 0.4);
  run(30s);
  EXPECT_THAT(lead().advice.text, AllOf(HasSubstr("disk of s2"), Not(HasSubstr("/jobs/"))));
}

TEST_F(ChosenLead, OfTheLeadersSlowLinkIsNoFollower) {
  cluster_["s1"].round_trip = 0.08;
  set_reads("s1", 80ms);
  set_reads("s2", 160ms);
  set_reads("s3", 165ms);
  run(2min);
  EXPECT_THAT(lead().advice.text, AllOf(HasSubstr("round trips between s1 and the other members"),
                                        HasSubstr("Check the log of s1.")));
  for (const auto* const follower : {"s2", "s3"}) {
    const auto alert = firing("HighLatency", follower);
    EXPECT_THAT(alert.summary, StartsWith("Requests to prod are slow on all followers"));
    EXPECT_EQ(alert.next->host, "10.0.0.1");
  }
}

TEST_F(ChosenLead, OfAFollowersSlowLinkIsThatFollower) {
  cluster_["s3"].round_trip = 0.3;
  set_reads("s3", 300ms);
  for (const auto other : {3ms, 60ms}) {
    set_reads("s2", other);
    run(2min);
    EXPECT_THAT(lead().advice.text, HasSubstr("Check the log of s3."));
    EXPECT_THAT(firing("HighLatency", "s3").summary, StartsWith("s3 of prod is slow"));
  }
}

TEST_F(ChosenLead, OfElectionsLongAfterARepairHasNoCause) {
  set_syncs("s2", 0.4);
  hold_elections(4, 20s);
  EXPECT_EQ(recorded_cause_of(firing("LeaderChanges")), "The disk of s2 is slow.");
  set_syncs("s2", 0.003);
  run(15min);
  hold_elections(1, 20s);
  const auto alert = firing("LeaderChanges");
  EXPECT_THAT(alert.summary, HasSubstr("5 times"));
  EXPECT_EQ(recorded_cause_of(alert), "");
  EXPECT_FALSE(lead().cause.is_known());
}

TEST_F(ChosenLead, OfElectionsLosesItsCauseWhileTheAlertFires) {
  set_syncs("s2", 0.4);
  hold_elections(2, 20s);
  hold_elections(3, 110s);
  ASSERT_NE(firing("LeaderChanges").cause, nullptr) << "the disk is still slow";
  EXPECT_EQ(recorded_cause_of(firing("LeaderChanges")), "The disk of s2 is slow.");
  set_syncs("s2", 0.003);
  run(100s);
  hold_elections(1, 20s);
  const auto alert = firing("LeaderChanges");
  EXPECT_THAT(alert.summary, HasSubstr("6 times"));
  EXPECT_EQ(alert.cause, nullptr);
  EXPECT_THAT(alert.next->text, StartsWith("The cause is not known."));
}

}  // namespace
}  // namespace etcdmon::replay
