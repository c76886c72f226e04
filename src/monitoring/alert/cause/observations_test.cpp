#include "alert/cause/testing/cause_cases.hpp"
#include "alert/testing/concluded.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Indicator;
using model::Metric;
using model::Reach;

auto busy_with(Indicator work, Duration ago = 30s) {
  return [=](Scene& s) {
    add_rise(s, 1, Indicator::kCpuCores, 0.02, 0.1, ago);
    add_rise(s, 1, work, 0, work == Indicator::kSentBytes ? 50e6 : 900, ago);
  };
}

TEST(Observations, StateALoadWithoutBlamingIt) {
  using enum Indicator;
  const std::vector<Times> slow{{}, {.read = 400, .metrics = 600}, {}};
  constexpr auto kSlow = "latency likely infra2";
  const auto widgets = [](Circumstances& known, SteadyTime) {
    known.recent_writes = {.group = "widgets",
                           .sentence = "Writes rose. About 90 % go to widgets.",
                           .has_risen = true,
                           .since = Scene::of(3).assessment.at.wall};
  };
  const auto running = [](std::optional<SteadyTime> Circumstances::* work) {
    return [=](Circumstances& known, SteadyTime now) { known.*work = now - 40s; };
  };
  expect_causes({
      {"logins", slow, busy_with(kLogins), kSlow, "Meanwhile, logins on infra2 rose"},
      {"leases", slow, busy_with(kLeases), kSlow, "Meanwhile, lease requests"},
      {"watches", slow, busy_with(kWatchers), kSlow, "Meanwhile, watchers"},
      {"large reads", slow, busy_with(kSentBytes), kSlow, "rose from 0 B to 50 MB per second."},
      {"its alert", slow, busy_with(kWrites), "",
       "Meanwhile, writes on infra2 rose from 0 to 900 per second.", "HighLatency", "infra2"},
      {"the keys are known", slow, busy_with(kWrites), kSlow,
       "Meanwhile, writes rose. About 90 % go to widgets. CPU cores", "", "", widgets},
      {"a benchmark", slow, busy_with(kWrites), kSlow,
       "Meanwhile, this monitor is running a benchmark. Writes on", "", "",
       running(&Circumstances::benchmark_since)},
      {"a backup", slow, busy_with(kDownloads), kSlow, "this monitor is running a backup.", "", "",
       running(&Circumstances::backup_since)},
      {"harmless lists beside a slow disk",
       {{.sync = 480}, {.read = 400}, {}},
       busy_with(kSentBytes),
       "disk likely infra1"},
      {"nothing is slow", kWell, busy_with(kWrites), ""},
  });
}

TEST(Observations, AreFewRecentAndOfTheMemberFirst) {
  const WallTime began(1000h);
  const SideObservations all{{"Old.", "m1", began - 15min},
                             {"Other.", "m2", began - 1min},
                             {"Cluster.", "", began + 1h},
                             {"Own.", "m1", std::nullopt}};
  EXPECT_EQ(meanwhile(observations_for(all, "m1", began)), " Meanwhile, own. Other.");
  EXPECT_EQ(meanwhile(observations_for(all, "m3", began)), " Meanwhile, other. Cluster.");
  EXPECT_EQ(meanwhile({}), "");
}

TEST(Observations, OfThePastOverlapTheirProblem) {
  const WallTime began(1000h);
  const std::vector<model::RecordedCause> records{
      {.diagnosis = {.text = "Ended."}, .since = began - 1min, .until = began - 10s},
      {.diagnosis = {.kind = CauseKind::kCpu, .text = "A cause."}, .since = began},
      {.diagnosis = {.text = "During."}, .since = began + 10s},
      {.diagnosis = {.text = "Later."}, .since = began + 5min}};
  EXPECT_EQ(meanwhile(observations_for(records, "HighLatency", "m1", began, began + 2min)),
            " Meanwhile, during.");
  EXPECT_TRUE(observations_for(records, "MyRule", "m1", began, {}).empty());
}

TEST(Observations, OfTheStatusNeedAProblemWithoutACause) {
  for (const auto& [sync, rule, count] :
       {std::tuple(3.0, "HighLatency", 2U), {480.0, "HighLatency", 0U}, {3.0, "BackupAge", 0U}}) {
    auto scene = scene_of({{.sync = sync}, {}, {}});
    busy_with(Indicator::kReads)(scene);
    model::ClusterView view;
    view.observation = scene.seen;
    view.assessment = scene.assessment;
    view.members = scene.members;
    view.conclusion.lead = model::Lead{rule, "infra2", model::Severity::kWarning, {}};
    EXPECT_EQ(concluded(view).conclusion.lead->observations.size(), count) << rule << sync;
  }
}

TEST(Diagnosis, UsesWhatEtcdStates) {
  const auto snapshot = [](Scene& s) {
    lose_third(s, Reach::kHung, Cause::kTimeout);
    s.assessment.members[2].state.kind = model::State::kStarting;
    s.assessment.members[2].receives_snapshot = true;
  };
  const auto exits = [](std::size_t count, Duration ago) {
    return [=](Scene& s) {
      const model::MemoryBeforeExit last{40e6, 900e6, s.assessment.at.steady - ago};
      set_trends(s, 1, {.exits = std::vector(count, last)});
    };
  };
  const auto quota = [](double size, double of_others) {
    return [=](Scene& s) {
      s.set(Metric::kDbQuota, of_others)
          .set(Metric::kDbQuota, 16e6, 2)
          .set(Metric::kDbSize, size, 2);
    };
  };
  const auto elections = [](Duration ago) {
    return [=](Scene& s) {
      for (const auto term : {3U, 4U, 6U, 9U})
        s.assessment.leader.history.push_back(
            {.term = term, .at_steady = s.assessment.at.steady - ago});
    };
  };
  expect_causes({
      {"a snapshot", kWell, snapshot, "snapshot certain infra3"},
      {"its member", kWell, snapshot, "snapshot certain infra3", "", "QuorumAtRisk"},
      {"another member", kWell, snapshot, "", "", "HighLatency", "infra1"},
      {"memory", kWell, exits(2, 20s), "memory likely infra2", "900 MB", "CrashLoop", "infra2"},
      {"a single exit", kWell, exits(1, 20s), ""},
      {"old exits", kWell, exits(2, 1h), ""},
      {"a quota", kWell, quota(16e6, 2e9), "quota certain infra3", "16 MB on infra3",
       "AlarmNospace", "infra3"},
      {"it is far away", kWell, quota(1e6, 2e9), ""},
      {"the others are full too", kWell, quota(16e6, 17e6), ""},
      {"terms", kWell, elections(5s), "leader likely ", "from 3 to 9"},
      {"they no longer rise", kWell, elections(1min), ""},
      {"a disk explains them", {{.sync = 480}, {}, {}}, elections(5s), "disk likely infra1"},
  });
}

}  // namespace
}  // namespace etcdmon::alert
