#include "backup/restore/rehearsal.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/restore_scripts.hpp"

namespace etcdmon::backup {
namespace {

TEST(Rehearsal, DerivesTheUrlsOfItsMembers) {
  const struct {
    TestHosts hosts;
    std::string client, peer;  // empty: an error
  } table[] = {{{{"t1"}}, "http://t1:2379", "http://t1:2380"},
               {{{"t1:4001"}, true}, "https://t1:4001", "https://t1:2380"},
               {{{"http://[fd00::1]"}, true}, "http://[fd00::1]:2379", "http://[fd00::1]:2380"},
               {{{"https://t1"}, false, parse_initial_cluster("a=http://p1:7001").value()},
                "https://t1:2379",
                "http://p1:7001"},
               {{{"t1", "t2"}, false, parse_initial_cluster("a=http://p1:7001").value()}, "", ""},
               {{{"t1", "T1:4001"}}, "", ""},
               {{{"root@t1"}}, "", ""},
               {{{"a=http://t1:2380"}}, "", ""}};
  for (const auto& [hosts, client, peer] : table) {
    const auto members = test_members(hosts);
    ASSERT_EQ(members.has_value(), !client.empty()) << hosts.names.back();
    if (!members) continue;
    EXPECT_THAT(members->front().client_urls, testing::ElementsAre(client));
    EXPECT_THAT(members->front().peer_urls, testing::ElementsAre(peer));
  }
}

TEST(Rehearsal, RefusesTheHostsOfTheRealCluster) {
  RealCluster real;
  real.add_endpoints({"balancer:443"});
  real.add_members({{.peer_urls = {"https://peer:2380"},
                     .client_urls = {"https://client:2379", "https://127.0.0.1:2379"}}});
  const auto accepts = [&real](const std::string& name) {
    return real.require_separate(test_members({{name}}).value()).has_value();
  };
  for (const auto* const name : {"balancer", "PEER", "client:4001"}) EXPECT_FALSE(accepts(name));
  EXPECT_TRUE(accepts("test1"));
  EXPECT_TRUE(accepts("localhost"));
  real.add_members({{.peer_urls = {"http://localhost:2380"}}});
  EXPECT_FALSE(accepts("127.0.0.2"));
}

TEST(Rehearsal, LeavesTheControlPlaneAndTheMonitorAlone) {
  using testing::HasSubstr;
  const BackupRecord backup{.members = {{.name = "m1", .peer_urls = {"https://10.0.0.1:2380"}}},
                            .has_kubernetes_keys = true,
                            .distribution = "kubeadm"};
  const auto plan = restore_plan(
      backup, {.members = test_members({{"t1"}}).value(),
               .check = {.config_flags = " --config=/c", .endpoints = {"balancer:443"}},
               .rehearsal = RealCluster()});
  std::string all;
  const auto scripts = restore_scripts(plan.value(), {.monitor_flags = " --config=/c"}).value();
  for (const auto& script : scripts) all += script.name + "\n" + script.text;
  EXPECT_THAT(all, testing::AllOf(testing::StartsWith("rehearse.sh\n"),
                                  HasSubstr(" --new-endpoints=http://t1:2379 --only-endpoints "),
                                  HasSubstr(" --initial-cluster-token=rehearsal-")));
  for (const auto* const text :
       {"apiserver", "clients first", "silence add", "balancer", "restore-target", "rollback.sh"})
    EXPECT_THAT(all, testing::Not(HasSubstr(text)));
}

TEST(Rehearsal, StatesTheLossOnlyIfTheAgeIsKnown) {
  const WallTime now{std::chrono::hours(100)};
  EXPECT_THAT(describe_exposure({.taken_at = now - std::chrono::minutes(5)}, "noon", now),
              testing::StartsWith("at most 5 min of changes, from noon"));
  EXPECT_THAT(describe_exposure({.revision = 7}, "", now), testing::HasSubstr("unknown"));
}

}  // namespace
}  // namespace etcdmon::backup
