// The commands of next steps, run as an operator pastes them.
#include <filesystem>
#include <set>
#include <string>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "alert/rules/rule.hpp"
#include "alert/words/advice/advice.hpp"
#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/monitor.hpp"
#include "kit/program.hpp"
#include "kit/run.hpp"
#include "kit/temp_dir.hpp"
#include "kit/versions.hpp"
#include "launcher/reserved_port.hpp"
#include "model/testing/all_checks.hpp"
#include "model/testing/states.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::EtcdCluster;
using nlohmann::json;
using testing::HasSubstr;

class NextStep : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  // In a shell that finds the monitor.
  async::ProcessResult paste(const std::string& command, const std::string& input = {}) const {
    const auto programs = std::filesystem::absolute(kit::monitor_binary()).parent_path();
    return kit::run_command({"bash", "-c",
                             fmt::format("cd {}\nPATH={}:$PATH\n{}", folder_.path().string(),
                                         programs.string(), command)},
                            input, 60s);
  }

  // As the monitor would see it after its first health check.
  static alert::AdviceFacts facts_of(EtcdCluster& cluster) {
    alert::AdviceFacts facts;
    const auto leader = cluster.leader();
    for (std::size_t i = 0; i < cluster.size(); ++i) {
      const auto& member = cluster.member(i);
      alert::AdvisedMember known;
      known.id = cluster.id(i);
      known.name = member.name;
      known.host = "127.0.0.1";
      known.url = member.client_url;
      known.metrics_url = member.client_url + "/metrics";
      known.peer_urls = {member.peer_url};
      known.reach = model::Reach::kReachable;
      known.state = model::usual_state(known.reach);
      known.leader = i == leader;
      known.claims_leadership = known.leader;
      known.runs = true;
      facts.members.push_back(std::move(known));
    }
    facts.voters = static_cast<int>(cluster.size());
    facts.quorum_size = facts.voters / 2 + 1;
    facts.has_quorum = true;
    return facts;
  }

  // Fills the database with old revisions of one key.
  static void fill_with_history(EtcdCluster& cluster) {
    const std::string value(1U << 20U, 'x');
    try {
      for (int i = 0; i < 50; ++i) cluster.put("big", value);
    } catch (const std::runtime_error& error) {
      EXPECT_THAT(error.what(), HasSubstr("space"));
    }
  }

  static json check(std::vector<std::string> flags) {
    flags.insert(flags.begin(), {kit::monitor_binary(), "check", "-w=json"});
    return json::parse(kit::run_command(std::move(flags)).out);
  }

  kit::TempDir folder_;
};

TEST_P(NextStep, EmptiesAFullDatabase) {
  EtcdCluster cluster({.version = GetParam(), .quota_bytes = 8U << 20U});
  fill_with_history(cluster);
  const auto endpoint = "--endpoints=" + cluster.endpoint(0);
  const auto next = check({endpoint})["next"];
  ASSERT_EQ(next["rule"], "AlarmNospace") << next;
  const auto done = paste(next["command"].get<std::string>() + " --yes");
  EXPECT_EQ(done.status.code, 0) << next["command"] << done.out << done.err;
  EXPECT_TRUE(check({endpoint})["next"].is_null());
  cluster.put("after", "1");
}

TEST_P(NextStep, AsksForThePasswordOnce) {
  EtcdCluster cluster({.version = GetParam(), .quota_bytes = 8U << 20U});
  cluster.enable_auth("root-password", {{"monitor", "m", "read"}});
  fill_with_history(cluster);
  const auto next = check({"--endpoints=" + cluster.endpoint(0), "--user=monitor:m"})["next"];
  ASSERT_EQ(next["rule"], "AlarmNospace") << next;
  // The command is in parentheses, with the question for the password.
  auto command = next["command"].get<std::string>();
  const auto done = paste(command.insert(command.rfind(')'), " --yes"), "root-password\n");
  EXPECT_EQ(done.status.code, 0) << next["command"] << done.out << done.err;
  cluster.put("after", "1");
}

TEST_P(NextStep, ReplacesALostMember) {
  EtcdCluster cluster({.version = GetParam()});
  const auto lost = cluster.follower();
  auto facts = facts_of(cluster);
  cluster.kill(lost);
  auto& member = facts.members[lost];
  member.reach = model::Reach::kUnreachable;
  member.state = model::usual_state(member.reach);
  member.cause = Cause::kTimeout;
  member.runs = false;
  member.may_be_lost = true;
  const auto next = alert::advise(
      {.facts = facts, .access = {}, .rule = "MemberUnreachable", .member = member.id});
  const auto begun = paste(next.command + " --yes --no-wait -w=json");
  ASSERT_EQ(begun.status.code, 0) << next.command << begun.out << begun.err;
  cluster.put("meanwhile", "1");

  // The second --data-dir applies: the default one may not exist on this machine.
  std::vector<std::string> etcd_flags{GetParam().etcd};
  const auto start = json::parse(begun.out)["start"];
  for (const auto& flag : start["flags"]) etcd_flags.push_back(flag.get<std::string>());
  etcd_flags.push_back("--data-dir=" + (folder_.path() / "new").string());
  const kit::Program etcd(etcd_flags);
  // The command has only the old ID, so it learns the name when the new member has joined.
  ASSERT_TRUE(kit::eventually([&] { return etcd.err().find("published") != std::string::npos; },
                              std::chrono::seconds(30)))
      << etcd.err();
  const auto done = paste(next.command + " --yes");
  EXPECT_EQ(done.status.code, 0) << next.command << done.out << done.err << etcd.err();
  EXPECT_THAT(done.out, HasSubstr("Done: 3 of 3 voters up"));
}

// The proxy names only itself, but its command names the members.
TEST_P(NextStep, LeadsFromAGrpcProxyToTheMembers) {
  EtcdCluster cluster({.version = GetParam()});
  const auto port = launcher::ReservedPort::take("127.0.0.1");
  ASSERT_TRUE(port) << port.error().message;
  const auto address = fmt::format("127.0.0.1:{}", port->number());
  const kit::Program proxy({GetParam().etcd, "grpc-proxy", "start",
                            "--endpoints=" + cluster.endpoint(0), "--listen-addr=" + address,
                            "--advertise-client-url=" + address});
  const auto listens = [&] { return kit::fetch("http://" + address + "/metrics").status != 0; };
  ASSERT_TRUE(kit::eventually(listens, std::chrono::seconds(30))) << proxy.err();
  auto found = check({"--endpoints=http://" + address});
  ASSERT_FALSE(found["verdicts"].empty()) << found << proxy.err();
  EXPECT_THAT(found["verdicts"][0]["summary"].get<std::string>(),
              HasSubstr("is etcd's gRPC proxy, which does not list them."));
  EXPECT_TRUE(found["healthy"].is_null()) << "it is not down";
  const auto next = found["next"]["command"].get<std::string>();
  EXPECT_THAT(paste(next).out, HasSubstr("--endpoints=" + cluster.endpoint(0))) << next;
}

TEST_P(NextStep, CommandsOfCtlSucceed) {
  EtcdCluster cluster({.version = GetParam()});
  const auto facts = facts_of(cluster);
  std::set<std::string_view> rules;
  for (const auto& rule : alert::catalogue()) rules.insert(rule.name);
  for (const auto& check : model::check_definitions()) rules.insert(check.name);
  std::int64_t revision = 1;
  std::set<std::string> done;
  for (const auto rule : rules) {
    const auto next = alert::advise({.facts = facts,
                                     .access = {},
                                     .rule = rule,
                                     .subject = facts.members[1].url,
                                     .member = facts.members[1].id,
                                     .revision = revision + 1});
    const bool changes_members = next.command.find("member remove") != std::string::npos ||
                                 next.command.find("member promote") != std::string::npos;
    if (!next.command.starts_with("etcd-monitor ctl") || changes_members ||
        !done.insert(next.command).second)
      continue;
    if (next.command.find("compaction") != std::string::npos) {
      cluster.put("key", "value");
      ++revision;
    }
    const auto ran = paste(next.command);
    EXPECT_EQ(ran.status.code, 0) << rule << "\n" << next.command << "\n" << ran.out << ran.err;
  }
}

ETCDMON_NEWEST_AND_NIGHTLY(NextStep);

}  // namespace
}  // namespace etcdmon
