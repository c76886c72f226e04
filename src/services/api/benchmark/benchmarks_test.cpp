#include "api/benchmark/benchmarks.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/testing/answer.hpp"
#include "api/testing/callers.hpp"
#include "api/testing/contract.hpp"
#include "api/testing/views.hpp"
#include "bench/report/formats.hpp"
#include "bench/report/progress.hpp"
#include "bench/report/testing/records.hpp"
#include "benchmarks/comparison.hpp"

namespace etcdmon::api {
namespace {

using nlohmann::json;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Pair;
using testing::SizeIs;
using testing::UnorderedElementsAre;

class FakeRunner final : public BenchmarkRunner {
 public:
  Result<std::string> start(BenchmarkParameters parameters) override {
    if (!all.empty() && all.back().state == BenchmarkRun::State::kRunning)
      return Error{ErrorCode::kAlreadyExists, "benchmark 1 is running"};
    all.push_back({.id = fmt::format("{}", all.size() + 1),
                   .parameters = std::move(parameters),
                   .started = test::now().wall});
    return all.back().id;
  }
  std::vector<const BenchmarkRun*> runs() const override {
    std::vector<const BenchmarkRun*> found;
    for (const auto& run : all) found.push_back(&run);
    return found;
  }
  Task<Result<BenchmarkRun>> find_recorded(std::string id) override {
    if (recorded && recorded->id != id) co_return Error{ErrorCode::kNotFound, "there is none"};
    co_return recorded;
  }
  void cancel(std::string_view id) override {
    for (auto& run : all) {
      if (run.id == id) run.state = BenchmarkRun::State::kCancelled;
    }
  }

  std::vector<BenchmarkRun> all;
  Result<BenchmarkRun> recorded = BenchmarkRun{};
};

struct BenchmarksTest : testing::Test {
  BenchmarksTest() {
    benchmarks.add_to(router);
    source.set("prod", nullptr);
  }

  net::Response ask(std::string method, const std::string& target, std::string body = {},
                    std::vector<net::HttpField> headers = {}) {
    auto request = test::request_to(std::move(method), target, std::move(body));
    request.headers = std::move(headers);
    return test::answer_of(router.dispatch(request, who));
  }
  net::Response post(std::string body, std::vector<net::HttpField> headers = {}) {
    return ask("POST", std::string(Benchmarks::kPath), std::move(body), std::move(headers));
  }

  test::FakeViews source;
  FakeRunner runner;
  Benchmarks benchmarks{runner, source};
  HttpRouter router{source};
  Caller who = Caller::unrestricted();
};

TEST_F(BenchmarksTest, ChecksThePermissionOnTheCluster) {
  source.set("test", nullptr);
  ASSERT_EQ(ask("POST", "/api/v1/performance/benchmark", R"({"cluster": "prod"})").status, 202);
  who = test::caller_on("test", {auth::Action::kRead, auth::Action::kOperate});
  // Refused because another one is running, not for a missing permission.
  EXPECT_EQ(ask("POST", "/api/v1/performance/benchmark", R"({"cluster": "test"})").status, 409);
  EXPECT_EQ(ask("POST", "/api/v1/performance/benchmark", R"({"cluster": "prod"})").status, 403);
  EXPECT_EQ(ask("POST", "/api/v1/performance/benchmark", R"({"cluster": "none"})").status, 403);
  EXPECT_EQ(ask("GET", "/api/v1/performance/benchmark").body, "{\"benchmarks\":[]}\n");
  EXPECT_EQ(ask("GET", "/api/v1/performance/benchmark/1").status, 404);
  EXPECT_EQ(ask("DELETE", "/api/v1/performance/benchmark/1").status, 404);
  who = test::caller_on("prod", {auth::Action::kRead});
  EXPECT_EQ(ask("GET", "/api/v1/performance/benchmark/1").status, 200);
  EXPECT_EQ(ask("DELETE", "/api/v1/performance/benchmark/1").status, 403);
}

TEST_F(BenchmarksTest, StartsShowsAndCancels) {
  const auto started = post(R"({"type": "write", "ops": 500, "duration": "5s", "slo_p99": "50ms",
                                "clean_up": true})");
  EXPECT_EQ(started.status, 202) << started.body;
  EXPECT_EQ(started.headers.back().value, "/api/v1/performance/benchmark/1");
  ASSERT_EQ(runner.all.size(), 1U);
  EXPECT_EQ(runner.all[0].parameters.cluster, "prod");
  EXPECT_EQ(runner.all[0].parameters.workload, "write");
  EXPECT_THAT(runner.all[0].parameters.flags,
              UnorderedElementsAre(Pair("ops", "500"), Pair("duration", "5s"),
                                   Pair("slo-p99", "50ms"), Pair("clean-up", "true")));

  runner.all[0].progress = R"({"phase":"measuring"})";
  const auto page = json::parse(ask("GET", "/api/v1/performance/benchmark/1").body);
  EXPECT_EQ(page["state"], "running");
  EXPECT_EQ(page["progress"]["phase"], "measuring");
  EXPECT_EQ(page["result"], nullptr);
  EXPECT_EQ(page["ended_at"], nullptr);
  EXPECT_EQ(page["settings"]["clean_up"], "true");

  EXPECT_EQ(post("{}").status, 409);
  EXPECT_EQ(ask("DELETE", "/api/v1/performance/benchmark/1").status, 202);
  EXPECT_EQ(ask("DELETE", "/api/v1/performance/benchmark/1").status, 200) << "it has ended";
  const auto list = json::parse(ask("GET", std::string(Benchmarks::kPath)).body);
  EXPECT_EQ(list["benchmarks"][0]["state"], "cancelled");
  EXPECT_EQ(post("").status, 202) << "the next one may run";
  EXPECT_EQ(ask("GET", "/api/v1/performance/benchmark/9").status, 404);
  EXPECT_EQ(ask("DELETE", "/api/v1/performance/benchmark/9").status, 404);
}

TEST_F(BenchmarksTest, RejectsForms) {
  EXPECT_EQ(post("a=b", {{"Content-Type", "application/x-www-form-urlencoded"}}).status, 415);
  EXPECT_TRUE(runner.all.empty());
}

TEST_F(BenchmarksTest, RejectsInvalidParametersWithAllErrors) {
  const struct {
    const char* body;
    const char* error;
  } cases[] = {{"nonsense", "no"},
               {"[]", "not a JSON object"},
               {R"({"type": "wirte"})", "did you mean"},
               {R"({"clinets": 8})", "did you mean clients?"},
               {R"({"clients": 0})", "clients: must be at least 1"},
               {R"({"clients": [8]})", "clients: must be a single value"},
               {R"({"duration": 5})", "has no unit"},
               {R"({"warm-up": "5s"})", "did you mean warm_up?"},
               {R"({"preset": "xxl"})", "not one of s, m, l, xl"},
               {R"({"save": "/etc/passwd"})", "save: unknown"},
               {R"({"prefix": "/a/"})", "prefix: is not available in the API"},
               {R"({"compact": true})", "compact: is not available in the API"},
               {R"({"force": true})", "force: is not available in the API"},
               {R"({"slo_p99": "fast"})", "slo_p99:"},
               {R"({"type": ""})", "type: is empty"},
               {R"({"cluster": ""})", "cluster: is empty"},
               {R"({"clients": 1, "clients": 9})", "\\\"clients\\\" appears twice"},
               {R"({"ramp_to": 5})", "ramp"}};
  for (const auto& each : cases) {
    const auto refused = post(each.body);
    EXPECT_EQ(refused.status, 400) << each.body;
    EXPECT_THAT(refused.body, HasSubstr(each.error)) << each.body;
  }
  const auto both = json::parse(post(R"({"clients": 0, "reads": 2})").body);
  EXPECT_EQ(both["errors"].size(), 2U);
  EXPECT_TRUE(runner.all.empty());
}

TEST_F(BenchmarksTest, ComparesWithTheChosenBenchmark) {
  using State = BenchmarkRun::State;
  const auto result = bench::report::json(bench::report::test::example_record());
  for (const auto state : {State::kFinished, State::kFinished, State::kFailed}) {
    runner.all.push_back({.id = fmt::format("{}", runner.all.size() + 1),
                          .parameters = {.cluster = "prod", .workload = "mixed"},
                          .state = state,
                          .started = test::now().wall,
                          .result = state == State::kFinished ? result : ""});
  }
  const auto compared = json::parse(ask("GET", "/api/v1/performance/benchmark/2?against=1").body);
  EXPECT_EQ(compared["comparison"]["values"].size(), 3U);
  EXPECT_EQ(compared["comparison"]["values"][0]["before"],
            compared["comparison"]["values"][0]["after"]);
  EXPECT_TRUE(
      json::parse(ask("GET", "/api/v1/performance/benchmark/2").body)["comparison"].is_null());
  const auto refused = ask("GET", "/api/v1/performance/benchmark/2?against=3");
  EXPECT_EQ(refused.status, 400);
  EXPECT_THAT(refused.body, HasSubstr("benchmark 3 has no result: its state is failed"));
  EXPECT_EQ(ask("GET", "/api/v1/performance/benchmark/2?against=9").status, 404);
}

TEST_F(BenchmarksTest, ShowsARunThatOnlyTheEventLogHas) {
  runner.recorded =
      BenchmarkRun{.id = "7",
                   .parameters = {.cluster = "prod", .workload = "mixed"},
                   .state = BenchmarkRun::State::kFinished,
                   .started = test::now().wall,
                   .result = bench::report::json(bench::report::test::example_record())};
  const std::string path = "/api/v1/performance/benchmark/7";
  EXPECT_TRUE(json::parse(ask("GET", path).body)["result"].is_object());
  EXPECT_TRUE(json::parse(ask("GET", path + "?against=7").body)["comparison"].is_object());
  who = test::caller_on("test", {auth::Action::kRead});
  source.set("test", nullptr);
  EXPECT_EQ(ask("GET", path).status, 404);
  runner.recorded = Error{ErrorCode::kUnavailable, "PostgreSQL is down"};
  EXPECT_EQ(ask("GET", path).status, 503);
}

// The most that a benchmark can write, and the least.
TEST(BenchmarkContract, DescribesProgressComparisonAndResult) {
  auto full = bench::report::test::example_record();
  full.result.steps = {{.offered = 100, .achieved = 99}};
  full.result.best_rate = 100;
  full.result.samples = {{.keys = 10}};
  full.result.leader_changes = {{.term_before = 2, .term_after = 3}};
  full.result.notes = {"a note"};
  full.preset = bench::report::PresetResult{.preset = "s", .reasons = {"too slow"}};
  test::Contract contract;
  for (const auto& record : {full, bench::report::BenchmarkRecord{}}) {
    BenchmarkRun run{.id = "1", .state = BenchmarkRun::State::kFinished};
    run.started = test::now().wall;
    EXPECT_THAT(contract.differences(json::parse(to_json(run, true)), "Benchmark"), IsEmpty());
    run.result = bench::report::json(record);
    run.progress = bench::report::json_line({.p99 = record.result.total()});
    run.comparison = compare_benchmarks(run, run).value();
    const auto answer = json::parse(to_json(run, true));
    EXPECT_THAT(contract.differences(answer, "Benchmark"), IsEmpty());
    EXPECT_FALSE(answer["comparison"]["values"].empty());
  }
  EXPECT_THAT(
      contract.differences(json::parse(R"({"phase": "resting", "rates": 1})"), "BenchmarkProgress"),
      SizeIs(10))
      << "a wrong value, a member that is not described, and eight that are missing";
}

TEST_F(BenchmarksTest, RequiresAClusterIfThereAreSeveral) {
  source.set("test", nullptr);
  EXPECT_EQ(post("{}").status, 400);
  EXPECT_EQ(post(R"({"cluster": "nope"})").status, 404);
  EXPECT_EQ(post(R"({"cluster": "test"})").status, 202);
  EXPECT_EQ(runner.all[0].parameters.cluster, "test");
}

}  // namespace
}  // namespace etcdmon::api
