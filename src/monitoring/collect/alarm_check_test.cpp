#include "collect/alarm_check.hpp"

#include <gtest/gtest.h>

namespace etcdmon::collect {
namespace {

struct AlarmCase {
  const char* name;
  std::vector<std::string> errors;  // in the Status of the second of two members
  std::uint32_t missed;             // pulses that the second member has missed since
  std::optional<bool> shown;
};

const AlarmCase kAlarmCases[] = {
    {"None", {}, 0, false},
    {"Nospace", {"memberID:2 alarm:NOSPACE "}, 0, true},
    {"OtherErrors", {"etcdserver: no leader"}, 0, false},
    {"InTheLastAnswerOfADeadMember", {"memberID:2 alarm:NOSPACE "}, 3, false},
};

class ShownAlarms : public testing::TestWithParam<AlarmCase> {};

TEST_P(ShownAlarms, AreThoseOfMembersThatAnswer) {
  model::MemberFacts healthy;
  healthy.status.emplace();
  model::MemberFacts other;
  other.status.emplace().errors = GetParam().errors;
  other.missed = GetParam().missed;
  EXPECT_EQ(shows_alarm({&healthy, &other}), GetParam().shown);
}

INSTANTIATE_TEST_SUITE_P(Status, ShownAlarms, testing::ValuesIn(kAlarmCases),
                         [](const auto& param_info) { return param_info.param.name; });

TEST(AlarmsWithoutAnswers, AreUnknown) {
  model::MemberFacts dead;
  dead.status.emplace();
  dead.missed = 1;
  EXPECT_EQ(shows_alarm({&dead}), std::nullopt);
}

TEST(AlarmsInAnOldStatus, AreUnknownOnceStatusIsRefused) {
  model::MemberFacts member;
  member.status.emplace();
  member.pulse.emplace().error = Error{ErrorCode::kPermissionDenied, "permission denied"};
  EXPECT_EQ(shows_alarm({&member}), std::nullopt);
}

TEST(AlarmsWithoutStatus, AreListedOftenNearTheQuota) {
  struct Row {
    std::optional<double> size;
    std::optional<double> quota;
    bool is_near;
  };
  const Row table[] = {
      {1e9, 2e9, false}, {1.8e9, 2e9, true}, {3e6, 4e6, true}, {{}, 2e9, true}, {1e6, {}, true}};
  for (const auto& [size, quota, is_near] : table) {
    model::MemberView member;
    member.values.assign(model::Metric::kDbSize, size);
    member.values.assign(model::Metric::kDbQuota, quota);
    EXPECT_EQ(may_reach_quota(member), is_near) << size.value_or(0) << " of " << quota.value_or(0);
  }
}

}  // namespace
}  // namespace etcdmon::collect
