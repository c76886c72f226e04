#include "etcdlog/log_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include "base/rfc3339.hpp"

namespace etcdmon::etcdlog {

namespace {

using testing::ElementsAre;
using testing::HasSubstr;

struct Entry {
  std::string time;
  std::string text;
  std::string level = "warn";
};

class LogsOfMembers : public testing::Test {
 protected:
  void read(const std::string& member, const std::vector<Entry>& entries) {
    reader_.begin(member);
    for (const auto& [time, text, level] : entries)
      reader_.add(fmt::format(R"({{"level":"{}","ts":"2026-03-01T{}Z","msg":"{}"}})"
                              "\n",
                              level, time, text));
    reader_.end();
  }

  Explanation explain(std::string_view log) {
    reader_.add(log);
    reader_.end();
    return reader_.explain(20);
  }

  // "10:00:01 slow fdatasync [m1] x3", effects with "  " in front.
  std::vector<std::string> story(std::size_t limit = 20) {
    std::vector<std::string> story;
    for (const auto& problem : reader_.explain(limit).problems)
      story.push_back(fmt::format("{}{} {} [{}] x{}", problem.cause ? "  " : "",
                                  to_rfc3339(*problem.first).substr(11, 8), problem.message->name(),
                                  fmt::join(problem.members, ","), problem.count));
    return story;
  }

  LogReader reader_{{TimeZone::utc(), *parse_rfc3339("2026-03-02")}};
};

TEST_F(LogsOfMembers, AreMergedByTimeAsCausesAndEffects) {
  read("m2",
       {{"10:00:05", "a lost leader b at term 7"}, {"10:00:07", "etcdserver: request timed out"}});
  read("m1", {{"10:00:01", "slow fdatasync"},
              {"10:00:03", "slow fdatasync"},
              {"10:00:06", "a lost leader b at term 7"}});
  EXPECT_THAT(story(),
              ElementsAre("10:00:01 slow fdatasync [m1] x2", "  10:00:05  lost leader  [m1,m2] x2",
                          "  10:00:07 request timed out, possibly due to previous leader "
                          "failure [m2] x1"));
}

// `count` lines from 10:00:10 on, `pause_ms` apart, and a stop of the member after them.
std::string rejections_before_stop(std::string_view port, std::string_view error, int count,
                                   int pause_ms) {
  const auto first = *parse_rfc3339("2026-03-01T10:00:10Z");
  std::string log;
  for (int i = 0; i < count; ++i) {
    const auto ms = i * pause_ms;
    log += fmt::format(
        R"({{"level":"warn","ts":"{}.{:03}Z","msg":"rejected connection{}","remote-addr":"10.0.0.2:{}","error":"{}"}})"
        "\n",
        to_rfc3339(first + std::chrono::seconds(ms / 1000)).substr(0, 19), ms % 1000, port,
        40'000 + i, error);
  }
  return log +
         R"({"level":"info","ts":"2026-03-01T10:01:30Z","msg":"received signal; shutting down"})";
}

TEST(RejectedConnections, AreAFaultOfTheClusterOnlyIfTheyAreRetriedAsByAMember) {
  constexpr std::string_view kPeer = " on peer endpoint";
  constexpr std::string_view kName = "tls: 10.0.0.2 does not match any of DNSNames [a.test]";
  constexpr std::string_view kAuthority = "x509: certificate signed by unknown authority";
  const struct {
    const char* name;
    std::string log;
    std::size_t findings;
    bool explains_stop;
  } table[] = {
      {"the monitor, once", rejections_before_stop(kPeer, kName, 1, 0), 1, false},
      {"the monitor, during a fault", rejections_before_stop(kPeer, kAuthority, 12, 5'000), 1,
       false},
      {"the monitor, at etcd 3.4", rejections_before_stop("", kName, 1, 0), 1, false},
      {"a client or the monitor", rejections_before_stop("", kAuthority, 1, 0), 2, false},
      {"a member", rejections_before_stop(kPeer, kName, 40, 100), 2, true},
  };
  for (const auto& row : table) {
    LogReader reader({TimeZone::utc(), *parse_rfc3339("2026-03-02")});
    reader.add(row.log);
    reader.end();
    const auto problems = reader.explain(20).problems;
    ASSERT_EQ(problems.size(), row.findings) << row.name;
    EXPECT_EQ(problems.back().message->name(), "received signal; shutting down") << row.name;
    EXPECT_EQ(problems.back().cause.has_value(), row.explains_stop) << row.name;
    const auto links = reader.explain(20).starts.at("").at(0).links;
    EXPECT_EQ(links.at(0).is_of_visitor, !row.explains_stop) << row.name;
  }
}

TEST_F(LogsOfMembers, ExplainTheErrorOfASingleRejection) {
  const auto log =
      rejections_before_stop(" on peer endpoint", "x509: certificate is valid for a, not b", 1, 0);
  EXPECT_EQ(explain(log.substr(0, log.find('\n'))).problems.at(0).message->severity,
            model::Severity::kCritical);
}

TEST_F(LogsOfMembers, DoNotReportTheElectionOfALeadershipTransfer) {
  read("m3", {{"10:00:01.02", "c lost leader b"}, {"10:03:00", "c lost leader a"}});
  read("m1", {{"10:00:01", "a received MsgTimeoutNow from b", "info"},
              {"10:00:01.01", "a is starting a new election at term 2"},
              {"10:00:01.01", "a lost leader b"}});
  EXPECT_THAT(story(), ElementsAre("10:03:00  lost leader  [m3] x1"));
}

TEST_F(LogsOfMembers, ShowThePanicOnOldLogEntriesOnce) {
  const auto problems =
      explain(
          R"log({"level":"panic","msg":"execute job failed","panic":"unmarshal should never fail (proto: cannot parse invalid wire-format data)"})log"
          "\npanic: unmarshal should never fail (proto: cannot parse invalid wire-format data) "
          "[recovered]"
          "\n\tpanic: execute job failed\n")
          .problems;
  ASSERT_EQ(problems.size(), 1U);
  EXPECT_THAT(problems[0].line, HasSubstr("unmarshal should never fail"));
  EXPECT_THAT(problems[0].next.text, HasSubstr("3.7.4"));
}

TEST(KindsOfCause, AreThoseOfTheDiagnosis) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"slow fdatasync", "disk"},
      {"no space left on device", "disk_full"},
      {"A tick missed to fire. Node blocks too long!", "cpu"},
      {"Out of memory: Killed process 7 (etcd)", "memory"},
      {"mvcc: database space exceeded", "database"},
      {"failed to defragment", "defragmentation"},
      {"prober detected unhealthy status", "network"},
  };
  for (const auto& [line, kind] : cases) {
    LogReader reader({TimeZone::utc(), *parse_rfc3339("2026-03-02")});
    reader.add(line);
    reader.end();
    EXPECT_EQ(name_of(reader.explain(1).problems.at(0).message->kind), kind) << line;
  }
}

TEST_F(LogsOfMembers, DoNotDependOnTheOrderOfFiles) {
  read("m1", {{"10:20:00", "slow fdatasync"}, {"10:25:00", "slow fdatasync"}});
  read("m1", {{"10:05:00", "slow fdatasync"}, {"10:12:00", "slow fdatasync"}});
  EXPECT_THAT(story(), ElementsAre("10:05:00 slow fdatasync [m1] x4"));
}

TEST_F(LogsOfMembers, MergeEpisodesAndPutTheMostSevereFirst) {
  for (int hour = 0; hour < 22; ++hour)
    read("m1", {{fmt::format("{:02}:00:00", hour), "slow fdatasync"},
                {fmt::format("{:02}:00:01", hour), "apply request took too long"}});
  // The slow disk just before does not explain a damaged file.
  read("m1", {{"21:00:30", "walpb: crc mismatch", "fatal"}});
  EXPECT_THAT(story(), ElementsAre("21:00:30 walpb: crc mismatch [m1] x1",
                                   "00:00:00 slow fdatasync [m1] x22",
                                   "  00:00:01 apply request took too long [m1] x22"));
  EXPECT_EQ(reader_.explain(20).problems.at(1).episodes, 22U);
  EXPECT_THAT(story(1), ElementsAre("21:00:30 walpb: crc mismatch [m1] x1"));
}

TEST_F(LogsOfMembers, KeepAnEpisodeApartFromACauseThatItDoesNotHave) {
  read("m1", {{"10:00:00", "slow fdatasync"},
              {"10:00:01", "a lost leader b"},
              {"12:00:00", "a lost leader b"}});
  EXPECT_THAT(story(),
              ElementsAre("10:00:00 slow fdatasync [m1] x1", "  10:00:01  lost leader  [m1] x1",
                          "12:00:00  lost leader  [m1] x1"));
}

TEST_F(LogsOfMembers, ShowEachUnknownFatalErrorAndCountTheCriticalOnesThatAreCut) {
  for (char c = 'a'; c < 'a' + 12; ++c)
    read("m1", {{"10:00:00", std::string("broken ") + c, "fatal"}});
  const auto explanation = reader_.explain(3);
  ASSERT_EQ(explanation.problems.size(), 3U);
  EXPECT_EQ(explanation.problems[1].line, "broken b");
  EXPECT_EQ(explanation.omitted_critical_problems, Episodes::kMostVariants - 3);
  EXPECT_EQ(explanation.unknown_lines, 12 - Episodes::kMostVariants);
}

TEST_F(LogsOfMembers, DoNotLoseAnUnknownErrorAmongWarnings) {
  for (int i = 0; i < 1200; ++i)
    read("m1", {{"10:00:00", fmt::format("{:c}{:c}", 'a' + i / 2 % 26, 'a' + i / 52)}});
  read("m1", {{"10:00:01", "something new", "error"}});
  const auto explanation = reader_.explain(20);
  EXPECT_EQ(explanation.unknown.at(0).text, "something new");
  EXPECT_THAT(explanation.notes, ElementsAre(HasSubstr("first 500 distinct unknown messages")));
}

TEST_F(LogsOfMembers, DoNotCallErrorsOfOtherProgramsNormal) {
  const auto explanation = explain(
      "2026-03-02 10:00:00,120 ERROR: the store answered 404\n"
      "2026/03/02 10:00:00 [error] 7#7: none of the hosts answers\n"
      "[2026/03/02 10:00:00.120 +00:00] [WARN] [store/session.go:10] [\"the session has ended\"]\n"
      "start.sh: line 3: etcd: command not found\n"
      "java.io.IOException: closed\n"
      "2026-03-02 10:00:00,120 INFO: retried after an error\n"
      "\t/src/errors.go:12 +0x1d\n"
      "hello\n");
  EXPECT_EQ(explanation.unknown_lines, 5U);
  EXPECT_EQ(explanation.unclassified_lines, 2U);
}

TEST_F(LogsOfMembers, SayWhatWasCutOrAssumed) {
  EXPECT_THAT(
      explain("Mar  1 10:00:00 m1 etcd[1]: " + std::string(70'000, 'x')).notes,
      ElementsAre(HasSubstr("1 line is longer than 64 KiB"), HasSubstr("1 line has no year")));
}

TEST_F(LogsOfMembers, TakeTheYearFromOtherLines) {
  const auto explanation = explain(
      "Dec 31 23:59:58 m1 systemd[1]: Starting etcd\n"
      "2022-12-31T23:59:59Z a\n"
      "Jan  1 00:00:01 m1 systemd[1]: Started etcd\n");
  EXPECT_EQ(explanation.first, *parse_rfc3339("2022-12-31T23:59:58Z"));
  EXPECT_EQ(explanation.last, *parse_rfc3339("2023-01-01T00:00:01Z"));
  EXPECT_THAT(explanation.notes, testing::IsEmpty());
}

TEST_F(LogsOfMembers, JudgeElectionsByHowTheStartEnds) {
  constexpr auto* kElection = "a is starting a new election at term 1";
  const auto start = [&](const char* member, const char* minute, std::vector<Entry> rest) {
    rest.insert(rest.begin(),
                {{"00", "starting an etcd server", "info"}, {"01", kElection, "info"}});
    for (auto& entry : rest) entry.time = entry.time.size() == 2 ? minute + entry.time : entry.time;
    read(member, rest);
  };
  start("healthy", "10:00:",
        {{"02", "a elected leader a", "info"},
         {"03", "failed to reach the peer URL"},
         {"05", "established TCP streaming connection with remote peer", "info"}});
  for (const auto& problem : reader_.explain(20).problems)
    EXPECT_EQ(problem.message->severity, model::Severity::kInfo) << problem.line;
  start("alone", "11:00:", {});
  start("late", "12:00:", {{"12:03:00", "a elected leader a", "info"}});
  start("again", "13:00:",
        {{"02", "a elected leader a", "info"},
         {"20", kElection, "info"},
         {"21", "a elected leader a", "info"}});
  EXPECT_THAT(story(), testing::Contains(
                           "11:00:01 is starting a new election at term [again,alone,late] x3"));
}

struct DistributionCase {
  std::string log;
  std::string chosen;
  std::string command;
  std::string text{};
};

TEST(Commands, FollowTheDistribution) {
  const std::string fatal = "panic: b\n";
  const std::string kubeadm =
      "starting with client TLS, trusted-ca = /etc/kubernetes/pki/etcd/ca.crt\n";
  const std::string journal = "Mar  1 10:00:00 m1 etcd[1]: ";
  const auto peer = [](std::string_view host) {
    return fmt::format(
        R"({{"msg":"starting an etcd server","initial-advertise-peer-urls":["http://{}:2380"]}})"
        "\n",
        host);
  };
  const std::vector<DistributionCase> cases{
      {fatal, "", "journalctl -u etcd -n 50 --no-pager", "is for systemd, because it is unknown"},
      {fatal, "k3s", "journalctl -u k3s -n 50 --no-pager"},
      {fatal, "statefulset", "kubectl logs MEMBER --tail 50", "Replace MEMBER"},
      {journal + "panic: b", "", "journalctl -u etcd -n 50 --no-pager"},
      {journal + "panic: b", "k3s", "journalctl -u k3s -n 50 --no-pager"},
      {journal + kubeadm + fatal, "", "journalctl -u etcd -n 50 --no-pager"},
      {journal + "a\netcd1-1  | panic: b", "", "journalctl -u etcd -n 50 --no-pager",
       "it is unknown"},
      {kubeadm + fatal, "",
       R"sh(tail -n 50 "$(ls -t /var/log/pods/kube-system_etcd-*/etcd/*.log | head -n 1)")sh"},
      {peer("etcd-1.etcd.db.svc") + fatal, "", "kubectl -n db logs etcd-1 --tail 50"},
      {"app-etcd1-1  | " + peer("etcd1") + "app-etcd1-1  | panic: b", "",
       "docker compose logs --tail 50 etcd1"},
      {peer("$(reboot)") + fatal, "docker", "docker compose logs --tail 50 MEMBER"},
      {"slow fdatasync", "", "vmstat 1 5"},
      {"slow fdatasync", "talos", ""},
  };
  for (const auto& [log, chosen, command, text] : cases) {
    LogReader reader({TimeZone::utc(), *parse_rfc3339("2026-03-02"), &distribution::find(chosen)});
    reader.add(log);
    reader.end();
    const auto next = reader.explain(1).problems.at(0).next;
    EXPECT_EQ(next.command, command) << log;
    EXPECT_THAT(next.text, HasSubstr(text)) << log;
  }
}

TEST_F(LogsOfMembers, KeepTheMostImportantFindingsAndCountTheOthers) {
  read("m1", {{"08:00:00", "slow fdatasync"},
              {"09:00:00", "mvcc: database space exceeded"},
              {"10:00:00", "raft.node: a elected leader b at term 2", "info"},
              {"10:00:00", "something new 17"},
              {"10:00:01", "something new 18"}});
  EXPECT_THAT(story(1), ElementsAre("09:00:00 mvcc: database space exceeded [m1] x1"));
  const auto explanation = reader_.explain(1);
  EXPECT_EQ(explanation.lines, 5U);
  EXPECT_EQ(explanation.explained_lines, 1U);
  EXPECT_EQ(explanation.omitted_lines, 1U);
  EXPECT_EQ(explanation.ordinary_lines(), 1U);
  EXPECT_EQ(explanation.unknown_lines, 2U);
  ASSERT_EQ(explanation.unknown.size(), 1U);
  EXPECT_EQ(explanation.unknown[0].text, "something new 17");
  EXPECT_EQ(explanation.unknown[0].count, 2U);
}

TEST_F(LogsOfMembers, ShowOrdinaryEventsOnlyWithoutProblems) {
  read("m1", {{"10:00:00", "ready to serve client requests", "info"}});
  EXPECT_THAT(story(), ElementsAre("10:00:00 restarting local member [m1] x1"));
  read("m1", {{"11:00:00", "slow fdatasync"}});
  EXPECT_THAT(story(), ElementsAre("11:00:00 slow fdatasync [m1] x1"));
}

TEST_F(LogsOfMembers, IgnoreWhatIsNormalAfterAStart) {
  read("m1", {{"10:00:00", "failed to find remote peer in cluster"},
              {"10:00:02", "failed to find remote peer in cluster"},
              {"10:30:00", "slow fdatasync"}});
  EXPECT_THAT(story(), ElementsAre("10:30:00 slow fdatasync [m1] x1"));
  EXPECT_EQ(reader_.explain(20).ordinary_lines(), 2U);
  read("m2", {{"10:05:00", "failed to find remote peer in cluster"}});
  EXPECT_THAT(story(), ElementsAre("10:00:00 failed to find remote peer in cluster [m1,m2] x3",
                                   "10:30:00 slow fdatasync [m1] x1"));
}

TEST_F(LogsOfMembers, GiveStackTracesTheTimeOfTheLineBefore) {
  read("m1", {{"10:00:00", "x"}});
  reader_.add(
      "panic: tocommit(12) is out of range [lastIndex(3)]. Was the raft log corrupted, "
      "truncated, or lost?\n");
  EXPECT_THAT(story(), ElementsAre("10:00:00 Was the raft log corrupted, truncated, or lost? [m1] "
                                   "x1"));
}

TEST_F(LogsOfMembers, NeedNoMoreMemoryForManyMembersAndPauses) {
  for (std::size_t i = 0; i < 3000; ++i)
    read(fmt::format("m{}", i), {{fmt::format("{:02}:{:02}:00", i / 125, i % 60), "slow fdatasync"},
                                 {"00:00:00", fmt::format("new {}", std::string(i + 1, 'x'))}});
  const auto explanation = reader_.explain(0);
  EXPECT_LE(explanation.problems.size(), 32U);
  EXPECT_LE(explanation.unknown.size(), 500U);
  EXPECT_EQ(explanation.explained_lines, 3000U);
  EXPECT_EQ(explanation.unknown_lines, 3000U);
  EXPECT_THAT(explanation.notes, testing::Contains(HasSubstr("more than 100 members")));
}

TEST(MembersOfFiles, AreThePodsOrWhatDiffersInThePaths) {
  using Names = std::vector<std::string>;
  const std::vector<std::pair<Names, Names>> cases{
      {{"/var/log/pods/kube-system_etcd-m1_3f2a/etcd/0.log",
        "kube-system_etcd-m2_3f2b/etcd/1.log.20260301-100000.gz"},
       {"etcd-m1", "etcd-m2"}},
      {{"logs/m1/etcd.log.2.gz", "logs/m2/etcd.log", "logs/m2/etcd.log-20260301"},
       {"m1", "m2", "m2"}},
      {{"m1-20260301.log", "./m2.log", "m2.1"}, {"m1", "m2", "m2"}},
      {{"case_12_prod/m1.log", "case_12_prod/m2.log"}, {"m1", "m2"}},
      {{"m1/var/log/out.txt", "m2/var/log/out.txt"}, {"m1", "m2"}},
      {{"10.0.0.1.log", "10.0.0.2", "etcd.m1.log", "etcd-0.log", "my log"},
       {"10.0.0.1", "10.0.0.2", "etcd.m1", "etcd-0", "my log"}},
      {{"a/m1.log", "b/m1.log", "b/m2.log"}, {"a/m1", "b/m1", "b/m2"}},
      {{"etcd.log", "etcd.log.1.gz"}, {"", ""}},
  };
  for (const auto& [paths, members] : cases) EXPECT_EQ(members_of_files(paths), members);
}

}  // namespace

}  // namespace etcdmon::etcdlog
