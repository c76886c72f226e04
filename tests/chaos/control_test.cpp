// Situations that are no fault of etcd, and must not be reported as one.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <signal.h>
#include <thread>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "chaos/monitored_cluster.hpp"
#include "kit/etcd_cluster.hpp"
#include "kit/installed_etcd.hpp"
#include "kit/monitor.hpp"
#include "kit/program.hpp"
#include "kit/recorded_monitor.hpp"
#include "kit/run.hpp"
#include "kit/temp_dir.hpp"
#include "kit/versions.hpp"
#include "kit/wall_clock.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using kit::all_healthy;
using kit::EtcdCluster;
using kit::Monitor;
using kit::MonitoredCluster;
using kit::Program;
using kit::RecordedMonitor;
using model::Reach;
using nlohmann::json;
using std::chrono::steady_clock;
using testing::AnyOf;
using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

std::string joined(const EtcdCluster& cluster) {
  std::string out = "--endpoints=";
  for (const auto& url : cluster.endpoints()) out += url + ",";
  out.pop_back();
  return out;
}

bool is_healthy(const json& status) {
  return status["healthy"] == true && status["available"] == 3 &&
         std::ranges::all_of(status["verdicts"],
                             [](const json& v) { return v["severity"] == "info"; });
}

// A busy machine delays heartbeats, which the monitor reports. These may take five times as long.
EtcdCluster::Options unhurried(EtcdCluster::Options options) {
  options.heartbeat = 500ms;
  options.election = 5s;
  return options;
}

class Control : public testing::TestWithParam<kit::EtcdVersion> {
 protected:
  EtcdCluster::Options options() const {
    EtcdCluster::Options made{.version = GetParam()};
    return made;
  }

  // Suspends the monitor's process for some time.
  static void suspend_monitor(const EtcdCluster& cluster, std::chrono::seconds time) {
    Monitor monitor({.flags = {joined(cluster), "--health-check-interval=5s"}});
    monitor.until(is_healthy, 10s, "healthy before");
    auto& program = monitor.program();
    ASSERT_TRUE(program.await_text("found default: ", 10s)) << program.out();
    const auto output_before = program.out().size();
    program.signal(SIGSTOP);
    std::this_thread::sleep_for(time);
    program.signal(SIGCONT);
    monitor.until(is_healthy, 10s, "healthy again");
    std::this_thread::sleep_for(4s);
    EXPECT_TRUE(is_healthy(monitor.json("/api/v1/cluster/status")));
    EXPECT_EQ(monitor.json("/api/v1/cluster/leader")["changes"], 0);
    EXPECT_THAT(program.out().substr(output_before),
                Not(AnyOf(HasSubstr("FIRING"), HasSubstr("unreachable"), HasSubstr("hung"),
                          HasSubstr("quorum"), HasSubstr("leader"), HasSubstr("partition"))));
    EXPECT_THAT(program.err(), Not(AnyOf(HasSubstr("ERROR"), HasSubstr("error"))));
  }

  // Stops a member in good order, and starts it again later.
  static void restart_a_member(EtcdCluster& cluster, std::size_t i, std::chrono::seconds time) {
    RecordedMonitor monitor(cluster);
    monitor.until(all_healthy(3), 10s, "healthy before");
    monitor.clear();
    cluster.terminate(i);
    std::this_thread::sleep_for(time);
    cluster.restart(i);
    monitor.until(all_healthy(3), 20s, "healthy again");
    EXPECT_THAT(monitor.verdicts_except({"MemberUnreachable", "NoLeader"}), IsEmpty())
        << monitor.report();
    EXPECT_THAT(monitor.alerts_fired(), IsEmpty()) << "the rule waits for a minute";
  }
};

TEST_P(Control, ASuspendedMonitorReportsNoFault) {
  const EtcdCluster cluster(unhurried(options()));
  suspend_monitor(cluster, 6s);
}

TEST_P(Control, AShortRestartRaisesNoAlert) {
  EtcdCluster cluster(options());
  restart_a_member(cluster, cluster.leader(), 10s);
}

/// Delays each fdatasync of a running process, until this program ends.
Program slow_disk(pid_t pid, std::chrono::microseconds delay) {
  return Program({"strace", "-f", "-qq", "-o", "/dev/null", "-e", "trace=fdatasync", "-e",
                  fmt::format("inject=fdatasync:delay_enter={}", delay.count()), "-p",
                  std::to_string(pid)});
}

bool being_traced(pid_t pid) {
  std::ifstream status(fmt::format("/proc/{}/status", pid));
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("TracerPid:")) return line.find_first_of("123456789") != std::string::npos;
  }
  return false;
}

TEST_P(Control, ADefragmentingMemberIsBusyAndNotHung) {
  auto made = options();
  if (made.version.at_least(3, 5)) made.flags["unsafe-no-fsync"] = "false";
  auto [cluster, monitor] = MonitoredCluster(std::move(made));
  cluster.put("key", "value");
  const auto busy = cluster.follower();
  const auto name = cluster.member(busy).name;
  Program disk = slow_disk(cluster.pid(busy), 1200ms);
  if (!kit::eventually([&] { return being_traced(cluster.pid(busy)); }, 5s))
    GTEST_SKIP() << "strace cannot attach here: " << disk.err();
  monitor.clear();
  const auto began = steady_clock::now();
  Program defrag({"env", "ETCDCTL_API=3", GetParam().etcdctl,
                  "--endpoints=" + cluster.endpoint(busy), "--command-timeout=60s", "defrag"});
  const auto shown = [&](const model::ClusterView& view) {
    return kit::reach_is(name, Reach::kBackendBusy)(view) ||
           kit::reach_is(name, Reach::kDefragmenting)(view);
  };
  monitor.until(shown, 5s, "busy or defragmenting");
  const auto ended = defrag.wait(60s);
  ASSERT_TRUE(ended && ended->code == 0) << defrag.err();
  const auto took = steady_clock::now() - began;
  EXPECT_GE(took, 5s) << "the defragmentation was too short for this test";
  disk.terminate();
  monitor.until(all_healthy(3), 10s, "healthy again");
  EXPECT_THAT(monitor.verdicts_except({"BackendBusy", "Defragmenting"}), IsEmpty())
      << monitor.report();
  EXPECT_THAT(monitor.alerts_fired(), IsEmpty());
  EXPECT_EQ(monitor.view()->assessment.leader.changes, 0U);
}

TEST_P(Control, ASnapshotIsNotReported) {
  EtcdCluster cluster(options());
  const kit::TempDir dir;
  RecordedMonitor monitor(cluster);
  monitor.until(all_healthy(3), 10s, "healthy before");
  monitor.clear();
  cluster.etcdctl_at(cluster.leader(), {"snapshot", "save", dir.file("backup.db")});
  monitor.stays(all_healthy(3), 3s, "healthy");
  EXPECT_THAT(monitor.verdicts(), IsEmpty()) << monitor.report();
}

ETCDMON_NEWEST_AND_NIGHTLY(Control);

// --- Slow tests.

class LongControl : public Control {};

TEST_P(LongControl, ALongSuspendedMonitorReportsNoFault) {
  const EtcdCluster cluster(options());
  suspend_monitor(cluster, 30s);
}

TEST_P(LongControl, RestartsOfUpToFiftySecondsRaiseNoAlert) {
  EtcdCluster cluster(options());
  for (const auto time : {30s, 50s}) {
    SCOPED_TRACE(fmt::format("{} s", time.count()));
    restart_a_member(cluster, cluster.leader(), time);
  }
}

TEST_P(LongControl, HashChecksOfALargeDatabaseDoNoHarm) {
  EtcdCluster cluster(options());
  const std::string value(1'000'000, 'v');
  for (int i = 0; i < 100; ++i) cluster.put(fmt::format("big/{}", i), value);
  RecordedMonitor monitor(
      {.endpoints = cluster.endpoints(), .adjust = [](app::ClusterOptions& made) {
         made.collect.monitoring.hash_check_interval = 1s;
       }});
  monitor.until(all_healthy(3), 10s, "healthy before");
  monitor.clear();
  const auto hashed_often = [](const model::ClusterView& view) {
    return std::ranges::all_of(view.observation.members,
                               [](const auto& member) { return member.hash_history.size() >= 8; });
  };
  for (int i = 0; i < 8; ++i) {
    cluster.put("small", std::to_string(i));
    std::this_thread::sleep_for(2s);
  }
  monitor.until(hashed_often, 60s, "eight hash checks");
  EXPECT_THAT(monitor.verdicts_except({"BackendBusy"}), IsEmpty()) << monitor.report();
  EXPECT_THAT(monitor.alerts_fired(), IsEmpty());
  EXPECT_EQ(monitor.view()->assessment.leader.changes, 0U);
}

GTEST_ALLOW_UNINSTANTIATED_PARAMETERIZED_TEST(LongControl);
INSTANTIATE_TEST_SUITE_P(Nightly, LongControl, testing::ValuesIn(kit::etcd_versions()),
                         kit::version_name);

// --- Tests that do not run once for each version.

TEST(ControlRuns, ARollingUpgradeRaisesNoAlert) {
  const auto& newest = kit::newest_etcd();
  const auto before = kit::etcd_before(newest);
  if (!before) GTEST_SKIP() << "only one version of etcd is installed";
  auto [cluster, monitor] = MonitoredCluster({.version = *before});
  cluster.put("key", "value");
  monitor.clear();
  std::optional<RecordedMonitor> late;  // started in the middle, at an upgraded member
  // The monitor may not have noticed yet that a member is down.
  const auto has_upgraded = [&](std::ptrdiff_t members) {
    return [&, members](const model::ClusterView& view) {
      return all_healthy(3)(view) &&
             std::ranges::count_if(view.observation.members, [&](const auto& member) {
               return member.status && member.status->version == newest.version;
             }) >= members;
    };
  };
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    cluster.restart_with(i, newest);
    monitor.until(has_upgraded(static_cast<std::ptrdiff_t>(i) + 1), 20s,
                  fmt::format("healthy after member {}", i));
    if (!late) late.emplace(RecordedMonitor::Options{.endpoints = {cluster.endpoint(i)}});
  }
  EXPECT_THAT(monitor.verdicts_except({"MemberUnreachable", "NoLeader"}), IsEmpty())
      << monitor.report();
  EXPECT_THAT(monitor.alerts_fired(), IsEmpty());
  late->until(has_upgraded(3), 20s, "the later monitor agrees");
  EXPECT_THAT(late->verdicts_except({"MemberUnreachable", "NoLeader"}), IsEmpty())
      << late->report();
  const auto events = monitor.events();
  EXPECT_EQ(std::ranges::count(events, model::EventKind::kVersionChanged, &model::Event::kind), 3);
  EXPECT_THAT(events,
              Not(Contains(testing::Field(&model::Event::severity, model::Severity::kCritical))));
}

TEST(ControlRuns, AClockStepIsNotReportedAsAFault) {
  const EtcdCluster cluster(unhurried({}));
  const kit::TempDir dir;
  const auto clock = dir.file("clock");
  const auto set_clock = [&](const std::string& offset) {
    // Replaces the file atomically: the monitor reads it with each use of the clock.
    std::ofstream(clock + ".new") << offset << "\n";
    std::filesystem::rename(clock + ".new", clock);
  };
  set_clock("+0");
  Monitor monitor({.flags = {joined(cluster), "--health-check-interval=5s"},
                   .environment = {{"LD_PRELOAD", kit::wall_clock_libraries()},
                                   {"FAKETIME_TIMESTAMP_FILE", clock},
                                   {"FAKETIME_NO_CACHE", "1"},
                                   {"FAKETIME_DONT_FAKE_MONOTONIC", "1"}}});
  monitor.until(is_healthy, 10s, "healthy before");
  auto& program = monitor.program();
  ASSERT_TRUE(program.await_text("found default: ", 10s)) << program.out();
  const auto output_before = program.out().size();
  for (const auto* offset : {"+2h", "-3d"}) {
    SCOPED_TRACE(offset);
    set_clock(offset);
    std::this_thread::sleep_for(6s);
    EXPECT_TRUE(is_healthy(monitor.json("/api/v1/cluster/status")))
        << monitor.json("/api/v1/cluster/status").dump(1);
  }
  EXPECT_EQ(monitor.json("/api/v1/cluster/leader")["changes"], 0);
  const auto output = program.out().substr(output_before);
  EXPECT_THAT(output, HasSubstr("The clock of this monitor's host was adjusted by +2 h"));
  EXPECT_THAT(output, Not(AnyOf(HasSubstr("FIRING"), HasSubstr("unreachable"), HasSubstr("hung"),
                                HasSubstr("restarted"), HasSubstr("leader"))));
  EXPECT_THAT(program.err(), Not(HasSubstr(" error ")));
}

}  // namespace
}  // namespace etcdmon
