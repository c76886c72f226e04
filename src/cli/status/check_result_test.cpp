#include "cli/status/check_result.hpp"

#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/scene.hpp"

namespace etcdmon::cli {
namespace {

using namespace std::chrono_literals;
using model::Metric;
using model::Severity;
using testing::HasSubstr;

// A healthy cluster of three, whose databases have 10 of 100 MiB.
struct CheckScene : alert::Scene {
  static constexpr double kMiB = 1U << 20U;

  CheckScene() : Scene(Scene::of(3)) {
    assessment.healthy = true;
    seen.last_health_check = now.steady;
    for (std::size_t i = 0; i < members.size(); ++i) {
      assessment.members[i].lag = 0;
      assessment.members[i].state.settled = true;
      seen.members[i].scrape.emplace();
      members[i].read_probe_median_1m_ms = 2;
      set(Metric::kDbSize, 10 * kMiB, i).set(Metric::kDbQuota, 100 * kMiB, i);
    }
  }

  // As `check` does with its ClusterMonitor.
  CheckResult run() {
    auto rules = alert::default_rules(thresholds);
    for (auto& active : rules) active.tuning.enabled = active.rule->name != disabled;
    alert::Engine engine("prod", rules);
    app::SingleRun single(rules, now.steady);
    CheckResult result{.limits = given_limits(flags)};
    auto& view = result.view;
    const auto step = [&] {
      assessment.at = now;
      static_cast<void>(engine.step(now, input()));
      view = {.cluster = "prod", .observation = seen, .assessment = assessment, .members = members};
      view.metrics.db_size = static_cast<std::uint64_t>(*members[0].values.get(Metric::kDbSize));
      view.next = engine.next_step(input());
      view.alerts = engine.active();
    };
    const auto deadline = now.steady + timeout;
    for (step(); now.steady < deadline && !single.is_complete(view, now.steady); step()) {
      advance(1s);
      if (later) later(*this);
    }
    engine.set_rules(single.final_rules(view));
    step();
    result.unchecked = app::unchecked_rules(engine.status(), view);
    judge_limits(thresholds, engine.status(), result);
    return result;
  }

  void limit_size(std::uint64_t mib) {
    thresholds.max_db_size = Bytes{mib << 20U};
    flags.values.push_back({"max-db-size-mb", std::to_string(mib)});
  }
  void limit_latency_below_reads() {
    thresholds.max_latency = 1ms;
    flags.values.push_back({"max-latency-ms", "1"});
  }

  config::ParsedFlags flags;
  std::string disabled;
  Duration timeout = kCheckTimeout;
  std::function<void(CheckScene&)> later;
};

struct CheckCase {
  const char* name;
  void (*arrange)(CheckScene& scene);
  const char* text;
  int exit = 0;
  int with_fail_on_warning = 0;
  int with_fail_on_critical = 0;
};

constexpr auto kCheckResultCases = std::to_array<CheckCase>({
    {"healthy", [](CheckScene&) {}, "prod: Healthy."},
    {"an info alert", [](CheckScene& s) { s.set(Metric::kDbSize, 70 * CheckScene::kMiB); },
     "prod: Healthy."},
    {"a warning", [](CheckScene& s) { s.set(Metric::kDbSize, 78 * CheckScene::kMiB); },
     "warning  QuotaSteps: The database of prod is 78", 0, 1, 0},
    {"at the quota", [](CheckScene& s) { s.set(Metric::kDbSize, 100 * CheckScene::kMiB); },
     "prod: The database is nearly full.", 0, 1, 1},
    {"above a configured limit", [](CheckScene& s) { s.thresholds.max_db_size = Bytes{1U << 20U}; },
     "critical DatabaseSize", 0, 1, 1},
    {"above a limit on the command line", [](CheckScene& s) { s.limit_size(9); },
     "--max-db-size-mb=9 is not met", 1, 1, 1},
    {"near a limit on the command line", [](CheckScene& s) { s.limit_size(12); },
     "warning  DatabaseSize", 0, 1, 0},
    {"at the quota, below the limit",
     [](CheckScene& s) {
       s.set(Metric::kDbSize, 90 * CheckScene::kMiB);
       s.limit_size(500);
     },
     "critical QuotaSteps", 0, 1, 1},
    {"slow reads", [](CheckScene& s) { s.limit_latency_below_reads(); },
     "--max-latency-ms=1 is not met", 1, 1, 1},
    {"one slow read",
     [](CheckScene& s) {
       s.limit_latency_below_reads();
       s.later = [](CheckScene& scene) {
         for (auto& member : scene.members) member.read_probe_median_1m_ms = 0.5;
       };
     },
     "prod: Healthy."},
    {"slow reads and a short timeout",
     [](CheckScene& s) {
       s.limit_latency_below_reads();
       s.timeout = 2s;
     },
     "Not checked: --max-latency-ms; HighLatency (found, but not confirmed yet)"},
    {"the rule of a limit is disabled",
     [](CheckScene& s) {
       s.limit_latency_below_reads();
       s.disabled = "HighLatency";
     },
     "Not checked: --max-latency-ms"},
    {"a limit on the past",
     [](CheckScene& s) { s.flags.values.push_back({"max-leader-changes", "3"}); },
     "Not checked: --max-leader-changes"},
    {"fewer voters than required",
     [](CheckScene& s) {
       s.thresholds.min_available_nodes = 3;
       s.flags.values.push_back({"min-available-nodes", "3"});
       s.assessment.quorum.available = 2;
     },
     "--min-available-nodes=3 is not met", 1, 1, 1},
    {"a slow fsync within seconds", [](CheckScene& s) { s.set(Metric::kWalFsyncP99, 2); },
     "disk latency, error rates and growth over minutes"},
    {"no value", [](CheckScene&) {}, "FdHigh"},
    {"unknown health",
     [](CheckScene& s) {
       s.assessment.healthy.reset();
       s.limit_size(9);
     },
     "prod: Status unknown.", 2, 2, 2},
});

TEST(CheckResult, HasTheAlertsOfTheMonitorAndFailsOnlyOnRequest) {
  for (const auto& row : kCheckResultCases) {
    SCOPED_TRACE(row.name);
    CheckScene scene;
    row.arrange(scene);
    const auto result = scene.run();
    EXPECT_THAT(check_text(result), HasSubstr(row.text));
    EXPECT_EQ(exit_code_of(result, std::nullopt), Exit{row.exit});
    EXPECT_EQ(exit_code_of(result, Severity::kWarning), Exit{row.with_fail_on_warning});
    EXPECT_EQ(exit_code_of(result, Severity::kCritical), Exit{row.with_fail_on_critical});
  }
}

TEST(DefaultDeadlineOfCheck, LeavesTimeToConfirmAStallThatIsFoundLate) {
  struct Row {
    Duration found_after;
    bool is_settled;
    Duration deadline;
  };
  for (const auto& row : {Row{1s, false, 15s}, Row{7s, false, 20s}, Row{7s, true, 15s},
                          Row{14s, false, 27s}, Row{25s, false, 30s}}) {
    SCOPED_TRACE(row.found_after.count());
    const CheckScene scene;
    const auto started = scene.now.steady;
    app::SingleRun run({}, started);
    model::ClusterView view{.observation = scene.seen, .assessment = scene.assessment};
    auto& member = view.assessment.members[1];
    member.state.settled = row.is_settled;
    auto& stall = view.assessment.verdicts.emplace_back();
    stall.check = model::Check::kBackendBusy;
    stall.member = member.id;
    stall.since = started + row.found_after;
    view.assessment.service.settled = false;
    EXPECT_FALSE(run.is_complete(view, stall.since));
    EXPECT_EQ(run.default_deadline(kCheckTimeout) - started, row.deadline);

    view.assessment.verdicts.clear();
    EXPECT_FALSE(run.is_complete(view, started + row.found_after + 1s));
    EXPECT_EQ(run.default_deadline(kCheckTimeout) - started, row.deadline) << "after the stall";
  }
}

TEST(CheckResult, CountsTheInfoAlertsThatItHides) {
  EXPECT_THAT(check_text(CheckScene().run()), testing::Not(HasSubstr("info alert")));
  CheckScene scene;
  scene.set(Metric::kDbSize, 70 * CheckScene::kMiB);
  const auto result = scene.run();
  EXPECT_THAT(check_text(result), HasSubstr("1 info alert is not shown: add -o json"));
  EXPECT_EQ(check_json(result)["info_alerts"][0]["rule"], "QuotaSteps");
}

TEST(CheckResult, ListsWhatIsNotCheckedInJson) {
  const auto page = check_json(CheckScene().run());
  EXPECT_EQ(page["not_checked"],
            nlohmann::json::array({"values", "data", "links", "trends", "history", "backups"}));
  EXPECT_THAT(page["rules_not_checked"].dump(),
              HasSubstr(R"({"needs":"backups","rule":"BackupAge"})"));
}

TEST(CheckResult, KnowsEveryLimitFlagOfTheCommand) {
  config::ParsedFlags flags;
  for (const auto& flag : CheckOptions().flags()) {
    if (flag.group == "Alert thresholds") flags.values.push_back({flag.name, "1"});
  }
  ASSERT_FALSE(flags.values.empty());
  EXPECT_EQ(given_limits(flags).size(), flags.values.size());
}

}  // namespace
}  // namespace etcdmon::cli
