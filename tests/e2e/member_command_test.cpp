// `etcd-monitor member` on real clusters: members are replaced with the flags that it prints.
#include <atomic>
#include <csignal>
#include <memory>
#include <string>
#include <thread>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "kit/certificates.hpp"
#include "kit/closed_port.hpp"
#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/monitor.hpp"
#include "kit/program.hpp"
#include "kit/run.hpp"
#include "kit/temp_dir.hpp"
#include "kit/versions.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::EtcdCluster;
using nlohmann::json;
using testing::HasSubstr;

class MemberCommand : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  std::vector<std::string> command(const EtcdCluster& cluster,
                                   std::vector<std::string> words) const {
    words.insert(words.begin(), {kit::monitor_binary(), "member"});
    words.insert(words.end(), {"--endpoints=" + cluster.endpoint(asked_), "--yes"});
    words.insert(words.end(), login_.begin(), login_.end());
    return words;
  }
  json run(const EtcdCluster& cluster, std::vector<std::string> words) const {
    words.emplace_back("--write-out=json");
    const auto result = kit::run_command(command(cluster, std::move(words)), {}, 60s);
    EXPECT_EQ(result.status.code, 0) << result.err;
    return json::parse(result.out);
  }
  // Starts etcd as an operator who copies the flags.
  void start_new_member(const json& report) {
    std::vector<std::string> argv{GetParam().etcd};
    for (const auto& flag : report["start"]["flags"]) argv.push_back(flag);
    argv.push_back("--data-dir=" + (folder_.path() / "new").string());
    argv.insert(argv.end(), more_flags_.begin(), more_flags_.end());
    new_member_ = std::make_unique<kit::Program>(argv);
  }

  // All members require client certificates, also of each other. Later commands bring one.
  EtcdCluster start_cluster_with_certificates() {
    kit::CertificateAuthority authority(folder_.path());
    auto tls = authority.etcd_tls(kit::CertificateAuthority::ClientAuth::kRequired);
    tls.peers = true;
    more_flags_ = {"--heartbeat-interval=500", "--election-timeout=5000"};
    for (const auto* const kind : {"", "peer-"}) {
      more_flags_.push_back(fmt::format("--{}cert-file={}", kind, tls.cert));
      more_flags_.push_back(fmt::format("--{}key-file={}", kind, tls.key));
      more_flags_.push_back(fmt::format("--{}trusted-ca-file={}", kind, tls.ca));
      more_flags_.push_back(fmt::format("--{}client-cert-auth", kind));
    }
    const auto client = authority.client("operator");
    login_ = {"--cacert=" + tls.ca, "--cert=" + client.cert, "--key=" + client.key};
    // The handshakes of a busy machine must cause no election.
    return EtcdCluster({.version = GetParam(), .tls = tls, .heartbeat = 500ms, .election = 5s});
  }

  kit::TempDir folder_;
  std::size_t asked_ = 0;                ///< the member that the command asks first
  std::vector<std::string> login_;       ///< flags of the command
  std::vector<std::string> more_flags_;  ///< of etcd, the same for all members
  std::unique_ptr<kit::Program> new_member_;
};

TEST_P(MemberCommand, ReplacesAMemberThatIsDown) {
  EtcdCluster cluster({.version = GetParam()});
  cluster.put("before", "1");
  const auto old = cluster.member(1);
  cluster.kill(1);
  cluster.leader();
  const auto begun = run(cluster, {"replace", old.name, "--new-name=new", "--no-wait"});
  EXPECT_FALSE(begun["done"]);
  start_new_member(begun);
  const auto finished = run(cluster, {"replace", old.name, "--new-name=new"});
  EXPECT_TRUE(finished["done"]);
  EXPECT_EQ(finished["quorum"], "3 of 3 voters up, quorum is 2: tolerates 1 failure");
  const auto value = kit::run_checked(
      {GetParam().etcdctl, "--endpoints=" + old.client_url, "get", "before", "--print-value-only"});
  EXPECT_EQ(value, "1\n") << "the new member has the data";
}

TEST_P(MemberCommand, RefusesToReplaceAHealthyMemberThatOnlyTheOthersReach) {
  const kit::ClosedPort unreachable;
  EtcdCluster cluster({.version = GetParam(), .advertise_client = [&](const auto& member) {
                         return member.name == "m2" ? "http://" + unreachable.address()
                                                    : member.client_url;
                       }});
  const auto refused =
      kit::run_command(command(cluster, {"replace", cluster.member(1).name, "--no-wait"}), {}, 60s);
  EXPECT_EQ(refused.status.code, 1) << refused.out;
  EXPECT_THAT(refused.err, HasSubstr("is running: "));
  EXPECT_THAT(refused.err,
              HasSubstr("only unreachable from this machine, at http://" + unreachable.address()));
  EXPECT_THAT(cluster.etcdctl({"member", "list"}), HasSubstr(", " + cluster.member(1).name + ","));
}

TEST_P(MemberCommand, RefusesAPlanThatHasChangedBeforeItsConfirmation) {
  EtcdCluster cluster({.version = GetParam()});
  const auto leader = cluster.leader();
  const auto confirmation = folder_.file("confirmation");
  kit::run_checked({"mkfifo", confirmation});
  // `script` gives the command a terminal.
  kit::Program command(
      {"sh", "-c",
       fmt::format("cat {} | script -qec '{} member remove {} --endpoints={}' /dev/null",
                   confirmation, kit::monitor_binary(), cluster.member((leader + 1) % 3).name,
                   cluster.endpoint(leader))});
  ASSERT_TRUE(command.await_text("Continue?", 30s)) << command.out();
  cluster.remove((leader + 2) % 3);
  kit::run_checked({"sh", "-c", "echo y >" + confirmation});
  const auto status = command.wait(60s);
  ASSERT_TRUE(status);
  EXPECT_EQ(status->code, 1);
  EXPECT_THAT(command.out(),
              HasSubstr("nothing was changed: another client has added or removed a voter"));
  EXPECT_THAT(cluster.etcdctl({"member", "list"}),
              HasSubstr(", " + cluster.member((leader + 1) % 3).name + ","));
}

ETCDMON_NEWEST_AND_NIGHTLY(MemberCommand);

using InterruptedMemberCommand = MemberCommand;

// The leader is replaced while a client writes; the command is stopped and started again.
TEST_P(InterruptedMemberCommand, ContinuesUnderLoad) {
  EtcdCluster cluster({.version = GetParam()});
  const auto leader = cluster.leader();
  const auto& old = cluster.member(leader);
  const auto& other = cluster.member(leader == 0 ? 1 : 0);
  std::atomic<bool> stop = false;
  int failed = 0;
  std::thread writer([&] {
    for (int i = 0; !stop; ++i) {
      const auto result = kit::run_command(
          {GetParam().etcdctl, "--endpoints=" + other.client_url, "put", "key", std::to_string(i)});
      if (result.status.code != 0) ++failed;
    }
  });
  const kit::ClosedPort peer_port;
  const kit::ClosedPort client_port;
  const std::vector<std::string> words{"replace", old.name, "--new-name=new",
                                       "--peer-urls=http://" + peer_port.address(),
                                       "--client-urls=http://" + client_port.address()};
  kit::Program first(command(cluster, words));
  EXPECT_TRUE(first.await_text("] Start etcd for new", 60s)) << first.out() << first.err();
  const auto status = first.terminate();
  EXPECT_TRUE(status && status->code == 130);
  EXPECT_THAT(first.err(), HasSubstr("run the same command to resume"));

  auto begun = words;
  begun.emplace_back("--no-wait");
  start_new_member(run(cluster, begun));
  EXPECT_TRUE(run(cluster, words)["done"]);
  stop = true;
  writer.join();
  EXPECT_EQ(failed, 0);
  EXPECT_THAT(
      kit::run_checked({GetParam().etcdctl, "--endpoints=" + other.client_url, "member", "list"}),
      testing::Not(HasSubstr(old.name + ",")));
}

TEST_P(InterruptedMemberCommand, WorksWithCertificatesAndALogin) {
  auto cluster = start_cluster_with_certificates();
  const auto leader = cluster.leader();
  const auto down = cluster.follower();
  asked_ = leader;
  cluster.enable_auth("secret", {{.name = "reader", .password = "secret", .permission = "read"}});
  // The name in the certificate is not a user of etcd.
  const auto unknown = kit::run_command(command(cluster, {"remove", cluster.member(leader).name}));
  EXPECT_THAT(unknown.err, HasSubstr("--user=root"));
  EXPECT_EQ(cluster.leader(), leader) << "nothing is changed before the refusal";
  login_.emplace_back("--user=reader:secret");
  const auto refused = kit::run_command(command(cluster, {"remove", cluster.member(2).name}));
  EXPECT_EQ(refused.status.code, 1);
  EXPECT_THAT(refused.err, HasSubstr("root role"));

  login_.back() = "--user=root:secret";
  const kit::ClosedPort peer_port;
  const kit::ClosedPort client_port;
  const std::vector<std::string> add{"add", "new", "--peer-urls=https://" + peer_port.address(),
                                     "--client-urls=https://" + client_port.address()};
  auto begun = add;
  begun.emplace_back("--no-wait");
  start_new_member(run(cluster, begun));
  EXPECT_EQ(run(cluster, add)["quorum"], "4 of 4 voters up, quorum is 3: tolerates 1 failure");

  cluster.kill(down);
  EXPECT_TRUE(run(cluster, {"remove", cluster.member(down).name})["done"]);
  const auto left = run(cluster, {"remove", cluster.member(leader).name});
  EXPECT_EQ(left["quorum"], "2 of 2 voters up, quorum is 2: no redundancy");
}

TEST_P(InterruptedMemberCommand, ReplacesAMemberWithCertificatesAndALogin) {
  auto cluster = start_cluster_with_certificates();
  asked_ = cluster.leader();
  const auto down = cluster.follower();
  const auto old = cluster.member(down);
  cluster.enable_auth("secret", {});
  login_.emplace_back("--user=root:secret");
  cluster.kill(down);
  start_new_member(run(cluster, {"replace", old.name, "--no-wait"}));
  const auto finished = run(cluster, {"replace", old.name});
  EXPECT_TRUE(finished["done"]);
  EXPECT_EQ(finished["quorum"], "3 of 3 voters up, quorum is 2: tolerates 1 failure");
}

TEST_P(InterruptedMemberCommand, WaitsForASecondMemberThatFails) {
  EtcdCluster cluster({.version = GetParam()});
  cluster.kill(1);
  kit::Program replace(command(cluster, {"replace", cluster.member(1).name}));
  ASSERT_TRUE(replace.await_text("[2/4] Add", 60s)) << replace.out() << replace.err();
  cluster.kill(2);
  EXPECT_TRUE(replace.await_text("quorum", 30s));
  cluster.launch(2);
  EXPECT_TRUE(replace.await_text("[3/4] Start", 60s)) << replace.out() << replace.err();
  start_new_member(run(cluster, {"replace", cluster.member(1).name, "--no-wait",
                                 "--client-urls=" + cluster.member(1).client_url}));
  const auto status = replace.wait(60s);
  EXPECT_TRUE(status && status->code == 0) << replace.out() << replace.err();
}

INSTANTIATE_TEST_SUITE_P(Nightly, InterruptedMemberCommand, testing::ValuesIn(kit::etcd_versions()),
                         kit::version_name);

}  // namespace
}  // namespace etcdmon
