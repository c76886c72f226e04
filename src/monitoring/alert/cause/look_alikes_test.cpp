// Each cause against what looks the same. Without the measurement that tells them apart, the result
// is mere slowness, or nothing.
#include "alert/cause/testing/cause_cases.hpp"
#include "alert/testing/concluded.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::LinkState;
using model::Metric;

void set_pulses(Scene& scene, std::size_t member, float seconds) {
  scene.members[member].durations = std::make_shared<const model::Durations>(model::Durations{
      {model::Timed::kProbeStatus, 0.9F * seconds, 0}, {model::Timed::kProbeStatus, seconds, 60}});
}

// Its disk is fast, so etcd measures no delay itself.
const std::vector<Times> kSlowThird{{}, {}, {.read = 300, .metrics = 600, .handshake = 0.05}};

void starve_follower(Scene& scene) {
  set_pulses(scene, 0, 0.001F);
  set_pulses(scene, 2, 0.2F);
  set_link(scene, 0, 2, 40);
  set_link(scene, 1, 2, 40);
}

auto starved_but(void (*change)(Scene&)) {
  return [change](Scene& scene) {
    starve_follower(scene);
    change(scene);
  };
}

TEST(LookAlikes, OfAFollowerWithoutCpu) {
  constexpr auto kSlow = "latency likely infra3";
  expect_causes({
      {"all are excluded", kSlowThird, &starve_follower, "cpu likely infra3", "[cpu infra3: ]"},
      {"its network may be slow", kSlowThird,
       starved_but([](Scene& s) { s.seen.members[2].path.round_trip.reset(); }), kSlow,
       "infra3 is responding slowly."},
      {"its pages happened to be fast",
       {{}, {}, {.read = 300, .handshake = 0.05}},
       starved_but([](Scene& s) {
         set_link(s, 0, 2, 110);
         set_link(s, 1, 2, 110);
       }),
       kSlow},
      {"packets are lost", kSlowThird,
       starved_but([](Scene& s) { s.seen.members[2].path.losses = 3; }), kSlow},
      {"a proxy may delay its clients", kSlowThird,
       starved_but([](Scene& s) { s.assessment.peers.rtt_ms.assign(9, 1.0); }), kSlow},
      {"it is busy", kSlowThird, starved_but([](Scene& s) { s.members[2].recent.cpu_cores = 2; }),
       kSlow},
      {"mere slowness explains no alert", kSlowThird,
       starved_but([](Scene& s) { s.members[2].recent.cpu_cores = 2; }), "", "", "HighLatency",
       "infra3"},
  });
}

TEST(LookAlikes, OfAMemberThatKeepsDroppingOut) {
  const std::vector<Times> two{{}, {.sync = 3000}, {.sync = 1500}};
  constexpr auto kBoth = "[disk infra2,infra3: stall]";
  expect_causes({
      {"one of two slow disks", two, {}, "disk likely infra2", kBoth, "MemberFlapping", "infra2"},
      {"the other", two, {}, "disk likely infra2", kBoth, "MemberFlapping", "infra3"},
      {"they stop the cluster", two, {}, "disk likely infra2", kBoth, "NoLeader"},
      {"a disk that is a little slow", {{}, {.sync = 80}, {}}, {}, "", "", "MemberHung", "infra2"},
      {"the disk of another member", two, {}, "", "", "etcdHighFsyncDurations", "infra1"},
  });
}

TEST(LookAlikes, OfSlowProbes) {
  const auto lossy = [](float seconds, Duration ago = 5s) {
    return [seconds, ago](Scene& s) {
      for (std::size_t i = 0; i < 3; ++i) {
        s.assessment.members[i].has_lossy_link = true;
        s.seen.members[i].path.lost_at = s.assessment.at.steady - ago;
        set_pulses(s, i, seconds);
      }
    };
  };
  expect_causes({
      {"the monitor's own link", kWell, lossy(0.7F), "network likely ", "[network : monitor]"},
      {"its losses have ended", kWell, lossy(0.7F, 90s), ""},
      {"its losses delay nothing", kWell, lossy(0.002F), ""},
      {"a slow disk beside it", {{.sync = 480}, {}, {}}, lossy(0.7F), "disk likely infra1"},
      {"what etcd measures itself", kWell, lossy(0.7F), "", "", "etcdGRPCRequestsSlow", "infra1"},
  });
}

TEST(LookAlikes, OfACutLink) {
  // The link between the first and the third member is cut.
  const auto cut = [](LinkState second_to_third) {
    return [second_to_third](Scene& s) {
      auto& peers = s.assessment.peers;
      auto& partition = s.assessment.partition;
      const auto& ids = peers.members;
      peers.cells.assign(9, LinkState::kUp);
      peers.cells[2] = peers.cells[6] = LinkState::kCut;
      peers.cells[5] = second_to_third;
      partition.kind = model::PartitionKind::kPairwise;
      partition.cut_links = {{ids[0], ids[2]}};
      if (second_to_third == LinkState::kCut) partition.groups = {{ids[0], ids[1]}, {ids[2]}};
    };
  };
  expect_causes({
      {"the other links work", kWell, cut(LinkState::kUp), "network likely ",
       "[network infra1,infra3: cut]\nThe link between infra1 and infra3 is cut.", "Partition"},
      {"both have lost it", kWell, cut(LinkState::kCut), "network likely infra3",
       "[network infra3: cut]\ninfra3 is cut off from the other members.", "Partition"},
      {"the other link is in doubt", kWell, cut(LinkState::kSuspect), "network likely ",
       "[network : cut]\nMessages between members", "Partition"},
      {"a member of the majority is slow", kWell, cut(LinkState::kCut), "", "", "HighLatency",
       "infra1"},
  });
}

TEST(LookAlikes, OfAFullDatabase) {
  const auto alarm = [](double quota, double first_quota = 0) {
    return [=](Scene& s) {
      for (auto& member : s.members) {
        member.values.set(Metric::kDbSize, 2e9);
        member.values.set(Metric::kDbSizeInUse, 2e9);
        member.values.set(Metric::kDbQuota, quota);
        member.values.set(Metric::kKeys, 9e4);
        member.values.set(Metric::kRevision, 100);
        member.values.set(Metric::kCompactRevision, 90);
      }
      if (first_quota > 0) s.members[0].values.set(Metric::kDbQuota, first_quota);
      s.verdict(model::Check::kAlarmNospace, model::Severity::kCritical, "infra1", MemberId{1});
    };
  };
  expect_causes({
      {"it is full", kWell, alarm(2e9), "database likely ", "[database : live keys]",
       "AlarmNospace", "infra1"},
      {"the quota was raised", kWell, alarm(3e9), "", "", "AlarmNospace", "infra1"},
      {"but not on one member", kWell, alarm(8e9, 2e9), "quota certain infra1", "", "AlarmNospace",
       "infra1"},
      {"and by less on one member", kWell, alarm(8e9, 4e9), "", "", "AlarmNospace", "infra1"},
  });
}

TEST(CauseOfStatus, IsThatOfItsProblem) {
  const auto scene = scene_of({{.sync = 480}, {}, {}});
  model::ClusterView view;
  view.observation = scene.seen;
  view.assessment = scene.assessment;
  view.members = scene.members;
  for (const auto& [rule, kind] : {std::pair("HighLatency", CauseKind::kDisk),
                                   {"etcdGRPCRequestsSlow", CauseKind::kDisk},
                                   {"KeysDeleted", CauseKind::kUnknown}}) {
    view.conclusion.lead = model::Lead{rule, "infra2", model::Severity::kWarning, {}};
    EXPECT_EQ(concluded(view).conclusion.lead->cause.kind, kind) << rule;
  }
}

}  // namespace
}  // namespace etcdmon::alert
