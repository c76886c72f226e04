#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/scene.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;

// The verdict of a certificate that infra1 shows on its client URL.
void show_certificate(Scene& scene, Duration expires_in) {
  scene.assessment.verdicts.clear();
  scene.verdict(model::Check::kCertificateExpiry, model::Severity::kCritical, "infra1 client url");
  scene.seen.members[0].certificates = {
      {.where = "client url", .not_after = scene.now.wall + expires_in}};
}

TEST(CertificateExpired, FiresBesideTheAlertThatAnnouncedIt) {
  auto scene = Scene::of(3);
  std::vector<std::string> events;
  WordedEngine engine("prod", default_rules());
  const auto step = [&] {
    for (const auto& event : engine.step(scene.now, scene.input())) {
      if (event.what != model::AlertEvent::What::kPending)
        events.push_back(fmt::format("{} {}", event.alert.rule, model::name_of(event.what)));
    }
  };
  show_certificate(scene, 1h);
  step();
  EXPECT_THAT(events, ElementsAre("CertificateExpiry firing"));
  scene.advance(1h);
  show_certificate(scene, 0s);
  step();
  EXPECT_THAT(events, ElementsAre("CertificateExpiry firing", "CertificateExpired firing"));
}

TEST(CertificateExpired, HidesNoWarningAboutAnotherCertificate) {
  auto scene = Scene::of(3);
  show_certificate(scene, -1h);
  scene.verdict(model::Check::kCertificateExpiry, model::Severity::kCritical, "infra1 metrics url");
  WordedEngine engine("prod", default_rules());
  (void)engine.step(scene.now, scene.input());
  std::vector<std::string> firing;
  for (const auto& alert : *engine.active()) {
    if (alert->state == model::AlertState::kFiring) firing.push_back(alert->subject);
  }
  EXPECT_THAT(firing, ElementsAre("infra1 client url", "infra1 metrics url"));
}

TEST(CertificateExpired, WaitsOnlyForCertificatesThatExpireSecondsLater) {
  for (const auto& [later, fires_at_once] : {std::pair(2s, false), std::pair(60s, true)}) {
    auto scene = Scene::of(3);
    show_certificate(scene, 0s);
    scene.seen.members[1].certificates = {
        {.where = "client url", .not_after = scene.now.wall + later}};
    EXPECT_EQ(scene.fires("CertificateExpired", 1s).has_value(), fires_at_once);
    EXPECT_TRUE(scene.fires("CertificateExpired", 1s));
  }
}

TEST(CertificateExpired, ReplacesTheWarningThatComesTooLate) {
  auto scene = Scene::of(3);
  show_certificate(scene, -1h);
  WordedEngine engine("prod", default_rules());
  (void)engine.step(scene.now, scene.input());
  std::vector<std::string> firing;
  for (const auto& alert : *engine.active()) {
    if (alert->state == model::AlertState::kFiring) firing.push_back(alert->rule);
  }
  EXPECT_THAT(firing, ElementsAre("CertificateExpired"));
}

}  // namespace
}  // namespace etcdmon::alert
