#include "standby/fleet_alerts.hpp"

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::standby {
namespace {

using namespace std::chrono_literals;
using store::FleetMember;
using testing::ElementsAre;
using testing::IsEmpty;
using Members = std::vector<FleetMember>;

Members pair_of_monitors() {
  return {{.report = {.facts = {.host = "a", .configuration = "1"}, .is_ready = true},
           .is_owner = true},
          {.report = {.facts = {.host = "b", .configuration = "1"}, .is_ready = true}}};
}

struct Case {
  const char* name;
  std::function<void(Members&)> change;
  const char* rule;
  const char* summary;
};

const Case kCases[] = {
    {"NoStandby", [](Members& all) { all.pop_back(); }, "StandbyMissing",
     "No standby can take over if this monitor fails."},
    {"DeadStandby", [](Members& all) { all[1].reported_ago = 1min; }, "StandbyMissing",
     "No standby can take over if this monitor fails."},
    {"OldStandby",
     [](Members& all) {
       all[1].report.is_ready = false;
       all[1].report.detail = "upgrade this monitor";
     },
     "StandbyMissing", "The standby on b cannot take over: upgrade this monitor."},
    {"OtherConfiguration", [](Members& all) { all[1].report.facts.configuration = "2"; },
     "FleetConfigDiffers", "The monitors on a, b have different configurations."},
    {"OtherClock", [](Members& all) { all[1].clock_ahead = -61s; }, "FleetClockDiffers",
     "The clock on a is 1 min 1 s ahead of the clock on b."},
};

class Problem : public testing::TestWithParam<Case> {};

std::vector<std::string> found_in(const Members& members) {
  std::vector<std::string> found;
  for (const auto& [rule, findings] : fleet_findings(members))
    for (const auto& finding : findings) found.push_back(rule + ": " + finding.summary);
  return found;
}

TEST_P(Problem, IsFound) {
  const auto& problem = GetParam();
  auto members = pair_of_monitors();
  EXPECT_THAT(found_in(members), IsEmpty());
  EXPECT_TRUE(fleet_findings(members).contains(problem.rule)) << "its alert must resolve";
  problem.change(members);
  EXPECT_THAT(found_in(members), ElementsAre(std::string(problem.rule) + ": " + problem.summary));
}

INSTANTIATE_TEST_SUITE_P(Fleet, Problem, testing::ValuesIn(kCases),
                         [](const auto& info) { return info.param.name; });

TEST(FleetFindings, OnlyPostgresIsJudgedWithoutIt) {
  const auto found = fleet_findings({}, "PostgreSQL: no answer within 2s");
  ASSERT_EQ(found.size(), 1U);
  EXPECT_THAT(found.at("PostgresUnavailable").at(0).summary, testing::HasSubstr("no answer"));
  EXPECT_THAT(fleet_findings(pair_of_monitors()).at("PostgresUnavailable"), IsEmpty());
}

TEST(FleetFindings, ConfigurationsOfDifferentVersionsAreNotCompared) {
  auto members = pair_of_monitors();
  members[1].report.facts.version = "0.3.0";
  members[1].report.facts.configuration = "2";
  EXPECT_THAT(found_in(members), IsEmpty());
}

}  // namespace
}  // namespace etcdmon::standby
