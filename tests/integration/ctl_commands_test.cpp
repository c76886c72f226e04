// Commands and safety checks of `etcd-monitor ctl` that etcdctl does not have.
#include <algorithm>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/monitor.hpp"
#include "kit/program.hpp"
#include "kit/python_peer.hpp"
#include "kit/run.hpp"
#include "kit/temp_dir.hpp"
#include "kit/versions.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using namespace std::string_literals;
using kit::EtcdCluster;
using nlohmann::json;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;
using Words = std::vector<std::string>;

// A Lease named "a" as the API server stores it.
const std::string kLease =
    "k8s\0\n\x1f\n\x16"
    "coordination.k8s.io/v1\x12\x05Lease\x12\x0b\n\x03\n\x01"
    "a\x12\x04\n\x02me"s;
const std::string kSecret = "k8s\0\n\x0c\n\x02v1\x12\x06Secret\x12\x05\n\x03\n\x01s"s;

class CtlCommands : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  static EtcdCluster::Options members(std::size_t count) {
    return {.version = GetParam(), .members = count};
  }
  static Words command_line(const EtcdCluster& cluster, Words words) {
    Words argv{kit::monitor_binary(), "ctl",
               fmt::format("--endpoints={}", fmt::join(cluster.endpoints(), ","))};
    argv.insert(argv.end(), words.begin(), words.end());
    return argv;
  }
  static async::ProcessResult ctl(const EtcdCluster& cluster, Words words, std::string input = {}) {
    return kit::run_command(command_line(cluster, std::move(words)), std::move(input));
  }
  // `typing` is a shell script that prints the user's input. A shell also splits `words`.
  static async::ProcessResult at_terminal(const EtcdCluster& cluster, Words words,
                                          const std::string& typing) {
    const kit::TempDir home;
    Words argv{"sh", "-c", "{ " + typing + "; } | script -qec \"$*\" /dev/null", "sh",
               "XDG_STATE_HOME=" + home.path().string()};
    const auto command = command_line(cluster, std::move(words));
    argv.insert(argv.end(), command.begin(), command.end());
    return kit::run_command(std::move(argv));
  }
};

// For each page, a member counts all remaining keys.
TEST_P(CtlCommands, GetReadsASmallDatabaseInOneRequest) {
  EtcdCluster cluster(members(1));
  constexpr int kKeys = 4'100;  // more than a first page
  for (int i = 0; i < kKeys;) {
    std::string puts = "\n";
    for (int j = 0; j < 100; ++j, ++i) puts += fmt::format("put many/{} v\n", i);
    ASSERT_EQ(ctl(cluster, {"txn"}, puts + "\n\n").status.code, 0);
  }
  const auto all = ctl(cluster, {"get", "many/", "--prefix", "--print-value-only", "--debug"});
  EXPECT_EQ(all.out.size(), 2U * kKeys);
  const auto asked = all.err.find("KV/Range");
  EXPECT_NE(asked, std::string::npos) << all.err;
  EXPECT_EQ(all.err.find("KV/Range", asked + 1), std::string::npos) << all.err;
}

TEST_P(CtlCommands, NamesTheLimitThatARequestExceeds) {
  EtcdCluster cluster(members(1));
  std::string puts = "\n";
  for (int i = 0; i < 129; ++i) puts += fmt::format("put k{} v\n", i);
  const auto many = ctl(cluster, {"txn"}, puts + "\n\n");
  EXPECT_THAT(many.err,
              AllOf(HasSubstr("too many operations"), HasSubstr("or raise --max-txn-ops")));
  const auto large = ctl(cluster, {"put", "k"}, std::string(1'700'000, 'v'));
  EXPECT_THAT(large.err, AllOf(HasSubstr("request is too large"), HasSubstr("on every etcd")));
  const auto larger = ctl(cluster, {"put", "k"}, std::string(3'000'000, 'v'));
  EXPECT_THAT(larger.err, AllOf(HasSubstr("larger than max"), HasSubstr("for this command")));
}

TEST_P(CtlCommands, ALoginAtAHungMemberDoesNotMakeTheOthersUnhealthy) {
  EtcdCluster cluster(members(3));
  cluster.enable_auth("secret");
  const auto hung = cluster.follower();
  const auto leader = cluster.endpoint(cluster.leader());
  cluster.stop(hung);
  const auto health = kit::run_command(
      {kit::monitor_binary(), "ctl", "endpoint", "health", "--user=root:secret",
       fmt::format("--endpoints={},{}", cluster.endpoint(hung), leader), "--dial-timeout=10s"});
  cluster.cont(hung);
  EXPECT_THAT(health.out + health.err, HasSubstr(leader + " is healthy"));
  EXPECT_EQ(health.status.code, 1);
}

TEST_P(CtlCommands, DiffListsTheDifferencesOfTwoClusters) {
  EtcdCluster here(members(1));
  EtcdCluster there(members(1));
  for (const auto* key : {"a/same", "a/changed", "a/here"}) here.put(key, "1");
  for (const auto* key : {"b/there", "b/same", "b/changed"}) there.put(key, "1");
  there.put("b/changed", "22");
  const Words diff{"diff", there.endpoint(0), "--prefix=a/", "--dest-prefix=b/"};
  const auto found = ctl(here, diff);
  EXPECT_EQ(found.status.code, 1);
  EXPECT_EQ(found.out,
            "~ \"a/changed\"  value (1 B, 2 B)\n- \"a/here\"  1 B, revision 4\n"
            "+ \"b/there\"  1 B, revision 2\n");
  EXPECT_THAT(found.err, HasSubstr("3 of 4 keys differ"));
  there.etcdctl({"del", "b/there"});
  there.put("b/changed", "1");
  here.etcdctl({"del", "a/here"});
  EXPECT_EQ(ctl(here, diff).status.code, 0);
  there.kill(0);
  EXPECT_EQ(ctl(here, diff).status.code, 2);
}

TEST_P(CtlCommands, DiffFindsTheMemberWhoseDataDiffers) {
  EtcdCluster cluster(members(3));
  cluster.put("k", "v");
  const auto same = ctl(cluster, {"diff", "--cluster"});
  EXPECT_EQ(same.status.code, 0) << same.out << same.err;
  EXPECT_THAT(same.err, HasSubstr("are the same up to revision"));
  cluster.corrupt(1);
  const auto found = ctl(cluster, {"diff"});
  EXPECT_EQ(found.status.code, 1) << found.err;
  EXPECT_THAT(found.out, StartsWith("~ \"kit/corrupt\"  value (")) << found.err;
}

TEST_P(CtlCommands, RefusesWhatWouldLoseTheQuorum) {
  EtcdCluster cluster(members(3));
  cluster.put("k", "v");
  const auto harmless = ctl(cluster, {"del", "", "--prefix", "--dry-run"});
  EXPECT_EQ(harmless.status.code, 0);
  EXPECT_THAT(harmless.out, HasSubstr("Nothing was changed"));
  EXPECT_EQ(cluster.get("k"), "v");
  const auto follower = cluster.follower();
  const auto other = 3 - follower - cluster.leader();
  const auto id = fmt::format("{:x}", cluster.id(other).value);
  cluster.kill(follower);
  for (const Words& words : {Words{"member", "remove", id}, Words{"defrag", "--cluster"}}) {
    const auto refused = ctl(cluster, words);
    EXPECT_EQ(refused.status.code, 1) << refused.out << refused.err;
    EXPECT_THAT(refused.err, AllOf(HasSubstr("refused"), HasSubstr("--yes")));
  }
  EXPECT_THAT(cluster.etcdctl({"member", "list"}), HasSubstr(id));
}

TEST_P(CtlCommands, AsksForConfirmationAtATerminal) {
  EtcdCluster cluster(members(1));
  cluster.put("k", "v");
  const Words everything{"del", "''", "--prefix"};
  const auto kept = at_terminal(cluster, everything, "echo n");
  EXPECT_EQ(kept.status.code, 1);
  EXPECT_THAT(kept.out, AllOf(HasSubstr("every key in the cluster: 1 keys"), HasSubstr("[y/N]")));
  EXPECT_EQ(cluster.get("k"), "v");
  EXPECT_EQ(at_terminal(cluster, everything, "echo y").status.code, 0);
  EXPECT_EQ(cluster.get("k"), "");
}

TEST_P(CtlCommands, ChangesMembersAndTheLeader) {
  EtcdCluster cluster(members(3));
  const auto next = cluster.follower();
  const auto moved = ctl(cluster, {"move-leader", fmt::format("{:x}", cluster.id(next).value)});
  EXPECT_EQ(moved.status.code, 0) << moved.err;
  EXPECT_EQ(cluster.leader(), next);
  // Refused until the members have been connected for five seconds.
  async::ProcessResult added;
  const auto is_added = [&] {
    added = ctl(cluster, {"member", "add", "x", "--learner", "--peer-urls=http://127.0.0.1:1"});
    return added.status.code == 0;
  };
  ASSERT_TRUE(kit::eventually(is_added, 20s)) << added.err;
  EXPECT_THAT(added.out, AllOf(HasSubstr("ETCD_NAME=\"x\""), HasSubstr("x=http://127.0.0.1:1")));
  const auto list = ctl(cluster, {"member", "list"}).out;
  const auto end = list.find(", unstarted");
  ASSERT_NE(end, std::string::npos) << list;
  const auto begin = list.rfind('\n', end) + 1;
  const auto id = list.substr(begin, end - begin);
  const auto updated = ctl(cluster, {"member", "update", id, "--peer-urls=http://127.0.0.1:2"});
  EXPECT_EQ(updated.status.code, 0) << updated.err;
  EXPECT_THAT(cluster.etcdctl({"member", "list"}), HasSubstr("http://127.0.0.1:2,"));
  const auto promoted = ctl(cluster, {"member", "promote", id});
  EXPECT_EQ(promoted.status.code, 1);
  EXPECT_THAT(promoted.err, HasSubstr("in sync with leader"));
  EXPECT_EQ(ctl(cluster, {"member", "remove", id}).status.code, 0);
  EXPECT_THAT(cluster.etcdctl({"member", "list"}), Not(HasSubstr(id)));
}

TEST_P(CtlCommands, DefragEndsWithTheLeaderAndSkipsStoppedMembers) {
  EtcdCluster cluster(members(3));
  const auto leader = cluster.leader();
  const auto whole = ctl(cluster, {"defrag", "--cluster"});
  EXPECT_EQ(whole.status.code, 0) << whole.err;
  EXPECT_EQ(std::ranges::count(whole.out, '\n'), 3) << whole.out;
  EXPECT_THAT(whole.out.substr(whole.out.rfind("Finished")), HasSubstr(cluster.endpoint(leader)));
  const auto victim = cluster.follower();
  cluster.kill(victim);
  EXPECT_NE(ctl(cluster, {"defrag", "--cluster"}).status.code, 0) << "a voter is down";
  const auto others = ctl(cluster, {"defrag", "--cluster", "--yes", "--command-timeout=0"});
  EXPECT_EQ(others.status.code, 0) << others.err;
  EXPECT_EQ(std::ranges::count(others.out, '\n'), 2) << others.out;
  EXPECT_THAT(others.err, HasSubstr("is skipped: it is not responding"));
}

TEST_P(CtlCommands, DefragStopsAtAFailure) {
  EtcdCluster cluster(members(3));
  Loop loop;
  const auto behind = cluster.endpoint(cluster.follower());
  const PythonPeer proxy(loop, "picky_proxy.py",
                         {behind.substr(behind.find("//") + 2), "Defragment=INTERNAL"});
  const auto endpoints = fmt::format("--endpoints=127.0.0.1:{},{}", proxy.port("grpc"),
                                     cluster.endpoint(cluster.leader()));
  const auto failed = kit::run_command({kit::monitor_binary(), "ctl", endpoints, "defrag"});
  EXPECT_EQ(failed.status.code, 1);
  EXPECT_EQ(failed.out, "");
  EXPECT_THAT(failed.err, HasSubstr("1 more members were not defragmented"));
}

TEST_P(CtlCommands, AlarmsAreDisarmedOnlyWhenConfirmed) {
  auto small = members(1);
  small.quota_bytes = 8U << 20U;
  EtcdCluster cluster(std::move(small));
  cluster.fill_quota();
  const auto full = ctl(cluster, {"alarm", "disarm"});
  EXPECT_EQ(full.status.code, 1);
  EXPECT_THAT(full.err, AllOf(HasSubstr("compact, then defrag"), HasSubstr("--yes")));
  EXPECT_THAT(ctl(cluster, {"alarm", "disarm", "--yes"}).out, HasSubstr("alarm:NOSPACE"));
  cluster.raise_alarm(0, "CORRUPT");
  const auto corrupt = ctl(cluster, {"alarm", "disarm"});
  EXPECT_EQ(corrupt.status.code, 1);
  EXPECT_THAT(corrupt.err, AllOf(HasSubstr("different data"), HasSubstr("--yes")));
  EXPECT_THAT(ctl(cluster, {"alarm", "list"}).out, HasSubstr("alarm:CORRUPT"));
  EXPECT_EQ(ctl(cluster, {"alarm", "disarm", "--yes"}).status.code, 0);
  EXPECT_EQ(ctl(cluster, {"alarm", "list"}).out, "");
}

TEST_P(CtlCommands, AKeyIsDeletedWithItsLease) {
  EtcdCluster cluster(members(1));
  const auto granted = ctl(cluster, {"lease", "grant", "1000"}).out;
  ASSERT_THAT(granted, HasSubstr("granted with TTL(1000s)"));
  const auto id = granted.substr(std::string_view("lease ").size(), 16);
  ASSERT_EQ(ctl(cluster, {"put", "k", "v", "--lease=" + id}).status.code, 0);
  EXPECT_THAT(ctl(cluster, {"lease", "timetolive", id, "--keys"}).out,
              HasSubstr("attached keys([k])"));
  EXPECT_THAT(ctl(cluster, {"lease", "keep-alive", id, "--once"}).out,
              HasSubstr("keepalived with TTL(1000)"));
  EXPECT_EQ(ctl(cluster, {"lease", "revoke", id}).out, "lease " + id + " revoked\n");
  EXPECT_EQ(ctl(cluster, {"get", "k"}).out, "");
}

TEST_P(CtlCommands, TheElectedLeaderLeadsUntilInterrupted) {
  EtcdCluster cluster(members(1));
  kit::Program leader(command_line(cluster, {"elect", "e", "me"}));
  ASSERT_TRUE(leader.await_text("me\n")) << leader.err();
  const kit::Program listener(command_line(cluster, {"elect", "-l", "e"}));
  EXPECT_TRUE(listener.await_text("me\n")) << listener.err();
  leader.signal(SIGINT);
  const auto ended = leader.wait(5s);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->code, 0);
  EXPECT_EQ(ctl(cluster, {"get", "e/", "--prefix"}).out, "");
}

TEST_P(CtlCommands, TheShellRunsLinesFromAPipe) {
  EtcdCluster cluster(members(1));
  const auto result = ctl(cluster, {"shell"},
                          "put a/1 'v 1'\nput a/2 v\nput b v\nget a/1\n"
                          "du --depth=1 -w=json\n"
                          "put b elsewhere --endpoints=127.0.0.1:1\n"
                          "txn\nvalue(\"b\") = \"x\"\n\nput b wrong\n\nput c right\n\n"
                          "exit\nget b\n");
  EXPECT_THAT(result.out, StartsWith("OK\nOK\nOK\na/1\nv 1\n{")) << result.err;
  const auto begin = result.out.find('{');
  const auto usage = json::parse(result.out.substr(begin, result.out.find('\n', begin) - begin));
  EXPECT_EQ(usage["keys"], 3);
  EXPECT_EQ(usage["prefixes"][0]["prefix"], "a/");
  EXPECT_EQ(cluster.get("b"), "v");
  EXPECT_EQ(cluster.get("c"), "right");
}

// The shell runs a command to complete a key.
TEST_P(CtlCommands, CtrlCCancelsTheLineAndNotTheShell) {
  EtcdCluster cluster(members(1));
  cluster.put("key", "v");
  const std::string typing =
      R"(sleep 1; printf 'get k\t\n'; sleep 1; printf 'get k\t'; sleep 1; printf '\003'; sleep 1; )"
      R"(printf 'put answered yes\nexit\n'; sleep 1)";
  EXPECT_THAT(at_terminal(cluster, {"shell"}, typing).out, HasSubstr("key\r\nv\r\n"));
  EXPECT_EQ(cluster.get("answered"), "yes");
}

TEST_P(CtlCommands, AnInteractiveWatchPrintsItsProgress) {
  EtcdCluster cluster(members(1));
  cluster.put("a", "1");
  const kit::Program watch(
      {"sh", "-c", R"({ echo "watch a"; while sleep 0.2; do echo progress; done; } | "$@")", "sh",
       kit::monitor_binary(), "ctl", "--endpoints=" + cluster.endpoint(0), "watch", "-i"});
  EXPECT_TRUE(watch.await_text("progress notify: 2")) << watch.err();
}

// Before that, the signal would end the process at once.
bool handles_signal(pid_t pid, int number) {
  std::ifstream status(fmt::format("/proc/{}/status", pid));
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("SigCgt:"))
      return ((std::stoull(line.substr(7), nullptr, 16) >> (number - 1)) & 1U) != 0;
  }
  return false;
}

// All commands wait for a member that does not answer.
TEST_P(CtlCommands, CtrlCEndsEveryCommand) {
  EtcdCluster cluster(members(1));
  const kit::TempDir dir;
  const std::string url = "--peer-urls=http://127.0.0.1:1";
  const struct {
    Words words;
    int code = 130;
  } cases[] = {
      {{"alarm", "disarm"}},
      {{"alarm", "list"}},
      {{"auth", "enable"}},
      {{"check", "datascale"}},
      {{"check", "perf"}},
      {{"compaction", "3"}},
      {{"decode", "a"}},
      {{"defrag"}},
      {{"del", "", "--prefix"}},
      {{"diff", "--cluster"}},
      {{"downgrade", "cancel"}},
      {{"du"}},
      {{"elect", "e", "me"}},
      {{"elect", "-l", "e"}, 0},
      {{"endpoint", "hashkv"}},
      {{"endpoint", "health"}},
      {{"endpoint", "status"}},
      {{"get", "a"}},
      {{"get", "a", "--prefix"}},
      {{"lease", "grant", "9"}},
      {{"lease", "keep-alive", "1"}},
      {{"lock", "l"}},
      {{"lock", "l", "--", "true"}},
      {{"make-mirror", "127.0.0.1:1"}},
      {{"member", "add", "x", url}},
      {{"member", "list"}},
      {{"move-leader", "1"}},
      {{"put", "a", "b"}},
      {{"role", "list"}},
      {{"snapshot", "save", dir.file("s.db")}},
      {{"top-keys"}, 0},
      {{"user", "list"}},
      {{"watch", "a"}},
  };
  cluster.stop(0);
  for (const auto& c : cases) {
    SCOPED_TRACE(fmt::format("{}", fmt::join(c.words, " ")));
    Words words{"--dial-timeout=60s", "--command-timeout=60s"};
    words.insert(words.end(), c.words.begin(), c.words.end());
    kit::Program program(command_line(cluster, std::move(words)));
    ASSERT_TRUE(kit::eventually([&] { return handles_signal(program.pid(), SIGINT); }));
    program.signal(SIGINT);
    const auto ended = program.wait(5s);
    ASSERT_TRUE(ended);
    EXPECT_EQ(ended->code, c.code) << program.err();
  }
  cluster.cont(0);
  EXPECT_TRUE(std::filesystem::is_empty(dir.path()));
}

TEST_P(CtlCommands, DecodesWhatKubernetesStores) {
  EtcdCluster cluster(members(1));
  ASSERT_EQ(ctl(cluster, {"put", "/registry/leases/a"}, kLease).status.code, 0);
  ASSERT_EQ(ctl(cluster, {"put", "/copy/of/a/secret"}, kSecret).status.code, 0);
  const auto lease = ctl(cluster, {"decode", "/registry/leases/a"});
  EXPECT_EQ(json::parse(lease.out)["spec"]["holderIdentity"], "me") << lease.err;
  // Also reads a value that etcdctl printed.
  const auto value = ctl(cluster, {"get", "/registry/leases/a", "--print-value-only"}).out;
  EXPECT_EQ(ctl(cluster, {"decode"}, value).out, lease.out);
  const auto all = ctl(cluster, {"decode", "--prefix", "/", "-w", "json"});
  EXPECT_EQ(all.status.code, 0) << all.err;
  EXPECT_THAT(all.out, AllOf(HasSubstr("\"kind\":\"Secret\""), HasSubstr("\"kind\":\"Lease\"")));
  EXPECT_THAT(ctl(cluster, {"decode", "--prefix", "/", "-w", "yaml"}).out,
              AllOf(HasSubstr("\n---\napiVersion: "), HasSubstr("\n  holderIdentity: me")));
  const auto missing = ctl(cluster, {"decode", "lease/b", "-n", "default"});
  EXPECT_EQ(missing.status.code, 1);
  EXPECT_THAT(missing.err, HasSubstr("does not exist"));
  const auto at_screen = [&cluster](const char* command) {
    return at_terminal(cluster, {command, "/copy/of/a/secret"}, "true").out;
  };
  EXPECT_THAT(at_screen("decode"), HasSubstr("\"/copy/of/a/secret\": it is a Secret"));
  EXPECT_THAT(at_screen("get"), AllOf(HasSubstr("<redacted: "), HasSubstr("--show-secrets")));
  EXPECT_THAT(at_screen("get --show-secrets"), Not(HasSubstr("<redacted: ")));
}

TEST_P(CtlCommands, TopKeysCountsChanges) {
  EtcdCluster cluster(members(1));
  kit::Program top(command_line(cluster, {"top-keys", "--duration=30s", "--depth=1", "-w=json"}));
  ASSERT_TRUE(top.await_text("will send every change"));
  // The watch may start shortly after the message.
  for (int i = 0; i < 20; ++i) cluster.put("hot/" + std::to_string(i % 3), "v");
  cluster.put("cold/1", "v");
  top.signal(SIGINT);
  const auto ended = top.wait();
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->code, 0);
  const auto found = json::parse(top.out());
  EXPECT_EQ(found["prefixes"][0]["prefix"], "hot/");
  EXPECT_GE(found["prefixes"][0]["changes"], 10);
  EXPECT_THAT(top.err(), HasSubstr("The member sent"));
}

TEST_P(CtlCommands, ChecksHowMuchMemoryDataTakes) {
  EtcdCluster cluster(members(1));
  const auto checked = ctl(cluster, {"check", "datascale", "--auto-compact"});
  EXPECT_EQ(checked.status.code, 0) << checked.out << checked.err;
  EXPECT_THAT(checked.out, AllOf(StartsWith("Start data scale check for work load [10000 key-value "
                                            "pairs, 1024 bytes per key-value, 50 concurrent"),
                                 HasSubstr("PASS: Approximate system memory used : ")));
  EXPECT_EQ(cluster.get("/etcdctl-check-datascale/"), "");
  cluster.put("/etcdctl-check-perf/mine", "v");
  const auto refused = ctl(cluster, {"check", "perf"});
  EXPECT_EQ(refused.status.code, 3);
  EXPECT_EQ(cluster.get("/etcdctl-check-perf/mine"), "v");
}

TEST_P(CtlCommands, AnInterruptedCheckDeletesItsKeys) {
  EtcdCluster cluster(members(1));
  const Words count{"get", "/etcdctl-check-perf/", "--prefix", "--count-only", "-w=fields"};
  kit::Program check(command_line(cluster, {"check", "perf", "--load=m"}));
  ASSERT_TRUE(kit::eventually(
      [&] { return ctl(cluster, count).out.find("\"Count\" : 0") == std::string::npos; }));
  check.signal(SIGINT);
  const auto ended = check.wait(5s);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->code, 130);
  EXPECT_THAT(ctl(cluster, count).out, HasSubstr("\"Count\" : 0"));
}

TEST_P(CtlCommands, AnInterruptedLockIsHeldUntilItsCommandHasEnded) {
  EtcdCluster cluster(members(1));
  const Words get{"get", "l/", "--prefix", "--keys-only"};
  const std::string script =
      "trap 'echo signalled; sleep 1; echo ended; exit 3' INT TERM; echo begun; "
      "while :; do sleep 0.05; done";
  kit::Program lock(command_line(cluster, {"lock", "l", "--", "sh", "-c", script}));
  ASSERT_TRUE(lock.await_text("begun"));
  lock.signal(SIGINT);
  ASSERT_TRUE(lock.await_text("signalled"));
  EXPECT_THAT(ctl(cluster, get).out, StartsWith("l/"));
  const auto ended = lock.wait(5s);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->code, 3);
  EXPECT_THAT(lock.out(), HasSubstr("ended"));
  EXPECT_EQ(ctl(cluster, get).out, "");
}

TEST_P(CtlCommands, ProcessesStartedByACommandUnderALockEndWithIt) {
  EtcdCluster cluster(members(1));
  const std::string script = R"(sh -c 'echo "begun $$."; exec sleep 60'; echo continued)";
  kit::Program lock(command_line(cluster, {"lock", "l", "--", "sh", "-c", script}));
  ASSERT_TRUE(lock.await_text("."));
  const auto out = lock.out();
  const auto inner = out.substr(out.find("begun ") + 6, out.find('.') - out.find("begun ") - 6);
  ::kill(lock.pid(), SIGTERM);
  ASSERT_TRUE(lock.wait(5s));
  // The command line of a zombie process is empty.
  const auto ended = [&inner] {
    std::ifstream file("/proc/" + inner + "/cmdline");
    return file.peek() == std::ifstream::traits_type::eof();
  };
  EXPECT_TRUE(kit::eventually(ended, 2s));
  EXPECT_THAT(lock.out(), Not(HasSubstr("continued")));
}

TEST_P(CtlCommands, ALockThatIsLostWhileItsCommandCleansUpStopsIt) {
  EtcdCluster cluster(members(1));
  const std::string script =
      "trap 'trap - TERM; echo signalled; while :; do sleep 0.05; done' TERM; echo begun; "
      "while :; do sleep 0.05; done";
  kit::Program lock(command_line(cluster, {"lock", "l", "--", "sh", "-c", script}));
  ASSERT_TRUE(lock.await_text("begun"));
  ::kill(lock.pid(), SIGTERM);  // not its whole group: the command would get the signal twice
  ASSERT_TRUE(lock.await_text("signalled"));
  const auto leases = ctl(cluster, {"lease", "list"}).out;
  const auto id = leases.substr(leases.find('\n') + 1, 16);
  ASSERT_EQ(ctl(cluster, {"lease", "revoke", id}).status.code, 0) << leases;
  const auto ended = lock.wait(30s);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->code, 1);
}

TEST_P(CtlCommands, AMirrorCopiesExistingKeysAndFollowsChanges) {
  EtcdCluster here(members(1));
  EtcdCluster there(members(1));
  here.put("dir/1", "one");
  here.put("other", "x");
  kit::Program mirror(command_line(
      here, {"make-mirror", there.endpoint(0), "--prefix=dir/", "--dest-prefix=copy/"}));
  ASSERT_TRUE(kit::eventually([&] { return there.get("copy/1") == "one"; }));
  const auto changed = ctl(here, {"txn"}, "\nput dir/2 two\ndel dir/1\n\n\n");
  ASSERT_EQ(changed.status.code, 0) << changed.err;
  ASSERT_TRUE(kit::eventually([&] { return there.get("copy/2") == "two"; }));
  EXPECT_EQ(ctl(there, {"get", "", "--prefix", "--keys-only"}).out, "copy/2\n\n");
  mirror.signal(SIGINT);
  const auto ended = mirror.wait(5s);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->code, 130);
}

TEST_P(CtlCommands, AMirrorSplitsWhatIsTooLargeForTheDestination) {
  EtcdCluster here(members(1));
  auto small = members(1);
  small.flags["max-request-bytes"] = "40000";
  EtcdCluster there(small);
  const std::string value(30'000, 'v');
  const auto puts = [&](int first) {
    return fmt::format("\nput {} {}\nput {} {}\nput {} {}\n\n\n", first, value, first + 1, value,
                       first + 2, value);
  };
  ASSERT_EQ(ctl(here, {"txn"}, puts(1)).status.code, 0);
  kit::Program mirror(command_line(here, {"make-mirror", there.endpoint(0)}));
  ASSERT_TRUE(kit::eventually([&] { return there.get("3") == value; }));
  ASSERT_EQ(ctl(here, {"txn"}, puts(4)).status.code, 0);
  ASSERT_TRUE(kit::eventually([&] { return there.get("6") == value; }));
  EXPECT_EQ(ctl(there, {"get", "", "--prefix", "--keys-only"}).out,
            "1\n\n2\n\n3\n\n4\n\n5\n\n6\n\n");
}

TEST_P(CtlCommands, ASnapshotIsRestoredToADataFolder) {
  EtcdCluster cluster(members(1));
  cluster.put("k", "v");
  const kit::TempDir dir;
  const auto file = dir.file("s.db");
  ASSERT_EQ(ctl(cluster, {"snapshot", "save", file}).status.code, 0);
  // etcdutl, or an etcdctl that can restore, is in the folder of etcd.
  const auto folder = std::filesystem::path(GetParam().etcdctl).parent_path().string();
  const auto restore = [&](const Words& more) {
    Words argv{"/usr/bin/env",
               "PATH=" + folder,
               kit::monitor_binary(),
               "ctl",
               "snapshot",
               "restore",
               file,
               "--data-dir=" + dir.file("restored")};
    argv.insert(argv.end(), more.begin(), more.end());
    return kit::run_command(argv);
  };
  const auto restored = restore({"--name=a", "--initial-cluster=a=http://localhost:2380"});
  EXPECT_EQ(restored.status.code, 0) << restored.err;
  EXPECT_TRUE(std::filesystem::exists(dir.file("restored/member/snap/db")));
  dir.write("s.db", dir.read("s.db").replace(5'000, 1, "~"));
  std::filesystem::remove_all(dir.file("restored"));
  const auto refused = restore({});
  EXPECT_EQ(refused.status.code, 1);
  EXPECT_FALSE(std::filesystem::exists(dir.file("restored")));
}

TEST_P(CtlCommands, TheApiReadsKeysWhereEnabled) {
  EtcdCluster cluster(members(1));
  cluster.put("/a", "1");
  cluster.put("/registry/secrets/x", "token");
  const kit::TempDir dir;
  const auto file = dir.write("config.yaml", "api: {keys: true}\n");
  const kit::Monitor on({.flags = {"--config=" + file, "--endpoints=" + cluster.endpoint(0)}});
  const auto page = on.json("/api/v1/kv?prefix=/");
  ASSERT_EQ(page["count"], 2) << page;
  EXPECT_EQ(page["keys"][0]["value"], "1");
  EXPECT_THAT(page.dump(), Not(HasSubstr("token")));
  const kit::Monitor off({.flags = {"--endpoints=" + cluster.endpoint(0)}});
  EXPECT_EQ(kit::fetch(off.url("/api/v1/kv?prefix=/")).status, 403);
}

ETCDMON_NEWEST_AND_NIGHTLY(CtlCommands);

}  // namespace
}  // namespace etcdmon
