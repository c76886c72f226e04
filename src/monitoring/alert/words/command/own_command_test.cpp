#include "alert/words/command/own_command.hpp"

#include <memory>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <re2/re2.h>

#include "alert/words/runbooks/runbooks.hpp"
#include "base/testing/patterns.hpp"

namespace etcdmon::alert {
namespace {

EtcdAccess access_with_file(const std::string& file, bool is_service_file = false) {
  const Invocation with_file{.flags = {model::flag("config", file)}};
  return {.cluster = "prod",
          .invocations =
              std::make_shared<const Invocations>(Invocations{.config_file = file,
                                                              .cluster = with_file,
                                                              .backup = with_file,
                                                              .ctl = with_file,
                                                              .is_service_file = is_service_file})};
}

// So they can be pasted from the repository and from `rules show`.
TEST(RunbookCommands, AreWrittenAsTheServicePrintsThem) {
  const auto service = access_with_file("/etc/etcd-monitor/config.yaml", true);
  for (const auto& page : runbooks()) {
    std::string written(page.text);
    auto printed = with_own_commands(page.text, service);
    for (auto* const text : {&written, &printed}) RE2::GlobalReplace(text, R"(\$CLUSTER)", "prod");
    EXPECT_EQ(printed, written) << page.name;
  }
}

TEST(RunbookCommands, AllGetTheSettingsOfTheMonitor) {
  const auto access = access_with_file("/c");
  for (const auto& page : runbooks()) {
    EXPECT_THAT(with_own_commands(page.text, access),
                testing::Not(contains_pattern(
                    R"(etcdctl --endpoints|etcd-monitor (backup|bench|check|ctl|member) )"
                    R"([^`\n]*(/etc/etcd-monitor|\$CLUSTER))")))
        << page.name;
  }
}

TEST(RunbookCommands, StayOnOneLineAndInTheirPlace) {
  auto access = access_with_file("/c");
  access.ca_file = "/ca";
  access.root_user = "root";
  access.has_root_login = false;
  const std::pair<const char*, const char*> table[] = {
      {"`etcd-monitor ctl --cluster=$CLUSTER du`, then",
       "`etcd-monitor ctl --config=/c --user=root du`, then"},
      {"etcd-monitor ctl --cluster-name=$CLUSTER alarm list | wc  # why",
       "etcd-monitor ctl --config=/c alarm list | wc  # why"},
      {"etcd-monitor member remove $MEMBER --config=/etc/etcd-monitor/config.yaml\n",
       "(read -rsp 'Password of root: ' ETCD_MONITOR_PASSWORD; echo; export ETCD_MONITOR_PASSWORD; "
       "etcd-monitor member remove $MEMBER --endpoints=$ALL --cacert=/ca --user=root)\n"},
      {"`etcd-monitor member add` avoids it", "`etcd-monitor member add` avoids it"},
      {"curl -s $MEMBER_URL/metrics", "curl -s --cacert /ca $MEMBER_URL/metrics"}};
  for (const auto& [written, printed] : table)
    EXPECT_EQ(with_own_commands(written, access), printed);
}

}  // namespace
}  // namespace etcdmon::alert
