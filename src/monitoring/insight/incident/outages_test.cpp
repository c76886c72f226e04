#include "insight/incident/outages.hpp"

#include <gtest/gtest.h>

namespace etcdmon::insight {
namespace {

using namespace std::chrono_literals;

constexpr WallTime kFirstOutage{1'760'000'000s};

model::RecordedCause lost_members(std::vector<std::string> members, Duration since,
                                  Duration until) {
  model::RecordedCause record{.since = kFirstOutage + since, .until = kFirstOutage + until};
  record.diagnosis.kind = model::CauseKind::kMemberDown;
  record.diagnosis.members = std::move(members);
  return record;
}

TEST(IncidentOutages, HaveTheirOwnCauses) {
  model::Incident incident;
  incident.effect.rule = "QuorumLost";
  incident.outages->add({kFirstOutage, kFirstOutage + 30s});
  incident.outages->add({kFirstOutage + 50s, kFirstOutage + 70s});
  incident.outages->ongoing_since = kFirstOutage + 200s;
  const IncidentRecords records{
      .causes = {lost_members({"m1", "m2"}, 0s, 29s), lost_members({"m2", "m3"}, 50s, 69s)}};
  const auto outages = outages_of(incident, records);
  ASSERT_EQ(outages.size(), 3U);
  EXPECT_EQ(outages[0].cause.members, records.causes[0].diagnosis.members);
  EXPECT_EQ(outages[1].cause.members, records.causes[1].diagnosis.members);
  EXPECT_FALSE(outages[2].cause.is_known());
  EXPECT_EQ(outages[2].until, std::nullopt);
}

TEST(IncidentOutages, AreOneAcrossAPauseOfAMoment) {
  model::Incident incident;
  incident.outages->add({kFirstOutage, kFirstOutage + 100ms});
  incident.outages->ongoing_since = kFirstOutage + 300ms;
  const auto outages = outages_of(incident, {});
  ASSERT_EQ(outages.size(), 1U);
  EXPECT_EQ(outages[0].since, kFirstOutage);
  EXPECT_EQ(outages[0].until, std::nullopt);
}

}  // namespace
}  // namespace etcdmon::insight
