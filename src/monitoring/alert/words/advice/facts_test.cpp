#include "alert/cause/facts.hpp"

#include <gtest/gtest.h>

#include "alert/testing/scene.hpp"
#include "alert/words/advice/steps.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;

TEST(AdviceFacts, NameTheMachineOfAMember) {
  struct Case {
    std::vector<std::string> peer_urls;
    std::vector<std::string> client_urls;
    const char* host;
  };
  const std::vector<Case> cases = {
      {{"https://10.0.0.1:2380"}, {"https://balancer:2379"}, "10.0.0.1"},
      {{"http://localhost:2380"}, {"http://db1.example.com:2379"}, "db1.example.com"},
      {{"http://127.0.0.1:2380"}, {"http://[::1]:2379"}, "infra1"},
      {{}, {}, "infra1"}};
  for (const auto& each : cases) {
    auto scene = Scene::of(1);
    scene.seen.members[0].entry.peer_urls = each.peer_urls;
    scene.seen.members[0].entry.client_urls = each.client_urls;
    EXPECT_EQ(advice_facts(scene.seen, scene.assessment).members[0].host, each.host);
  }
}

TEST(AdviceFacts, NameTheConfiguredEndpointsUntilAMemberIsKnown) {
  model::Observation seen;
  seen.endpoints = {{"http://etcd1:2379", {}, {}, {}, true}};
  EXPECT_EQ(answering_urls(advice_facts(seen, {})), std::vector<std::string>{"http://etcd1:2379"});
}

TEST(AdviceFacts, NameTheClientPortForAMemberThatAdvertisesAnother) {
  auto scene = Scene::of(3);
  scene.stop(0);
  scene.assessment.members[0].error_reason = ErrorReason::kPeerPort;
  scene.verdict(model::Check::kMemberUnreachable, model::Severity::kWarning);
  const auto alert = scene.fires("MemberUnreachable", 1h);
  ASSERT_TRUE(alert);
  EXPECT_EQ(
      alert->next->text,
      "In `--advertise-client-urls` of infra1, replace etcd's peer port with its client port. "
      "That is 2379, unless etcd's `--listen-client-urls` names another one.");
}

TEST(AdviceFacts, AMemberThatMayRunIsNotToBeStarted) {
  auto scene = Scene::of(3);
  model::set_reach(scene.assessment.members[0], model::Reach::kUnreachable);
  scene.assessment.members[0].state.kind = model::State::kUnknown;
  scene.verdict(model::Check::kMemberUnreachable, model::Severity::kWarning);
  scene.assessment.verdicts[0].monitor_only = true;
  const auto alert = scene.fires("MemberUnreachable", 1h);
  ASSERT_TRUE(alert);
  EXPECT_EQ(alert->next->text,
            "Test the network between this monitor and infra1. Do not restart anything.");
}

TEST(AdviceFacts, AMemberThatItsPeersReachRuns) {
  auto scene = Scene::of(2);
  auto& lost = scene.assessment.members[1];
  model::set_reach(lost, model::Reach::kUnreachable);
  lost.state.kind = model::State::kOutOfReach;
  EXPECT_TRUE(advice_facts(scene.seen, scene.assessment).members[1].runs);
  lost.state.kind = model::State::kUnknown;
  EXPECT_FALSE(advice_facts(scene.seen, scene.assessment).members[1].runs);
}

TEST(AdviceFacts, AHostThatIsSilentForAnHourMayBeLost) {
  auto scene = Scene::of(3);
  auto& lost = scene.assessment.members[2];
  model::set_reach(lost, model::Reach::kUnreachable);
  lost.cause = Cause::kTimeout;
  lost.since = scene.now.steady;
  const auto gone_after = [&](Duration time) {
    scene.assessment.at.steady = lost.since + time;
    return advice_facts(scene.seen, scene.assessment).members[2].may_be_lost;
  };
  EXPECT_FALSE(gone_after(59min));
  EXPECT_TRUE(gone_after(60min));
  lost.cause = Cause::kRefused;
  EXPECT_FALSE(gone_after(60min)) << "its host answers";
}

TEST(AdviceFacts, TheCommonRevisionIsTheLowestOfTheVoters) {
  auto scene = Scene::of(4);
  for (const int i : {0, 1, 2, 3})
    scene.seen.members[static_cast<std::size_t>(i)].status->revision = 100 - i;
  scene.seen.members[3].status->learner = true;
  scene.seen.members[2].missed = 5;
  EXPECT_EQ(common_revision(scene.seen), 99);
}

}  // namespace
}  // namespace etcdmon::alert
