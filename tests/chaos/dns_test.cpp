// Endpoints with host names: SRV records, removed names, a DNS server that does not answer.
#include <algorithm>
#include <memory>
#include <optional>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/dns_server.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/monitor.hpp"
#include "kit/netns_cluster.hpp"
#include "kit/temp_dir.hpp"
#include "kit/versions.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::DnsServer;
using kit::EtcdCluster;
using kit::Monitor;
using nlohmann::json;
using testing::HasSubstr;
using testing::Not;

bool has_three_healthy_members(const json& status) {
  return status["healthy"] == true && status["member_count"] == 3 && status["available"] == 3;
}

// A cluster and a monitor in a network namespace with its own DNS server. Members advertise their
// host names.
class Dns : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  void SetUp() override {
    if (const auto& why = kit::NetnsCluster::unavailable_reason(); !why.empty())
      GTEST_SKIP() << why;
    net_ = kit::Netns::make();
    dns_.emplace(*net_);
    for (int i = 1; i <= 3; ++i) dns_->add_address(fmt::format("m{}.etcd.test", i), "127.0.0.1");
    EtcdCluster::Options options{.version = GetParam()};
    options.place = [this](std::size_t) { return kit::LocalEtcd::Place{.command = net_->enter()}; };
    options.ctl_command = net_->enter();
    options.advertise_client = [](const kit::LocalEtcd::Member& member) {
      return fmt::format("http://{}.etcd.test{}", member.name,
                         member.client_url.substr(member.client_url.rfind(':')));
    };
    cluster_.emplace(std::move(options));
  }

  std::string name(std::size_t i) const { return cluster_->member(i).name + ".etcd.test"; }
  Monitor monitor(std::vector<std::string> flags) {
    return Monitor({.flags = std::move(flags),
                    .inside = net_->enter(),
                    .before = DnsServer::resolver_command(dir_.path().string())});
  }

  kit::TempDir dir_;
  std::optional<kit::Netns> net_;
  std::optional<DnsServer> dns_;
  std::optional<EtcdCluster> cluster_;
};

TEST_P(Dns, FindsTheClusterBySrvRecords) {
  for (std::size_t i = 0; i < 3; ++i)
    dns_->add_service("_etcd-client._tcp.prod.test", name(i), cluster_->port(i));
  dns_->add_service("_etcd-client-blue._tcp.prod.test", name(1), cluster_->port(1));
  const auto all = monitor({"--discovery-srv=prod.test"});
  const auto status = all.until(has_three_healthy_members, 10s, "healthy by SRV records");
  EXPECT_EQ(status["endpoints"].size(), 3U);
  const auto one = monitor({"--discovery-srv=prod.test", "--discovery-srv-name=blue"});
  EXPECT_EQ(one.until(has_three_healthy_members, 10s, "healthy by one record")["endpoints"].size(),
            1U);
}

TEST_P(Dns, FindsRecordsThatAreAddedLater) {
  const auto running = monitor({"--discovery-srv=prod.test"});
  EXPECT_NE(running.json("/api/v1/cluster/status")["healthy"], true);
  dns_->add_service("_etcd-client._tcp.prod.test", name(0), cluster_->port(0));
  running.until(has_three_healthy_members, 20s, "healthy once the record is there");
}

TEST_P(Dns, ARemovedNameFailsOnlyNewConnections) {
  auto running = monitor({"--endpoints=" + name(0) + fmt::format(":{}", cluster_->port(0))});
  running.until(has_three_healthy_members, 10s, "healthy before");
  for (std::size_t i = 0; i < 3; ++i) dns_->remove(name(i));
  const auto still = kit::eventually(
      [&] { return !has_three_healthy_members(running.json("/api/v1/cluster/status")); }, 3s);
  EXPECT_FALSE(still) << "open connections do not need the name";

  cluster_->restart(2);
  const auto lost = running.until(
      [](const json& status) {
        return std::ranges::any_of(status["verdicts"], [](const json& verdict) {
          return verdict["summary"] == "m3 of default is up, but this monitor cannot reach it.";
        });
      },
      30s, "its peers show that the restarted member works");
  EXPECT_THAT(lost["next"].dump(), HasSubstr("cannot resolve its host name"));
  EXPECT_THAT(lost.dump(), HasSubstr("m3.etcd.test"));
  EXPECT_EQ(lost["has_quorum"], true);
  for (int i = 1; i <= 3; ++i) dns_->add_address(fmt::format("m{}.etcd.test", i), "127.0.0.1");
  running.until(has_three_healthy_members, 15s, "healthy again");
  EXPECT_TRUE(running.program().terminate(5s).has_value());
  EXPECT_THAT(running.program().err(), Not(HasSubstr(" error ")));
}

TEST_P(Dns, ADnsServerThatDoesNotAnswerBlocksNothing) {
  dns_->ignore_queries(true);
  auto running = monitor({"--endpoints=" + name(0) + fmt::format(":{}", cluster_->port(0)) + "," +
                          cluster_->endpoint(1)});
  running.until([](const json& status) { return status["available"] >= 1; }, 10s,
                "the endpoint with an address is asked");
  // Meanwhile its threads are blocked in the system's resolver.
  const auto began = std::chrono::steady_clock::now();
  const auto ended = running.program().terminate(6s);
  EXPECT_LT(std::chrono::steady_clock::now() - began, 5s);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->code, 0) << running.with_output("exited with an error");
}

GTEST_ALLOW_UNINSTANTIATED_PARAMETERIZED_TEST(Dns);
INSTANTIATE_TEST_SUITE_P(Newest, Dns, testing::ValuesIn(kit::newest_only()), kit::version_name);

}  // namespace
}  // namespace etcdmon
