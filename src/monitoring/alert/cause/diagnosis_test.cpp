#include "alert/cause/diagnosis.hpp"

#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/cause/testing/cause_cases.hpp"
#include "alert/testing/concluded.hpp"
#include "model/testing/states.hpp"
#include "model/trends.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Indicator;
using model::Metric;
using model::Reach;

void slow_links_of_third(Scene& scene) {
  set_link(scene, 0, 2, 200);
  set_link(scene, 1, 2, 190);
}

void pause_disk_of_second(Scene& scene) {
  scene.members[1].recent.syncs->p99 = 4.5;
}

void stall_first(Scene& scene) {
  scene.members[0].recent.since_last_sync = {
      .lasted = 10s, .received_bytes = 6000, .sent_bytes = 700};
}

TEST(Diagnosis, TellsDisksFromCpu) {
  expect_causes({
      {"all is well", kWell, {}, ""},
      {"a disk of normal speed", {{.sync = 12}, {.sync = 2}, {.sync = 2}}, {}, ""},
      {"one slow disk",
       {{}, {.sync = 480}, {}},
       {},
       "disk likely infra2",
       "is 0.48 s on infra2, and at most 3 ms on the others"},
      {"a single slow sync",
       {{}, {.sync = 480}, {}},
       [](Scene& s) { s.members[1].recent.syncs->count = 1; },
       ""},
      {"a few syncs take seconds", kWell, &pause_disk_of_second, "disk possible infra2",
       "The p99 fsync latency is 4.5 s on infra2"},
      {"also on a busy machine",
       {{.metrics = 400}, {.metrics = 500}, {.metrics = 400}},
       &pause_disk_of_second,
       "disk possible infra2"},
      {"they explain that a member keeps stalling", kWell,
       [](Scene& s) {
         pause_disk_of_second(s);
         s.verdict(model::Check::kMemberFlapping, model::Severity::kWarning, "infra2");
         s.assessment.verdicts.back().member = s.assessment.members[1].id;
       },
       "disk possible infra2", "stalls at times", "MemberFlapping", "infra2"},
      {"for such a member, an election timeout suffices", kWell,
       [](Scene& s) {
         s.members[1].recent.syncs->p99 = 1.2;
         s.verdict(model::Check::kMemberFlapping, model::Severity::kWarning, "infra2",
                   s.assessment.members[1].id);
       },
       "disk possible infra2", "stalls at times", "MemberFlapping", "infra2"},
      {"two disks that stall take the quorum with them", kWell,
       [](Scene& s) {
         pause_disk_of_second(s);
         s.members[2].recent.syncs->p99 = 3;
         s.assessment.quorum.has_quorum = false;
         s.assessment.quorum.available = 1;
       },
       "disk possible infra2", "The disks of infra2 and infra3 stall at times."},
      {"but not that another one is down", kWell, &pause_disk_of_second, "", "",
       "MemberUnreachable", "infra3"},
      {"a slow disk does not explain that the majority is gone",
       {{}, {.sync = 480}, {}},
       [](Scene& s) {
         s.assessment.quorum.has_quorum = false;
         s.assessment.quorum.available = 1;
       },
       ""},
      {"the disk of a dead member",
       {{}, {}, {.sync = 480}},
       [](Scene& s) { lose_third(s, Reach::kUnreachable, Cause::kRefused); },
       ""},
      {"a slow disk beside a dead member",
       {{.sync = 480}, {}, {}},
       [](Scene& s) { lose_third(s, Reach::kUnreachable, Cause::kRefused); },
       "disk likely infra1",
       "",
       "HighLatency",
       "infra2"},
      {"2 % of a core, measured",
       {{.read = 90, .sync = 50, .usual_sync = 3, .metrics = 542},
        {.sync = 15, .metrics = 101},
        {.metrics = 70}},
       {},
       "cpu likely infra1",
       "is 0.54 s on infra1, and at most 0.1 s on the others"},
      {"a slow disk on a busy machine, measured",
       {{.sync = 1983, .metrics = 223}, {.sync = 23, .metrics = 163}, {.metrics = 80}},
       {},
       "disk likely infra1"},
      {"a slow disk of a member whose process is traced",
       {{.sync = 8, .metrics = 20}, {.sync = 410, .metrics = 250}, {.sync = 8, .metrics = 30}},
       {},
       "disk likely infra2"},
      {"a disk that has just become slow on an overloaded machine, measured",
       {{.sync = 470, .usual_sync = 1, .metrics = 430, .handshake = 0.05}, {.metrics = 120}, {}},
       [](Scene& s) { s.members[0].recent.failed_heartbeats = 1; },
       "disk possible infra1"},
      {"a host without CPU for all members",
       {{.sync = 90, .metrics = 210}, {.sync = 80, .metrics = 190}, {.sync = 95, .metrics = 200}},
       {},
       ""},
      {"all disks are slow", {{.sync = 300}, {.sync = 480}, {.sync = 400}}, {}, "disk likely "},
      {"both followers",
       {{}, {.sync = 300}, {.sync = 480}},
       {},
       "disk likely infra2",
       "The disks of infra2 and infra3 are slow."},
      {"one member, slow disk", {{.sync = 480}}, {}, "disk likely infra1"},
      {"a leader without CPU, whose links seem slow",
       {{.read = 600}, {.read = 600}, {.read = 500, .metrics = 900}},
       [](Scene& s) {
         slow_links_of_third(s);
         s.members[2].recent.failed_heartbeats = 4;
       },
       "cpu likely infra3",
       "It sends its heartbeats late"},
      {"a leader without CPU, which commits nothing",
       {{.read = 600}, {.read = 600}, {.read = 500, .metrics = 900}},
       [](Scene& s) {
         slow_links_of_third(s);
         s.members[2].recent.failed_heartbeats = 4;
         s.assessment.quorum = {.voters = 3, .quorum_size = 2, .available = 2, .has_quorum = false};
       },
       "cpu likely infra3",
       "",
       "QuorumLost"},
      {"a small delay just after a slow disk, measured",
       {{.metrics = 29}, {.metrics = 20}, {.read = 500, .metrics = 105, .handshake = 0.04}},
       [](Scene& s) { s.members[2].recent.failed_heartbeats = 1; },
       "latency likely infra3"},
      {"a follower that only responds slowly",
       {{}, {}, {.read = 500, .metrics = 900, .handshake = 0.03}},
       slow_links_of_third,
       "latency likely infra3"},
  });
}

TEST(Diagnosis, FindsASyncThatDoesNotReturn) {
  const auto pending = [](Duration time) {
    return [time](Scene& s) {
      for (auto& member : s.members)
        member.recent.since_last_sync = {.lasted = time, .proposals_pending_for = time};
    };
  };
  expect_causes({
      {"one member", kWell, stall_first, "disk likely infra1",
       "has not completed an fsync for 10 s"},
      {"it claims to lead", kWell, stall_first, "disk likely infra1", "has stalled",
       "LeaderDisputed"},
      {"its reads fail", kWell, stall_first, "disk likely infra1", "", "ReadFailing", "infra1"},
      {"a certificate expires meanwhile", kWell, stall_first, "", "", "CertificateExpiry",
       "infra1"},
      {"it gets heartbeats, but no large packets", kWell,
       [](Scene& s) { s.members[0].recent.since_last_sync = {10s, 5600, 6300, 10s}; }, ""},
      {"its link was cut before, and recovers one direction at a time", kWell,
       [](Scene& s) {
         stall_first(s);
         s.verdict(model::Check::kPartition, model::Severity::kWarning, "", {});
         s.assessment.verdicts.back().since = s.assessment.at.steady - 60s;
         s.assessment.partition.cut_links = {
             {s.assessment.members[0].id, s.assessment.members[1].id}};
       },
       ""},
      {"it has lost its leader, and serves its metrics slowly",
       {{.read = 900, .metrics = 400, .handshake = 0.03}, {}, {}},
       [](Scene& s) {
         stall_first(s);
         s.seen.members[0].metrics->has_leader = false;
         s.members[0].recent.syncs.reset();
         s.members[0].recent.failed_heartbeats = 1;
       },
       "latency likely infra1"},
      {"its links are congested",
       {{.read = 900}, {}, {}},
       [](Scene& s) {
         stall_first(s);
         set_link(s, 0, 1, 600);
         set_link(s, 0, 2, 600);
       },
       "latency likely infra1",
       "round trips between infra1 and the other members"},
      {"it applies a snapshot", kWell,
       [](Scene& s) {
         stall_first(s);
         s.seen.members[0].metrics->snapshot_apply_inflight = true;
       },
       ""},
      {"nobody writes", kWell,
       [](Scene& s) {
         for (auto& member : s.members) member.recent.since_last_sync = {1h, 5600, 6300, 0s};
       },
       ""},
      {"all share a volume", kWell, pending(20s), "disk likely ", "several members"},
      {"an election may still begin", kWell, pending(10s), ""},
      {"all are cut off", kWell,
       [&](Scene& s) {
         pending(20s)(s);
         for (auto& member : s.seen.members) member.metrics->has_leader = false;
       },
       ""},
      {"the only member", {{}}, pending(10s), "disk likely infra1"},
  });
}

TEST(Diagnosis, BlamesTheNetworkOnlyIfALinkIsCut) {
  const std::vector<Times> third_reads_slowly{{}, {}, {.read = 200}};
  constexpr auto kSlow = "latency likely infra3";
  expect_causes({
      {"all links of a member", third_reads_slowly, slow_links_of_third, kSlow,
       "Meanwhile, round trips between infra3 and the other members take up to 0.2 s."},
      {"also the way from the monitor",
       {{}, {}, {.read = 400, .metrics = 600, .handshake = 200}},
       slow_links_of_third,
       kSlow,
       "0.2 s. A TCP handshake with the host of infra3 takes 0.2 s."},
      {"only the way from the monitor",
       {{}, {}, {.read = 200, .metrics = 600, .handshake = 200}},
       {},
       kSlow,
       "Meanwhile, a TCP handshake with the host of infra3 takes 0.2 s."},
      {"only two pages were read, as by `check`",
       {{}, {}, {.read = 400, .metrics = 600, .handshake = 0.03}},
       [](Scene& s) {
         slow_links_of_third(s);
         s.members[2].scrapes = 2;
       },
       ""},
      {"its link has just been down", third_reads_slowly,
       [](Scene& s) { s.seen.members[2].path.silent_at = s.assessment.at.steady - 20s; }, kSlow,
       "a TCP handshake with the host of infra3 has timed out."},
      {"round trips are high after an outage", kWell, slow_links_of_third, ""},
      {"one link", third_reads_slowly, [](Scene& s) { set_link(s, 2, 0, 45); }, kSlow,
       "round trips between infra3 and infra1 take up to 45 ms."},
      {"members far apart",
       {{.read = 60}, {.read = 60}, {.read = 60}},
       [](Scene& s) { s.assessment.peers.rtt_ms.assign(9, 60.0); },
       ""},
      {"a cut link", kWell,
       [](Scene& s) {
         s.assessment.partition.kind = model::PartitionKind::kOneWay;
         s.assessment.partition.cut_links = {{MemberId{1}, MemberId{2}}};
       },
       "network likely ", "infra1 is running, but its messages do not reach infra2", "Partition"},
  });
}

TEST(Diagnosis, NamesTheUpkeepBehindASlowMember) {
  const auto commits = [](double count, double ms) {
    return [=](Scene& s) { s.members[0].recent.commits = recent_times(count, ms, ms); };
  };
  expect_causes({
      {"large reads",
       {{}, {.read = 160, .sync = 90, .metrics = 300}, {}},
       [](Scene& s) {
         s.members[1].recent.cpu_cores = 0.5;
         add_rise(s, 1, Indicator::kSentBytes, 1e4, 120e6);
       },
       "",
       "Meanwhile, outgoing data on infra2 rose from 10 kB to 120 MB per second."},
      {"large writes",
       {{.sync = 300}, {.sync = 480}, {.sync = 400}},
       [](Scene& s) { add_rise(s, 0, Indicator::kReceivedBytes, 1e5, 80e6); },
       "disk likely "},
      {"a defragmentation",
       {{}, {}, {.sync = 480}},
       [](Scene& s) { model::set_reach(s.assessment.members[0], Reach::kDefragmenting); },
       "defragmentation certain infra1"},
      {"a compaction",
       {{.sync = 70}, {.sync = 60}, {}},
       commits(548, 90),
       "compaction likely ",
       "infra1 had 488 more commits than WAL fsyncs"},
      {"a compaction that slows nothing", kWell, commits(548, 9), ""},
      {"only commits are slow",
       {{.read = 300}, {}, {}},
       [](Scene& s) {
         for (auto& member : s.members) member.recent.commits = recent_times(60, 2, 2);
         s.members[0].recent.commits = recent_times(60, 400, 500);
       },
       "disk possible infra1"},
      {"a slow disk with usual commits",
       {{.sync = 480}, {}, {}},
       commits(60, 500),
       "disk likely infra1"},
  });
}

TEST(Diagnosis, ExplainsTheProblemOfAnAlert) {
  const auto lost = [](Reach reach, Cause cause, model::PathFacts path = {}) {
    return [=](Scene& s) {
      lose_third(s, reach, cause);
      s.seen.members[2].path = path;
      if (path.tried_at) s.seen.members[2].path.silent_at = s.assessment.at.steady - 5s;
    };
  };
  const model::PathFacts silent{.tried_at = SteadyTime{}};
  auto answers_again = silent;
  answers_again.round_trip = 1ms;
  expect_causes({{"a host that was down, and whose etcd hangs now", kWell,
                  lost(Reach::kUnreachable, Cause::kTimeout, answers_again), "", "",
                  "MemberUnreachable", "infra3"}});
  const auto has = [](std::vector<std::pair<Metric, double>> values) {
    return [values = std::move(values)](Scene& s) {
      for (auto& member : s.members) {
        for (const auto& [metric, value] : values) member.values.set(metric, value);
      }
    };
  };
  const auto database = [&has](double in_use, double keys, double revisions) {
    return has({{Metric::kDbSize, 2e9},
                {Metric::kDbSizeInUse, in_use},
                {Metric::kKeys, keys},
                {Metric::kRevision, 1000 + revisions},
                {Metric::kCompactRevision, 1000}});
  };
  expect_causes({
      {"refused", kWell, lost(Reach::kUnreachable, Cause::kRefused), "member_down likely infra3",
       "has stopped", "MemberUnreachable", "infra3"},
      {"the only missing voter", kWell, lost(Reach::kUnreachable, Cause::kRefused),
       "member_down likely infra3", "", "QuorumAtRisk"},
      {"frozen", kWell, lost(Reach::kHung, Cause::kTimeout, {.round_trip = 1ms}), "", "",
       "MemberHung", "infra3"},
      {"silent", kWell, lost(Reach::kHung, Cause::kTimeout, silent),
       "member_down|network possible infra3", "", "MemberHung", "infra3"},
      {"only the monitor is cut off", kWell,
       [&](Scene& s) {
         lost(Reach::kHung, Cause::kTimeout, silent)(s);
         s.assessment.members[2].state.kind = model::State::kOutOfReach;
       },
       "network likely infra3", "between this monitor and infra3", "MemberUnreachable", "infra3"},
      {"descriptors", kWell, has({{Metric::kOpenFds, 380}, {Metric::kMaxFds, 512}}),
       "load likely infra2", "too many connections", "NewConnectionsFailing", "infra2"},
      {"a firewall", kWell, has({{Metric::kOpenFds, 38}, {Metric::kMaxFds, 512}}), "", "",
       "NewConnectionsFailing", "infra2"},
      {"a watcher", kWell, has({{Metric::kSlowWatchers, 1}, {Metric::kWatchers, 40}}),
       "watcher likely infra2", "1 of the 40 watchers", "SlowWatchers", "infra2"},
      {"old revisions", kWell, database(1.9e9, 500, 90'000), "database likely ", "Old revisions",
       "AlarmNospace", "infra1"},
      {"live keys", kWell, database(1.9e9, 90'000, 500), "database likely ",
       "Live keys are filling", "AlarmNospace", "infra1"},
      {"both", kWell, database(1.9e9, 900, 500), "", "", "AlarmNospace", "infra1"},
      {"each key was written once", kWell, database(1.9e9, 540, 550), "", "", "AlarmNospace",
       "infra1"},
      {"the keys were counted before they were written", kWell,
       [&](Scene& s) {
         database(1.9e9, 3, 550)(s);
         s.seen.members[0].metrics.emplace().commit_index = 10;
         s.seen.members[0].status.emplace().raft_index = 557;
       },
       "", "", "AlarmNospace", "infra1"},
      {"free pages", kWell, database(1e8, 900, 500), "database likely ", "not been defragmented",
       "QuotaSteps", "infra1"},
      {"compacted after the alarm", kWell,
       [&](Scene& s) {
         database(1e8, 900, 500)(s);
         s.assessment.verdicts.emplace_back().check = model::Check::kAlarmNospace;
       },
       "", "", "AlarmNospace", "infra1"},
      {"a rule of a user", {{.sync = 480}}, {}, "", "", "MyRule"},
  });
}

TEST(Diagnosis, SupportsAClusterWithoutValues) {
  EXPECT_FALSE(diagnose(symptoms_of({})).is_known());
}

TEST(SlowDisk, IsInTheHeadlineBeforeItsAlertFires) {
  for (const auto& [seconds, text] : {std::pair(0.004, "Healthy."), {0.241, "A disk is slow."}}) {
    const auto scene = Scene::of(3);
    model::ClusterView view;
    view.observation = scene.seen;
    view.assessment = scene.assessment;
    view.assessment.healthy = true;
    view.members = scene.members;
    for (auto& member : view.members) member.recent.syncs = {{50, 0.002, 0.003}};
    view.members[1].recent.syncs = {{50, seconds, seconds}};
    EXPECT_EQ(headline_of(view).text, text);
  }
}

TEST(Diagnosis, DoesNotGuessWhyAMemberIsSilent) {
  const auto silence_third = [](Scene& s) {
    lose_third(s, Reach::kHung, Cause::kTimeout);
    s.assessment.members[2].state.kind = model::State::kOutOfReach;
    s.verdict(model::Check::kMemberHung, model::Severity::kWarning, "infra3", MemberId{3});
  };
  expect_causes({
      {"its own alert", kWell, silence_third, "", "", "MemberHung", "infra3"},
      {"another member waits for it",
       {{.read = 900, .metrics = 150}, {}, {}},
       silence_third,
       "latency likely infra1"},
      {"beside a slow disk", {{.sync = 480}, {}, {}}, silence_third, "disk likely infra1"},
  });
}

}  // namespace
}  // namespace etcdmon::alert
