#include "etcdlog/start/start_log.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "base/rfc3339.hpp"

namespace etcdmon::etcdlog {

namespace {

using testing::ElementsAre;
using testing::Pair;

std::vector<Start> starts_in(const std::vector<std::string>& lines) {
  LineParser parser(TimeReader(TimeZone::utc(), *parse_rfc3339("2026-03-02")));
  StartLog log;
  std::optional<WallTime> at;
  for (const auto& line : lines) {
    const auto parsed = parser.parse(line);
    if (parsed.at) at = parsed.at;
    log.add(parsed, at);
  }
  return log.starts();
}

// One letter for each start: ready, failed, ended, waiting, or none of these.
std::string outcomes_of(const std::vector<std::string>& lines) {
  std::string outcomes;
  for (const auto& start : starts_in(lines)) {
    outcomes += start.has_failed()              ? 'F'
                : start.was_ready               ? 'R'
                : start.ending != Ending::kNone ? 'E'
                : start.waits_for_peers()       ? 'W'
                                                : '.';
  }
  return outcomes;
}

TEST(StartLog, DividesALogIntoStarts) {
  const std::string variable =
      R"({"msg":"recognized and used environment variable","variable-name":"ETCD_NAME","variable-value":"m1"})";
  const std::string settings =
      R"({"msg":"starting an etcd server","etcd-version":"3.6.1","name":"m1"})";
  const std::string ready = R"({"msg":"ready to serve client requests"})";
  const std::string fatal = R"({"level":"fatal","msg":"discovery failed","error":"x"})";
  const std::string systemd = "Mar  1 10:00:00 m1 systemd[1]: ";
  const std::string bitnami = "etcd 10:00:00.12 INFO  ==> ";
  const std::vector<std::pair<std::vector<std::string>, std::string>> cases{
      {{variable, variable, settings, ready}, "R"},
      {{variable, settings, fatal, variable, settings, ready}, "FR"},
      {{settings, settings, settings}, "..."},
      {{settings, ready, "flag provided but not defined: -x",
        "Usage:", "flag provided but not defined: -x"},
       "RFF"},
      {{ready, std::string(StartLog::kSeparator), settings}, "R."},
      {{systemd + "Starting etcd.service", variable, settings,
        systemd + "etcd.service: start operation timed out."},
       "E"},
      {{settings, systemd + "cron.service: Main process exited, code=killed"}, "."},
      {{settings,
        R"({"msg":"prober detected unhealthy status","remote-peer-id":"12345678","error":"connection refused"})"},
       "W"},
      {{settings,
        R"({"msg":"apply request took too long","request":"key:\"ready to serve client requests\""})"},
       "."},
      // etcd 3.4 writes no levels to the journal.
      {{"Mar  1 10:00:00 m1 etcd[7]: etcd Version: 3.4.23",
        "Mar  1 10:00:00 m1 etcd[7]: member 1 has already been bootstrapped",
        systemd + "etcd.service: Main process exited, code=exited, status=1/FAILURE"},
       "F"},
      {{bitnami + "** Starting etcd setup **", bitnami + "Detected data from previous deployments",
        "Error: etcdserver: member not found", bitnami + "** Starting etcd setup **",
        bitnami + "Detected data from previous deployments", bitnami + "** Starting etcd **",
        variable, settings, ready},
       "FR"},
  };
  for (const auto& [lines, outcomes] : cases)
    EXPECT_EQ(outcomes_of(lines), outcomes) << testing::PrintToString(lines);
}

TEST(StartLog, KeepsOnlyTheLastStarts) {
  const std::vector<std::string> lines(1000, R"({"msg":"starting an etcd server","name":"m1"})");
  EXPECT_LE(starts_in(lines).size(), StartLog::kMostStarts + 1);
}

TEST(StartLog, KeepsTheLastStartsThatBeganEmptyAndThatServed) {
  const auto start = [](bool has_data) {
    return fmt::format(R"({{"msg":"starting an etcd server","name":"m1","member-initialized":{}}})",
                       has_data);
  };
  std::vector<std::string> lines{start(false), start(false), start(true),
                                 "ready to serve client requests"};
  lines.resize(100, start(true));
  const auto starts = starts_in(lines);
  EXPECT_EQ(starts.size(), StartLog::kMostStarts + 1);
  EXPECT_TRUE(starts.at(0).began_empty());
  EXPECT_TRUE(starts.at(1).was_ready);
}

TEST(StartLog, KnowsARequestedStopByTheNameOrTheDescriptionOfTheUnit) {
  for (const std::string unit : {"etcd.service - etcd", "Etcd Server"}) {
    const auto starts = starts_in({"Mar  1 10:00:00 m1 systemd[1]: Starting " + unit + "...",
                                   "Mar  1 10:00:09 m1 systemd[1]: Stopping " + unit + "..."});
    EXPECT_EQ(starts.at(0).ending, Ending::kRequested) << unit;
  }
}

TEST(StartLog, KeepsOnlyPrintableSettings) {
  const auto starts = starts_in(
      {R"({"msg":"recognized and used environment variable","variable-name":"ETCD_AUTH_TOKEN","variable-value":"secret"})",
       "2026-03-01 10:00:00.000000 I | pkg/flags: recognized and used environment variable "
       "ETCD_INITIAL_CLUSTER=a=http://a:2380",
       R"({"msg":"Running: ","args":["etcd","--discovery-password=secret","--peer-cert-file","/a.crt"]})",
       R"({"msg":"starting an etcd server","listen-peer-urls":["http://[::1]:2380","http://a:2380"],"initial-cluster":"","discovery-user":"secret"})"});
  EXPECT_THAT(starts.at(0).settings,
              ElementsAre(Pair("initial-cluster", "a=http://a:2380"),
                          Pair("listen-peer-urls", "http://[::1]:2380,http://a:2380"),
                          Pair("peer-cert-file", "/a.crt")));
}

TEST(StartLog, ForgetsTheErrorOfAPeerThatHasConnected) {
  const auto error = [](std::string_view id) {
    return fmt::format(
        R"({{"msg":"prober detected unhealthy status","remote-peer-id":"{}","error":"no such host"}})",
        id);
  };
  const auto links = starts_in({error("aaaaaaaa"), error("bbbbbbbb"),
                                R"({"msg":"peer became active","peer-id":"aaaaaaaa"})"})
                         .at(0)
                         .links;
  ASSERT_EQ(links.size(), 1U);
  EXPECT_EQ(to_hex(links[0].peer), "bbbbbbbb");
}

TEST(StartLog, ReadsTheConsoleFormat) {
  const auto start =
      starts_in(
          {"2026-03-01T10:00:00.000Z\tinfo\tembed/etcd.go:311\tstarting an etcd server\t"
           R"({"name": "m1", "initial-advertise-peer-urls": ["http://a:2380", "http://b:2380"]})"})
          .at(0);
  EXPECT_THAT(start.settings,
              ElementsAre(Pair("initial-advertise-peer-urls", "http://a:2380,http://b:2380"),
                          Pair("name", "m1")));
}

}  // namespace

}  // namespace etcdmon::etcdlog
