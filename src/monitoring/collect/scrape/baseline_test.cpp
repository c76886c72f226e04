#include "collect/scrape/baseline.hpp"

#include <utility>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "collect/scrape/member_metrics.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using model::Indicator;

struct FedBaseline {
  void add(Indicator indicator, double value) {
    IndicatorValues values;
    values.at(static_cast<std::size_t>(indicator)) = value;
    now += 10s;
    baseline.add(now, values);
  }

  Baseline baseline;
  SteadyTime now;
};

TEST(Baseline, ComparesAValueWithItsOwnPast) {
  const struct {
    const char* name;
    std::vector<std::pair<double, int>> writes;  ///< with the number of pages
    double risen_from;                           ///< 0: no rise
  } table[] = {{"always busy", {{9000, 60}}, 0},
               {"a rise", {{10, 60}, {200, 1}}, 10},
               {"a rise of ten minutes", {{10, 60}, {200, 60}}, 10},
               {"a rise of an hour", {{10, 60}, {200, 360}}, 0},
               {"it has ended", {{10, 60}, {200, 6}, {10, 1}}, 0},
               {"small for this cluster", {{9000, 60}, {12000, 1}}, 0},
               {"too few to matter", {{1, 60}, {9, 1}}, 0},
               {"a broken page", {{1e300, 1}, {10, 6}, {200, 1}}, 10}};
  for (const auto& row : table) {
    FedBaseline fed;
    for (const auto& [rate, pages] : row.writes) {
      for (int i = 0; i < pages; ++i) fed.add(Indicator::kWrites, rate);
    }
    const auto* const rise = fed.baseline.trends()->find(Indicator::kWrites);
    EXPECT_EQ(rise == nullptr ? 0 : rise->usual, row.risen_from) << row.name;
  }
}

TEST(Baseline, RemembersExitsAfterMemoryHadGrown) {
  const struct {
    const char* name;
    std::vector<std::vector<double>> processes;  ///< megabytes on each page
    std::size_t exits;
  } table[] = {{"each time", {{40, 400}, {50, 380}}, 2},
               {"not the last time", {{40, 400}, {50, 380}, {50, 55}}, 0},
               {"a larger database", {{40, 400}, {390, 400}, {390, 400}}, 1},
               {"many times", {{40, 400}, {40, 400}, {40, 400}, {40, 400}}, 3}};
  for (const auto& row : table) {
    FedBaseline fed;
    for (const auto& process : row.processes) {
      for (const double megabytes : process) fed.add(Indicator::kMemory, megabytes * 1e6);
      fed.baseline.on_restart();
    }
    EXPECT_EQ(fed.baseline.trends()->exits.size(), row.exits) << row.name;
  }
}

TEST(Baseline, TellsTheKindsOfRequestsOnAPageApart) {
  const struct {
    const char* method;
    const char* service;
    const char* type;
    Indicator indicator;
  } table[] = {{"Authenticate", "Auth", "unary", Indicator::kLogins},
               {"Put", "KV", "unary", Indicator::kWrites},
               {"Range", "KV", "unary", Indicator::kReads},
               {"MemberList", "Cluster", "unary", Indicator::kOtherRequests},
               {"Watch", "Watch", "bidi_stream", Indicator::kStreams},
               {"Snapshot", "Maintenance", "server_stream", Indicator::kDownloads}};
  for (const auto& row : table) {
    MemberMetrics metrics;
    Now now{SteadyTime(1h), WallTime(1h)};
    for (const int calls : {0, 0, 9000}) {
      now.steady += 10s;
      metrics.on_page(fmt::format("grpc_server_started_total{{grpc_method=\"{}\",grpc_service="
                                  "\"etcdserverpb.{}\",grpc_type=\"{}\"}} {}\n",
                                  row.method, row.service, row.type, calls),
                      now.steady, now.wall, 3ms);
    }
    const auto trends = metrics.view(now, std::nullopt).trends;
    ASSERT_EQ(trends->rises.size(), 1U) << row.method;
    EXPECT_EQ(trends->rises.front().indicator, row.indicator) << row.method;
  }
}

}  // namespace
}  // namespace etcdmon::collect
