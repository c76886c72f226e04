// No rule takes a member in an unknown state for one that is down.
#include <gtest/gtest.h>

#include "alert/rules/ended.hpp"
#include "alert/testing/scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;

Scene with_unknown_voters(int voters, int unknown, model::Contact contact) {
  auto scene = Scene::of(voters);
  auto& quorum = scene.assessment.quorum;
  quorum.unknown = unknown;
  quorum.available = voters - unknown;
  quorum.failures_tolerated = std::max(0, quorum.available - quorum.quorum_size);
  if (quorum.available == 0) quorum.has_quorum.reset();
  for (std::size_t i = 0; i < static_cast<std::size_t>(unknown); ++i) {
    scene.assessment.members[i].state = {model::State::kUnknown, contact, true};
    if (contact == model::Contact::kLost) scene.set(model::Metric::kUp, 0, i);
  }
  return scene;
}

TEST(UnknownMembers, CountAsDownInNoRule) {
  for (const auto& active : default_rules(Thresholds{})) {
    const auto name = active.rule->name;
    if (Scene::of(3).fires(name, 2h)) continue;
    for (const auto contact : {model::Contact::kUntried, model::Contact::kLost}) {
      for (const int voters : {3, 5}) {
        for (int unknown = 1; unknown <= voters; ++unknown) {
          EXPECT_FALSE(with_unknown_voters(voters, unknown, contact).fires(name, 2h))
              << name << " with " << unknown << " of " << voters;
        }
      }
    }
  }
}

TEST(UnknownMembers, DoNotHideAProvenLossOfQuorum) {
  auto scene = with_unknown_voters(3, 2, model::Contact::kUntried);
  scene.assessment.quorum.has_quorum = false;
  EXPECT_TRUE(scene.fires("etcdInsufficientMembers", 4min));
}

TEST(UnknownMembers, DoNotEndARiskThatWasProven) {
  auto scene = with_unknown_voters(3, 1, model::Contact::kLost);
  model::Alert alert;
  alert.rule = "QuorumAtRisk";
  EXPECT_NE(obstacle_in(scene, alert), Obstacle::kNone);
  scene = Scene::of(3);
  EXPECT_EQ(obstacle_in(scene, alert), Obstacle::kNone);
}

}  // namespace
}  // namespace etcdmon::alert
