#include "api/past/metrics_history.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/testing/answer.hpp"
#include "api/testing/views.hpp"
#include "store/history/sqlite_history.hpp"

namespace etcdmon::api {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using testing::HasSubstr;
using testing::SizeIs;

constexpr WallTime kLastRow{1'760'000'000s};  // 2025-10-09T08:53:20Z

struct HistoryClock final : Clock {
  Now now() const override { return {SteadyTime(1000s), kLastRow}; }
};

struct TwoClusters final : interfaces::ViewSource {
  const std::vector<std::string>& clusters() const override { return names; }
  model::ClusterViewPtr view(std::string_view cluster) const override {
    auto view = std::make_shared<model::ClusterView>();
    view->cluster = cluster;
    view->observation.members = {test::facts(test::kSecond, "m2", 2379)};
    view->metrics.windows.rates = 3 * scrape_interval;
    return view;
  }
  interfaces::MonitorFacts monitor() const override { return {}; }

  std::vector<std::string> names = {"prod", "test"};
  Duration scrape_interval = 10s;
};

struct MetricsHistoryTest : testing::Test {
  static std::shared_ptr<store::HistoryBackend> two_hours() {
    std::shared_ptr<store::HistoryBackend> backend = *store::open_sqlite_history(":memory:");
    std::vector<store::MetricsRow> rows;
    for (auto ago = 7'200s; ago > 0s; ago -= 10s) {
      store::MetricsRow row{"prod", test::kSecond, "m,2", kLastRow - ago, {}};
      row.values.set(model::Metric::kDbSize, static_cast<double>(ago.count()));
      row.values.set(model::Metric::kUp, 1);
      rows.push_back(row);
      row.member = MemberId{};
      row.member_name.clear();
      rows.push_back(row);
    }
    EXPECT_TRUE(backend->write(rows));
    return backend;
  }
  net::Response ask(const std::string& query) {
    return test::answer_of(router.dispatch(
        test::request_to("GET", "/api/v1/metrics/history" + query), Caller::unrestricted()));
  }
  json ask_json(const std::string& query) {
    const auto response = ask(query);
    EXPECT_EQ(response.status, 200) << response.body;
    return json::parse(response.body);
  }

  HistoryClock clock;
  TwoClusters views;
  HttpRouter router{views};
  store::HistoryStore log{two_hours(), {}, Logger{}};
  MetricsHistory history{&log, views, clock};

  MetricsHistoryTest() { history.add_to(router); }
};

TEST_F(MetricsHistoryTest, TheDefaultStepIsAtLeastOneScrape) {
  views.scrape_interval = 30s;
  EXPECT_EQ(ask_json("?cluster=prod&metric=up")["step_seconds"], 30);
}

TEST_F(MetricsHistoryTest, ReturnsTheLastHourByDefault) {
  const auto page = ask_json("?cluster=prod&metric=db_size_bytes");
  EXPECT_EQ(page["from"], "2025-10-09T07:53:20Z");
  EXPECT_EQ(page["to"], "2025-10-09T08:53:20Z");
  EXPECT_EQ(page["step_seconds"], 15);
  EXPECT_EQ(page["finest"], "raw");
  ASSERT_THAT(page["series"], SizeIs(2));
  EXPECT_EQ(page["series"][0]["member"], "cluster");
  EXPECT_EQ(page["series"][0]["member_id"], nullptr);
  const auto& series = page["series"][1];
  EXPECT_EQ(series["member_id_hex"], "11");
  ASSERT_THAT(series["points"], SizeIs(240)) << "from 07:53:15 to 08:53:00";
  EXPECT_EQ(page["columns"], json::parse(R"(["at","average","min","max","last","count"])"));
  EXPECT_EQ(series["points"][1], json::parse(R"(["2025-10-09T07:53:30Z",3585,3580,3590,3580,2])"));
}

TEST_F(MetricsHistoryTest, SelectsTimesStepsAndMembers) {
  const auto page = ask_json(
      "?cluster=prod&metric=db_size_bytes&from=2h&to=2025-10-09T08:00:00Z&step=1m&member=m2");
  EXPECT_EQ(page["from"], "2025-10-09T06:53:20Z");
  EXPECT_EQ(page["step_seconds"], 60);
  ASSERT_THAT(page["series"], SizeIs(1));
  EXPECT_THAT(page["series"][0]["points"], SizeIs(67));
  EXPECT_THAT(ask_json("?cluster=prod&metric=db_size_bytes&member=11")["series"], SizeIs(1));
  EXPECT_THAT(ask_json("?cluster=prod&metric=db_size_bytes&member=cluster")["series"], SizeIs(1));
  EXPECT_THAT(ask_json("?cluster=test&metric=db_size_bytes")["series"], SizeIs(0));
}

TEST_F(MetricsHistoryTest, WritesCsv) {
  const auto response =
      ask("?cluster=prod&metric=db_size_bytes&from=1h&step=1h&format=csv&member=11");
  EXPECT_EQ(response.content_type, "text/csv; charset=utf-8");
  EXPECT_EQ(response.body,
            "at,member_id,member,average,min,max,last,count\r\n"
            "2025-10-09T07:00:00Z,11,\"m,2\",3405,3210,3600,3210,40\r\n"
            "2025-10-09T08:00:00Z,11,\"m,2\",1605,10,3200,10,320\r\n");
}

TEST_F(MetricsHistoryTest, ReturnsSeveralMetricsInTheirOrder) {
  const std::string range = "&from=1h&step=1h&member=11";
  const auto both = ask_json("?cluster=prod&metric=up,db_size_bytes,up" + range);
  EXPECT_EQ(both["metric"], "up,db_size_bytes");
  ASSERT_THAT(both["series"], SizeIs(2));
  for (const std::size_t i : {0U, 1U}) {
    auto series = both["series"][i];
    const auto name = series["metric"].get<std::string>();
    EXPECT_EQ(name, i == 0 ? "up" : "db_size_bytes");
    series.erase("metric");
    const auto query = fmt::format("?cluster=prod&metric={}{}", name, range);
    EXPECT_EQ(series, ask_json(query)["series"][0]);
  }
  EXPECT_EQ(ask("?cluster=prod&metric=up,db_size_bytes&format=csv" + range).body,
            "metric,at,member_id,member,average,min,max,last,count\r\n"
            "up,2025-10-09T07:00:00Z,11,\"m,2\",1,1,1,1,40\r\n"
            "up,2025-10-09T08:00:00Z,11,\"m,2\",1,1,1,1,320\r\n"
            "db_size_bytes,2025-10-09T07:00:00Z,11,\"m,2\",3405,3210,3600,3210,40\r\n"
            "db_size_bytes,2025-10-09T08:00:00Z,11,\"m,2\",1605,10,3200,10,320\r\n");
}

TEST_F(MetricsHistoryTest, YieldsToOtherTasksBetweenSeries) {
  constexpr std::uint64_t kMembers = 100;
  Loop loop{1};  // the thread that answers may still be telling it so
  std::shared_ptr<store::HistoryBackend> backend = *store::open_sqlite_history(":memory:");
  std::vector<store::MetricsRow> rows;
  for (std::uint64_t id = 1; id <= kMembers; ++id) {
    rows.push_back({.cluster = "prod", .member = MemberId{id}, .at = kLastRow - 1min});
    rows.back().values.set(model::Metric::kUp, 1);
  }
  ASSERT_TRUE(backend->write(rows));
  store::HistoryStore large{std::move(backend), {}, Logger{}};
  MetricsHistory of_many(&large, views, clock);
  HttpRouter all(views);
  of_many.add_to(all);
  for (const char* format : {"json", "csv"}) {
    const auto request = test::request_to(
        "GET", std::string("/api/v1/metrics/history?cluster=prod&metric=up&format=") + format);
    loop.restart();
    int status = 0;
    asio::co_spawn(loop, all.dispatch(request, Caller::unrestricted()),
                   [&](const std::exception_ptr&, const net::Response& r) { status = r.status; });
    EXPECT_GT(loop.run(), kMembers) << format;
    EXPECT_EQ(status, 200);
  }
}

TEST_F(MetricsHistoryTest, RejectsInvalidQueries) {
  const struct {
    const char* query;
    int status;
    const char* says;
  } rows[] = {
      {"?metric=up", 400, "add ?cluster=NAME; clusters: prod, test"},
      {"?metric=up&cluster=x", 404, "no cluster"},
      {"?cluster=prod", 400, "metric missing: use one of up, "},
      {"?cluster=prod&metric=db_sise_bytes", 400, "did you mean \\\"db_size_bytes\\\"?"},
      {"?cluster=prod&metric=", 400, "metric missing: use one of up, "},
      {"?cluster=prod&metric=up,db_sise_bytes", 400, "did you mean \\\"db_size_bytes\\\"?"},
      {"?cluster=prod&metric=a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p,q", 400,
       "at most 16 names are allowed, got 17"},
      {"?cluster=prod&metric=up&from=yesterday", 400, "from: must be a time"},
      {"?cluster=prod&metric=up&to=soon", 400, "to: must be a time"},
      {"?cluster=prod&metric=up&from=1h&to=2h", 400, "from: must be before"},
      {"?cluster=prod&metric=up&step=0s", 400, "step: must be a duration"},
      {"?cluster=prod&metric=up&step=x", 400, "step: must be a duration"},
      {"?cluster=prod&metric=up&member=infra9", 400, "member: \\\"infra9\\\""},
      {"?cluster=prod&metric=up&format=xml", 400, "format: must be json or csv"},
  };
  for (const auto& row : rows) {
    const auto response = ask(row.query);
    EXPECT_EQ(response.status, row.status) << row.query;
    EXPECT_THAT(response.body, HasSubstr(row.says)) << row.query;
  }
}

TEST_F(MetricsHistoryTest, WithoutHistoryNamesTheSettings) {
  HttpRouter without(views);
  MetricsHistory none(nullptr, views, clock);
  none.add_to(without);
  const auto request = test::request_to("GET", "/api/v1/metrics/history?cluster=prod&metric=up");
  const auto response = test::answer_of(without.dispatch(request, Caller::unrestricted()));
  EXPECT_EQ(response.status, 404);
  EXPECT_THAT(response.body, HasSubstr("storage.directory"));
}

TEST_F(MetricsHistoryTest, DescribesTheStorage) {
  net::Request request;
  request.method = "GET";
  request.path = "/api/v1/history";
  const auto page =
      json::parse(test::answer_of(router.dispatch(request, Caller::unrestricted())).body);
  EXPECT_EQ(page["kept"], true);
  EXPECT_EQ(page["failing_since"], nullptr);
  EXPECT_EQ(page["dropped"], 0);
}

}  // namespace
}  // namespace etcdmon::api
