#include "backup/restore_plan_text.hpp"

#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/distribution/distribution.hpp"

namespace etcdmon::backup {
namespace {

TEST(RestorePlanText, HasEveryCommandAndTheInspectionProgramOnceAtTheEnd) {
  const BackupRecord backup{.name = "prod.db",
                            .etcd_version = "3.6.1",
                            .members = {{.name = "m1", .peer_urls = {"http://10.0.0.1:2380"}},
                                        {.name = "m2", .peer_urls = {"http://10.0.0.2:2380"}}},
                            .has_kubernetes_keys = true,
                            .has_namespaces = true};
  std::vector<std::string_view> inspected;
  for (const auto& distribution : distributions()) {
    SCOPED_TRACE(distribution.name);
    const auto plan = restore_plan(backup, {.snapshot = "/b/prod.db",
                                            .data_dir = "/var/lib/etcd",
                                            .distribution = std::string(distribution.name)})
                          .value();
    EXPECT_EQ(std::ranges::count(steps_in_words(plan), '\n'), std::ssize(plan.steps));
    const auto text = steps_to_paste(plan);
    for (const auto& step : plan.steps)
      for (const auto& commands : step.commands)
        for (const auto& line : typed_lines(commands)) EXPECT_THAT(text, testing::HasSubstr(line));
    const auto program = text.find("refuse() {");
    if (program == std::string::npos) continue;
    inspected.push_back(distribution.name);
    EXPECT_EQ(program, text.rfind("refuse() {"));
    EXPECT_GT(program, text.find(plan.steps.back().title));
  }
  EXPECT_THAT(inspected,
              testing::ElementsAre("rke2", "k3s", "kubeadm", "docker", "statefulset", "systemd"));
}

}  // namespace
}  // namespace etcdmon::backup
