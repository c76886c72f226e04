#include "startup/host_report.hpp"

#include <gmock/gmock.h>

#include "startup/yaml_facts.hpp"

namespace etcdmon::startup {

namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

TEST(HostReport, IgnoresWhatIsNoFact) {
  const auto report = read_host_report(
      "Welcome to the host\r\nstate running\r\nsetting auth-token secret\nsetting name "
      "$NAME\nsetting data-dir /a b\nfree-kb many\n"
      "log state stopped\nwaiting Unschedulable \"no \\\"node\\\"\\n\"\nhostname a\x1b[2Jb\n",
      WallTime());
  EXPECT_FALSE(report.is_complete);
  EXPECT_EQ(report.state, HostReport::State::kRunning);
  EXPECT_THAT(report.settings, ElementsAre(Pair("data-dir", "/a b")));
  EXPECT_EQ(report.free_bytes, std::nullopt);
  EXPECT_EQ(report.waiting_message, "no \"node\" ");
  EXPECT_EQ(report.hostname, "a [2Jb");
}

TEST(HostReport, TakesAFailureFromTheJournalIfTheLogFileLacksIt) {
  const std::string file = R"(log {"ts":"2026-03-01T10:00:00.5Z","msg":"starting an etcd server"})"
                           "\n";
  const auto journal = [](const std::string& time) {
    return "journal 2026-03-01T" + time + "+0000 m1 systemd[1]: Starting etcd.service...\n" +
           "journal 2026-03-01T" + time + "+0000 m1 etcd[2]: panic: something\n";
  };
  for (const auto& [time, starts] : {std::pair("10:00:00", 1U), std::pair("11:00:00", 2U)}) {
    const auto report = read_host_report(file + journal(time), WallTime());
    ASSERT_EQ(report.starts.size(), starts);
    EXPECT_TRUE(report.starts.back().failed_with("panic: something"));
  }
}

TEST(YamlFacts, HaveWholeListsAndTheNamesOfTheFlags) {
  EXPECT_EQ(*facts_of_config_file("initial-cluster: a=http://a:2380,\n  b=http://b:2380\n"
                                  "auth-token: secret\nlog-outputs: [/a.log, stderr]\n"
                                  "peer-transport-security: {cert-file: /p.crt}\n"),
            "log-outputs /a.log,stderr\ninitial-cluster a=http://a:2380,b=http://b:2380\n"
            "peer-cert-file /p.crt\n");
}

TEST(YamlFacts, DescribeAManifestOrItsMistake) {
  EXPECT_EQ(*facts_of_manifest(
                R"({"spec": {"containers": [{"name": "etcd", "command": ["etcd", "--name=a"],)"
                R"( "volumeMounts": [{"name": "d", "mountPath": "/in"}]}],)"
                R"( "volumes": [{"name": "d", "hostPath": {"path": "/out"}}]}})"),
            "arg etcd\narg --name=a\nmount d /in\nvolume d /out\n");
  EXPECT_THAT(facts_of_manifest("spec:\n  containers:\n  - a: 1\n - b").error().message,
              HasSubstr("line 4"));
}

}  // namespace

}  // namespace etcdmon::startup
