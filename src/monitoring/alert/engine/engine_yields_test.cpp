// Which alert fires when two rules report the same problem.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/engine/engine.hpp"
#include "alert/testing/scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;

TEST(AnAlertThatYields, WaitsOnlyForOneThatIsAboutToFire) {
  const struct {
    std::chrono::seconds wait;  ///< of QuorumLost
    std::chrono::seconds lasts;
    std::vector<std::string> fired;
  } cases[] = {
      {5s, 99s, {"5 QuorumLost"}},
      {5s, 4s, {"4 AvailableNodes"}},
      {60s, 99s, {"3 AvailableNodes", "60 QuorumLost"}},
  };
  for (const auto& tested : cases) {
    const auto with_wait = [](std::string_view name, std::chrono::seconds wait) {
      ActiveRule active{find_rule(name), find_rule(name)->tuning};
      active.tuning.wait.fill(wait);
      return active;
    };
    WordedEngine engine("prod",
                        {with_wait("QuorumLost", tested.wait), with_wait("AvailableNodes", 3s)});
    auto scene = Scene::of(3);
    scene.assessment.quorum.available = 1;
    scene.verdict(model::Check::kQuorumLost, model::Severity::kCritical, "", {});
    std::vector<std::string> fired;
    for (auto at = 0s; at < 90s; ++at, scene.advance(1s)) {
      if (at == tested.lasts) scene.assessment.verdicts.clear();
      for (const auto& event : engine.step(scene.now, scene.input())) {
        if (event.what == model::AlertEvent::What::kFiring)
          fired.push_back(std::to_string(at.count()) + " " + event.alert.rule);
      }
    }
    EXPECT_EQ(fired, tested.fired);
  }
}

}  // namespace
}  // namespace etcdmon::alert
