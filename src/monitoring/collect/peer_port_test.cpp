#include "collect/peer_port.hpp"

#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

TEST(PeerPort, ReadsTheClusterIdTheMembersAndTheVersions) {
  net::HttpProbe probe{.connected = true};
  probe.pages = {{200, "HTTP/1.1 200 OK\r\nx-etcd-cluster-id: e8d82b125df3fb94\r\nDate: today",
                  R"([{"id":12914718753675913992,"peerURLs":["http://a:2380"],"name":"m\u001b1"},)"
                  R"({"id":7,"peerURLs":["http://b:2380","; reboot"],"isLearner":true}])"},
                 {200, "", R"({"etcdserver":"3.5.16","etcdcluster":"not_decided"})"}};
  const auto answer = read_peer_answer("http://a:2380", probe);
  EXPECT_TRUE(answer.answered());
  EXPECT_EQ(to_hex(answer.cluster), "e8d82b125df3fb94");
  EXPECT_EQ(answer.server_version, "3.5.16");
  EXPECT_EQ(answer.cluster_version, "not_decided");
  const std::vector<model::MemberEntry> members{
      {MemberId{12914718753675913992U}, "m 1", {"http://a:2380"}, {}, false},
      {MemberId{7}, "", {"http://b:2380"}, {}, true}};
  EXPECT_EQ(answer.members, members);
}

TEST(PeerPort, RefusesListsThatAreNotEtcds) {
  std::string many = "[";
  for (int i = 0; i < 65; ++i) many += R"({"peerURLs":["http://a:2380"]},)";
  many.back() = ']';
  for (const auto& page :
       {many, std::string("[1,null,[]]"), std::string("{}"), std::string(100'000, '[')})
    EXPECT_TRUE(read_peer_members(page).empty()) << page.substr(0, 20);
}

TEST(PeerPort, SaysHowItFailed) {
  using enum PeerFailure;
  const struct {
    Cause cause;
    bool connected;
    bool wants_certificate;
    PeerFailure failure;
  } table[] = {{Cause::kDns, false, false, kNameNotResolved},
               {Cause::kRefused, false, false, kRefused},
               {Cause::kUnreachable, false, false, kTimedOut},
               {Cause::kTimeout, false, false, kTimedOut},
               {Cause::kTimeout, true, false, kSilent},
               {Cause::kTls, true, true, kCertificateRejected},
               {Cause::kReset, true, true, kCertificateRejected},
               {Cause::kReset, true, false, kNotEtcd},
               {Cause::kLocal, true, false, kNotAsked}};
  for (const auto& row : table) {
    net::HttpProbe probe{.connected = row.connected,
                         .error = Error{ErrorCode::kUnavailable, "failed", row.cause}};
    if (row.wants_certificate) probe.certificate.emplace().requests_client_certificate = true;
    EXPECT_EQ(read_peer_answer("a:2380", probe).failure, row.failure) << name_of(row.cause);
  }
}

TEST(PeerPort, MatchesNamesAsGoDoes) {
  net::ServerCertificate server;
  server.dns_names = {"*.etcd.svc", "Node1", "10.0.0.9"};
  server.ip_addresses = {"10.0.0.1", "fd00::1"};
  for (const auto* host : {"a.etcd.svc", "node1.", "10.0.0.1", "fd00:0::1"})
    EXPECT_TRUE(server.covers(host)) << host;
  for (const auto* host : {"etcd.svc", "a.b.etcd.svc", "10.0.0.9", "node"})
    EXPECT_FALSE(server.covers(host)) << host;
}

TEST(PeerPort, IsGuessedToFollowTheClientPort) {
  EXPECT_EQ(guess_peer_url("https://[::1]:2379"), "https://[::1]:2380");
  EXPECT_EQ(guess_peer_url("etcd"), "etcd:2380");
  EXPECT_EQ(guess_peer_url("etcd:65535"), "");
}

}  // namespace
}  // namespace etcdmon::collect
