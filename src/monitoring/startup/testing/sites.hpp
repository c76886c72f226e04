// startup/testing/sites.hpp: members in typical states, and their diagnosis as text.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include "base/rfc3339.hpp"
#include "startup/diagnosis.hpp"
#include "startup/facts.hpp"

namespace etcdmon::startup {

inline constexpr std::string_view kList =
    "m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380";

inline std::string peer_url_of(int number) {
  return fmt::format("http://10.0.0.{}:2380", number);
}

inline model::MemberEntry listed_member(int number) {
  return {MemberId{static_cast<std::uint64_t>(number)},
          fmt::format("m{}", number),
          {peer_url_of(number)},
          {fmt::format("http://10.0.0.{}:2379", number)}};
}

inline std::string start_line(int number, std::string_view list = kList,
                              std::string_view token = "a") {
  return fmt::format(
      R"({{"ts":"2026-03-01T10:00:00Z","msg":"starting an etcd server","etcd-version":"3.6.1","name":"m{}","data-dir":"/data",)"
      R"("initial-advertise-peer-urls":["{}"],"initial-cluster":"{}","initial-cluster-token":"{}"}})",
      number, peer_url_of(number), list, token);
}

inline std::string id_line(int number, std::string_view cluster) {
  return fmt::format(
      R"({{"msg":"restarting local member","cluster-id":"{}","local-member-id":"{}"}})", cluster,
      number);
}

inline std::string fatal_line(std::string_view error) {
  return fmt::format(
      R"({{"level":"fatal","ts":"2026-03-01T10:00:01Z","msg":"discovery failed","error":"{}"}})",
      error);
}

inline Site site_with(int number, std::string facts, const std::vector<std::string>& log) {
  facts += "\nmounted yes\nother-data none";
  for (const auto& line : log) facts += "\nlog " + line;
  return {.host = fmt::format("10.0.0.{}", number),
          .report = read_host_report(facts + "\nend", *parse_rfc3339("2026-03-02"))};
}

// The members of `list` as its database has them.
inline std::string database_with(std::string_view list) {
  std::vector<std::string> members;
  for (const auto& [name, url] : parse_peer_list(list))
    members.push_back(
        fmt::format(R"({{"id":{},"peerURLs":["{}"],"name":"{}"}})", name.substr(1), url, name));
  return fmt::format("\ndb-members {}", fmt::join(members, ","));
}

inline Site failed_site(int number, std::string_view error, std::string_view list = kList) {
  return site_with(number,
                   "kind systemd\nstate stopped\nfiles wal\ndata /data" + database_with(list),
                   {start_line(number, list), id_line(number, "c"), fatal_line(error)});
}

inline Site serving_site(int number, std::uint64_t cluster, const std::vector<int>& members,
                         std::int64_t keys) {
  auto site =
      site_with(number, "kind systemd\nstate running\nfiles wal\ndata /data", {start_line(number)});
  auto& client = site.client;
  client.url = fmt::format("http://10.0.0.{}:2379", number);
  client.port = PortState::kAnswers;
  client.cluster = ClusterId{cluster};
  client.member = MemberId{static_cast<std::uint64_t>(number)};
  client.leader = MemberId{static_cast<std::uint64_t>(members.front())};
  client.has_quorum = true;
  client.keys = keys;
  client.has_v2_keys = Fact::no(Source::kAnswer);
  client.revision = keys + 1;
  for (const int member : members) client.members.push_back(listed_member(member));
  return site;
}

// It has created its data with this start, and its peers reject it.
inline Site rejected_new_site(int number, std::string_view token) {
  return site_with(
      number, "kind systemd\nstate running\nfiles wal\ndata /data" + database_with(kList),
      {start_line(number, kList, token), id_line(number, fmt::format("c{}", number)),
       "newRaft 1 [peers: [], term: 0, commit: 0, applied: 0, lastindex: 0, lastterm: 0]",
       R"({"msg":"request cluster ID mismatch","remote-peer-cluster-id":"f"})"});
}

// "CAUSE: headline, summary, and all steps".
inline std::string text_of_findings(const StartDiagnosis& diagnosis, bool with_outcome = false) {
  std::string text;
  for (const auto& finding : diagnosis.findings) {
    text += fmt::format("{}: {} {}\n", finding.cause, finding.headline, finding.fix.summary.text);
    for (const auto& step : finding.fix.steps) {
      text += fmt::format("{}: {} {}\n", step.host, step.text, step.command);
      for (const auto& setting : step.settings) text += setting.line + "\n";
    }
    if (with_outcome) text += finding.fix.outcome;
  }
  return text;
}

inline StartFacts facts_of(std::vector<Site> sites, std::string_view run_by = "systemd") {
  const auto run = [](const model::Command& command) {
    const auto& verb = definition_of(command.verb);
    return fmt::format("etcd-monitor {}{}{} [{}]",
                       verb.family == model::CommandFamily::kCtl ? "ctl " : "", verb.words,
                       to_text(command.arguments), fmt::join(command.endpoints, ","));
  };
  return {std::move(sites), &distribution::find(run_by), true, {run}};
}

inline std::string advice_for(std::vector<Site> sites, std::string_view run_by = "systemd",
                              bool with_outcome = false) {
  return text_of_findings(diagnose_start(facts_of(std::move(sites), run_by)), with_outcome);
}

inline std::string questions_for(const StartFacts& facts) {
  std::string text;
  for (const auto& question : diagnose_start(facts).questions)
    for (const auto& step : question.steps) text += fmt::format("{} {}\n", step.text, step.command);
  return text;
}

inline testing::Matcher<std::string> has_in_order(std::vector<std::string> parts) {
  return testing::Truly([parts = std::move(parts)](const std::string& text) {
    std::size_t at = 0;
    for (const auto& part : parts) at = text.find(part, at);
    return at != std::string::npos;
  });
}

}  // namespace etcdmon::startup
