#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/distribution/common_steps.hpp"

namespace etcdmon::backup {
namespace {

PlanFacts facts_of_containers(std::string_view run_by, std::vector<model::MemberEntry> voters) {
  return {.voters = std::move(voters),
          .snapshot = "/b/prod.db",
          .etcd_version = "3.5.16",
          .token = "etcd-cluster",
          .run_by = &distribution::find(run_by)};
}

std::string lines_of_switch(const std::vector<PlanStep>& steps) {
  std::string all;
  for (const auto& step : steps) {
    if (step.phase != Phase::kSwitch) continue;
    for (const auto& line : step.commands.front().lines) all += line + "\n";
  }
  return all;
}

TEST(ContainerPlan, FindsTheServiceOfASingleMember) {
  const struct {
    std::string name, peer_url, client_url, service;
  } table[] = {{"m", "http://peer:2380", "http://client:2379", R"("${ETCD_SERVICE:-peer}")"},
               {"m", "http://localhost:2380", "http://etcd:2379", R"("${ETCD_SERVICE:-etcd}")"},
               {"m", "http://0.0.0.0:2380", "http://[fd00::1]:2379", R"("${ETCD_SERVICE:-m}")"},
               {"$(id)", "http://localhost:2380", "http://127.0.0.1:2379", "'$(id)'"}};
  for (const auto& [name, peer_url, client_url, service] : table) {
    const auto facts = facts_of_containers(
        "docker", {{.name = name, .peer_urls = {peer_url}, .client_urls = {client_url}}});
    EXPECT_THAT(lines_of_switch(container_steps(facts).value()),
                testing::AllOf(testing::HasSubstr("docker compose start " + service + "\n"),
                               testing::HasSubstr("docker exec -i " + service + "-restore ")));
  }
}

TEST(ContainerPlan, DoesNotApplyOneServiceToSeveralMembers) {
  const auto facts =
      facts_of_containers("docker", {{.name = "a", .peer_urls = {"http://x:2380"}},
                                     {.name = "b", .peer_urls = {"http://10.0.0.2:2380"}}});
  EXPECT_THAT(lines_of_switch(container_steps(facts).value()),
              testing::AllOf(testing::HasSubstr("docker compose start x b\n"),
                             testing::Not(testing::HasSubstr("ETCD_SERVICE"))));
}

// A check before the block would miss an etcd that starts between the two.
TEST(ContainerPlan, BlocksEtcdThenChecksThatItIsStoppedThenRenames) {
  const struct {
    std::string run_by, stop, check, pause, start;
  } table[] = {{"docker", "compose stop", "--status=running", "systemd unit", "compose start"},
               {"statefulset", "--replicas=0", "get pod etcd-0 --ignore-not-found", "Argo CD",
                "--replicas=1"}};
  for (const auto& [run_by, stop, check, pause, start] : table) {
    const auto facts = facts_of_containers(
        run_by, {{.name = "m", .peer_urls = {"http://etcd-0.etcd.shop.svc:2380"}}});
    for (const auto& steps : {container_steps(facts).value(), container_rollback(facts)}) {
      const auto all = lines_of_switch(steps);
      std::size_t at = 0;
      for (const auto& part :
           std::vector<std::string>{stop, "touch ", check, "flock -s", pause, "flock -s", "mv -T ",
                                    "member_id", "/proxy", start}) {
        at = all.find(part, at);
        ASSERT_NE(at, std::string::npos) << part << " is missing or too early in\n" << all;
      }
      EXPECT_GT(all.find("mv "), all.find(pause));
    }
  }
}

// The ID of an etcd that is started without flags.
TEST(ContainerPlan, StoresTheIdThatEtcdComputes) {
  const auto facts =
      facts_of_containers("docker", {{.name = "default", .peer_urls = {"http://localhost:2380"}}});
  EXPECT_THAT(lines_of_switch(container_steps(facts).value()),
              testing::HasSubstr("echo 8e9e05c52164694d >"));
  EXPECT_EQ(expected_after_prepare(facts).cluster_id, ClusterId{0xcdf818194e3a8c32});
}

}  // namespace
}  // namespace etcdmon::backup
