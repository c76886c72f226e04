#include "backup/restore_scripts.hpp"

#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/distribution/distribution.hpp"

namespace etcdmon::backup {
namespace {

RestorePlan plan_to_script(std::string_view distribution, const std::string& second_name = "m2",
                           const std::string& second_host = "10.0.0.2") {
  const BackupRecord backup{
      .name = "prod.db",
      .etcd_version = "3.6.1",
      .members = {{.name = "m1", .peer_urls = {"http://10.0.0.1:2380"}},
                  {.name = second_name, .peer_urls = {"http://" + second_host + ":2380"}}},
      .has_kubernetes_keys = true,
      .has_namespaces = true};
  return restore_plan(backup, {.snapshot = "/b/prod.db",
                               .data_dir = "/var/lib/etcd",
                               .distribution = std::string(distribution)})
      .value();
}

TEST(RestoreScripts, HaveEveryLineOfThePlanAndOfItsRollback) {
  std::vector<std::string_view> scripted;
  for (const auto& distribution : distributions()) {
    const auto plan = plan_to_script(distribution.name);
    const auto scripts = restore_scripts(plan, {});
    if (!scripts) {
      EXPECT_THAT(scripts.error().message, testing::HasSubstr("without --scripts"));
      continue;
    }
    scripted.push_back(distribution.name);
    std::string all;
    for (const auto& script : *scripts) all += script.text;
    EXPECT_THAT(all, testing::Not(testing::HasSubstr("() {\n}"))) << "a syntax error in sh";
    for (const auto* const steps : {&plan.steps, &plan.rollback}) {
      EXPECT_TRUE(std::ranges::is_sorted(*steps, {}, &PlanStep::phase))
          << "the scripts run the steps in the printed order";
      for (const auto& step : *steps)
        for (const auto& commands : step.commands)
          for (const auto& line : commands.lines) EXPECT_THAT(all, testing::HasSubstr(line));
    }
  }
  EXPECT_THAT(scripted,
              testing::ElementsAre("kubeadm", "docker", "statefulset", "systemd", "demo"));
}

TEST(RestoreScripts, DiscardOnlyWhatTheyCanCreateAgain) {
  const BackupRecord backup{.name = "prod.db",
                            .members = {{.name = "m1", .peer_urls = {"http://10.0.0.1:2380"}}}};
  for (const std::string download : {"", "decrypt it"}) {
    const auto plan = restore_plan(backup, {.snapshot = "/plan/prod.db",
                                            .download = download,
                                            .is_copy = true,
                                            .data_dir = "/var/lib/etcd"});
    const auto text = restore_scripts(plan.value(), {}).value().front().text;
    const auto deletion = text.find("rm -f /plan/prod.db");
    ASSERT_NE(deletion, std::string::npos);
    EXPECT_GT(deletion, text.find("\ndiscard() {"));
    EXPECT_EQ(deletion < text.find("\nclean_up() {"), !download.empty());
  }
}

TEST(RestoreScripts, EndWithWhatWasNotRestored) {
  const BackupRecord backup{.members = {{.name = "m1", .peer_urls = {"http://10.0.0.1:2380"}}},
                            .lacks_v2_data = true};
  const auto plan = restore_plan(backup, {.snapshot = "/b/prod.db", .data_dir = "/var/lib/etcd"});
  EXPECT_THAT(plan.value().notes, testing::Contains(std::string(kLacksV2Data)));
  EXPECT_THAT(
      restore_scripts(*plan, {}).value().front().text,
      testing::HasSubstr("restored and verified.' 'Warning: The cluster has keys of the v2"));
}

TEST(RestoreScripts, EndWithTheClientsToRestart) {
  const struct {
    bool has_login;
    std::uint64_t bump;
    const char* next;
  } table[] = {{true, 0, "Restart every client"},
               {true, 1ULL << 62U, "Restart every client"},
               {false, 0, "Restart the clients of etcd that watch"},
               {false, 1ULL << 62U, "Check that the clients of etcd work"}};
  for (const auto& row : table) {
    BackupRecord backup{.members = {{.name = "m1", .peer_urls = {"http://10.0.0.1:2380"}}}};
    backup.has_authentication = row.has_login;
    const auto plan = restore_plan(backup, {.snapshot = "/b/prod.db",
                                            .data_dir = "/var/lib/etcd",
                                            .bump_revision = row.bump,
                                            .etcd_version = "3.5.16"});
    const auto text = restore_scripts(plan.value(), {}).value().front().text;
    EXPECT_THAT(text.substr(text.find("restored and verified")), testing::HasSubstr(row.next));
  }
}

TEST(RestoreScripts, LeaveTheRealClusterAloneInARehearsal) {
  using testing::HasSubstr;
  const BackupRecord backup{.members = {{.name = "m1", .peer_urls = {"http://10.0.0.1:2380"}}}};
  const auto plan =
      restore_plan(backup, {.snapshot = "/b/prod.db",
                            .data_dir = "/var/lib/etcd",
                            .members = parse_initial_cluster("t1=http://10.9.0.1:2380").value()});
  const auto text =
      restore_scripts(plan.value(), {.monitor_flags = " --config=/c"}).value().front().text;
  EXPECT_THAT(text,
              HasSubstr("Only if you are replacing the old hosts, keep etcd stopped there. On "
                        "each host, run `systemctl disable"));
  EXPECT_THAT(text, testing::Not(HasSubstr("etcd-monitor silence")));
  EXPECT_THAT(text.substr(text.find("restored and verified")),
              testing::AllOf(HasSubstr("leave etcd running"), testing::Not(HasSubstr("disable"))));
}

TEST(RestoreScripts, KeepTheNamesOfMembersOutOfPathsAndCommands) {
  const auto scripts = restore_scripts(plan_to_script("systemd", "../$(id)"), {}).value();
  std::vector<std::string> names;
  for (const auto& script : scripts) names.push_back(script.name);
  EXPECT_THAT(names, testing::UnorderedElementsAre("restore.sh", "rollback.sh", "host1-m1.sh",
                                                   "host2-..___id_.sh"));
  EXPECT_THAT(scripts.front().text, testing::HasSubstr("say '-- ../$(id) (10.0.0.2)'"));
  EXPECT_FALSE(restore_scripts(plan_to_script("systemd", "m2", "-v"), {}));
  EXPECT_FALSE(restore_scripts(plan_to_script("systemd", "m2", "10.0.0.1"), {}))
      << "the host of m1";
}

TEST(RestoreScripts, SilenceOnlyTheMonitorOfTheConfigurationFile) {
  const auto plan = plan_to_script("systemd");
  const auto text_with = [&plan](const ScriptOptions& options) {
    return restore_scripts(plan, options).value().front().text;
  };
  EXPECT_THAT(text_with({.cluster = "prod"}),
              testing::Not(testing::HasSubstr("etcd-monitor silence")));
  EXPECT_THAT(text_with({.cluster = "prod", .monitor_flags = " --config=/c"}),
              testing::HasSubstr("etcd-monitor silence add cluster=prod "));
}

}  // namespace
}  // namespace etcdmon::backup
