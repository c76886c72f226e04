#include "prefixes/clients/read_rise.hpp"

#include <gtest/gtest.h>

#include "model/trends.hpp"

namespace etcdmon::prefixes {
namespace {

using namespace std::chrono_literals;

class ReadCluster {
 public:
  /// Per second.
  struct Load {
    double reads = 20;
    double bytes = 10e3;
    double received = 2e3;
  };

  ReadCluster() {
    view_.members.resize(2);
    for (const auto* const name : {"m1", "m2"})
      view_.observation.members.emplace_back().entry.name = name;
    view_.metrics.windows.rates = 30s;
    run(5min, {}, {});
  }

  ReadCluster& run(Duration time, Load first, Load second) {
    for (const auto& [member, load] : {std::pair(0U, first), std::pair(1U, second)}) {
      view_.members[member].values.set(model::Metric::kReadRequestRate, load.reads);
      view_.members[member].values.set(model::Metric::kClientSendRate, load.bytes);
      view_.members[member].values.set(model::Metric::kClientReceiveRate, load.received);
    }
    view_.assessment.service.reads = works;
    for (; time > 0s; time -= 10s) {
      view_.observation.at.steady += 10s;
      rise.add(view_, is_own_work);
      has_become_usual = has_become_usual || rise.found().has_become_usual;
    }
    return *this;
  }
  ReadCluster& with_rise_of(model::Indicator indicator) {
    view_.members[0].trends = std::make_shared<const model::MemberTrends>(
        model::MemberTrends{.rises = {{.indicator = indicator, .now = 900}}});
    return *this;
  }

  ReadRise rise;
  bool works = true;
  bool is_own_work = false;
  bool has_become_usual = false;

 private:
  model::ClusterView view_;
};

TEST(ReadRise, IsFoundIfClientsReadMuchMore) {
  using Cluster = ReadCluster;
  using model::Indicator;
  const struct {
    const char* name;
    void (*play)(Cluster&);
    const char* sentence;
  } table[] = {
      {"unpaged lists", [](Cluster& c) { c.run(30s, {}, {25, 75e6}); },
       "Data sent to clients rose from 20 kB to 75 MB a second, most of all on m2."},
      {"many small reads", [](Cluster& c) { c.run(30s, {880, 90e3}, {}); },
       "Reads rose from 40 to 900 a second, most of all on m1."},
      {"both", [](Cluster& c) { c.run(30s, {880, 9e6}, {}); },
       "Reads rose from 40 to 900 a second, and data sent to clients rose from 20 kB to 9 MB a "
       "second, most of all on m1."},
      {"it is over", [](Cluster& c) { c.run(5min, {}, {25, 75e6}).run(10s, {}, {}); }, ""},
      {"one list", [](Cluster& c) { c.run(20s, {}, {25, 75e6}); }, ""},
      {"a few more", [](Cluster& c) { c.run(1min, {60, 500e3}, {}); }, ""},
      {"clients move", [](Cluster& c) { c.run(2h, {900, 9e6}, {}).run(1min, {}, {900, 9e6}); }, ""},
      {"clients return",
       [](Cluster& c) {
         c.run(2h, {900, 9e6}, {}).works = false;
         c.run(1h, {0, 0}, {0, 0}).works = true;
         c.run(1min, {900, 9e6}, {});
       },
       ""},
      {"the monitor counts the keys",
       [](Cluster& c) {
         c.is_own_work = true;
         c.run(5min, {}, {25, 9e6});
       },
       ""},
      {"a snapshot",
       [](Cluster& c) { c.with_rise_of(Indicator::kDownloads).run(1min, {20, 75e6}, {}); }, ""},
      {"watchers in a storm",
       [](Cluster& c) { c.with_rise_of(Indicator::kEvents).run(1min, {20, 75e6}, {}); }, ""},
      {"the monitor watches large writes",
       [](Cluster& c) { c.run(20min, {20, 2.4e6, 0.9e6}, {20, 10e3, 0.9e6}); }, ""},
      {"lists during large writes", [](Cluster& c) { c.run(30s, {25, 8e6, 0.9e6}, {}); },
       "Data sent to clients rose from 20 kB to 8 MB a second, most of all on m1."},
      {"lists, and large writes are usual",
       [](Cluster& c) { c.run(2h, {20, 10e3, 2e6}, {}).run(30s, {25, 8e6, 2e6}, {}); },
       "Data sent to clients rose from 20 kB to 8 MB a second, most of all on m1."},
      {"writers read first",
       [](Cluster& c) { c.with_rise_of(Indicator::kWrites).run(1min, {900, 90e3}, {}); }, ""},
  };
  for (const auto& row : table) {
    Cluster cluster;
    row.play(cluster);
    EXPECT_EQ(cluster.rise.found().sentence, row.sentence) << row.name;
  }
}

TEST(ReadRise, BecomesUsualAfterAnHour) {
  ReadCluster cluster;
  EXPECT_EQ(cluster.run(55min, {}, {25, 75e6}).rise.found().load, model::RisenLoad::kSentBytes);
  EXPECT_FALSE(cluster.has_become_usual);
  EXPECT_EQ(cluster.run(10min, {}, {25, 75e6}).rise.found().sentence, "");
  EXPECT_TRUE(cluster.has_become_usual);
}

}  // namespace
}  // namespace etcdmon::prefixes
