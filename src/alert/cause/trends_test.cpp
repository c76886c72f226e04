#include "alert/cause/testing/cause_cases.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using model::Indicator;
using model::Metric;
using model::Reach;

TEST(Diagnosis, BlamesTheLoadThatRoseTogetherWithCpuUsage) {
  const auto load = [](Indicator work, Duration ago = 30s) {
    return [=](Scene& s) {
      add_rise(s, 1, Indicator::kCpuCores, 0.02, 0.3);
      add_rise(s, 1, work, 0, 900, ago);
      s.members[1].recent.failed_heartbeats = 1;
    };
  };
  const std::vector<Times> slow{{}, {.read = 400, .metrics = 600}, {}};
  expect_causes({
      {"logins", slow, load(Indicator::kLogins), "load likely infra2", "more logins than usual"},
      {"leases", slow, load(Indicator::kLeases), "load likely infra2", "more lease requests"},
      {"watches", slow, load(Indicator::kWatchers), "load likely infra2", "more watchers"},
      {"writes", slow, load(Indicator::kWrites), "load likely infra2",
       "Writes on infra2 rose from 0 to 900 per second"},
      {"nothing is slow", kWell, load(Indicator::kWrites), ""},
      {"the writes rose long before", slow, load(Indicator::kWrites, 10min), ""},
      {"the writes have fallen again", slow,
       [&load](Scene& s) {
         load(Indicator::kWrites)(s);
         model::ShortValues values;
         values.last_interval.set(Metric::kWriteRequestRate, 8);
         s.members[1].short_values = std::make_shared<const model::ShortValues>(values);
       },
       ""},
      {"no request rose", slow, load(Indicator::kDescriptors), "",
       "Open file descriptors on infra2 rose", "HighLatency", "infra2"},
      {"CPU usage did not rise", slow, [](Scene& s) { add_rise(s, 1, Indicator::kWrites, 0, 900); },
       ""},
      {"another member is slow",
       {{.read = 400, .metrics = 600}, {}, {}},
       load(Indicator::kWrites),
       ""},
      {"beside a slow disk",
       {{.sync = 480}, {}, {}},
       load(Indicator::kWrites),
       "disk|load possible infra1"},
      {"its metrics are old", slow,
       [&](Scene& s) {
         load(Indicator::kWrites)(s);
         s.members[1].recent = {};
         s.assessment.at.steady += 5min;
       },
       ""},
  });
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
