#include "alert/engine/end_evidence.hpp"

#include <functional>

#include <gtest/gtest.h>

#include "alert/testing/scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Evidence;

using Change = std::function<void(Scene&)>;

// Three voters that have been up for an hour.
Scene settled_scene() {
  auto scene = Scene::of(3);
  scene.assessment.at = scene.now;
  scene.assessment.healthy = true;
  for (auto& member : scene.assessment.members)
    member.since = member.state.since = scene.now.steady - 1h;
  return scene;
}

// About infra3, if it has a subject.
model::Alert alert_about(const std::string& rule, const std::string& subject, Evidence evidence,
                         const Scene& scene) {
  model::Alert alert{.cluster = "prod",
                     .rule = rule,
                     .subject = subject,
                     .state = model::AlertState::kFiring,
                     .firing_since = scene.now.wall - 2h,
                     .evidence = evidence};
  if (!subject.empty()) alert.labels = std::map<std::string, std::string>{{"member_id", "3"}};
  if (evidence != Evidence::kFound) alert.cleared_at = scene.now.wall - 5s;
  return alert;
}

EndEvidence evidence_in(const Scene& scene, const model::Alert& alert,
                        std::optional<WallTime> severity_since = {}) {
  const auto input = scene.input();
  return end_evidence(alert, {input.seen, input.members, input.assessment}, severity_since);
}

void keep(Scene& /*scene*/) {}
void stop_third(Scene& scene) {
  scene.stop(2);
  scene.assessment.quorum.available = 2;
  scene.assessment.quorum.failures_tolerated = 0;
  scene.assessment.healthy = false;
}
void report_third(Scene& scene) {
  stop_third(scene);
  scene.verdict(model::Check::kMemberUnreachable, model::Severity::kWarning, "infra3", MemberId{3});
}
void lose_quorum(Scene& scene) {
  scene.stop(0);
  scene.stop(1);
  scene.assessment.quorum.available = 1;
  scene.assessment.quorum.failures_tolerated = 0;
  scene.assessment.quorum.has_quorum = false;
  scene.assessment.healthy = false;
}
void lose_sight(Scene& scene) {
  scene.assessment.quorum.has_quorum.reset();
  scene.assessment.healthy.reset();
}

TEST(EndEvidence, OfAnAlertThatFires) {
  using enum Evidence;
  const struct {
    const char* name;
    const char* rule;
    const char* subject;
    Evidence evidence;
    Change now;
    Proof proof;
    Obstacle obstacle;
  } table[] = {
      {"it is still found", "MemberUnreachable", "infra3", kFound, report_third, Proof::kNone,
       Obstacle::kNone},
      {"the member is back", "MemberUnreachable", "infra3", kEnding, keep, Proof::kAbsent,
       Obstacle::kNone},
      {"a member that hung is down now", "MemberHung", "infra3", kEnding, report_third,
       Proof::kAbsent, Obstacle::kMemberSilent},
      {"nothing is slow without a quorum", "HighLatency", "infra3", kEnding, lose_quorum,
       Proof::kNone, Obstacle::kNoQuorum},
      {"the quorum is back", "QuorumLost", "", kEnding, keep, Proof::kAbsent, Obstacle::kNone},
      {"the quorum is unknown", "QuorumLost", "", kEnding, lose_sight, Proof::kNone,
       Obstacle::kUnobserved},
      {"there is still no spare member", "QuorumAtRisk", "", kEnding, stop_third, Proof::kNone,
       Obstacle::kNone},
      {"a rule of the user", "Own", "infra3", kEnding, lose_quorum, Proof::kAbsent,
       Obstacle::kNone},
  };
  for (const auto& row : table) {
    auto scene = settled_scene();
    row.now(scene);
    const auto found = evidence_in(scene, alert_about(row.rule, row.subject, row.evidence, scene));
    EXPECT_EQ(found.proof, row.proof) << row.name;
    EXPECT_EQ(found.obstacle, row.obstacle) << row.name;
  }
}

TEST(EndEvidence, OnlyAFaultUnsettlesAResolvedAlert) {
  const Change has_just_returned = [](Scene& s) { s.assessment.members[2].since = s.now.steady; };
  const Change outage_begins = [](Scene& s) { s.assessment.outage_since = s.now.wall; };
  const struct {
    const char* name;
    const char* rule;
    const char* subject;
    Change now;
    bool is_settled;
  } table[] = {
      {"all is well", "QuorumLost", "", keep, true},
      {"the monitor cannot tell", "QuorumLost", "", lose_sight, true},
      {"the quorum is lost again", "QuorumLost", "", lose_quorum, false},
      {"the next outage is not proven yet", "QuorumLost", "", outage_begins, false},
      {"the member is down again", "MemberUnreachable", "infra3", stop_third, false},
      {"the others are down", "MemberUnreachable", "infra3", lose_quorum, true},
      {"the member has not been measured", "HighLatency", "infra3", has_just_returned, false},
  };
  for (const auto& row : table) {
    auto scene = settled_scene();
    row.now(scene);
    auto alert = alert_about(row.rule, row.subject, Evidence::kEnding, scene);
    alert.state = model::AlertState::kResolved;
    EXPECT_EQ(evidence_in(scene, alert).proof, row.is_settled ? Proof::kSettled : Proof::kAbsent)
        << row.name;
  }
}

TEST(EndEvidence, APartitionFadesAfterItHasGivenTheQuorumBack) {
  auto scene = settled_scene();
  scene.verdict(model::Check::kPartition, model::Severity::kWarning, "", {});
  const auto alert = alert_about("Partition", "", Evidence::kFound, scene);
  EXPECT_EQ(evidence_in(scene, alert, scene.now.wall - 29s).proof, Proof::kFading);
  EXPECT_EQ(evidence_in(scene, alert, scene.now.wall - 30s).proof, Proof::kNone);
  EXPECT_EQ(evidence_in(scene, alert, alert.firing_since).proof, Proof::kNone);
}

TEST(EndEvidence, ARemovedMemberNeedsItsRedundancyBack) {
  const struct {
    const char* name;
    int before;
    int started;
    int unstarted;
    Duration since_removal;
    bool waits;
  } table[] = {{"one of three is missing", 3, 2, 0, 59min, true},
               {"nobody has replaced it", 3, 2, 0, 60min, false},
               {"its successor has never started", 3, 2, 1, 24h, true},
               {"its successor has started", 3, 3, 0, 1min, false},
               {"three tolerate as much as four", 4, 3, 0, 1min, false},
               {"two of five are missing", 5, 3, 0, 1min, true},
               {"the earlier size is unknown", 0, 2, 0, 1min, false}};
  for (const auto& row : table) {
    auto scene = Scene::of(row.started + row.unstarted);
    scene.seen.membership.members = {scene.seen.members.front().entry};
    if (row.unstarted > 0)
      model::set_reach(scene.assessment.members.back(), model::Reach::kUnstarted);
    auto alert = alert_about("MemberUnreachable", "gone", Evidence::kEnding, scene);
    alert.labels = std::map<std::string, std::string>{{"member_id", "99"}};
    alert.voters = row.before;
    alert.cleared_at = scene.now.wall - row.since_removal;
    EXPECT_EQ(evidence_in(scene, alert).obstacle,
              row.waits ? Obstacle::kNotReplaced : Obstacle::kNone)
        << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::alert
