#include "base/time_zone.hpp"

#include <cstdlib>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "os/platform.hpp"

namespace etcdmon {
namespace {

using namespace std::chrono_literals;
using std::chrono::local_days;
using std::chrono::local_seconds;
using std::chrono::sys_days;
using std::chrono::year;

constexpr auto kSummer = year(2027) / 7 / 1;
constexpr auto kWinter = year(2027) / 1 / 1;
constexpr auto kSpringChange = year(2027) / 3 / 28;
constexpr auto kAutumnChange = year(2027) / 10 / 31;

TimeZone zone(const char* name) {
  auto found = TimeZone::find(name);
  EXPECT_TRUE(found) << found.error().message;
  return found ? *std::move(found) : TimeZone::utc();
}

struct LocalCase {
  const char* zone;
  std::chrono::year_month_day day;
  std::chrono::minutes utc;
  std::chrono::minutes local;  ///< after midnight of the same day
};

class LocalTimes : public testing::TestWithParam<LocalCase> {};

TEST_P(LocalTimes, FollowTheClocksOfTheZone) {
  const auto& [name, day, utc, local] = GetParam();
  const WallTime wall = sys_days(day) + utc;
  const local_seconds expected = local_days(day) + local;
  EXPECT_EQ(zone(name).to_local(wall), expected);
  EXPECT_EQ(zone(name).to_wall(expected), wall);
}

INSTANTIATE_TEST_SUITE_P(Table, LocalTimes,
                         testing::Values(LocalCase{"UTC", kSummer, 12h, 12h},
                                         LocalCase{"Europe/Berlin", kSummer, 12h, 14h},
                                         LocalCase{"Europe/Berlin", kWinter, 12h, 13h},
                                         LocalCase{"Europe/Berlin", kSpringChange, 59min, 119min},
                                         LocalCase{"Europe/Berlin", kSpringChange, 1h, 3h},
                                         LocalCase{"Europe/Berlin", kAutumnChange, 30min, 150min},
                                         LocalCase{"Europe/Berlin", kAutumnChange, 2h, 3h},
                                         LocalCase{"America/New_York", kSummer, 12h, 8h},
                                         LocalCase{"Asia/Kolkata", kSummer, 12h, 17h + 30min},
                                         LocalCase{"Europe/Berlin", year(2060) / 7 / 1, 12h, 14h}));

TEST(TimeZone, ASkippedLocalTimeIsLater) {
  const auto half_past_two = local_days(kSpringChange) + 150min;
  EXPECT_EQ(zone("Europe/Berlin").to_wall(half_past_two), sys_days(kSpringChange) + 90min);
}

TEST(TimeZone, AnUnknownNameIsNamed) {
  for (const auto* name : {"Europe/Berln", "", "../../../etc/passwd", "posixrules.d"}) {
    const auto found = TimeZone::find(name);
    ASSERT_FALSE(found) << name;
    EXPECT_THAT(found.error().message,
                testing::HasSubstr('"' + std::string(name) + "\" is not a time zone"));
  }
}

TEST(TimeZone, AllNamesAreListed) {
  EXPECT_THAT(time_zone_names(),
              testing::IsSupersetOf({"Europe/Berlin", "UTC", "America/Argentina/Ushuaia"}));
}

TEST(Tz, IsANameAFileOrARule) {
  const char* const moved = std::getenv("TZDIR");
  const std::string database = moved != nullptr ? moved : "/usr/share/zoneinfo";
  EXPECT_TRUE(os::kPlatform == os::Platform::kWindows || is_known_tz(database + "/Europe/Berlin"));
  for (const auto* known : {"", "UTC", "UTC0", "Europe/Berlin", ":Europe/Berlin", "CET-1CEST",
                            "CET-1CEST,M3.5.0,M10.5.0/3", "<+0330>-3:30"})
    EXPECT_TRUE(is_known_tz(known)) << known;
  for (const auto* unknown : {"Europe/Berln", "Berlin", "/no/such/file", "+02:00", "Europe/"})
    EXPECT_FALSE(is_known_tz(unknown)) << unknown;
}

}  // namespace
}  // namespace etcdmon
