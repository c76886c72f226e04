#include "alert/words/advice/advice.hpp"

#include <functional>
#include <ostream>
#include <regex>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/rules/rule.hpp"
#include "alert/words/advice/testing/advised_cluster.hpp"
#include "base/etcd_error.hpp"
#include "base/testing/transcript.hpp"
#include "model/testing/all_checks.hpp"

namespace etcdmon::alert {
namespace {

using model::Reach;
using testing::HasSubstr;
using testing::Not;

std::vector<std::string_view> names_of_rules_and_checks() {
  std::vector<std::string_view> names;
  for (const auto& rule : catalogue()) names.push_back(rule.name);
  for (const auto& check : model::check_definitions()) {
    if (find_rule(check.name) == nullptr) names.push_back(check.name);
  }
  return names;
}

TEST(Advice, EveryRuleAndCheckHasANextStep) {
  const AdviceFacts facts;
  const EtcdAccess access;
  for (const auto name : names_of_rules_and_checks()) {
    EXPECT_FALSE(advise({.facts = facts, .access = access, .rule = name}).text.empty())
        << name << " has no next step";
  }
  EXPECT_EQ(advise({.facts = facts, .access = access, .rule = "RuleOfAUser"}), model::Advice{});
}

TEST(Advice, ALoginWithoutAnAnswerNeedsNoPermissions) {
  const std::pair<Error, bool> table[] = {
      {{ErrorCode::kDeadlineExceeded, "no response in time", Cause::kTimeout}, true},
      {etcd_error(ErrorCode::kUnavailable, "etcdserver: request timed out"), true},
      {etcd_error(ErrorCode::kPermissionDenied, "etcdserver: permission denied"), false}};
  for (const auto& [error, waits] : table) {
    model::Observation seen;
    seen.login_error = error;
    const auto facts = advice_facts(seen, {});
    const EtcdAccess access;
    const auto text = advise({.facts = facts, .access = access, .rule = "NotAuthorised"}).text;
    EXPECT_EQ(text.starts_with("Fix the other problems"), waits) << text;
  }
}

void as_it_is(AdvisedCluster&) {}
void s3_is_down(AdvisedCluster& cluster) {
  cluster.down("s3");
}
void s3_is_gone(AdvisedCluster& cluster) {
  cluster.down("s3", Cause::kTimeout);
  cluster["s3"].may_be_lost = true;
}
void s3_never_started(AdvisedCluster& cluster) {
  cluster.down("s3");
  cluster["s3"].reach = Reach::kUnstarted;
}
void majority_is_down(AdvisedCluster& cluster) {
  cluster.down("s2").down("s3");
  cluster.facts.has_quorum = false;
}
void s3_is_cut_off(AdvisedCluster& cluster) {
  for (const auto* other : {"s1", "s2"})
    cluster.facts.cut_links.emplace_back(cluster["s3"].id, cluster[other].id);
}
void uses_kubeadm(AdvisedCluster& cluster) {
  cluster.facts.run_by = &distribution::find("kubeadm");
}
void tls_fails(AdvisedCluster& cluster) {
  cluster.facts.tls_faults = {"https://10.0.0.1:2379"};
}
// Its peers reach s3, and the monitor does not.
std::function<void(AdvisedCluster&)> runs_but_fails_with(Cause cause, const char* url = "") {
  return [=](AdvisedCluster& cluster) {
    auto& member = cluster.down("s3", cause)["s3"];
    member.runs = true;
    if (*url != 0) member.url = url;
  };
}
void no_leader(AdvisedCluster& cluster) {
  cluster["s1"].leader = false;
  cluster.facts.has_quorum = false;
}
void uses_certificates_and_login(AdvisedCluster& cluster) {
  for (auto& member : cluster.facts.members) member.url.replace(0, 4, "https");
  cluster.access.ca_file = "/etc/monitor/ca.pem";
  cluster.access.cert_file = "/etc/monitor/it's.pem";
  cluster.access.key_file = "/etc/monitor/key.pem";
  cluster.access.user = "monitor";
  cluster.access.root_user = "root";
  cluster.access.has_root_login = false;
}

struct StepCase {
  const char* variant;  ///< follows the rule in the name of the case
  const char* rule;
  const char* member;
  std::function<void(AdvisedCluster&)> change;
  const char* subject = "";
  friend std::ostream& operator<<(std::ostream& os, const StepCase& c) {
    return os << c.rule << c.variant;
  }
};

const std::vector<StepCase> kSteps = {
    {"Stopped", "MemberUnreachable", "s3", s3_is_down},
    {"OnKubeadm", "MemberUnreachable", "s3",
     [](AdvisedCluster& cluster) {
       cluster.down("s3").facts.run_by = &distribution::find("kubeadm");
     }},
    {"", "QuorumAtRisk", "", s3_is_down},
    {"OnlyForTheMonitor", "MemberUnreachable", "s3",
     [](AdvisedCluster& cluster) {
       cluster.down("s3", Cause::kTimeout);
       cluster["s3"].runs = true;
     }},
    {"ForGood", "MemberUnreachable", "s3", s3_is_gone},
    {"ForGoodOnKubeadmWithALogin", "MemberUnreachable", "s3",
     [](AdvisedCluster& cluster) {
       s3_is_gone(cluster);
       cluster.facts.run_by = &distribution::find("kubeadm");
       cluster.access.root_user = "root";
       cluster.access.has_root_login = false;
     }},
    {"", "QuorumLost", "", majority_is_down},
    {"ByHungMembers", "QuorumLost", "",
     [](AdvisedCluster& cluster) {
       majority_is_down(cluster);
       for (const auto* name : {"s2", "s3"}) cluster[name].reach = model::Reach::kHung;
     }},
    {"BySilentHosts", "QuorumLost", "",
     [](AdvisedCluster& cluster) {
       cluster.down("s2", Cause::kTimeout).down("s3", Cause::kTimeout).facts.has_quorum = false;
     }},
    {"WithASilentHost", "MemberUnreachable", "s3",
     [](AdvisedCluster& cluster) { cluster.down("s3", Cause::kTimeout); }},
    {"WithAllRunning", "QuorumLost", "", no_leader},
    {"WithoutCertificates", "MemberUnreachable", "s3", runs_but_fails_with(Cause::kTls)},
    {"WithoutDns", "MemberUnreachable", "s3",
     runs_but_fails_with(Cause::kDns, "http://etcd-2.etcd:2379")},
    {"AtALocalAddress", "MemberUnreachable", "s3",
     runs_but_fails_with(Cause::kRefused, "http://localhost:2379")},
    {"AtAProxy", "EndpointUnusable", "",
     [](AdvisedCluster& cluster) { cluster.facts.grpc_proxies = {"http://10.0.0.9:23790"}; },
     "http://10.0.0.9:23790"},
    {"", "LearnerNotPromoted", "s3", as_it_is},
    {"AfterAMove", "Partition", "",
     [](AdvisedCluster& cluster) {
       // At first, only one of its links is known to be cut.
       cluster.facts.cut_links = {{cluster["s2"].id, cluster["s3"].id}};
       cluster["s3"].url = "http://10.0.0.33:2379";
     }},
    {"OfOneMember", "Partition", "", s3_is_cut_off},
    {"", "MemberUnstarted", "a3",
     [](AdvisedCluster& cluster) {
       s3_never_started(cluster);
       cluster["s3"].name = "a3";
     }},
    {"WithAnUnknownAddress", "NoLeader", "",
     [](AdvisedCluster& cluster) {
       cluster["s1"].leader = false;
       cluster["s2"].peer_urls.clear();
       cluster["s2"].host = "s2";
     }},
    {"", "AlarmNospace", "s2", as_it_is},
    {"WithLiveKeys", "AlarmNospace", "s2",
     [](AdvisedCluster& cluster) {
       cluster.facts.filling = {"/registry/events/payments/",
                                "/registry/events/payments/ has about 61 MB of the 63 MB in use."};
       cluster.facts.space.remedy = SpacePlan::Remedy::kLessData;
     }},
    {"DuringARepair", "AlarmNospace", "s2",
     [](AdvisedCluster& cluster) {
       cluster.facts.filling.repair = {"The monitor is repairing the database.", "",
                                       "etcd-monitor repair list --cluster=shop", "nothing"};
     }},
    {"AfterACrash", "AlarmNospace", "s2",
     [](AdvisedCluster& cluster) { cluster.down("s3")["s3"].stopped_while_full = true; }},
    {"AndCorrupt", "AlarmNospace", "s2",
     [](AdvisedCluster& cluster) { cluster.facts.corrupt = true; }},
    {"WithAMemberDown", "QuotaSteps", "s1", s3_is_down},
    {"", "etcdDatabaseHighFragmentationRatio", "s1", as_it_is},
    {"WithoutAMajority", "DataDivergence", "s2",
     [](AdvisedCluster& cluster) {
       cluster.down("s3");
       cluster["s1"].has_other_data = cluster["s2"].has_other_data = true;
     }},
    {"OfAnotherMember", "DataDivergence", "s2",
     [](AdvisedCluster& cluster) { cluster["s1"].has_other_data = true; }},
    {"WithALogin", "DataDivergence", "s3",
     [](AdvisedCluster& cluster) {
       uses_certificates_and_login(cluster);
       cluster["s3"].has_other_data = true;
     }},
    {"", "BackupAge", "", as_it_is},
    {"", "etcdHighFsyncDurations", "s1", as_it_is},
    {"", "etcdGRPCRequestsSlow", "s3", as_it_is},
    {"", "WatchesLost", "", as_it_is},
    {"OnKubeadm", "WatchesLost", "", uses_kubeadm},
    {"WithoutTls", "EndpointUnusable", "", tls_fails, "https://10.0.0.1:2379"},
    {"WithAClientCertificate", "EndpointUnusable", "",
     [](AdvisedCluster& cluster) {
       tls_fails(cluster);
       cluster.access.cert_file = "/etc/monitor/cert.pem";
     },
     "https://10.0.0.1:2379"},
    {"WithAKnownFix", "EndpointUnusable", "",
     [](AdvisedCluster& cluster) {
       tls_fails(cluster);
       cluster.facts.endpoint_fixes = {{"https://10.0.0.1:2379", "Set `--cacert`."}};
     },
     "https://10.0.0.1:2379"},
    {"", "NotAuthorised", "",
     [](AdvisedCluster& cluster) { cluster.facts.login_fix = "Set `--user`."; }},
    {"", "CertificateExpiry", "s2", uses_certificates_and_login, "our client certificate"},
    {"", "CertificateExpired", "", uses_certificates_and_login, "s3 client url"},
    {"", "BackupFailing", "", as_it_is},
    {"", "BackupsMissing", "", as_it_is},
    {"", "BackupDiskLow", "", as_it_is},
    {"", "BackupsShared", "", as_it_is},
    {"", "BackupsUnencrypted", "", as_it_is},
    {"", "BackupsUnverified", "", as_it_is},
    {"", "ChangeLogShort", "", as_it_is},
    {"", "ChangeLogStalled", "", as_it_is},
    {"", "PrefixGrowth", "", as_it_is, "/registry/pods/"},
    {"", "FdHigh", "s2", as_it_is},
};

class NextSteps : public testing::TestWithParam<StepCase> {};

TEST_P(NextSteps, FollowFromTheStateOfTheCluster) {
  const auto& step = GetParam();
  AdvisedCluster cluster;
  step.change(cluster);
  expect_transcript("next-steps", {cluster.about(step.rule, step.member, step.subject)});
}

INSTANTIATE_TEST_SUITE_P(All, NextSteps, testing::ValuesIn(kSteps),
                         testing::PrintToStringParamName());

TEST(Advice, IsSafeInEveryState) {
  const std::vector<std::function<void(AdvisedCluster&)>> states = {
      as_it_is,         s3_is_down,    s3_is_gone, s3_never_started,
      majority_is_down, s3_is_cut_off, no_leader,  uses_certificates_and_login};
  const std::regex placeholder("\\{[a-z_]+\\}");
  for (const auto rule : names_of_rules_and_checks()) {
    for (std::size_t state = 0; state < states.size(); ++state) {
      SCOPED_TRACE(fmt::format("{} in state {}", rule, state));
      AdvisedCluster cluster;
      states[state](cluster);
      const auto advice = cluster.advice(rule, "s3");
      EXPECT_TRUE(advice.text.ends_with('.')) << advice.text;
      EXPECT_FALSE(std::regex_search(advice.text + advice.command, placeholder)) << advice.command;
      EXPECT_EQ(advice.command.empty(), advice.touches.empty());
      for (const auto* risky : {"systemctl restart", "systemctl stop", "force-new-cluster", " rm "})
        EXPECT_THAT(advice.command, Not(HasSubstr(risky)));
      EXPECT_THAT(advice.text + advice.command + advice.then_command, Not(HasSubstr("etcdctl")));
      EXPECT_EQ(advice.then.ends_with(':'), !advice.then_command.empty()) << advice.then;
      if (cluster.facts.has_quorum == false) {
        EXPECT_THAT(advice.command, Not(HasSubstr("member re")));
        EXPECT_THAT(advice.command, Not(HasSubstr("defrag")));
      }
      const bool all_run = std::ranges::all_of(cluster.facts.members, &AdvisedMember::runs);
      if (!all_run && rule != "AlarmNospace") {
        EXPECT_THAT(advice.command, Not(HasSubstr("defrag")));
      }
    }
  }
}

TEST(Advice, NamesACommandThatFindsTheMemberAndItsMetrics) {
  AdvisedCluster cluster;
  cluster.down("s2", Cause::kTimeout);
  cluster["s2"].may_be_lost = true;
  cluster.access.metrics_url = "http://{host}:2381/metrics";
  cluster["s3"].name = "s2";
  cluster.access.invocations = nullptr;
  EXPECT_EQ(cluster.advice("MemberUnreachable", "s2").command,
            "etcd-monitor member replace a2 --endpoints=http://10.0.0.1:2379,http://10.0.0.3:2379 "
            "--metrics-url='http://{host}:2381/metrics'");
}

TEST(Advice, NamesMembersOnlyIfTheConfiguredEndpointsWillNotDo) {
  const struct {
    const char* rule;
    std::function<void(AdviceFacts&)> change;
    bool names_members;
  } table[] = {
      {"AlarmActive", [](auto& facts) { facts.endpoints.resize(1); }, false},
      {"AlarmActive", [](auto& facts) { facts.dead_endpoints = {"http://gone:2379"}; }, true},
      {"AlarmActive", [](auto& facts) { facts.clusters.resize(2); }, true},
      {"AlarmActive",
       [](auto& facts) {
         facts.endpoints.resize(1);
         facts.members.back().advertises_url = false;
       },
       true},
      {"VersionSkew", [](auto&) {}, false},
      {"VersionSkew", [](auto& facts) { facts.endpoints.resize(1); }, true}};
  for (const auto& row : table) {
    AdvisedCluster cluster;
    row.change(cluster.facts);
    const auto command = cluster.advice(row.rule).command;
    EXPECT_EQ(command.find(" --endpoints=") != std::string::npos, row.names_members) << command;
  }
}

TEST(Advice, HasCommandsThatWorkWhereTheyAreRun) {
  const struct {
    const char* distribution;
    const char* enter;
    const char* rule;
    const char* host;
    std::string command;  // its beginning
  } table[] = {
      {"", "", "MemberUnreachable", "10.0.0.3", "systemctl start etcd"},
      {"docker", "", "MemberUnreachable", "", "docker compose start 10.0.0.3"},
      {"talos", "", "MemberUnreachable", "", "talosctl -n 10.0.0.3 service etcd"},
      {"talos", "", "FsyncSlow", "", "talosctl -n 10.0.0.3 logs etcd"},
      {"kubeadm", "exec ", "AlarmNospace", "", "exec etcd-monitor ctl --config=/c compaction"},
      {"k3s", "", "MemberHung", "10.0.0.3", "ps -o pid,stat,wchan:20,etime,cmd -C k3s-server;"},
      {"k3s", "exec ", "NotAuthorised", "", "exec etcd-monitor check permissions --config=/c"},
      {"k3s", "exec ", "MetricsUnavailable", "", "exec etcd-monitor check --config=/c"},
      {"k3s", "exec ", "RepairFailed", "", "exec etcd-monitor repair list --cluster=shop"},
      {"", "", "RepairFailed", "mon", "etcd-monitor repair list --cluster=shop"},
  };
  for (const auto& each : table) {
    SCOPED_TRACE(fmt::format("{} on \"{}\"", each.rule, each.distribution));
    AdvisedCluster cluster;
    cluster.down("s3").facts.run_by = &distribution::find(each.distribution);
    cluster.access.enter = each.enter;
    const auto advice = cluster.advice(each.rule, "s3");
    EXPECT_EQ(advice.host, each.host);
    EXPECT_THAT(advice.command, testing::StartsWith(each.command));
    EXPECT_EQ(advice.text.find("is for systemd") != std::string::npos,
              each.command.starts_with("systemctl"));
  }
}

TEST(Advice, SaysHowToKeepADatabaseFromFillingUpAgain) {
  AdvisedCluster cluster;
  cluster.facts.never_compacted = true;
  for (const auto* rule : {"AlarmNospace", "QuotaSteps"})
    EXPECT_THAT(cluster.advice(rule, "s1").then, HasSubstr("--auto-compaction-retention=1h"));
  uses_kubeadm(cluster);
  EXPECT_THAT(cluster.advice("AlarmNospace", "s1").then, HasSubstr("delete its RoleBinding"));
}

TEST(Advice, NamesTheWrittenKeysOnlyIfNoCauseDoes) {
  AdvisedCluster cluster;
  cluster.facts.filling.last_writes = "Most of the recent writes went to /a.";
  EXPECT_THAT(cluster.advice("AlarmNospace", "s1").text, testing::Not(HasSubstr("/a.")));
  cluster.facts.space.has_free_file = true;
  EXPECT_THAT(cluster.advice("AlarmNospace", "s1").text, testing::EndsWith("went to /a."));
}

TEST(Advice, DoesNotReplaceAMemberWhileAnotherIsDown) {
  AdvisedCluster cluster(5);
  s3_is_gone(cluster);
  cluster.down("s4");
  EXPECT_THAT(cluster.advice("MemberUnreachable", "s3").command, HasSubstr("systemctl start"));
}

TEST(Advice, NamesTheSmallerSideOfAPartition) {
  AdvisedCluster cluster(5);
  for (const auto* left : {"s1", "s2", "s3"}) {
    for (const auto* right : {"s4", "s5"})
      cluster.facts.cut_links.emplace_back(cluster[left].id, cluster[right].id);
  }
  EXPECT_EQ(cluster.advice("Partition").text,
            "Repair the network of s4: its links to s1, s2 and s3 are cut. If only the large ping "
            "fails, check the MTU. Do not restart anything.");
}

}  // namespace
}  // namespace etcdmon::alert
