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

}  // namespace
}  // namespace etcdmon::collect
