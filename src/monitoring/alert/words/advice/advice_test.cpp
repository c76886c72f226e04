#include "alert/words/advice/advice.hpp"

#include <functional>
#include <ostream>
#include <regex>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/rules/rule.hpp"
#include "alert/words/advice/testing/advised_cluster.hpp"
#include "base/etcd_error.hpp"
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

const std::string kIfNotUp =
    "\nIf etcd does not come up, run: etcd-monitor check --hosts --config=/c";

struct StepCase {
  const char* rule;
  const char* member;
  std::function<void(AdvisedCluster&)> change;
  std::string expected;
  const char* subject = "";
  friend std::ostream& operator<<(std::ostream& os, const StepCase& c) { return os << c.rule; }
};

const std::vector<StepCase> kSteps = {
    {"MemberUnreachable", "s3", s3_is_down,
     "Start s3, and do not restart anything else.\n"
     "10.0.0.3$ systemctl start etcd\n(s3 only)" +
         kIfNotUp},
    {"MemberUnreachable", "s3",
     [](AdvisedCluster& cluster) {
       cluster.down("s3").facts.run_by = &distribution::find("kubeadm");
     },
     "Start s3, and do not restart anything else.\n"
     "10.0.0.3$ systemctl start kubelet\n(s3 only)" +
         kIfNotUp},
    {"QuorumAtRisk", "", s3_is_down,
     "Start s3, and do not restart anything else.\n"
     "10.0.0.3$ systemctl start etcd\n(s3 only)" +
         kIfNotUp},
    {"MemberUnreachable", "s3",
     [](AdvisedCluster& cluster) {
       cluster.down("s3", Cause::kTimeout);
       cluster["s3"].runs = true;
     },
     "s3 is up: its peers can reach it. Repair the network between this monitor and s3, and do not "
     "restart it.\n"
     "mon$ nc -vz -w 3 10.0.0.3 2379\n"
     "(nothing)"},
    {"MemberUnreachable", "s3", s3_is_gone,
     "Start the host of s3, and do not restart any other member. If the host is permanently lost, "
     "replace the "
     "member with this command, which also prints how to start etcd on the new host. If its "
     "address is different, add `--peer-urls=URL`.\n"
     "mon$ etcd-monitor member replace a3 --config=/c\n"
     "(the member list: s3 leaves the cluster)"},
    {"MemberUnreachable", "s3",
     [](AdvisedCluster& cluster) {
       s3_is_gone(cluster);
       cluster.facts.run_by = &distribution::find("kubeadm");
       cluster.access.root_user = "root";
       cluster.access.has_root_login = false;
     },
     "Start the host of s3, and do not restart any other member. If the host is permanently lost, "
     "remove the "
     "member with this command. Then delete its Kubernetes node, and add a new one with `kubeadm "
     "join --control-plane`.\n"
     "mon$ (read -rsp 'Password of root: ' ETCD_MONITOR_PASSWORD; echo; export "
     "ETCD_MONITOR_PASSWORD\n"
     "etcd-monitor member remove a3 --endpoints=http://10.0.0.1:2379,http://10.0.0.2:2379 "
     "--user=root)\n"
     "(the member list: s3 leaves the cluster)"},
    {"QuorumLost", "", majority_is_down,
     "Start s2 and s3, and do not restart anything else. Do not delete any data, and do not add or "
     "remove members.\n"
     "10.0.0.2 and 10.0.0.3$ systemctl start --no-block etcd\n(s2 and s3 only)" +
         kIfNotUp},
    {"QuorumLost", "",
     [](AdvisedCluster& cluster) {
       majority_is_down(cluster);
       for (const auto* name : {"s2", "s3"}) cluster[name].reach = model::Reach::kHung;
     },
     "Restart s2 and s3, which are hanging. Do not restart anything else. Do not delete any data, "
     "and do not add or remove members.\n"
     "10.0.0.2 and 10.0.0.3$ systemctl restart --no-block etcd\n(s2 and s3 only)\n"
     "If etcd does not come up, read its log: journalctl -u etcd -n 20 --no-pager"},
    {"QuorumLost", "",
     [](AdvisedCluster& cluster) {
       cluster.down("s2", Cause::kTimeout).down("s3", Cause::kTimeout).facts.has_quorum = false;
     },
     "Start s2 and s3, and do not restart anything else. Do not delete any data, and do not "
     "add or remove members.\n"
     "10.0.0.2 and 10.0.0.3$ systemctl start --no-block etcd\n(s2 and s3 only)" +
         kIfNotUp},
    {"MemberUnreachable", "s3",
     [](AdvisedCluster& cluster) { cluster.down("s3", Cause::kTimeout); },
     "Start the host of s3 or repair its network, then start etcd there. Do not restart anything "
     "else.\n"
     "10.0.0.3$ systemctl start etcd\n(s3 only)" +
         kIfNotUp},
    {"QuorumLost", "", no_leader,
     "Test the peer ports from each of these hosts, then look at the disks. Do not restart "
     "anything or delete any data.\n"
     "10.0.0.1, 10.0.0.2 and 10.0.0.3$ nc -vz -w 3 10.0.0.1 2380; nc -vz -w 3 10.0.0.2 2380; nc "
     "-vz "
     "-w 3 10.0.0.3 2380\n"
     "(nothing)"},
    {"MemberUnreachable", "s3", runs_but_fails_with(Cause::kTls),
     "s3 is up: its peers can reach it. It requires TLS: give this monitor the certificates with "
     "`--cacert`, `--cert` and `--key`.\n"
     "mon$ openssl s_client -connect 10.0.0.3:2379 </dev/null 2>/dev/null | openssl x509 -noout "
     "-subject -issuer -dates -ext subjectAltName\n"
     "(nothing)"},
    {"MemberUnreachable", "s3", runs_but_fails_with(Cause::kDns, "http://etcd-2.etcd:2379"),
     "s3 is up: its peers can reach it. This monitor cannot resolve its host name: add a reachable "
     "address for the member to this monitor's endpoints.\n"
     "mon$ getent hosts etcd-2.etcd\n"
     "(nothing)"},
    {"MemberUnreachable", "s3", runs_but_fails_with(Cause::kRefused, "http://localhost:2379"),
     "s3 is up: its peers can reach it. It advertises http://localhost:2379, which only its own "
     "machine "
     "can use: add a reachable address for it to this monitor's endpoints.\n"
     "mon$ nc -vz -w 3 10.0.0.3 2379\n"
     "(nothing)"},
    {"EndpointUnusable", "",
     [](AdvisedCluster& cluster) { cluster.facts.grpc_proxies = {"http://10.0.0.9:23790"}; },
     "Configure the client URLs of the members as endpoints, instead of this proxy. This command "
     "shows them after `--endpoints`.\n"
     "10.0.0.9$ ps -ww -o args -C etcd | grep grpc-proxy\n"
     "(nothing)",
     "http://10.0.0.9:23790"},
    {"LearnerNotPromoted", "s3", as_it_is,
     "Promote s3 with this command.\n"
     "mon$ etcd-monitor ctl --config=/c member promote a3\n"
     "(the member list: s3 becomes a voting member)\n"
     "To remove it instead, run: etcd-monitor member remove a3 --config=/c"},
    {"Partition", "",
     [](AdvisedCluster& cluster) {
       // At first, only one of its links is known to be cut.
       cluster.facts.cut_links = {{cluster["s2"].id, cluster["s3"].id}};
       cluster["s3"].url = "http://10.0.0.33:2379";
     },
     "s3 has probably moved: it responds at 10.0.0.33, but the other members expect it at "
     "http://10.0.0.3:2380. Give them its new peer URL with this command.\n"
     "mon$ etcd-monitor ctl --config=/c member update a3 --peer-urls=http://10.0.0.33:2380\n"
     "(the member list: the peer URL of s3)"},
    {"Partition", "", s3_is_cut_off,
     "Repair the network of s3: its links to s1 and s2 are cut. If only the large ping fails, "
     "check the MTU. Do not restart anything.\n"
     "10.0.0.3$ nc -vz -w 3 10.0.0.1 2380; nc -vz -w 3 10.0.0.2 2380; ping -c 1 -W 2 10.0.0.1; "
     "ping -c 1 -W 2 -s 4000 10.0.0.1\n"
     "(nothing)"},
    {"MemberUnstarted", "a3",
     [](AdvisedCluster& cluster) {
       s3_never_started(cluster);
       cluster["s3"].name = "a3";
     },
     "Start etcd on 10.0.0.3 with the settings that `member add` printed. If this member is not "
     "wanted, remove it with this command.\n"
     "mon$ etcd-monitor ctl --config=/c member remove a3\n(the member list: a3 leaves the "
     "cluster)" +
         kIfNotUp},
    {"NoLeader", "",
     [](AdvisedCluster& cluster) {
       cluster["s1"].leader = false;
       cluster["s2"].peer_urls.clear();
       cluster["s2"].host = "s2";
     },
     "Test the peer ports from each of these hosts, then look at the disks. Do not restart "
     "anything or delete any data.\n"
     "10.0.0.1, s2 and 10.0.0.3$ nc -vz -w 3 10.0.0.1 2380; nc -vz -w 3 10.0.0.3 2380\n"
     "(nothing)"},
    {"AlarmNospace", "s2", as_it_is,
     "Discard the old revisions, defragment one member at a time, and disarm the alarm.\n"
     "mon$ etcd-monitor ctl --config=/c compaction --physical 480000 &&\n"
     "etcd-monitor ctl --config=/c defrag --cluster &&\n"
     "etcd-monitor ctl --config=/c alarm disarm\n"
     "(the history, whose old revisions are lost; each member in turn is unavailable while it is "
     "defragmented)\n"
     "If it soon fills up again, delete keys or raise `--quota-backend-bytes`."},
    {"AlarmNospace", "s2",
     [](AdvisedCluster& cluster) {
       cluster.facts.filling = {"/registry/events/payments/",
                                "/registry/events/payments/ has about 61 MB of the 63 MB in use."};
       cluster.facts.space.remedy = SpacePlan::Remedy::kLessData;
     },
     "/registry/events/payments/ has about 61 MB of the 63 MB in use. Compacting and defragmenting "
     "would free little space: delete unneeded keys under /registry/events/payments/, or raise "
     "`--quota-backend-bytes` on "
     "every member. Then compact, defragment and disarm the alarm, as the runbook says.\n"
     "mon$ etcd-monitor ctl --config=/c du --depth=1 /registry/events/payments/\n"
     "(nothing; reads these keys once)"},
    {"AlarmNospace", "s2",
     [](AdvisedCluster& cluster) {
       cluster.facts.filling.repair = {"The monitor is repairing the database.", "",
                                       "etcd-monitor repair list", "nothing"};
     },
     "The monitor is repairing the database.\n$ etcd-monitor repair list "
     "--cluster=shop\n(nothing)"},
    {"AlarmNospace", "s2", [](AdvisedCluster& cluster) { cluster.facts.corrupt = true; },
     "Do not disarm: CORRUPT is active too, and disarming clears both alarms. First find the "
     "member "
     "whose hash differs from the others.\n"
     "mon$ etcd-monitor ctl --config=/c endpoint hashkv -w table\n"
     "(nothing; reads the whole database once)"},
    {"QuotaSteps", "s1", s3_is_down,
     "Start s3, and do not restart anything else. Defragment only when all members are healthy.\n"
     "10.0.0.3$ systemctl start etcd\n(s3 only)" +
         kIfNotUp},
    {"etcdDatabaseHighFragmentationRatio", "s1", as_it_is,
     "Defragment s1 during off-peak hours, after the other members because it is the leader. It "
     "cannot serve clients during that time, and its disk needs free space for a copy of the "
     "data.\n"
     "mon$ etcd-monitor ctl --config=/c --endpoints=http://10.0.0.1:2379 defrag\n"
     "(s1 only)"},
    {"DataDivergence", "s2",
     [](AdvisedCluster& cluster) {
       cluster.down("s3");
       cluster["s1"].has_other_data = cluster["s2"].has_other_data = true;
     },
     "Do not replace a member or delete any data until a majority has the same hash. Bring s3 back "
     "first if you can.\n"
     "mon$ etcd-monitor ctl --config=/c --endpoints=http://10.0.0.1:2379,http://10.0.0.2:2379 "
     "endpoint hashkv -w table\n"
     "(nothing; reads the whole database once)"},
    {"DataDivergence", "s2", [](AdvisedCluster& cluster) { cluster["s1"].has_other_data = true; },
     "Find the member whose hash differs from the others. Do not restart anything or delete any "
     "data.\n"
     "mon$ etcd-monitor ctl --config=/c endpoint hashkv -w table\n"
     "(nothing; reads the whole database once)"},
    {"DataDivergence", "s3",
     [](AdvisedCluster& cluster) {
       uses_certificates_and_login(cluster);
       cluster["s3"].has_other_data = true;
     },
     "Keep clients away from s3, and do not restart it. Save snapshots of it and of s1, then "
     "replace it "
     "as "
     "the runbook says.\n"
     "mon$ (read -rsp 'Password of root: ' ETCDCTL_PASSWORD; echo; export ETCDCTL_PASSWORD\n"
     "etcd-monitor ctl --config=/c --endpoints=https://10.0.0.3:2379 --user=root snapshot save "
     "./s3-$(date +%s).db &&\n"
     "etcd-monitor ctl --config=/c --endpoints=https://10.0.0.1:2379 --user=root snapshot save "
     "./s1-$(date +%s).db)\n"
     "(nothing in etcd; writes files to the current directory)"},
    {"BackupAge", "", as_it_is,
     "Take a backup now, then find out why the scheduled one failed.\n"
     "mon$ etcd-monitor ctl --config=/c --endpoints=http://10.0.0.2:2379 snapshot save ./s2-$(date "
     "+%s).db\n"
     "(nothing in etcd; writes files to the current directory)"},
    {"etcdHighFsyncDurations", "s1", as_it_is,
     "Check the disk of s1: stop or move other programs that use it. It is the leader, so it "
     "delays all "
     "writes.\n"
     "10.0.0.1$ vmstat 1 5; ps -eo stat,pid,args | grep ^D\n"
     "(nothing)"},
    {"etcdGRPCRequestsSlow", "s3", as_it_is,
     "The cause is not known. Check the log of s3.\n"
     "10.0.0.3$ journalctl -u etcd -n 2000 --no-pager | (etcd-monitor explain-log - 2>/dev/null || "
     "tail -n 40)\n"
     "(nothing)"},
    {"WatchesLost", "", as_it_is,
     "Start the clients that were watching this cluster (in Kubernetes, the API servers), or "
     "restore their access to it. This command shows who is connected.\n"
     "10.0.0.1$ ss -tn state established '( sport = :2379 )'\n"
     "(nothing)"},
    {"WatchesLost", "", uses_kubeadm,
     "Check why the API servers are exiting. If etcd's certificates were renewed or replaced, they "
     "may need "
     "the new ones.\n"
     "10.0.0.1$ tail -n 20 \"$(ls -t "
     "/var/log/pods/kube-system_kube-apiserver-*/kube-apiserver/*.log | head -n 1)\"\n"
     "(nothing)"},
    {"EndpointUnusable", "", tls_fails,
     "Check whether the certificate at this endpoint has expired or is for a different host name, "
     "and renew "
     "it. etcd reads the new file without a restart.\n"
     "mon$ openssl s_client -connect 10.0.0.1:2379 </dev/null 2>/dev/null | openssl x509 -noout "
     "-subject -issuer -dates -ext subjectAltName\n"
     "(nothing)",
     "https://10.0.0.1:2379"},
    {"EndpointUnusable", "",
     [](AdvisedCluster& cluster) {
       tls_fails(cluster);
       cluster.access.cert_file = "/etc/monitor/cert.pem";
     },
     "Renew the certificate named in the alert. This command shows the endpoint's certificate; the "
     "monitor's own is /etc/monitor/cert.pem.\n"
     "mon$ openssl s_client -connect 10.0.0.1:2379 </dev/null 2>/dev/null | openssl x509 -noout "
     "-subject -issuer -dates -ext subjectAltName\n"
     "(nothing)",
     "https://10.0.0.1:2379"},
    {"EndpointUnusable", "",
     [](AdvisedCluster& cluster) {
       tls_fails(cluster);
       cluster.facts.endpoint_fixes = {{"https://10.0.0.1:2379", "Set `--cacert`."}};
     },
     "Set `--cacert`.\n$ \n()", "https://10.0.0.1:2379"},
    {"NotAuthorised", "",
     [](AdvisedCluster& cluster) { cluster.facts.login_fix = "Set `--user`."; },
     "Set `--user`.\n$ \n()"},
    {"CertificateExpiry", "s2", uses_certificates_and_login,
     "Renew the client certificate of this monitor. It picks up the new files within two minutes.\n"
     "mon$ openssl x509 -noout -subject -dates -in '/etc/monitor/it'\\''s.pem'\n"
     "(nothing)",
     "our client certificate"},
    {"CertificateExpired", "", uses_certificates_and_login,
     "Renew the certificate of s3. etcd reads the new file without a restart.\n"
     "$ \n"
     "()",
     "s3 client url"},
    {"BackupFailing", "", as_it_is,
     "Fix the cause named in the alert. The monitor retries automatically, and this command "
     "retries immediately.\n"
     "mon$ etcd-monitor backup now --config=/c\n(nothing)"},
    {"BackupsMissing", "", as_it_is,
     "Check that the volume of the backups is mounted, and that no cleanup job or lifecycle rule "
     "deletes them.\n$ \n()"},
    {"BackupDiskLow", "", as_it_is,
     "Free space on that disk, or move the backups to a larger disk or a bucket.\n$ \n()"},
    {"BackupsShared", "", as_it_is,
     "Give one of the clusters another name, directory or prefix. If the endpoints only led to "
     "another cluster for a while, delete its files.\n$ \n()"},
    {"BackupsUnencrypted", "", as_it_is,
     "Fix the cause named in the alert. The monitor retries every hour, and after a reload.\n$ "
     "\n()"},
    {"BackupsUnverified", "", as_it_is,
     "Install etcd and its tools, in the cluster's minor version, in the monitor's PATH or in "
     "`backup.verify.etcd_dir`. Then take a backup.\n"
     "mon$ etcd-monitor backup now --config=/c\n(nothing)"},
    {"ChangeLogShort", "", as_it_is,
     "Raise `backup.changes.max_size` to the value in the alert, or lower "
     "`backup.changes.keep_for`.\n$ \n()"},
    {"ChangeLogStalled", "", as_it_is,
     "Fix the cause named in the alert before etcd compacts its history. The capture then catches "
     "up automatically.\n$ \n()"},
    {"PrefixGrowth", "", as_it_is,
     "Find out which keys under /registry/pods/ are growing, and stop the client that writes "
     "them. Deleting keys "
     "by hand can "
     "break the applications that use them.\n"
     "mon$ etcd-monitor ctl --config=/c du --depth=1 /registry/pods/\n"
     "(nothing; reads these keys once)",
     "/registry/pods/"},
    {"FdHigh", "s2", as_it_is,
     "Find the client with the most connections, and restart that client.\n"
     "10.0.0.2$ ss -tn state established '( sport = :2379 )' | awk '{print $4}' | sed "
     "'s/:[0-9]*$//' | sort | uniq -c | sort -n | tail\n"
     "(nothing)"},
};

class NextSteps : public testing::TestWithParam<StepCase> {};

TEST_P(NextSteps, FollowFromTheStateOfTheCluster) {
  const auto& step = GetParam();
  AdvisedCluster cluster;
  step.change(cluster);
  EXPECT_EQ(cluster.about(step.rule, step.member, step.subject), step.expected);
}

INSTANTIATE_TEST_SUITE_P(All, NextSteps, testing::ValuesIn(kSteps));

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
