#include "prefixes/growth_findings.hpp"

#include <gtest/gtest.h>

namespace etcdmon::prefixes {
namespace {

TEST(GrowthFindings, LeaveOutTheKeysOfBenchmarks) {
  const struct {
    const char* prefix;
    std::size_t findings;
  } table[] = {{"/etcd-monitor/bench/", 0},
               {"/etcd-monitor/", 0},
               {"/etcd-monitor/scheduled-bench/mon/", 0},
               {"/etcd-monitoring/", 1},
               {"", 1}};
  for (const auto& [prefix, findings] : table) {
    GrowthFindings growth("/etcd-monitor/bench/");
    const alert::Finding finding{.subject = prefix};
    EXPECT_EQ(growth.set_daily("prod", {finding}).size(), findings) << prefix;
    EXPECT_EQ(growth.set_rapid("prod", finding).size(), findings) << prefix;
  }
}

}  // namespace
}  // namespace etcdmon::prefixes
