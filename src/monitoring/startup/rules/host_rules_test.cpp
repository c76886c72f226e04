#include <array>

#include <gmock/gmock.h>

#include "startup/testing/sites.hpp"

namespace etcdmon::startup {

namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

std::vector<std::string> commands_of(const StartFinding& finding) {
  std::vector<std::string> commands;
  for (const auto& step : finding.fix.steps)
    if (!step.command.empty() && step.action != Action::kRestart) commands.push_back(step.command);
  return commands;
}

TEST(HostCauses, ChangeOnlyFilesOfEtcdOrRoot) {
  struct Row {
    const char* path;
    const char* facts;
    std::vector<std::string> commands;
  };
  const auto rows = std::to_array<Row>({
      {"/data/.touch",
       "owner root 755 /data\nowner root 700 /data/member",
       {"chown etcd /data", "chown -R etcd: /data/member"}},
      {"/data/member/snap", "owner etcd 700 /data", {"chown -R etcd: /data/member"}},
      {"/data/.touch", "owner postgres 700 /data", {"chown -R etcd: /data/member"}},
      {"/wal/0.tmp",
       "setting wal-dir /wal\nowner etcd 700 /wal",
       {R"(find -H /wal -maxdepth 1 \( -name '*.wal' -o -name '[01].tmp' \) -exec chown etcd: {} +)"}},
      {"/tls/key", "owner root 600 /tls/key", {"chown etcd /tls/key"}},
      {"/tls/key", "owner etcd 200 /tls/key", {"chmod u+r /tls/key"}},
      {"/tls/key", "owner nginx 600 /tls/key", {}},
      {"/tls/key", "", {}},
      {"/tls/key", "closed /tls\nowner root 700 /tls", {"chmod a+x /tls"}},
      {"/tls/key", "closed /tls\nowner nginx 700 /tls", {}},
  });
  for (const auto& [path, facts, commands] : rows) {
    const auto site = site_with(
        1, std::string("kind systemd\nstate stopped\nuser etcd\nfiles wal\ndata /data\n") + facts,
        {start_line(1), fatal_line(fmt::format("open {}: permission denied", path))});
    const auto finding = diagnose_start(facts_of({site})).findings.at(0);
    EXPECT_EQ(commands_of(finding), commands) << facts;
    EXPECT_NE(finding.fix.undo, "") << facts;
  }
}

TEST(HostCauses, AskForMoreTimeOnlyAfterATimeout) {
  struct Row {
    const char* facts;
    const char* ending;
    std::string_view cause;
    const char* evidence;
  };
  constexpr auto* kKilled = "Main process exited, code=exited, status=137/n/a";
  const auto rows = std::to_array<Row>({
      {"kind systemd", kKilled, "unknown", "status=137"},
      {"kind systemd", "start operation timed out. Terminating.", "ended-while-starting",
       "timed out"},
      {"kind statefulset\nvolume kept\nevent Startup probe failed", kKilled, "ended-while-starting",
       "probe"},
      {"kind statefulset\nvolume kept\nevent Readiness probe failed", kKilled, "unknown",
       "status=137"},
  });
  for (const auto& [facts, ending, cause, evidence] : rows) {
    const auto end = std::string("Mar  1 10:00:01 m1 systemd[1]: etcd.service: ") + ending;
    const auto site = site_with(1, std::string("state running\nfiles wal\n") + facts,
                                {start_line(1), end, start_line(1), end, start_line(1)});
    const auto diagnosis = diagnose_start(facts_of({site}));
    const auto& finding = diagnosis.findings.at(0);
    EXPECT_EQ(finding.cause, cause) << facts;
    EXPECT_THAT(finding.evidence,
                testing::Contains(testing::Field(&Evidence::text, HasSubstr(evidence))));
    EXPECT_EQ(text_of_findings(diagnosis).find("more time") == std::string::npos,
              cause == "unknown");
  }
}

TEST(HostCauses, IncludeACopyOfTheManifest) {
  const auto advice = [](const std::string& facts) {
    return advice_for(
        {site_with(1, "kind kubeadm\nstate stopped\nmanifest-copy /m/etcd.bak\n" + facts,
                   {"flag provided but not defined: -x"})});
  };
  EXPECT_THAT(
      advice("place x flag /m/etcd.yaml"),
      has_in_order({"in /m/etcd.yaml", "mv --backup=numbered /m/etcd.bak", "start kubelet"}));
  EXPECT_THAT(advice(""), AllOf(HasSubstr("Move /m/etcd.bak"), Not(HasSubstr("Change the"))));
}

TEST(HostCauses, OfSeveralMembersAreOneFinding) {
  const auto site = [](int number) {
    return failed_site(
        number, fmt::format("listen tcp 10.0.0.{}:2380: bind: address already in use", number));
  };
  const auto diagnosis = diagnose_start(facts_of({site(1), site(2), site(3)}));
  ASSERT_EQ(diagnosis.findings.size(), 1U);
  EXPECT_THAT(diagnosis.findings[0].members, ElementsAre("m1", "m2", "m3"));
  EXPECT_THAT(text_of_findings(diagnosis),
              has_in_order({"which m1 needs. m2 and m3 have the same problem.", "Start m1",
                            "Start m2", "Start m3"}));
}

}  // namespace

}  // namespace etcdmon::startup
