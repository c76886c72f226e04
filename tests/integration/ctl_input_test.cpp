// `etcd-monitor ctl` with arguments, input and output as scripts have them.
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/monitor.hpp"
#include "kit/sanitizer.hpp"
#include "kit/temp_dir.hpp"

namespace etcdmon {
namespace {

using kit::EtcdCluster;
using testing::ContainsRegex;
using testing::HasSubstr;
using Words = std::vector<std::string>;

class CtlInput : public testing::Test {
 protected:
  async::ProcessResult ctl(Words words, std::string input = {}) const {
    words.insert(words.begin(),
                 {kit::monitor_binary(), "ctl", "--endpoints=" + cluster_.endpoint(0)});
    return kit::run_command(std::move(words), std::move(input));
  }
  // `$ctl` stands for the program with the cluster's endpoint.
  async::ProcessResult shell(const std::string& script) const {
    const auto program =
        fmt::format("ctl='{} ctl --endpoints={}'\n", kit::monitor_binary(), cluster_.endpoint(0));
    return kit::run_command({"bash", "-c", program + "set -o pipefail\n" + script});
  }

  EtcdCluster cluster_{{.members = 1}};
};

TEST_F(CtlInput, AcceptsEveryNotationOfEndpoints) {
  const auto address = cluster_.endpoint(0).substr(cluster_.endpoint(0).find("://") + 3);
  const auto port = address.substr(address.find(':'));
  for (const auto& endpoints :
       {port, "http://[127.0.0.1]" + port, fmt::format(" {}\n", address),
        fmt::format("{0}, {0},", address), fmt::format("\"{}\"", address)}) {
    const auto put = ctl({"--endpoints=" + endpoints, "put", "k", "v"});
    EXPECT_EQ(put.status.code, 0) << endpoints << put.err;
  }
}

TEST_F(CtlInput, RunsAScriptOverOneConnection) {
  std::string script;
  for (int i = 0; i < 50; ++i) script += fmt::format("put k{} v\n", i);
  const auto result = ctl({"--debug", "shell"}, script + "get\nget k49\n");
  EXPECT_EQ(result.status.code, 0) << result.err;
  EXPECT_THAT(result.out, testing::EndsWith("OK\nk49\nv\n"));
  EXPECT_THAT(result.err, HasSubstr("get command needs one argument"));
}

TEST_F(CtlInput, EndsWhenItsOutputIsClosed) {
  cluster_.put("k", "v");
  for (const char* script : {"yes version | $ctl shell | head -1", "$ctl help | true",
                             "yes 'get k' | $ctl shell | true"}) {
    const auto result = shell(script);
    EXPECT_EQ(result.err.find("bug"), std::string::npos) << result.err;
    EXPECT_THAT(result.status.code, testing::AnyOf(0, 141)) << script << "\n" << result.err;
  }
}

TEST_F(CtlInput, RefusesInputWithoutAnEnd) {
  // The sanitizer reserves terabytes of addresses, so it limits the memory itself.
  const std::string limit_memory =
      kit::kAddressSanitizer ? "export ASAN_OPTIONS=$ASAN_OPTIONS:hard_rss_limit_mb=2000\n"
                             : "ulimit -v 2000000\n";
  for (const char* script :
       {"$ctl put a </dev/zero", "$ctl decode </dev/zero", "$ctl txn </dev/zero",
        "$ctl shell </dev/zero", "$ctl user add a --interactive=false </dev/zero"}) {
    const auto result = shell(limit_memory + script);
    EXPECT_NE(result.status.code, 0) << script;
    EXPECT_THAT(result.err, ContainsRegex("exceeds the limit of (16|2)MiB")) << script;
  }
  const auto many = shell("{ yes 'mod(\"a\") > \"0\"'; } | $ctl txn");
  EXPECT_THAT(many.err, HasSubstr("exceeds the limit of 50000 comparisons and requests"));
}

TEST_F(CtlInput, NamesObjectsAsKubectlDoes) {
  for (const auto* key :
       {"/registry/pods/shop/web", "/registry/pods/shop/db", "/registry/pods/payments/web",
        "/registry/minions/node1", "/registry/example.com/widgets/shop/w1", "pods"})
    cluster_.put(key, R"({"kind":"Object"})");
  const struct {
    Words words;
    int code;
    const char* out;
  } cases[] = {
      {{"get", "pods", "-n", "shop", "--keys-only"},
       0,
       "/registry/pods/shop/db\n\n/registry/pods/shop/web\n\n"},
      {{"get", "po/web", "-n=payments", "--keys-only"}, 0, "/registry/pods/payments/web\n\n"},
      {{"get", "pod", "web", "-n", "shop", "--keys-only"}, 0, "/registry/pods/shop/web\n\n"},
      {{"get", "node/node1", "-A", "--keys-only"}, 0, "/registry/minions/node1\n\n"},
      {{"get", "pods", "--keys-only"}, 0, "pods\n\n"},
      {{"decode", "widgets.example.com", "-A", "-w=json"},
       0,
       R"({"key":"/registry/example.com/widgets/shop/w1")"},
      {{"del", "pods", "-n", "shop"}, 128, ""},
      {{"del", "pods/db", "-n", "shop"}, 0, "1\n"},
      {{"put", "pods/web", "-n", "shop", "{}"}, 0, "OK\n"},
      {{"get", "deployments", "-A"}, 1, ""},
      {{"get", "-A"}, 128, ""},
      {{"du", "widgets.example.com", "-w=json"}, 0, R"({"keys":1,)"},
      {{"du", "nodes", "-w=json"}, 0, R"({"keys":1,)"},
      {{"du", "pods", "-w=json"}, 0, R"({"keys":1,)"},  // the key "pods"
      {{"du", "pods", "-n", "payments", "-w=json"}, 0, R"({"keys":1,)"},
      {{"du", "pods", "-A", "-w=json"}, 0, R"({"keys":2,)"},
  };
  for (const auto& c : cases) {
    const auto result = ctl(c.words);
    EXPECT_EQ(result.status.code, c.code) << result.err;
    EXPECT_THAT(result.out, testing::StartsWith(c.out)) << result.err;
  }
  EXPECT_EQ(cluster_.get("/registry/pods/shop/web"), "{}");
  const auto txn = ctl({"txn"}, "\nget pods -n shop\n\n\n");
  EXPECT_NE(txn.status.code, 0);
  EXPECT_THAT(txn.err, HasSubstr("write the key instead"));
}

TEST_F(CtlInput, WritesASavedSecretBackUnchanged) {
  using namespace std::string_literals;
  const std::string key = "/registry/secrets/default/a";
  const auto secret = "k8s\0\n\x0c\n\x02v1\x12\x06Secret\x12\x05\n\x03\n\x01s"s;
  ASSERT_EQ(ctl({"put", key}, secret).status.code, 0);
  const auto saved = ctl({"get", key, "--print-value-only"});
  EXPECT_EQ(saved.out, secret + "\n") << "as etcdctl";
  EXPECT_EQ(ctl({"put", key}, saved.out).status.code, 0);
  const std::string placeholder = "<redacted: 5 bytes>";
  const struct {
    Words words;
    std::string input;
  } cases[] = {{{"put", key, placeholder}, ""},
               {{"put", key}, placeholder + "\n"},
               {{"txn"}, fmt::format("\nput {} '{}'\n\n\n", key, placeholder)},
               {{"shell"}, fmt::format("put {} '{}'\n", key, placeholder)}};
  for (const auto& c : cases) {
    const auto refused = ctl(c.words, c.input);
    EXPECT_NE(refused.status.code, 0) << c.words[0];
    EXPECT_THAT(refused.err, HasSubstr("refused to write \"<redacted: 5 bytes>\"")) << c.words[0];
  }
  EXPECT_EQ(ctl({"get", key, "--print-value-only"}).out, saved.out);
}

TEST_F(CtlInput, SavesASnapshotFromOneEndpointOnly) {
  const kit::TempDir dir;
  const auto two = cluster_.endpoint(0) + "," + cluster_.endpoint(0);
  const auto refused = ctl({"--endpoints=" + two, "snapshot", "save", dir.file("s.db")});
  EXPECT_EQ(refused.status.code, 5) << "as etcdctl";
  EXPECT_THAT(refused.err, HasSubstr("not multiple"));
}

TEST_F(CtlInput, ReportsASnapshotThatLacksItsEnd) {
  const kit::TempDir dir;
  const auto file = dir.file("s.db");
  ASSERT_EQ(ctl({"snapshot", "save", file}).status.code, 0);
  EXPECT_EQ(ctl({"snapshot", "status", file}).status.code, 0);
  const auto whole = dir.read("s.db");
  for (const std::size_t missing : {1U, 32U, 100U, 4'096U, 4'128U}) {
    dir.write("s.db", whole.substr(0, whole.size() - missing));
    EXPECT_EQ(ctl({"snapshot", "status", file}).status.code, 1) << missing;
  }
}

}  // namespace
}  // namespace etcdmon
