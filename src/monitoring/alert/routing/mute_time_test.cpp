#include "alert/routing/mute_time.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::alert {
namespace {

using namespace std::chrono_literals;
using std::chrono::sys_days;

constexpr WallTime at(int year, unsigned month, unsigned day, std::chrono::minutes of_day) {
  using namespace std::chrono;
  return WallTime(sys_days(std::chrono::year(year) / std::chrono::month(month) /
                           std::chrono::day(day))) +
         of_day;
}

// 2026-11-25 is a Wednesday.
constexpr WallTime kWednesdayNoon = at(2026, 11, 25, 12h);

// 2027-03-28 and 2027-10-31 are the Sundays on which clocks change in Berlin.
TimeInterval::Text berlin_night() {
  return {.times = {"22:00-06:00"}, .weekdays = {"mon-sat"}, .location = "Europe/Berlin"};
}

struct Moment {
  const char* name;
  TimeInterval::Text text;
  WallTime time;
  bool contains;
};

class Contains : public testing::TestWithParam<Moment> {};

TEST_P(Contains, TheMoment) {
  const auto interval = TimeInterval::parse(GetParam().text);
  ASSERT_TRUE(interval) << interval.error().message;
  EXPECT_EQ(interval->contains(GetParam().time), GetParam().contains);
}

INSTANTIATE_TEST_SUITE_P(
    Table, Contains,
    testing::Values(
        Moment{"EmptyIsAlways", {}, kWednesdayNoon, true},
        Moment{"Hours", {.times = {"09:00-17:00"}}, kWednesdayNoon, true},
        Moment{"EndIsNotIncluded", {.times = {"09:00-12:00"}}, kWednesdayNoon, false},
        Moment{"StartIsIncluded", {.times = {"12:00-12:01"}}, kWednesdayNoon, true},
        Moment{"PastMidnightLate", {.times = {"22:00-06:00"}}, at(2026, 11, 25, 23h), true},
        Moment{"PastMidnightEarly", {.times = {"22:00-06:00"}}, at(2026, 11, 26, 5h + 59min), true},
        Moment{"PastMidnightNot", {.times = {"22:00-06:00"}}, kWednesdayNoon, false},
        Moment{"NightThatBeganOnADay",
               {.times = {"22:00-06:00"}, .weekdays = {"mon-fri"}},
               at(2026, 11, 28, 2h),
               true},
        Moment{"NightThatBeganBeforeIt",
               {.times = {"22:00-06:00"}, .weekdays = {"mon-fri"}},
               at(2026, 11, 23, 2h),
               false},
        Moment{"UntilMidnight", {.times = {"22:00-24:00"}}, at(2026, 11, 25, 23h + 59min), true},
        Moment{"Weekday", {.weekdays = {"wednesday"}}, kWednesdayNoon, true},
        Moment{"Weekdays", {.weekdays = {"Mon-Fri"}}, kWednesdayNoon, true},
        Moment{"Weekend", {.weekdays = {"sat-sun"}}, at(2026, 11, 29, 1h), true},
        Moment{"NotWeekend", {.weekdays = {"sat-sun"}}, kWednesdayNoon, false},
        Moment{"DayOfMonth", {.days_of_month = {"20-25"}}, kWednesdayNoon, true},
        Moment{"LastDay", {.days_of_month = {"-1"}}, at(2024, 2, 29, 1h), true},
        Moment{"LastThree", {.days_of_month = {"-3--1"}}, at(2026, 11, 28, 1h), true},
        Moment{"NotLastThree", {.days_of_month = {"-3--1"}}, at(2026, 11, 27, 1h), false},
        Moment{"Month", {.months = {"november"}}, kWednesdayNoon, true},
        Moment{"MonthsOverTheYear", {.months = {"11-2"}}, at(2026, 1, 5, 1h), true},
        Moment{"AllMustHold",
               {.times = {"09:00-17:00"}, .weekdays = {"sunday"}},
               kWednesdayNoon,
               false},
        Moment{"BerlinSummerBefore", berlin_night(), at(2027, 7, 1, 19h + 59min), false},
        Moment{"BerlinSummerStart", berlin_night(), at(2027, 7, 1, 20h), true},
        Moment{"BerlinSummerEnd", berlin_night(), at(2027, 7, 2, 4h), false},
        Moment{"BerlinWinterBefore", berlin_night(), at(2027, 1, 7, 20h + 59min), false},
        Moment{"BerlinWinterStart", berlin_night(), at(2027, 1, 7, 21h), true},
        Moment{"BerlinWinterEnd", berlin_night(), at(2027, 1, 8, 5h), false},
        Moment{"SpringChangeStart", berlin_night(), at(2027, 3, 27, 21h), true},
        Moment{"SpringChangeLate", berlin_night(), at(2027, 3, 28, 3h + 59min), true},
        Moment{"SpringChangeEnd", berlin_night(), at(2027, 3, 28, 4h), false},
        Moment{"AutumnChangeStart", berlin_night(), at(2027, 10, 30, 20h), true},
        Moment{"AutumnChangeLate", berlin_night(), at(2027, 10, 31, 4h + 59min), true},
        Moment{"AutumnChangeEnd", berlin_night(), at(2027, 10, 31, 5h), false}),
    [](const auto& row) { return std::string(row.param.name); });

TEST(TimeInterval, RefusesInvalidTexts) {
  using testing::HasSubstr;
  const auto refused = [](const TimeInterval::Text& text) {
    const auto interval = TimeInterval::parse(text);
    return interval ? std::string("accepted") : interval.error().message;
  };
  EXPECT_THAT(refused({.times = {"9-17"}}), HasSubstr("\"9-17\" is not a valid time of day"));
  EXPECT_THAT(refused({.times = {"09:00-25:00"}}), HasSubstr("time of day"));
  EXPECT_THAT(refused({.weekdays = {"someday"}}), HasSubstr("is not a valid day of the week"));
  EXPECT_THAT(refused({.days_of_month = {"0"}}), HasSubstr("is not a valid day of the month"));
  EXPECT_THAT(refused({.days_of_month = {"-1-5"}}), HasSubstr("is not a valid day of the month"));
  EXPECT_THAT(refused({.months = {"13"}}), HasSubstr("is not a valid month"));
  EXPECT_THAT(refused({.location = "Europe/Berln"}), HasSubstr("did you mean Europe/Berlin?"));
  EXPECT_THAT(refused({.local = true, .location = "UTC"}), HasSubstr("not both"));
}

}  // namespace
}  // namespace etcdmon::alert
