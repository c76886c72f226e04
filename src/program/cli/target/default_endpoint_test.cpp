#include "cli/target/default_endpoint.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::cli {
namespace {

TEST(DefaultEndpoint, IsReportedIfTheEnvironmentNamesAnotherCluster) {
  const std::string prod =
      "clusters: [{name: prod, endpoints: ['https://a:2379', 'https://b:2379']}]";
  const struct {
    config::Environment environment;
    std::string file;      // config.yaml or /etc/m.yaml; empty: none
    std::string of_ctl;    // empty: no warning
    std::string of_check;  // the same
  } table[] = {
      {{}, "", "", ""},
      {{{"ETCDCTL_ENDPOINTS", "a:2379,b:2379"}}, "", "", "--endpoints=a:2379,b:2379"},
      {{{"ETCDCTL_ENDPOINTS", "127.0.0.1:3379"}}, "", "", "does not read ETCDCTL_ENDPOINTS"},
      {{{"ETCDCTL_ENDPOINTS", "http://localhost:2379"}}, "", "", ""},
      {{{"ETCDCTL_ENDPOINTS", ""}}, "", "", ""},
      {{{"ETCDCTL_DISCOVERY_SRV", "example.com"}}, "", "", "--discovery-srv=example.com"},
      {{{"ETCD_MONITOR_ENDPOINTS", "a:2379"}}, "", "does not read ETCD_MONITOR_ENDPOINTS", ""},
      {{},
       prod,
       "config.yaml. To use the cluster specified there, pass "
       "--config=config.yaml --cluster=prod",
       ""},
      {{{"ETCD_MONITOR_CONFIG", "/etc/m.yaml"}}, prod, "does not read /etc/m.yaml", ""},
      {{}, "etcd: {endpoints: ['127.0.0.1:2379']}", "", ""},
      {{}, "title: the configuration of another program", "", ""}};
  for (const auto& [environment, file, of_ctl, of_check] : table) {
    const auto read = [&text = file](const std::string& path) -> Result<std::string> {
      if (text.empty() || !path.ends_with(".yaml")) return Error{ErrorCode::kNotFound, "no file"};
      return text;
    };
    for (const auto& [warning, expected] :
         {std::pair(cluster_of_configuration(environment, read).warning(), of_ctl),
          std::pair(warning_about_etcdctl_variables(environment), of_check)}) {
      EXPECT_EQ(warning.empty(), expected.empty()) << warning << expected;
      EXPECT_THAT(warning, testing::HasSubstr(expected));
    }
  }
}

}  // namespace
}  // namespace etcdmon::cli
