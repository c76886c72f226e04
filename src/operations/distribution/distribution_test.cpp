#include "distribution/distribution.hpp"

#include <gtest/gtest.h>

namespace etcdmon::distribution {
namespace {

TEST(Distribution, IsFoundByTheAddressesOfTheMembers) {
  const struct {
    const char* peer_url;
    const char* endpoint;
    const char* unusable;  // the advertised URL, if the monitor cannot use it
    std::string_view name;
  } table[] = {
      {"https://etcd-0.etcd-headless.db.svc.cluster.local:2380", "", "", "statefulset"},
      {"https://etcd-0.etcd.db.svc:2380", "", "", "statefulset"},
      {"https://etcd-0.db.svc:2380", "", "", ""},  // a Service for each member
      {"http://etcd1:2380", "http://localhost:12379", "http://etcd1:2379", "docker"},
      {"http://etcd1:2380", "http://localhost:2379", "", ""},  // on the member's host
      {"http://10.0.0.1:2380", "http://localhost:2379", "http://10.0.0.1:2379", ""},  // a tunnel
  };
  for (const auto& [peer_url, endpoint, unusable, name] : table) {
    model::Observation seen;
    seen.membership.members = {{.peer_urls = {peer_url}}};
    seen.members = {{.entry = seen.membership.members.front(),
                     .endpoint = endpoint,
                     .fallback = *unusable != 0,
                     .fallback_reason = unusable}};
    EXPECT_EQ(find_by_addresses(seen).name, name) << peer_url << " at " << endpoint;
  }
}

TEST(Distribution, NamesThePodAndItsNamespace) {
  const auto& pods = find("statefulset");
  EXPECT_EQ(pods.restart({.name = "a", .host = "etcd-1.etcd.db.svc"}),
            "kubectl -n db delete pod etcd-1");
  EXPECT_EQ(pods.log({.name = "a", .host = "etcd-1.etcd"}, 5), "kubectl logs etcd-1 --tail 5");
}

TEST(Distribution, DoesNotTakeTheDefaultsOfEtcdForAComposeService) {
  const auto& docker = find("docker");
  for (const auto* const host : {"localhost", "127.0.0.1", "default"}) {
    const Member member{.name = "default", .host = host};
    EXPECT_EQ(docker.start(member), R"(docker compose start "${ETCD_SERVICE:-etcd}")");
    EXPECT_EQ(docker.log(member, 5), R"(docker compose logs --tail 5 "${ETCD_SERVICE:-etcd}")");
  }
  EXPECT_EQ(docker.start({.name = "default", .host = "store"}), "docker compose start store");
}

TEST(Distribution, SaysWhyACommandIsMissing) {
  for (const auto* const each : all()) {
    const bool has_all = (each->start != nullptr || each->status != nullptr) &&
                         each->restart != nullptr && each->log != nullptr;
    EXPECT_TRUE(has_all || !each->note.empty()) << each->name;
    EXPECT_EQ(&find(each->name), each);
  }
  EXPECT_EQ(&find("other"), &unknown());
}

}  // namespace
}  // namespace etcdmon::distribution
