#include "cli/status/check_result.hpp"

#include <functional>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/concluded.hpp"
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
    alert::WordedEngine engine("prod", rules);
    app::SingleRun single(rules, now.steady);
    CheckResult result{.limits = given_limits(flags)};
    model::ClusterView view;
    Words without_latency;
    const auto step = [&] {
      assessment.at = now;
      static_cast<void>(engine.step(now, input()));
      view = {.cluster = "prod", .observation = seen, .assessment = assessment, .members = members};
      view.metrics.db_size = static_cast<std::uint64_t>(*members[0].values.get(Metric::kDbSize));
      if (!without_latency.empty()) model::doubt_health(without_latency, view.assessment);
      view = alert::concluded(std::move(view), engine, input());
    };
    const auto deadline = now.steady + timeout;
    for (step(); now.steady < deadline && !single.is_complete(view, now.steady); step()) {
      advance(1s);
      if (later) later(*this);
    }
    engine.set_rules(single.final_rules(view));
    step();
    take_view(view, engine.status(), thresholds, result);
    without_latency = missing_latencies(rules, result);
    if (!without_latency.empty()) {
      step();
      take_view(view, engine.status(), thresholds, result);
    }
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

  void discard_latency_of(std::size_t member) {
    seen.members[member].linearizable_read.emplace();
    members[member].read_probe_median_1m_ms.reset();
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
     "Not checked: --max-latency-ms; HighLatency (found, but not confirmed yet)", 2, 2, 2},
    {"an alert that is not confirmed in time",
     [](CheckScene& s) {
       s.thresholds.max_latency = 1ms;
       s.timeout = 2s;
     },
     "Not checked: HighLatency (found, but not confirmed yet)", 0, 2, 0},
    {"the latency is measured late",
     [](CheckScene& s) {
       s.limit_latency_below_reads();
       for (std::size_t i = 0; i < s.members.size(); ++i) s.discard_latency_of(i);
       s.later = [late = s.now.steady + 4s](CheckScene& scene) {
         if (scene.now.steady < late) return;
         for (auto& member : scene.members) member.read_probe_median_1m_ms = 2;
         for (auto& member : scene.seen.members) member.linearizable_read.reset();
       };
     },
     "--max-latency-ms=1 is not met", 1, 1, 1},
    {"the latency is never measured", [](CheckScene& s) { s.discard_latency_of(1); },
     "could not be measured in time.", 2, 2, 2},
    {"a limit on a latency that is never measured",
     [](CheckScene& s) {
       s.flags.values.push_back({"max-latency-ms", "100"});
       s.discard_latency_of(1);
     },
     "Not checked: --max-latency-ms", 2, 2, 2},
    {"an exceeded limit decides without the latency",
     [](CheckScene& s) {
       s.limit_size(9);
       s.discard_latency_of(1);
     },
     "--max-db-size-mb=9 is not met", 1, 1, 1},
    {"reads are not allowed",
     [](CheckScene& s) {
       s.discard_latency_of(1);
       s.seen.members[1].linearizable_read->error = Error{ErrorCode::kPermissionDenied, "denied"};
     },
     "prod: Healthy."},
    {"the rule of a limit is disabled",
     [](CheckScene& s) {
       s.limit_latency_below_reads();
       s.disabled = "HighLatency";
     },
     "Not checked: --max-latency-ms", 2, 2, 2},
    {"a limit on the past",
     [](CheckScene& s) { s.flags.values.push_back({"max-leader-changes", "3"}); },
     "Not checked: --max-leader-changes", 2, 2, 2},
    {"one limit is exceeded, and another is not checked",
     [](CheckScene& s) {
       s.flags.values.push_back({"max-leader-changes", "3"});
       s.limit_size(9);
     },
     "--max-db-size-mb=9 is not met", 1, 1, 1},
    {"a peer port is closed",
     [](CheckScene& s) { s.seen.members[1].peer_certificate_error = "refused"; },
     "Not checked: the peer certificate of infra2;"},
    {"fewer voters than required",
     [](CheckScene& s) {
       s.thresholds.min_available_nodes = 3;
       s.flags.values.push_back({"min-available-nodes", "3"});
       s.assessment.quorum.available = 2;
     },
     "--min-available-nodes=3 is not met", 1, 1, 1},
    {"a slow fsync within seconds", [](CheckScene& s) { s.set(Metric::kWalFsyncP99, 2); },
     "disk, error and growth trends"},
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
    EXPECT_THAT(check_text(result, Detail::kAll), HasSubstr(row.text));
    EXPECT_EQ(exit_code_of(result, std::nullopt), Exit{row.exit});
    EXPECT_EQ(exit_code_of(result, Severity::kWarning), Exit{row.with_fail_on_warning});
    EXPECT_EQ(exit_code_of(result, Severity::kCritical), Exit{row.with_fail_on_critical});
  }
}

void lose_members(CheckScene& scene, int count) {
  auto& judged = scene.assessment;
  judged.healthy = false;
  judged.quorum.available = 3 - count;
  judged.quorum.failures_tolerated = 0;
  judged.quorum.has_quorum = count == 1;
  judged.service.reads = judged.service.writes = count == 1;
  auto& verdict = judged.verdicts.emplace_back();
  verdict.check = count == 1 ? model::Check::kMemberUnreachable : model::Check::kQuorumLost;
  verdict.severity = count == 1 ? Severity::kWarning : Severity::kCritical;
  verdict.since = scene.now.steady;
}

TEST(CheckAsPlugin, HasTheStateAndExitCodeOfNagios) {
  const struct {
    void (*arrange)(CheckScene& scene);
    int exit;
    const char* start;
    const char* part;
  } table[] = {
      {[](CheckScene&) {}, 0, "ETCD OK - prod: Healthy.",
       " | available=3;3:;2:;0;3 failures_tolerated=1;;;0 db_size=10485760B;;;0 "
       "read_latency=0.002000s;;;0\n"},
      {[](CheckScene& s) { s.set(Metric::kDbSize, 70 * CheckScene::kMiB); }, 0, "ETCD OK", ""},
      {[](CheckScene& s) { s.set(Metric::kDbSize, 78 * CheckScene::kMiB); }, 1, "ETCD WARNING", ""},
      {[](CheckScene& s) { s.set(Metric::kDbSize, 100 * CheckScene::kMiB); }, 2,
       "ETCD CRITICAL - prod: The database is nearly full.", ""},
      {[](CheckScene& s) { s.limit_latency_below_reads(); }, 1, "ETCD WARNING",
       "The limit --max-latency-ms=1 is not met. |"},
      {[](CheckScene& s) { lose_members(s, 1); }, 1, "ETCD WARNING", "| available=2;3:;2:;0;3 "},
      {[](CheckScene& s) { lose_members(s, 2); }, 2, "ETCD CRITICAL - prod: Quorum is lost.",
       "| available=1;"},
      {[](CheckScene& s) {
         s.assessment.healthy.reset();
         auto& verdict = s.assessment.verdicts.emplace_back();
         verdict.check = model::Check::kEndpointUnusable;
         verdict.severity = Severity::kCritical;
         verdict.summary = "TLS fails at m1.";
       },
       2, "ETCD CRITICAL - prod: Status unknown.", "TLS fails at m1. |"},
      {[](CheckScene& s) {
         lose_members(s, 1);
         s.thresholds.max_db_size = Bytes{1U << 20U};
       },
       2, "ETCD CRITICAL - prod: ", "The database of prod has reached 1,000 % of its limit"},
      {[](CheckScene& s) { s.flags.values.push_back({"max-leader-changes", "3"}); }, 3,
       "ETCD UNKNOWN", "Not checked: --max-leader-changes. |"},
      {[](CheckScene& s) { s.discard_latency_of(1); }, 3,
       "ETCD UNKNOWN - prod: Status unknown. The read latency of ", ""},
      {[](CheckScene& s) { s.assessment.healthy.reset(); }, 3,
       "ETCD UNKNOWN - prod: Status unknown.", "| db_size="}};
  for (const auto& [arrange, exit, start, part] : table) {
    CheckScene scene;
    arrange(scene);
    const auto result = scene.run();
    const auto output = check_as_plugin({&result});
    EXPECT_EQ(exit_of(output.state), Exit{exit}) << output.line;
    EXPECT_THAT(output.line, testing::AllOf(testing::StartsWith(start), HasSubstr(part)));
  }
}

TEST(SilenceTimer, CountsFromTheFirstOfTheRequestsThatTimedOutInARow) {
  // One pulse a second: answered (a), refused (r) or timed out (t).
  const std::pair<std::string_view, std::string_view> table[] = {
      {"t", "does not respond"},
      {"ttt", "has not responded for at least 2 s"},
      {"tttatt", "has not responded for at least 1 s"},
      {"rrtt", "has not responded for at least 1 s"},
      {"ttta", "does not respond"}};
  for (const auto& [pulses, text] : table) {
    SilenceTimer timer;
    model::Observation seen;
    auto& member = seen.members.emplace_back();
    member.endpoint = "http://m2:2379";
    SteadyTime sent{1h};
    for (const char pulse : pulses) {
      member.pulse = model::ProbeOutcome{sent, sent + 900ms, std::nullopt};
      if (pulse != 'a') {
        member.pulse->error = Error{ErrorCode::kUnavailable, "failed",
                                    pulse == 't' ? Cause::kTimeout : Cause::kRefused};
      }
      seen.at.steady = member.pulse->finished;
      timer.update(seen);
      sent += 1s;
    }
    EXPECT_EQ(describe_silence({.silent_for = timer.silence_of("m2:2379")}), text) << pulses;
    EXPECT_EQ(timer.silence_of("m3:2379"), std::nullopt);
  }
}

TEST(CheckAsPlugin, BeginsWithTheHeadlineOfAllOtherOutputs) {
  CheckScene scene;
  lose_members(scene, 1);
  scene.thresholds.max_db_size = Bytes{1U << 20U};
  const auto result = scene.run();
  EXPECT_THAT(check_summary(result),
              testing::StartsWith("prod: " + result.view.conclusion.headline.text));
}

TEST(CheckAsPlugin, NamesTheWorstClusterFirst) {
  CheckScene unknown;
  unknown.assessment.healthy.reset();
  auto first = unknown.run();
  first.view.cluster = "test";
  CheckScene degraded;
  lose_members(degraded, 1);
  const auto second = degraded.run();
  EXPECT_THAT(check_as_plugin({&first, &second}).line,
              testing::AllOf(testing::StartsWith("ETCD WARNING - prod: "),
                             HasSubstr(" test: Status unknown."), HasSubstr("| test.db_size="),
                             HasSubstr(" prod.available=2;")));
}

TEST(CheckAsPlugin, TextCannotAddLinesOrPerformanceData) {
  EXPECT_EQ(plugin_line(PluginState::kWarning, "m1|x=1\nis down\n", "a=1"),
            "ETCD WARNING - m1/x=1 is down | a=1\n");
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

TEST(CheckResult, ShowsInfoAlertsOnRequest) {
  CheckScene scene;
  scene.set(Metric::kDbSize, 70 * CheckScene::kMiB);
  const auto result = scene.run();
  EXPECT_THAT(check_text(result, Detail::kBrief), testing::Not(HasSubstr("QuotaSteps")));
  EXPECT_THAT(check_text(result, Detail::kAll), HasSubstr("info     QuotaSteps"));
  EXPECT_EQ(check_json(result)["info_alerts"][0]["rule"], "QuotaSteps");
}

TEST(CheckResult, DoesNotListAnAddressAsAMember) {
  auto result = CheckScene().run();
  auto& address = result.view.assessment.members.emplace_back();
  address.name = "http://10.0.0.9:2379";
  address.reason = "connection refused";
  result.view.observation.members.emplace_back();
  result.view.members.emplace_back();
  const auto page = check_json(result);
  EXPECT_EQ(page["members"].size(), 3U);
  EXPECT_EQ(page["addresses"].dump(),
            R"([{"address":"http://10.0.0.9:2379","note":"connection refused"}])");
}

TEST(CheckResult, ListsWhatIsNotCheckedInJson) {
  const auto page = check_json(CheckScene().run());
  EXPECT_EQ(page["not_checked"],
            nlohmann::json::array({"values", "data", "links", "trends", "history", "backups"}));
  EXPECT_THAT(page["rules_not_checked"].dump(),
              HasSubstr(R"({"needs":"backups","rule":"BackupAge"})"));
}

TEST(CheckResult, IsUnknownIfAFormOfCheckIgnoresALimit) {
  CheckOptions options;
  EXPECT_EQ(options.with_unchecked_limits(Exit::kOk), Exit::kOk);
  options.given.values.push_back({"max-db-size-mb", "1"});
  EXPECT_EQ(options.with_unchecked_limits(Exit::kOk), Exit::kUnknown);
  EXPECT_EQ(options.with_unchecked_limits(Exit::kFailed), Exit::kFailed);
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
