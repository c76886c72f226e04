// tests/start has the causes on real etcd. These tests are about what a fix must never do, and
// about facts that are missing.
#include "startup/diagnosis.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include "base/rfc3339.hpp"
#include "startup/census.hpp"
#include "startup/explained_log.hpp"
#include "startup/testing/sites.hpp"

namespace etcdmon::startup {

namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

auto keeps_all_data() {
  return AllOf(Not(HasSubstr("mv ")), Not(HasSubstr("member replace")),
               Not(HasSubstr("member remove")), Not(HasSubstr("state=new")));
}

constexpr std::array kDataErrors{
    "walpb: crc mismatch", "the member has been permanently removed from the cluster",
    "tocommit(9) is out of range [lastIndex(3)]", "freepages: failed to get all reachable pages"};

TEST(StartDiagnosis, SetsDataAsideOnlyIfAQuorumOfItsClusterHasAnswered) {
  for (const auto* const error : kDataErrors) {
    auto without_quorum = serving_site(1, 0xc, {1, 2, 3}, 5);
    without_quorum.client.has_quorum = false;
    EXPECT_THAT(advice_for({serving_site(1, 0xc, {1, 2, 3}, 5), failed_site(3, error)}),
                AllOf(HasSubstr("10.0.0.3: Stop m3, and set its data aside. systemctl stop etcd && "
                                "mv /data/member /data/member.old-"),
                      HasSubstr("member replace 3 --peer-urls=http://10.0.0.3:2380 --no-wait "
                                "[http://10.0.0.1:2379]")));
    EXPECT_THAT(advice_for({serving_site(1, 0xd, {1, 2, 3}, 5), failed_site(3, error)}),
                keeps_all_data())
        << "another cluster";
    EXPECT_THAT(advice_for({without_quorum, failed_site(3, error)}), keeps_all_data());
    EXPECT_THAT(advice_for({failed_site(3, error)}),
                AllOf(keeps_all_data(), Not(HasSubstr("restore.sh"))));
  }
}

TEST(StartDiagnosis, RestoresTheOnlyMemberFromItsDatabaseIfThatIsIntact) {
  constexpr auto* kAlone = "m1=http://10.0.0.1:2380";
  EXPECT_THAT(advice_for({failed_site(1, "walpb: crc mismatch", kAlone)}),
              AllOf(keeps_all_data(), HasSubstr("cat /data/member/snap/db"),
                    HasSubstr("restore-plan ./m1.db")));
  EXPECT_THAT(
      advice_for({failed_site(1, "freepages: failed to get all reachable pages", kAlone)}),
      AllOf(keeps_all_data(), Not(HasSubstr("m1.db")), HasSubstr("restore-plan --at=latest")));
}

TEST(StartDiagnosis, DoesNotReplaceAMemberForAFaultOfItsHostOrSettings) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"write /data/member/snap/db: no space left on device", "disk-full"},
      {"open /data/member/snap/db: permission denied", "data-not-writable"},
      {"open /etc/peer.key: no such file or directory", "file-missing"},
      {"listen tcp 10.0.0.3:2380: bind: address already in use", "port-in-use"},
      {"listen tcp 10.0.0.3:2380: bind: cannot assign requested address", "address-not-on-host"},
      {"is lower than determined cluster version: 3.7", "version-too-old"},
      {"incompatible with current running cluster", "logged-error"},
      {"write /data/member/wal/0.tmp: read-only file system", "logged-error"},
      {"invalid value 8GB for ETCD_QUOTA_BACKEND_BYTES: parse error", "invalid-value"},
      {"conflicting environment variable ETCD_NAME is shadowed", "flag-and-variable"},
      {"cannot access data directory: mkdir m3.etcd: permission denied", "wrong-data-dir"},
      {"something new", "unknown"}};
  for (const auto& [error, cause] : cases)
    EXPECT_THAT(advice_for({serving_site(1, 0xc, {1, 2, 3}, 5), failed_site(3, error)}),
                AllOf(testing::StartsWith(cause + ": "), keeps_all_data()));
}

TEST(StartDiagnosis, KeepsDataThatIsNewerThanThatOfAForcedCluster) {
  constexpr auto* kRemoved = "the member has been permanently removed from the cluster";
  auto forced = serving_site(1, 0xc, {1}, 5);
  forced.report.settings["force-new-cluster"] = "true";
  EXPECT_THAT(advice_for({forced, failed_site(3, kRemoved)}),
              AllOf(testing::StartsWith("forced-new-cluster"), keeps_all_data()));
  auto newer = failed_site(3, kRemoved);
  newer.report.starts.back().revision = 7;
  EXPECT_THAT(advice_for({serving_site(1, 0xc, {1}, 5), newer}),
              AllOf(keeps_all_data(), HasSubstr("Save both"), HasSubstr(">./m3.db")));
}

TEST(StartDiagnosis, DoesNotTakeTheRevisionOfAStartForThatOfARemovedMember) {
  struct Row {
    std::optional<std::int64_t> revision;
    bool has_served;
    std::optional<std::int64_t> forced_at;
    testing::Matcher<std::string> advice;
  };
  const auto rows = std::to_array<Row>({
      {1, true, {}, AllOf(keeps_all_data(), HasSubstr("Start m3 once more"))},
      {6, false, {}, AllOf(HasSubstr("member add m3"), Not(HasSubstr("snapshot status")))},
      {4, false, 4, HasSubstr("member add m3")},
      {5, false, 4, AllOf(keeps_all_data(), HasSubstr("Save both"))},
      {7, true, {}, AllOf(keeps_all_data(), HasSubstr("Save both"))},
      {{}, true, {}, has_in_order({"cat /data/member/snap/db", "revision 6 or lower", "mv "})},
  });
  for (const auto& [revision, has_served, forced_at, advice] : rows) {
    auto keeper = serving_site(1, 0xc, {1}, 5);
    auto& starts = keeper.report.starts;
    if (forced_at)
      starts.insert(starts.begin(),
                    Start{.settings = {{"force-new-cluster", "true"}}, .revision = forced_at});
    auto removed = failed_site(3, "the member has been permanently removed from the cluster");
    removed.report.starts.back().revision = revision;
    removed.report.starts.back().was_ready = has_served;
    EXPECT_THAT(advice_for({keeper, removed}), advice);
  }
}

TEST(StartDiagnosis, StopsAllMembersBeforeAnyReturnsToItsData) {
  for (const bool is_unmounted : {false, true}) {
    std::vector<Site> sites;
    for (const int number : {1, 2, 3}) {
      auto& report = sites.emplace_back(serving_site(number, 0xc, {1, 2, 3}, 20)).report;
      report.starts.back().had_data = false;
      report.is_mounted = {!is_unmounted, Source::kFile};
      report.has_other_data = {!is_unmounted, Source::kFile};
      report.unmounted = "/data";
      report.other_data = {"/old"};
    }
    const auto advice = advice_for(sites, "systemd", true);
    EXPECT_THAT(advice, has_in_order({"snapshot save", "Stop m1", "Stop m2", "Stop m3",
                                      is_unmounted ? "mount /data" : "--data-dir=/old", "Start m1",
                                      "Start m2", "Start m3", "3 members are serving."}));
    EXPECT_EQ(advice.find("Stop m1"), advice.rfind("Stop m1"));
    EXPECT_THAT(advice, Not(HasSubstr("revision 21")));
    sites.back().report = {};
    EXPECT_THAT(advice_for(sites), Not(HasSubstr("systemctl"))) << "m3 would keep serving";
  }
}

TEST(StartDiagnosis, BlamesTheDatabaseForAMemoryFaultOnlyDuringTheStart) {
  const auto advice_after = [](const std::string& line) {
    return advice_for({serving_site(1, 0xc, {1, 2, 3}, 5),
                       site_with(3, "kind systemd\nstate stopped\nfiles wal\ndata /data",
                                 {start_line(3), line, "unexpected fault address 0x7f232c01f000",
                                  "fatal error: fault"})});
  };
  EXPECT_THAT(advice_after("opened backend db"),
              AllOf(testing::StartsWith("database-damaged"), HasSubstr("member replace 3")));
  EXPECT_THAT(advice_after("ready to serve client requests"),
              AllOf(testing::StartsWith("unknown"), keeps_all_data()));
}

TEST(StartDiagnosis, ReportsTheFullDiskOfAMemberThatServes) {
  auto site = serving_site(1, 0xc, {1, 3}, 5);
  site.report.free_bytes = 20'000'000;
  EXPECT_EQ(advice_for({site}), "");
  site.report.free_bytes = 0;
  EXPECT_THAT(advice_for({site}),
              AllOf(testing::StartsWith("disk-full"), Not(HasSubstr("restart"))));
  site.report =
      site_with(
          1, "kind systemd\nstate running",
          {start_line(1),
           R"({"level":"error","msg":"failed to preallocate space when creating a new WAL","error":"no space left on device"})"})
          .report;
  EXPECT_THAT(advice_for({site}),
              has_in_order({"disk-full", "Free at least", "systemctl restart"}));
  EXPECT_THAT(advice_for({site, failed_site(3, "x")}),
              AllOf(HasSubstr("disk-full"), Not(HasSubstr("systemctl restart"))));
}

TEST(StartDiagnosis, ChangesTheMemberListForOneMemberAtATime) {
  constexpr auto* kRemoved = "the member has been permanently removed from the cluster";
  EXPECT_THAT(advice_for({serving_site(1, 0xc, {1}, 5), failed_site(2, kRemoved),
                          failed_site(3, kRemoved)}),
              AllOf(HasSubstr("member add m2"), Not(HasSubstr("member add m3")),
                    HasSubstr("run this check again")));
}

TEST(StartDiagnosis, NamesASkippedVersion) {
  auto older = serving_site(1, 0xc, {1, 2, 3}, 5);
  older.report.starts.back().version = "3.4.23";
  EXPECT_THAT(advice_for({older, failed_site(3, "unmarshal should never fail")}),
              AllOf(testing::StartsWith("version-skipped"), keeps_all_data()));
}

TEST(StartDiagnosis, KeepsTheClusterThatHasKeysHoweverSmallItIs) {
  const auto advice =
      advice_for({serving_site(2, 0xd, {2, 3, 1}, 0), serving_site(3, 0xd, {2, 3, 1}, 0),
                  serving_site(1, 0xc, {1}, 300)});
  EXPECT_THAT(
      advice,
      AllOf(
          HasSubstr("Stop m2, and set"), HasSubstr("Stop m3, and set"), Not(HasSubstr("Stop m1")),
          HasSubstr(
              "member add m2 --peer-urls=http://10.0.0.2:2380 --no-wait [http://10.0.0.1:2379]")));
}

TEST(StartDiagnosis, DoesNotChooseBetweenClustersThatMayBothHaveKeys) {
  auto uncounted = serving_site(1, 0xc, {1}, 7);
  uncounted.client.keys.reset();
  // The last one was created again with the settings of the first member, so it has the same id.
  for (const auto& single : {serving_site(1, 0xc, {1}, 1), uncounted, serving_site(1, 0xd, {1}, 1)})
    EXPECT_THAT(advice_for({single, serving_site(2, 0xd, {2, 3, 1}, 9)}),
                AllOf(testing::StartsWith("two-clusters"), keeps_all_data()));
}

TEST(StartDiagnosis, CreatesAClusterOnlyIfAllHostsWereReadAndHaveNoKeys) {
  EXPECT_THAT(
      advice_for({rejected_new_site(1, "a"), rejected_new_site(2, "b"), rejected_new_site(3, "a")}),
      AllOf(testing::StartsWith("tokens-differ"), HasSubstr("creates a new, empty cluster"),
            HasSubstr("--initial-cluster-token=a")));
  auto restored = site_with(
      3, "kind systemd\nstate running\nfiles wal",
      {start_line(3), id_line(3, "c3"),
       "newRaft 1 [peers: [1], term: 1, commit: 3, applied: 3, lastindex: 3, lastterm: 1]",
       R"({"msg":"request cluster ID mismatch","remote-peer-cluster-id":"f"})"});
  for (const auto& third : {Site{.host = "10.0.0.3"}, failed_site(3, "x"), restored})
    EXPECT_THAT(advice_for({rejected_new_site(1, "a"), rejected_new_site(2, "b"), third}),
                AllOf(keeps_all_data(), Not(HasSubstr("creates a new"))));
}

TEST(StartDiagnosis, DoesNotBlameAFailureThatTheUserMayJustHaveFixed) {
  const std::vector<std::string> failed{start_line(1), fatal_line("no space left on device")};
  auto log = failed;
  log.push_back(start_line(1));
  EXPECT_THAT(advice_for({site_with(1, "state running", log)}),
              testing::StartsWith("still-starting"));
  log.insert(log.begin(), failed.begin(), failed.end());
  EXPECT_THAT(advice_for({site_with(1, "state running", log)}), testing::StartsWith("disk-full"));
}

TEST(StartDiagnosis, LetsBitnamisScriptsAddTheMemberAndMovesTheDataOutOfTheirReach) {
  auto pod = site_with(
      3, "kind statefulset\nstate stopped\nsetting initial-cluster-state new\nsetting name m3",
      {"etcd 10:00:00.12 INFO  ==> ** Starting etcd setup **",
       "etcd 10:00:00.13 INFO  ==> Detected data from previous deployments",
       "Error: etcdserver: member not found"});
  pod.host = "m3.etcd.db.svc";
  pod.peer_url = peer_url_of(3);
  EXPECT_THAT(advice_for({serving_site(1, 0xc, {1, 2}, 5), pod}, "statefulset"),
              AllOf(testing::StartsWith("removed"), HasSubstr("--initial-cluster-state=existing"),
                    HasSubstr("old=/bitnami/etcd/data.old-"),
                    HasSubstr("kubectl -n db delete pod m3\n"), Not(HasSubstr("member add"))));
}

std::vector<std::string> clean_run() {
  const auto line = [](int second, std::string_view message) {
    return fmt::format(R"({{"ts":"2026-03-01T10:00:0{}Z","msg":"{}"}})", second, message);
  };
  return {line(0, "starting an etcd server"), id_line(1, "c"),
          line(1, "ready to serve client requests"), line(2, "received signal; shutting down")};
}

TEST(StartDiagnosis, StartsAMemberOnlyIfThatIsKnownToBeSafe) {
  struct Row {
    const char* facts;
    const char* has;
    const char* lacks;
  };
  for (const auto& [facts, has, lacks] : std::to_array<Row>({
           {"kind docker\nrestarts 0\nvolume none", "Start 10.0.0.1. docker compose start",
            "recreate"},
           {"kind systemd\nrestarts 0\nfiles wal", "Start 10.0.0.1. systemctl start", "mv "},
           {"kind systemd\nrestarts 0\nfiles none", "data-lost", "systemctl start"},
           {"kind kubeadm\nrestarts 16\nfiles wal", "restarted-repeatedly", "start kubelet"},
           {"kind kubeadm\nevent Could not process manifest file /etcd.yaml", "manifest-invalid",
            "start kubelet"},
       })) {
    EXPECT_THAT(advice_for({site_with(1, std::string("state stopped\n") + facts, clean_run())}),
                AllOf(HasSubstr(has), Not(HasSubstr(lacks))));
  }
}

TEST(StartDiagnosis, CopiesTheDataOfAContainerWithoutAVolumeBeforeReplacingIt) {
  const auto advice = [](const std::string& facts) {
    return advice_for({site_with(1, "kind docker\nstate stopped\n" + facts,
                                 {"flag provided but not defined: -x"})});
  };
  EXPECT_THAT(advice("data /d\nvolume none"),
              AllOf(HasSubstr("docker cp"), testing::EndsWith("--force-recreate 10.0.0.1\n")));
  EXPECT_THAT(advice("data /d\nvolume kept"),
              AllOf(HasSubstr("recreate"), Not(HasSubstr("docker cp"))));
  EXPECT_THAT(advice(""), Not(HasSubstr("recreate")));
}

TEST(StartDiagnosis, DoesNotRestoreBeforeAllMembersWereAsked) {
  auto without_list = failed_site(1, "walpb: crc mismatch", "m1=http://10.0.0.1:2380");
  without_list.report.db_members.clear();
  std::vector unasked{failed_site(1, "walpb: crc mismatch")};
  add_listed_members(unasked, {});
  for (const auto& sites : {std::vector{without_list}, unasked})
    EXPECT_THAT(advice_for(sites),
                AllOf(keeps_all_data(), Not(HasSubstr("restore.sh")), Not(HasSubstr("unknown:"))));
}

TEST(StartDiagnosis, MentionsTheRestoreIfNoQuorumIsPossibleWithoutTheUnreachedHosts) {
  struct Row {
    PortState survivor;
    bool has_quorum;
    PortState second;
    testing::Matcher<std::string> steps;
  };
  using enum PortState;
  const auto rows = std::to_array<Row>({
      {kAnswers, false, kUnknown,
       has_in_order({"Run this check on the host of m2 and m3", "Only if m2 and m3 are lost",
                     "no other member has the data", "restore-plan --at=latest",
                     "--initial-cluster='m1=http://10.0.0.1:2380' "})},
      {kSilent, false, kUnknown,
       has_in_order({"Only if", "copy its file /data/member/snap/db", "restore-plan FILE"})},
      {kAnswers, true, kUnknown, Not(HasSubstr("restore"))},
      {kAnswers, false, kRefuses, Not(HasSubstr("restore"))},
      {kAnswers, false, kRejects, Not(HasSubstr("restore"))},
  });
  for (const auto& [survivor, has_quorum, second, steps] : rows) {
    std::vector sites{serving_site(1, 0xc, {1, 2, 3}, 5)};
    add_listed_members(sites, {});
    sites[0].client.port = survivor;
    sites[0].client.has_quorum = has_quorum;
    sites[1].client.port = second;
    EXPECT_THAT(questions_for(facts_of(sites)), AllOf(steps, Not(HasSubstr("restore.sh"))));
  }
}

TEST(StartDiagnosis, MentionsTheReplacementOfAnUnreachedHostIfTheOthersHaveAQuorum) {
  const auto questions = [](bool has_quorum, PortState third) {
    std::vector sites{serving_site(1, 0xc, {1, 2, 3}, 5), serving_site(2, 0xc, {1, 2, 3}, 5)};
    add_listed_members(sites, {});
    sites[0].client.has_quorum = sites[1].client.has_quorum = has_quorum;
    sites.at(2).client.port = third;
    return questions_for(facts_of(sites));
  };
  EXPECT_THAT(questions(true, PortState::kUnknown),
              has_in_order({"Run this check on the host of m3", "Only if m3 is lost for good",
                            "member replace 3 [http://10.0.0.1:2379,http://10.0.0.2:2379]"}));
  EXPECT_THAT(questions(false, PortState::kUnknown), Not(HasSubstr("lost for good")));
  EXPECT_THAT(questions(true, PortState::kRejects), Not(HasSubstr("lost for good")));
}

TEST(StartDiagnosis, PrefersAQuorumToOtherDataOfAnEmptyMember) {
  const auto advice = [](const std::string& kind, bool has_quorum) {
    auto keeper = serving_site(1, 0xc, {1, 2, 3}, 5);
    keeper.client.has_quorum = has_quorum;
    return advice_for(
        {keeper, site_with(3, kind + "\nstate stopped\nvolume kept\nfiles none\nother-data old_m3",
                           {start_line(3), fatal_line("member 3 has already been bootstrapped")})});
  };
  for (const auto* const kind : {"kind docker", "kind systemd"}) {
    EXPECT_THAT(advice(kind, true), has_in_order({"data-lost", "member replace 3"}));
    EXPECT_THAT(advice(kind, false), has_in_order({"wrong-data-dir", "\n", "old_m3"}));
  }
}

TEST(StartDiagnosis, NamesARollbackToAVersionThatCannotReadTheStorage) {
  EXPECT_THAT(advice_for({failed_site(1, R"(version \"3.7.0\" is not supported)")}),
              AllOf(testing::StartsWith("version-too-old"), HasSubstr("Install etcd 3.7")));
}

TEST(StartDiagnosis, PipesALogThatItCannotReadIntoExplainLog) {
  Site down{.host = "10.0.0.1"};
  down.client.port = PortState::kRefuses;
  EXPECT_THAT(advice_for({down}, "k3s"),
              AllOf(HasSubstr("ssh 10.0.0.1 "), HasSubstr("journalctl -u k3s"),
                    HasSubstr("' | etcd-monitor explain-log -")));
  EXPECT_THAT(advice_for({down}, "talos"),
              HasSubstr("logs etcd --tail 2000 | etcd-monitor explain-log -"));
}

TEST(StartDiagnosis, QuotesWhatHostsHaveSent) {
  auto site = failed_site(3, "walpb: crc mismatch");
  site.report.data = "/a b;reboot";
  EXPECT_THAT(advice_for({serving_site(1, 0xc, {1, 2, 3}, 5), site}),
              HasSubstr("mv '/a b;reboot/member' '/a b;reboot/member'.old-"));
}

std::vector<std::string> hosts_of(const std::vector<Site>& sites) {
  std::vector<std::string> hosts;
  for (const auto& site : sites) hosts.push_back(site.host);
  return hosts;
}

TEST(Census, FindsTheMembersBehindAForwardedPort) {
  std::vector sites{serving_site(2, 0xc, {1, 2, 3}, 5)};
  sites[0].host = "localhost";
  sites[0].client.members[2].peer_urls = {"http://-oProxyCommand=x:2380"};
  attribute_endpoints(sites, {}, false);
  EXPECT_TRUE(add_listed_members(sites, {}));
  EXPECT_THAT(hosts_of(sites), ElementsAre("10.0.0.2", "10.0.0.1"));
  EXPECT_FALSE(add_listed_members(sites, {}));
}

TEST(Census, DoesNotCountAnAddressOrAnotherClusterAsAMember) {
  auto events = serving_site(1, 0xe, {1}, 5);
  events.client.members[0].peer_urls = {"http://10.0.0.1:2382"};
  events.client.url = events.named_as = "http://10.0.0.1:2383";
  events.report = {};
  const StartFacts facts{
      .sites = {serving_site(1, 0xc, {1}, 5), events, {.host = "old", .named_as = "old"}},
      .was_asked = true};
  const auto diagnosis = diagnose_start(facts);
  EXPECT_EQ(diagnosis.sites.size(), 1U);
  EXPECT_EQ(diagnosis.addresses.size(), 2U);
  EXPECT_THAT(diagnosis.findings, testing::IsEmpty());
}

TEST(Census, AsksAboutANamedAddressThatDoesNotAnswer) {
  constexpr auto* kUrl = "http://localhost:32379";
  auto facts = facts_of({serving_site(1, 0xc, {1}, 5)});
  EXPECT_THAT(diagnose_start(facts).questions, testing::IsEmpty());
  facts.unanswered = {{{.url = kUrl, .port = PortState::kRefuses}}};
  // Its member has answered at another address.
  facts.sites[0].named_as = kUrl;
  EXPECT_THAT(diagnose_start(facts).questions.at(0).text, HasSubstr(kUrl));
  facts.unanswered.clear();
  facts.sites.push_back({.host = "old", .named_as = "old"});
  EXPECT_THAT(diagnose_start(facts).questions.at(0).text, HasSubstr("No etcd answers at old"));
}

TEST(Census, CountsAContainerOnceThatIsAlsoReachedAtItsPublishedPort) {
  std::vector sites{serving_site(1, 0xc, {1}, 5), serving_site(1, 0xc, {1}, 5)};
  for (auto& site : sites) site.report.container_addresses = {"172.18.0.2"};
  mark_duplicates(sites);
  EXPECT_EQ(advice_for(sites), "");
}

TEST(Census, FindsTheOthersInTheSettingsIfNoMemberAnswers) {
  std::vector sites{failed_site(1, "x")};
  add_listed_members(sites, {});
  EXPECT_THAT(hosts_of(sites), ElementsAre("10.0.0.1", "10.0.0.2", "10.0.0.3"));
}

TEST(LastStarts, ReplaceTheAdviceOfSingleLines) {
  const auto explain = [](const std::vector<std::string>& lines) {
    etcdlog::LogReader reader({TimeZone::utc(), *parse_rfc3339("2026-03-02")});
    reader.add(fmt::to_string(fmt::join(lines, "\n")));
    reader.end();
    return startup::explain(reader, 20);
  };
  std::vector<std::string> log{start_line(1), fatal_line("walpb: crc mismatch")};
  const auto failing = explain(log);
  EXPECT_EQ(failing.start.at(0).cause, "wal-damaged");
  EXPECT_THAT(failing.start.at(0).fix.summary.text, HasSubstr("Do not move"));
  EXPECT_THAT(failing.start.at(0).fix.steps.back().text, HasSubstr("/data/member/snap/db"));
  EXPECT_EQ(failing.problems.at(0).standing, etcdlog::Standing::kDiagnosed);

  log.emplace_back(R"({"ts":"2026-03-01T11:00:00Z","msg":"starting an etcd server"})");
  log.emplace_back("ready to serve client requests");
  const auto solved = explain(log);
  EXPECT_THAT(solved.start, testing::IsEmpty());
  EXPECT_EQ(solved.problems.at(0).standing, etcdlog::Standing::kSolved);
}

TEST(LastStarts, ShowAMemberThatNeverBecomesReady) {
  etcdlog::LogReader reader({TimeZone::utc(), *parse_rfc3339("2026-03-02")});
  for (int i = 0; i < 4; ++i) reader.add(start_line(1) + "\n");
  reader.end();
  const auto explained = startup::explain(reader, 20);
  ASSERT_EQ(explained.start.size(), 1U);
  EXPECT_THAT(explained.start[0].headline, HasSubstr("keeps being ended while it starts"));
}

}  // namespace

}  // namespace etcdmon::startup
