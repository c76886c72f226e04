#include "prefixes/clients/missing_clients.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/testing/patterns.hpp"

namespace etcdmon::prefixes {
namespace {

using namespace std::chrono_literals;

struct ClientTraces {
  double renewals = 0;  ///< per minute
  double watches = 0;
  double writes = 0;  ///< per minute, under /app/
};
constexpr ClientTraces kTwoNodes{12, 2, 0};
constexpr ClientTraces kWriter{0, 0, 30};

class ClusterWithClients {
 public:
  ClusterWithClients() {
    view_.observation.cluster = "prod";
    view_.assessment.leader.leader = MemberId{1};
    view_.assessment.members.emplace_back().state = {model::State::kServing, model::Contact::kFull};
    auto& member = view_.observation.members.emplace_back();
    member.entry.id = MemberId{1};
    member.status.emplace().cluster_id = ClusterId{1};
    member.metrics.emplace().is_leader = true;
    member.metrics->leases_renewed = 0;
  }

  ClusterWithClients& run(Duration time, ClientTraces clients, std::optional<bool> works = true) {
    view_.assessment.service.writes = works;
    auto& now = view_.observation.at;
    for (; time > 0s; time -= 2s) {
      const auto start = std::chrono::floor<std::chrono::minutes>(now.wall);
      now = {now.steady + 2s, now.wall + 2s};
      if (works == true) count(start, clients);
      if (missing_.add(view_, minutes_) && missing_.finding()->value != last_value_) {
        last_value_ = missing_.finding()->value;
        said += missing_.finding()->summary + "\n";
      }
    }
    return *this;
  }
  ClusterWithClients& fail(Duration time) { return run(time, {}, false); }
  ClusterWithClients& restore() {
    fail(20s);
    auto& member = view_.observation.members.front();
    ++member.status->cluster_id.value;
    member.metrics->leases_renewed = 0;
    return *this;
  }

  std::string said;

 private:
  void count(WallMinute start, ClientTraces clients) {
    auto& page = *view_.observation.members.front().metrics;
    page.at = view_.observation.at.steady;
    *page.leases_renewed += clients.renewals / 30;
    page.watchers = clients.watches;
    if (minutes_.empty() || minutes_.back().start != start) minutes_.push_back({.start = start});
    auto& minute = minutes_.back();
    minute.seconds += 2;
    minute.read_writes += clients.writes / 30;
    if (clients.writes > 0)
      minute.tally.count({.key = "/app/key", .group = "/app/"}, clients.writes / 30);
  }

  model::ClusterView view_;
  std::vector<WritePeriod> minutes_;
  MissingClients missing_;
  std::optional<double> last_value_;
};

TEST(MissingClients, AreNamedUntilTheyAreBackOrAnHourHasPassed) {
  using Cluster = ClusterWithClients;
  const struct {
    const char* name;
    void (*play)(Cluster&);
    const char* said;
  } table[] = {
      {"they hang", [](Cluster& c) { c.run(5min, kTwoNodes).restore().run(70s, {}); },
       "Clients of prod have not come back after the restore: renewals of leases fell from 12 to 0 "
       "a minute; watches fell from 2 to 0.\n"},
      {"one of two is restarted",
       [](Cluster& c) { c.run(5min, kTwoNodes).restore().run(5min, {6, 1, 0}); },
       ".*from 12 to 6 a minute; watches fell from 2 to 1.\n"},
      {"they are restarted late",
       [](Cluster& c) { c.run(5min, kTwoNodes).restore().run(3min, {}).run(1min, kTwoNodes); },
       ".*\nThe missing clients of prod are back.\n"},
      {"a writer", [](Cluster& c) { c.run(5min, kWriter).fail(1min).run(3min, {}); },
       ".*after the outage: nobody writes under /app/.\n"},
      {"it stays away", [](Cluster& c) { c.run(5min, kWriter).fail(1min).run(2h, {}); },
       ".*\nClients of prod are still missing an hour after the outage: nobody writes under /app/. "
       "They are no longer reported.\n"},
      {"a second restore does not forget them",
       [](Cluster& c) { c.run(5min, kTwoNodes).restore().run(30s, {}).restore().run(2min, {}); },
       ".*have not come back.*"},

      {"they are back", [](Cluster& c) { c.run(5min, {12, 2, 30}).restore().run(2h, {12, 2, 30}); },
       ""},
      {"they are restarted at once",
       [](Cluster& c) { c.run(5min, kTwoNodes).restore().run(36s, {}).run(5min, kTwoNodes); }, ""},
      {"they reconnect slowly",
       [](Cluster& c) { c.run(5min, kTwoNodes).fail(5min).run(2min, {}).run(5min, kTwoNodes); },
       ""},
      {"they leave later",
       [](Cluster& c) { c.run(5min, {12, 2, 30}).restore().run(3min, {12, 2, 30}).run(9min, {}); },
       ""},
      {"idle", [](Cluster& c) { c.run(1h, {}).restore().run(2h, {}); }, ""},
      {"a nightly job",
       [](Cluster& c) { c.run(1h, {}).run(15min, {60, 5, 900}).restore().run(2h, {}); }, ""},
      {"a retired client",
       [](Cluster& c) { c.run(1h, {12, 2, 30}).run(2min, {}).restore().run(2h, {}); }, ""},
      {"too little was measured",
       [](Cluster& c) { c.run(100s, {12, 2, 30}).restore().run(2h, {}); }, ""},
      {"an election", [](Cluster& c) { c.run(5min, kTwoNodes).fail(2s).run(9min, {}); }, ""},
      {"the monitor was cut off",
       [](Cluster& c) { c.run(5min, kTwoNodes).run(1min, {}, std::nullopt).run(9min, {}); }, ""},
  };
  for (const auto& row : table) {
    ClusterWithClients cluster;
    row.play(cluster);
    EXPECT_THAT(cluster.said, matches_pattern(row.said)) << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::prefixes
