// Alarms of etcd, diverged data, users and passwords.
#include <algorithm>
#include <filesystem>
#include <sstream>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "chaos/monitored_cluster.hpp"
#include "kit/command.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/program.hpp"
#include "kit/python_peer.hpp"
#include "kit/recorded_monitor.hpp"
#include "kit/versions.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::all_healthy;
using kit::both;
using kit::EtcdCluster;
using kit::has;
using kit::MonitoredCluster;
using kit::not_met;
using kit::RecordedMonitor;
using model::Check;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

etcd::Credentials login(std::string user, std::string password) {
  return {std::move(user), Secret(std::move(password))};
}

const model::Verdict* verdict_of(const model::ClusterView& view, Check check) {
  const auto& verdicts = view.assessment.verdicts;
  const auto found = std::ranges::find(verdicts, check, &model::Verdict::check);
  return found == verdicts.end() ? nullptr : &*found;
}

kit::Condition all_alive() {
  return [](const model::ClusterView& view) {
    return std::ranges::all_of(view.assessment.members,
                               [](const auto& member) { return member.state.responds(); }) &&
           view.assessment.quorum.has_quorum.value_or(true);
  };
}

// Logins that all members have handled since their start.
int logins(const EtcdCluster& cluster) {
  int sum = 0;
  for (const auto& url : cluster.endpoints()) {
    std::istringstream lines(kit::fetch(url + "/metrics").body);
    for (std::string line; std::getline(lines, line);) {
      const bool counts = line.starts_with("grpc_server_handled_total{") &&
                          line.find("grpc_method=\"Authenticate\"") != std::string::npos;
      if (counts) sum += std::stoi(line.substr(line.rfind(' ') + 1));
    }
  }
  return sum;
}

class Trouble : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  EtcdCluster::Options options(std::size_t members = 3) const {
    return {.version = GetParam(), .members = members};
  }
  static RecordedMonitor::Options watch(const EtcdCluster& cluster,
                                        std::function<void(collect::CollectOptions&)> adjust) {
    return {.endpoints = cluster.endpoints(),
            .adjust = [adjust = std::move(adjust)](app::ClusterOptions& made) {
              adjust(made.collect);
            }};
  }
};

TEST_P(Trouble, NospaceIsRaisedAndCleared) {
  auto made = options();
  made.quota_bytes = 8U << 20U;
  EtcdCluster cluster(std::move(made));
  RecordedMonitor monitor(
      watch(cluster, [](auto& collect) { collect.monitoring.write_probe = true; }));
  monitor.until(all_healthy(3), 10s, "healthy before");
  monitor.clear();
  cluster.fill_quota();
  monitor.until(has(Check::kAlarmNospace), 5s, "the alarm");
  monitor.stays(both(has(Check::kAlarmNospace), all_alive()), 6s,
                "the alarm, and all members alive");
  EXPECT_FALSE(*monitor.view()->assessment.healthy);
  EXPECT_THAT(monitor.verdicts_except({"AlarmNospace"}), IsEmpty()) << monitor.report();

  cluster.etcdctl({"del", "kit/fill/", "--prefix"});
  cluster.compact();
  for (std::size_t i = 0; i < 3; ++i) cluster.defrag(i);
  cluster.disarm_alarms();
  monitor.until(all_healthy(3), 10s, "healthy again");
  const auto recovered = monitor.view()->observation.at.steady;
  const auto writes = [recovered](const model::MemberFacts& member) {
    return member.write_probe && member.write_probe->ok() && member.write_probe->sent > recovered;
  };
  monitor.until(
      [&](const auto& view) { return std::ranges::all_of(view.observation.members, writes); }, 10s,
      "writes probed again");
  const auto events = monitor.events();
  const auto count = [&](model::EventKind kind) {
    return std::ranges::count(events, kind, &model::Event::kind);
  };
  EXPECT_EQ(count(model::EventKind::kAlarmRaised), count(model::EventKind::kAlarmCleared));
  EXPECT_GE(count(model::EventKind::kAlarmRaised), 1);
}

TEST_P(Trouble, ACorruptAlarmNamesItsMember) {
  auto [cluster, monitor] = MonitoredCluster(options());
  monitor.clear();
  cluster.raise_alarm(1, "CORRUPT");
  monitor.until(has(Check::kAlarmCorrupt, cluster.member(1).name), 5s, "the alarm");
  monitor.stays(both(has(Check::kAlarmCorrupt), all_alive()), 6s,
                "the alarm, and all members alive");
  EXPECT_THAT(monitor.verdicts_except({"AlarmCorrupt"}), IsEmpty()) << monitor.report();
  cluster.disarm_alarms();
  monitor.until(all_healthy(3), 10s, "healthy again");
}

// A proxy for one member that refuses Status, as some releases of etcd do for all users but root.
class StatusRefuser {
 public:
  auto in_front_of(auto made) {
    made.advertise_client = [this](const auto& member) {
      const auto target = member.client_url.substr(member.client_url.find("//") + 2);
      std::vector<std::string> arguments{target, "Status=PERMISSION_DENIED"};
      if (refuses_alarms) arguments.emplace_back("Alarm=PERMISSION_DENIED");
      proxy_.emplace(loop_, "picky_proxy.py", std::move(arguments));
      return "http://" + address();
    };
    return made;
  }
  std::string address() { return fmt::format("127.0.0.1:{}", proxy_->port("grpc")); }

  bool refuses_alarms = false;

 private:
  Loop loop_;
  std::optional<PythonPeer> proxy_;
};

// Since 3.4.42, and in some releases of 3.5 and 3.6, only root may call Status; alarms are public.
TEST_P(Trouble, AnAlarmIsReportedWhereStatusIsRefused) {
  StatusRefuser proxy;
  EtcdCluster cluster(proxy.in_front_of(options(1)));
  cluster.raise_alarm(0, "NOSPACE");
  RecordedMonitor monitor(RecordedMonitor::Options{.endpoints = {proxy.address()}});
  monitor.until(has(Check::kAlarmNospace, cluster.member(0).name), 10s, "the alarm");
  EXPECT_TRUE(has(Check::kNotAuthorised)(*monitor.view()));
}

TEST_P(Trouble, ADatabaseThatFillsUpIsNoticedWhereStatusIsRefused) {
  StatusRefuser proxy;
  auto made = options(1);
  made.quota_bytes = 4U << 20U;
  EtcdCluster cluster(proxy.in_front_of(std::move(made)));
  RecordedMonitor monitor(RecordedMonitor::Options{.endpoints = {proxy.address()}});
  monitor.until([](const model::ClusterView& view) { return view.observation.alarms.has_value(); },
                20s, "the first list of alarms");
  cluster.fill_quota();
  monitor.until(has(Check::kAlarmNospace), 40s, "the alarm");
}

TEST_P(Trouble, WritesAreUnknownWhereStatusAndAlarmsAreRefused) {
  StatusRefuser proxy;
  proxy.refuses_alarms = true;
  EtcdCluster cluster(proxy.in_front_of(options(1)));
  cluster.raise_alarm(0, "NOSPACE");
  RecordedMonitor monitor(RecordedMonitor::Options{.endpoints = {proxy.address()}});
  const auto only_reads_are_known = [](const model::ClusterView& view) {
    return view.assessment.service.reads == true && !view.assessment.service.writes;
  };
  monitor.until(only_reads_are_known, 20s, "unknown writes");
}

TEST_P(Trouble, ARestoredClusterIsFollowedWhereStatusIsRefused) {
  StatusRefuser proxy;
  EtcdCluster cluster(proxy.in_front_of(options(1)));
  RecordedMonitor monitor(RecordedMonitor::Options{.endpoints = {proxy.address()}});
  const auto works_as_other_than = [](std::optional<ClusterId> old) {
    return [old](const model::ClusterView& view) {
      const auto& id = view.observation.membership.cluster_id;
      return id && id != old && view.assessment.quorum.has_quorum == true;
    };
  };
  monitor.until(works_as_other_than({}), 20s, "the first cluster");
  const auto first = monitor.view()->observation.membership.cluster_id;
  cluster.kill(0);
  std::filesystem::remove_all(cluster.member(0).data_dir);
  cluster.local().set_flag(0, "initial-cluster-token", "restored");
  cluster.restart_all();
  monitor.until(works_as_other_than(first), 60s, "the restored cluster");
}

TEST_P(Trouble, DivergedDataIsReportedAfterTwoRevisions) {
  EtcdCluster cluster(options());
  RecordedMonitor monitor(
      {.endpoints = {cluster.endpoint(0)}, .adjust = [](app::ClusterOptions& made) {
         made.collect.monitoring.hash_check_interval = 1s;
       }});
  monitor.until(all_healthy(3), 10s, "healthy before");
  const auto compared = [](const model::ClusterView& view) {
    return std::ranges::all_of(view.observation.members,
                               [](const auto& member) { return !member.hash_history.empty(); });
  };
  monitor.until(compared, 10s, "hashes of all");
  monitor.clear();
  cluster.corrupt(2);
  const auto different = [](const model::ClusterView& view) {
    const auto& members = view.observation.members;
    const auto& first = members[0].hash;
    return first && std::ranges::any_of(members, [&](const model::MemberFacts& member) {
             const auto& other = member.hash;
             return other && other->revision == first->revision && other->hash != first->hash;
           });
  };
  monitor.until(both(all_healthy(3), different), 20s, "healthy again, with different hashes");
  monitor.stays(not_met(has(Check::kDataDivergence)), 2s, "one revision is no proof");
  cluster.put("another", "revision");
  monitor.until(has(Check::kDataDivergence, cluster.member(2).name), 10s, "diverged");
  EXPECT_FALSE(*monitor.view()->assessment.healthy);
  monitor.stays(has(Check::kDataDivergence), 3s, "remains diverged");
  EXPECT_THAT(monitor.verdicts_except({"DataDivergence", "MemberUnreachable", "NoLeader"}),
              IsEmpty())
      << monitor.report();
  cluster.replace(2);
  monitor.until(all_healthy(3), 20s, "healthy again");
}

TEST_P(Trouble, EnablingAuthenticationIsNotAnOutage) {
  auto [cluster, monitor] = MonitoredCluster(options());
  monitor.clear();
  cluster.enable_auth("root-password");
  monitor.until(has(Check::kNotAuthorised), 10s, "not authorised");
  monitor.stays(both(has(Check::kNotAuthorised), all_alive()), 8s, "alive, without permission");
  cluster.add_learner();
  // Later releases list their members only after a login.
  const auto list = kit::run_command(
      {GetParam().etcdctl, "--endpoints=" + cluster.endpoint(0), "member", "list"});
  if (list.err.find("user name is empty") == std::string::npos) {
    const auto has_learner = [](const auto& view) { return view.assessment.quorum.learners == 1; };
    monitor.until(both(has_learner, all_alive()), 15s, "the new member is found");
  }
  monitor.stays(all_alive(), 8s, "the new member is not reported");
  EXPECT_THAT(monitor.verdicts_except({"NotAuthorised"}), IsEmpty()) << monitor.report();
  const auto victim = cluster.follower();
  cluster.kill(victim);
  monitor.until(has(Check::kMemberUnreachable), 3s, "a killed member is still reported");
  EXPECT_TRUE(monitor.view()->assessment.quorum.has_quorum.value_or(true));
  cluster.restart(victim);
  cluster.etcdctl({"auth", "disable"});
  monitor.until(all_healthy(4), 20s, "healthy without authentication");
}

TEST_P(Trouble, EnablingAuthenticationIsNotReportedWithCredentials) {
  EtcdCluster cluster(options());
  RecordedMonitor monitor(
      watch(cluster, [](auto& collect) { collect.credentials = login("root", "root-password"); }));
  monitor.until(all_healthy(3), 10s, "healthy before");
  monitor.stays(all_healthy(3), 3s, "healthy without authentication");
  EXPECT_EQ(logins(cluster), 1) << "one login shows that authentication is turned off";
  monitor.clear();
  cluster.enable_auth("root-password");
  const auto before = logins(cluster);
  monitor.stays(all_healthy(3), 12s, "healthy");
  EXPECT_THAT(monitor.verdicts(), IsEmpty()) << monitor.report();
  EXPECT_LE(logins(cluster) - before, 1) << "one token for the whole cluster";
}

TEST_P(Trouble, AWrongPasswordIsReportedAndTriedOnce) {
  EtcdCluster cluster(options());
  cluster.enable_auth("root-password");
  const auto before = logins(cluster);
  RecordedMonitor monitor(
      watch(cluster, [](auto& collect) { collect.credentials = login("root", "not-that"); }));
  monitor.until(has(Check::kNotAuthorised), 10s, "not authorised");
  monitor.stays(both(has(Check::kNotAuthorised), all_alive()), 10s, "alive");
  EXPECT_THAT(monitor.verdicts_except({"NotAuthorised"}), IsEmpty()) << monitor.report();
  const auto* verdict = verdict_of(*monitor.view(), Check::kNotAuthorised);
  ASSERT_NE(verdict, nullptr);
  EXPECT_THAT(verdict->detail, HasSubstr("logging in as root"));
  EXPECT_THAT(monitor.report(), Not(HasSubstr("not-that")));
  EXPECT_EQ(logins(cluster) - before, 1);
}

TEST_P(Trouble, ThePrivilegedUserLogsInOnceForHashChecks) {
  EtcdCluster cluster(options());
  cluster.enable_auth("root-password", {{"reader", "r", "read"}});
  const auto before = logins(cluster);
  RecordedMonitor monitor(watch(cluster, [](auto& collect) {
    collect.credentials = login("reader", "r");
    collect.privileged = login("root", "root-password");
    collect.monitoring.hash_check_interval = 1s;
  }));
  monitor.until(all_healthy(3), 10s, "healthy");
  const auto hashed_often = [](const model::ClusterView& view) {
    return std::ranges::all_of(view.observation.members,
                               [](const auto& member) { return member.hash_history.size() >= 3; });
  };
  monitor.until(hashed_often, 15s, "three hash checks");
  EXPECT_THAT(monitor.verdicts(), IsEmpty()) << monitor.report();
  EXPECT_EQ(logins(cluster) - before, 2) << "one for each user";
}

// The missing permissions of the ordinary user do not prevent hash checks.
TEST_P(Trouble, HashChecksNeedOnlyThePrivilegedUser) {
  EtcdCluster cluster(options());
  cluster.enable_auth("root-password", {{"guest", "n", ""}});
  RecordedMonitor monitor(watch(cluster, [](auto& collect) {
    collect.credentials = login("guest", "n");
    collect.privileged = login("root", "root-password");
    collect.monitoring.hash_check_interval = 1s;
  }));
  const auto hashed = [](const model::ClusterView& view) {
    return view.observation.members.size() == 3 &&
           std::ranges::all_of(view.observation.members,
                               [](const auto& member) { return member.hash.has_value(); });
  };
  monitor.until(hashed, 15s, "a hash check");
}

ETCDMON_NEWEST_AND_NIGHTLY(Trouble);

// Slow: after a refused login, the monitor waits half a minute.
class LongTrouble : public Trouble {};

TEST_P(LongTrouble, AChangedPasswordIsReportedUntilItIsRestored) {
  EtcdCluster cluster(options(1));
  cluster.enable_auth("root-password", {{"reader", "r", "read"}});
  RecordedMonitor monitor(
      watch(cluster, [](auto& collect) { collect.credentials = login("reader", "r"); }));
  monitor.until(all_healthy(1), 10s, "healthy before");
  monitor.clear();
  cluster.etcdctl({"user", "passwd", "reader", "--interactive=false"}, "changed\n");
  monitor.until(has(Check::kNotAuthorised), 15s, "not authorised");
  cluster.etcdctl({"user", "passwd", "reader", "--interactive=false"}, "r\n");
  monitor.until(all_healthy(1), 45s, "healthy again");
  EXPECT_THAT(monitor.verdicts_except({"NotAuthorised"}), IsEmpty()) << monitor.report();
}

ETCDMON_NEWEST_AND_NIGHTLY(LongTrouble);

}  // namespace
}  // namespace etcdmon
