#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/problem/incident/incident_book.hpp"
#include "alert/testing/concluded.hpp"
#include "alert/testing/followed_incidents.hpp"

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;

TEST(ExpiredLeases, CountForTheStallBeforeThem) {
  const struct {
    const char* rule;
    const char* cluster;
    std::chrono::seconds after_end;
    const char* impact;
  } table[] = {
      {"QuorumLost", "prod", 20s, "Applications could not write for 40 s. 30 leases expired."},
      {"QuorumLost", "prod", 300s, "Applications could not write for 40 s."},
      {"QuorumLost", "test", 20s, "Applications could not write for 40 s."},
      {"BenchmarkRegression", "prod", 20s, "Applications worked."},
  };
  for (const auto& row : table) {
    const Now began{SteadyTime(1h), WallTime(1'760'000'000s)};
    const Now ended{began.steady + 40s, began.wall + 40s};
    model::Alert alert;
    alert.id = "0a";
    alert.cluster = "prod";
    alert.rule = row.rule;
    alert.state = model::AlertState::kFiring;
    alert.pending_since = began.wall;
    FollowedIncidents book;
    book.put(alert, began);
    book.resolve(alert, ended);
    book.add_expired_leases(row.cluster, 30, ended.wall + row.after_end);
    EXPECT_EQ(summary_of(book.take_changes().at(0).incident).headline.impact, row.impact)
        << row.rule;
  }
}

}  // namespace
}  // namespace etcdmon::alert
