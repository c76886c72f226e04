#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/words/advice/testing/advised_cluster.hpp"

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

TEST(MissingMetrics, NamesTheSettingOfTheDistribution) {
  const struct {
    std::string distribution;
    std::string url;
    std::string pattern;  // --metrics-url
    std::string setting;  // empty: none
    bool names_flag;
    std::string page;
  } table[] = {
      {"k3s", "https://10.0.0.1:2379", "", "/k3s/config.yaml has `etcd-expose-metrics: true`", true,
       "http://10.0.0.1:2381/metrics"},
      {"k3s", "https://10.0.0.1:2379", "http://{host}:2381/metrics",
       "/k3s/config.yaml has `etcd-expose-metrics: true`", false, "http://10.0.0.1:2381/metrics"},
      {"rke2", "https://[fd00::1]:2379", "http://{host}:2382/metrics",
       "/rke2/config.yaml has `etcd-expose-metrics: true`", true, "http://[fd00::1]:2381/metrics"},
      {"kubeadm", "https://10.0.0.1:2379", "", "", true, "https://10.0.0.1:2379/metrics"}};
  for (const auto& row : table) {
    AdvisedCluster cluster(1);
    cluster["s1"].url = row.url;
    cluster["s1"].metrics_url = row.url + "/metrics";
    cluster.facts.run_by = &distribution::find(row.distribution);
    cluster.access.metrics_url = row.pattern;
    const auto advice = cluster.advice("MetricsUnavailable", "s1");
    SCOPED_TRACE(advice.text + "\n" + advice.command);
    const auto says = [&advice](const std::string& part) {
      return advice.text.find(part) != std::string::npos;
    };
    EXPECT_TRUE(row.setting.empty() ? !says("etcd-expose-metrics") : says(row.setting));
    EXPECT_EQ(says("--metrics-url"), row.names_flag);
    EXPECT_NE(advice.command.find(row.page), std::string::npos);
  }
}

TEST(NewConnections, GetTheStepForTheirError) {
  const std::pair<Cause, const char*> table[] = {
      {Cause::kTls, "mon$ openssl s_client -connect 10.0.0.2:2379 "},
      {Cause::kDns, "mon$ getent hosts 10.0.0.2"},
      {Cause::kTimeout, "10.0.0.2$ ss -tn state established"}};
  for (const auto& [cause, command] : table) {
    AdvisedCluster cluster;
    cluster["s2"].new_connection = cause;
    EXPECT_THAT(cluster.about("NewConnectionsFailing", "s2"), testing::HasSubstr(command));
  }
}

}  // namespace
}  // namespace etcdmon::alert
