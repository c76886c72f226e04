#include "alert/words/advice/clients.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/words/advice/testing/advised_cluster.hpp"

namespace etcdmon::alert {
namespace {

using model::RisenLoad;

TEST(Advice, FindsTheBusiestClientWithWhatTheHostHas) {
  const struct {
    const char* distribution;
    RisenLoad load;
    const char* host;
    bool reads_sockets;
    bool explains_log;
    bool names_audit_log;
  } table[] = {
      {"systemd", RisenLoad::kReads, "10.0.0.2", true, false, false},
      {"systemd", RisenLoad::kSentBytes, "10.0.0.2", true, true, false},
      {"kubeadm", RisenLoad::kSentBytes, "10.0.0.2", true, true, true},
      {"docker", RisenLoad::kSentBytes, "", false, true, false},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(row.distribution);
    AdvisedCluster cluster;
    cluster.facts.run_by = &distribution::find(row.distribution);
    cluster.facts.observations = {{.text = "Busy.", .member = "s2", .load = row.load}};
    const auto step = cluster.advice("HighLatency", "s2");
    EXPECT_THAT(step.text, testing::StartsWith("The cause is not known. Meanwhile, busy. Find"));
    EXPECT_EQ(step.host, row.host);
    EXPECT_EQ(step.command.find("ss -") != std::string::npos, row.reads_sockets) << step.command;
    EXPECT_EQ(step.command.find("explain-log") != std::string::npos, row.explains_log);
    EXPECT_EQ(step.text.find("audit log") != std::string::npos, row.names_audit_log);
  }
}

TEST(Advice, ForAMemberThatFailsIsNotToFindAClientOfAnother) {
  AdvisedCluster cluster;
  cluster.facts.observations = {{.text = "Busy.", .member = "s1", .load = RisenLoad::kReads}};
  EXPECT_THAT(cluster.advice("MemberFlapping", "s2").text,
              testing::HasSubstr("Meanwhile, busy. Check the log of s2."));
}

TEST(Advice, LooksForTheBusiestClientOnAMemberThatRuns) {
  AdvisedCluster cluster;
  EXPECT_EQ(find_busiest_client(cluster.facts, ClientLoad::kRequests).script.hosts.at(0),
            "10.0.0.1");
  EXPECT_EQ(find_busiest_client(cluster.down("s1").facts, ClientLoad::kRequests).script.hosts.at(0),
            "10.0.0.2");
  EXPECT_EQ(
      find_busiest_client(cluster.down("s2").down("s3").facts, ClientLoad::kRequests).script.lines,
      "");
}

TEST(RejectedClient, IsFoundByTheReasonOfItsRejections) {
  const std::pair<std::vector<model::Rejections::Kind>, const char*> table[] = {
      {{{"Unauthenticated", "Put", 0, 7}, {"InvalidArgument", "Authenticate", 0, 6}},
       "10.0.0.2$ journalctl -u etcd -n 1000 --no-pager | grep 'invalid password'"},
      {{{"Unauthenticated", "Put", 0, 7}}, "expired or revoked token"},
      {{{"PermissionDenied", "Txn", 0, 7}, {"InvalidArgument", "Authenticate", 0, 1}},
       "Grant the missing permission"},
      {{{"OutOfRange", "Range", 0, 7}}, "a revision that etcd does not have"},
      {{{"NotFound", "Put", 0, 7}}, "an expired or revoked lease"},
      {{{"OutOfRange", "LeaseGrant", 0, 7}}, "Check the logs of the applications"}};
  for (const auto& [kinds, expected] : table) {
    AdvisedCluster cluster;
    cluster.facts.rejection.emplace(model::Rejections{20, kinds}.leading_reason(),
                                    cluster["s2"].id);
    EXPECT_THAT(cluster.about("RequestsRejected"), testing::HasSubstr(expected));
  }
}

}  // namespace
}  // namespace etcdmon::alert
