#include <gtest/gtest.h>

#include "alert/advice/testing/advised_cluster.hpp"

namespace etcdmon::alert {
namespace {

TEST(IsolatedMonitor, AsksForAnotherMachineOnlyIfTheCommandWorksThere) {
  const struct {
    std::string url;
    std::string ca_file;
    std::string enter;
    bool works_elsewhere;
    std::string host;
  } table[] = {{"http://10.0.0.1:2379", "", "", true, ""},
               {"http://localhost:23791", "", "", false, "mon"},
               {"https://10.0.0.1:2379", "/etc/etcd-monitor/ca.crt", "", false, "mon"},
               {"http://etcd-0.etcd:2379", "", "kubectl exec monitor -- ", false, ""}};
  for (const auto& row : table) {
    AdvisedCluster cluster(1);
    cluster.down("s1", Cause::kTimeout)["s1"].url = row.url;
    cluster.access.ca_file = row.ca_file;
    cluster.access.enter = row.enter;
    const auto advice = cluster.advice("MonitorIsolated");
    EXPECT_EQ(advice.text.starts_with("Run this command on another machine"), row.works_elsewhere)
        << row.url;
    EXPECT_EQ(advice.host, row.host) << row.url;
  }
}

}  // namespace
}  // namespace etcdmon::alert
