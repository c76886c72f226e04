// `etcd-monitor check upgrade` and `check --down` on a real cluster.
#include <map>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/installed_etcd.hpp"
#include "kit/monitor.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon {
namespace {

using nlohmann::json;
using testing::HasSubstr;

TEST(CheckUpgrade, FindsFlagsDataAndReleases) {
  // Later versions do not have the v2 API.
  const auto version = kit::etcd_of(3, 5);
  if (!version) GTEST_SKIP() << "needs etcd 3.5";
  kit::EtcdCluster cluster({.version = *version, .members = 1, .flags = {{"enable-v2", "true"}}});
  kit::run_checked({"curl", "-sS", "-XPUT", "-dvalue=1", cluster.endpoint(0) + "/v2/keys/old"});
  const kit::TempDir folder;
  const auto snapshot = (folder.path() / "snapshot.db").string();
  cluster.etcdctl_at(0, {"snapshot", "save", snapshot});
  const auto result =
      kit::run_command({kit::monitor_binary(), "check", "upgrade", "--to=3.6", "-w=json",
                        "--snapshot=" + snapshot, "--endpoints=" + cluster.endpoint(0)});
  EXPECT_EQ(result.status.code, 1) << result.err;
  const auto report = json::parse(result.out);
  EXPECT_FALSE(report["ready"]);
  std::map<std::string, std::string> texts;  // by effect
  for (const auto& finding : report["findings"])
    texts[finding["effect"]] += finding["text"].get<std::string>() + "\n";
  EXPECT_THAT(texts["blocks"], HasSubstr("with --enable-v2, which 3.6 does not support"));
  EXPECT_THAT(texts["blocks"], HasSubstr("has v2 data (1 keys"));
  EXPECT_THAT(texts["blocks"], Not(HasSubstr("is still in the database")));
  EXPECT_THAT(texts["note"], HasSubstr("The cluster has no redundancy"));
}

TEST(CheckDown, FailsIfTheClusterWouldStop) {
  const kit::EtcdCluster cluster({.members = 1});
  const auto result =
      kit::run_command({kit::monitor_binary(), "check", "-w=json",
                        "--down=" + cluster.member(0).name, "--endpoints=" + cluster.endpoint(0)});
  EXPECT_EQ(result.status.code, 1) << result.err;
  EXPECT_FALSE(json::parse(result.out)["writes"]);
}

}  // namespace
}  // namespace etcdmon
