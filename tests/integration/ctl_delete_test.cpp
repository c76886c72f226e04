// `etcd-monitor ctl` asks at a terminal before it deletes nearly everything.
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/monitor.hpp"

namespace etcdmon {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class CtlDelete : public testing::Test {
 protected:
  // Both are for a shell: the command, and the format with which printf types the user's input.
  async::ProcessResult at_terminal(const std::string& command, const std::string& typing) const {
    return kit::run_command({"sh", "-c", R"(printf "$1" | script -qec "$2" /dev/null)", "sh",
                             typing,
                             fmt::format("{} ctl --endpoints={} {}", kit::monitor_binary(),
                                         cluster_.endpoint(0), command)});
  }
  async::ProcessResult dry_run(const std::string& range) const {
    return kit::run_command({"sh", "-c",
                             fmt::format("{} ctl --endpoints={} del --dry-run {}",
                                         kit::monitor_binary(), cluster_.endpoint(0), range)});
  }

  kit::EtcdCluster cluster_{{.members = 1}};
};

// The API server has another --etcd-prefix than usual.
TEST_F(CtlDelete, AsksBeforeAllOfKubernetesGoes) {
  for (const auto* key :
       {"/k8s/namespaces/default", "/k8s/pods/default/a", "/app/1", "/app/2", "/app/3", "plain"})
    cluster_.put(key, "v");
  const std::string all_objects = "2 of the 2 Kubernetes objects under /k8s/";
  for (const auto* range : {"/k --prefix", "/b --from-key", "/k8s/ /k8s0", "/ /z"})
    EXPECT_THAT(dry_run(range).out, HasSubstr(all_objects)) << range;
  const auto kept = at_terminal("del /k8s/ --prefix", "n\\n");
  EXPECT_EQ(kept.status.code, 1);
  EXPECT_THAT(kept.out, AllOf(HasSubstr(all_objects), HasSubstr("Type y to delete them")));
  const auto in_txn = at_terminal("txn", "\\ndel /k8s/ --prefix\\n\\n\\nn\\n");
  EXPECT_EQ(in_txn.status.code, 1);
  EXPECT_THAT(in_txn.out, HasSubstr(all_objects));
  EXPECT_EQ(cluster_.get("/k8s/pods/default/a"), "v");

  EXPECT_THAT(at_terminal("del /app/ --prefix", "n\\n").out, Not(HasSubstr("Type y")));
  EXPECT_EQ(cluster_.get("/app/1"), "") << "deleted without a question";
}

TEST_F(CtlDelete, AsksIfTheKeysCannotBeCounted) {
  cluster_.put("app/1", "v");
  for (const std::vector<std::string>& words :
       {std::vector<std::string>{"role", "add", "writer"},
        {"role", "grant-permission", "writer", "write", "app/", "--prefix"},
        {"user", "add", "writer:pw"},
        {"user", "grant-role", "writer", "writer"},
        {"user", "add", "root:pw"},
        {"user", "grant-role", "root", "root"},
        {"auth", "enable"}})
    cluster_.etcdctl(words);
  const std::string del = "del app/ --prefix --user=writer:pw";
  const auto kept = at_terminal(del, "n\\n");
  EXPECT_EQ(kept.status.code, 1);
  EXPECT_THAT(kept.out,
              AllOf(HasSubstr("an unknown number of keys"), HasSubstr("permission denied")));
  EXPECT_THAT(at_terminal(del, "y\\n").out, HasSubstr("1\r\n"));
}

}  // namespace
}  // namespace etcdmon
