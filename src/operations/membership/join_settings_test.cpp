#include "membership/join_settings.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::membership {
namespace {

using testing::Contains;

etcd::ClusterState two_and(const std::string& peer_url) {
  return {{{.id = MemberId{1},
            .name = "m1",
            .peer_urls = {"https://10.0.0.1:2380"},
            .client_urls = {"https://10.0.0.1:12379"}},
           {.id = MemberId{0xab}, .peer_urls = {"https://10.0.0.2:2380"}},
           {.id = MemberId{3}, .peer_urls = {peer_url}, .learner = true}}};
}

TEST(JoinSettings, AreThoseOfTheOtherMembers) {
  const NewMember joining{.name = "m3", .peer_urls = {"https://10.0.0.3:2380"}};
  const std::vector<JoinSetting> expected{
      {"name", "m3"},
      {"data-dir", "/var/lib/etcd"},
      {"initial-advertise-peer-urls", "https://10.0.0.3:2380"},
      {"listen-peer-urls", "https://10.0.0.3:2380"},
      {"advertise-client-urls", "https://10.0.0.3:12379"},
      {"listen-client-urls", "https://10.0.0.3:12379"},
      {"initial-cluster",
       "m1=https://10.0.0.1:2380,ab=https://10.0.0.2:2380,m3=https://10.0.0.3:2380"},
      {"initial-cluster-state", "existing"}};
  EXPECT_EQ(join_settings(joining, two_and("https://10.0.0.3:2380"), "/var/lib/etcd"), expected);
  EXPECT_EQ(expected[7].variable(), "ETCD_INITIAL_CLUSTER_STATE");
}

// The cluster no longer knows the client URL of a member that was removed.
TEST(JoinSettings, DeriveTheClientUrlAsTheOtherMembersHaveIt) {
  const struct {
    const char* known_peer;
    const char* known_client;
    const char* peer;
    const char* client;
  } table[] = {
      {"http://10.1.0.1:2380", "http://10.2.0.1:2379", "http://10.1.0.2:2380",
       "http://10.2.0.2:2379"},
      {"https://m1.peers.example:2380", "https://m1.example:443", "https://m2.peers.example:2380",
       "https://m2.peers.example:443"},
      {"https://m1.peers.example:2380", "https://m1.clients.example:443",
       "https://m10.peers.example:2380", "https://m10.clients.example:443"},
      {"http://10.1.0.1:2380", "http://10.2.0.1:2379", "http://192.168.0.2:2380",
       "http://192.168.0.2:2379"},
      {"http://127.0.0.1:2380", "http://127.0.0.1:2379", "http://127.0.0.1:12380",
       "http://127.0.0.1:12379"},
  };
  for (const auto& [known_peer, known_client, peer, client] : table) {
    const etcd::ClusterState state{{{.id = MemberId{1},
                                     .name = "m1",
                                     .peer_urls = {known_peer},
                                     .client_urls = {known_client}},
                                    {.id = MemberId{2}, .peer_urls = {peer}, .learner = true}}};
    const auto settings = join_settings({.name = "m2", .peer_urls = {peer}}, state, "/data");
    EXPECT_THAT(settings, Contains(JoinSetting{"advertise-client-urls", client})) << peer;
  }
}

TEST(JoinSettings, ListenOnAddressesOnly) {
  const NewMember joining{.name = "m3",
                          .peer_urls = {"http://etcd3.example:2380"},
                          .client_urls = {"http://[::1]:2379"}};
  const auto settings = join_settings(joining, two_and("http://etcd3.example:2380"), "/data");
  EXPECT_THAT(settings, Contains(JoinSetting{"listen-peer-urls", "http://0.0.0.0:2380"}));
  EXPECT_THAT(settings, Contains(JoinSetting{"listen-client-urls", "http://[::1]:2379"}));
}

}  // namespace
}  // namespace etcdmon::membership
