#include "base/moment.hpp"

#include <random>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/rfc3339.hpp"
#include "base/time_text.hpp"
#include "base/time_unit.hpp"
#include "base/units.hpp"
#include "os/process.hpp"

namespace etcdmon {
namespace {

WallTime sunday_morning() {
  return *parse_rfc3339("2026-12-20T10:00:00Z");
}

std::string understood(const Result<WallTime>& time) {
  return time ? exact_time(*time) : time.error().message;
}

TEST(ParseTime, ReadsWhatPeopleTypeAndProgramsPrint) {
  for (const auto& [text, expected] : std::vector<std::pair<std::string, std::string>>{
           {"03:12", "2026-12-20T03:12:00Z"},
           {"9:05", "2026-12-20T09:05:00Z"},
           {"10:00", "2026-12-20T10:00:00Z"},
           {"10:00:01", "2026-12-19T10:00:01Z"},
           {"17:34 UTC", "2026-12-19T17:34:00Z"},
           {" 09:00Z\n", "2026-12-20T09:00:00Z"},
           {"10:30 +0100", "2026-12-20T09:30:00Z"},
           {"10:30+01:00", "2026-12-20T09:30:00Z"},
           {"23:30-0500", "2026-12-20T04:30:00Z"},
           {"23:30 -05:00", "2026-12-20T04:30:00Z"},
           {"00:00 UTC+14", "2026-12-20T10:00:00Z"},
           {"14:00 GMT+5:30", "2026-12-20T08:30:00Z"},
           {"2026-12-18", "2026-12-18T00:00:00Z"},
           {"2026-12-18T03:12Z", "2026-12-18T03:12:00Z"},
           {"2026-12-18t03:12:07z", "2026-12-18T03:12:07Z"},
           {"2026-12-18 03:12 UTC", "2026-12-18T03:12:00Z"},
           {"2026-12-18T03:12+01:00", "2026-12-18T02:12:00Z"},
           {"2026-12-18 03:12:07", "2026-12-18T03:12:07Z"},
           {"2027-01-01", "2027-01-01T00:00:00Z"},
           {"20261218T031207Z", "2026-12-18T03:12:07Z"},
           // etcd's log
           {"2026-12-18T03:12:07.123456Z", "2026-12-18T03:12:07.123456Z"},
           {"2026-12-18T03:12:07.123+0100", "2026-12-18T02:12:07.123Z"},
           {"2026-12-18 03:12:07.123456", "2026-12-18T03:12:07.123456Z"},
           {"2026/12/18 03:12:07", "2026-12-18T03:12:07Z"},
           {"1797563527.1234567", "2026-12-18T03:12:07.123456700Z"},
           // journalctl and date
           {"Dec 18 03:12:07", "2026-12-18T03:12:07Z"},
           {"Dec  8 03:12:07.000001", "2026-12-08T03:12:07.000001Z"},
           {"Dec 20 11:00:00", "2026-12-20T11:00:00Z"},
           {"Dec 31 23:00:00", "2025-12-31T23:00:00Z"},
           {"Feb 29 01:00:00", "2024-02-29T01:00:00Z"},
           {"Fri 2026-12-18 03:12:07 UTC", "2026-12-18T03:12:07Z"},
           {"Fri Dec 18 03:12:07 UTC 2026", "2026-12-18T03:12:07Z"},
           // Kubernetes
           {"Fri, 18 Dec 2026 03:12:07 +0100", "2026-12-18T02:12:07Z"},
           {"2026-12-18 03:12:07 +0100 CET", "2026-12-18T02:12:07Z"},
           {"E1218 03:12:07.123456", "2026-12-18T03:12:07.123456Z"},
           {"2d3h", "2026-12-18T07:00:00Z"},
           // since 1970
           {"1797563527", "2026-12-18T03:12:07Z"},
           {"1797563527123", "2026-12-18T03:12:07.123Z"},
           {"1797563527123456", "2026-12-18T03:12:07.123456Z"},
           // ages
           {"0", "2026-12-20T10:00:00Z"},
           {"now", "2026-12-20T10:00:00Z"},
           {"-90m", "2026-12-20T08:30:00Z"},
           {"1w", "2026-12-13T10:00:00Z"},
           {"now-1h", "2026-12-20T09:00:00Z"},
           {"now - 1.5h", "2026-12-20T08:30:00Z"},
           {"10 minutes ago", "2026-12-20T09:50:00Z"},
           {"1 day 2 hours ago", "2026-12-19T08:00:00Z"},
           {"3 min 40 s ago", "2026-12-20T09:56:20Z"},
           {"5ms", "2026-12-20T09:59:59.995Z"}})
    EXPECT_EQ(understood(parse_time(text, sunday_morning())), expected) << text;
}

TEST(ParseTime, RefusesWhatIsWrongOrAmbiguous) {
  for (const auto& text : std::vector<std::string>{"",
                                                   "ago",
                                                   "-",
                                                   "--2h",
                                                   "now1h",
                                                   "now+1h",
                                                   "now-1M",
                                                   "1 2h",
                                                   "2 months ago",
                                                   "300y",
                                                   "48211",
                                                   "20261218",
                                                   "179756352712",
                                                   "9999999999",
                                                   "0000000001",
                                                   "25:00",
                                                   "9:5",
                                                   "03:10-03:30",
                                                   "03:12 +2400",
                                                   "03:12 +01:",
                                                   "3:12 PM",
                                                   "Sat 09:41",
                                                   "Dec 18",
                                                   "Mon 2026-12-18 03:12",
                                                   "2026-02-30",
                                                   "2026-00-00 03:12",
                                                   "2026-12-18T",
                                                   "12/18/2026",
                                                   "9999-01-01",
                                                   "2026-12-18T03:12:07.Z",
                                                   "2026-12-18T03:12:07Z ± 10 s",
                                                   std::string(1000, '1') + "s"})
    EXPECT_THAT(understood(parse_time(text, sunday_morning())), testing::HasSubstr("is not a time"))
        << text;
}

TEST(ParseTime, KnowsOnlyTheAbbreviationsOfTheLocalZone) {
  const auto before = os::variable("TZ");
  os::set_variable("TZ", "Europe/Berlin");
  // The clocks go back in that night, so 02:30 occurs twice.
  for (const auto& [text, expected] :
       {std::pair{"Sun 2026-10-25 02:30:00 CEST", "2026-10-25T00:30:00Z"},
        {"Sun 2026-10-25 02:30:00 CET", "2026-10-25T01:30:00Z"},
        {"10:30 CET", "2026-12-20T09:30:00Z"},
        {"10:30", "2026-12-19T10:30:00Z"},
        {"10:30 CST", "CST is not the local time zone"}})
    EXPECT_THAT(understood(parse_time(text, sunday_morning())), testing::HasSubstr(expected));
  os::set_variable("TZ", before.empty() ? nullptr : before.c_str());
}

TEST(ParseMoment, RefusesTheFuture) {
  EXPECT_EQ(understood(parse_moment("2026-12-20T11:00Z", sunday_morning())),
            "2026-12-20T11:00:00Z is in the future");
  EXPECT_EQ(understood(parse_moment("Dec 20 11:00:00", sunday_morning())),
            "2026-12-20T11:00:00Z is in the future; a time without a zone is read as UTC");
}

TEST(ParseEndTime, ATimeOfDayFollowsTheStart) {
  const auto now = sunday_morning();
  const auto start = now - std::chrono::minutes(10);
  EXPECT_EQ(understood(parse_end_time("10:10 UTC", start, now)), "2026-12-20T10:10:00Z");
  EXPECT_EQ(understood(parse_end_time("9:55", start, now)), "2026-12-20T09:55:00Z");
  EXPECT_EQ(understood(parse_end_time("2h", start, now)), "2026-12-20T08:00:00Z");
}

TEST(LastUnit, IsThatOfTheLastTypedNumber) {
  using namespace std::chrono_literals;
  const std::pair<const char*, Duration> table[] = {
      {"03:12", 1min},          {"03:12:44", 1s},    {"2026-12-20T03:12:44+01:00", 1s},
      {"20261220T031244Z", 1s}, {"2026-12-20", 24h}, {"03:12:44.000", 0s},
      {"1797736364", 0s},       {"10m", 0s},         {"r48211", 0s}};
  for (const auto& [text, unit] : table) EXPECT_EQ(last_unit_of(text), unit) << text;
}

TEST(PrintedTimes, AreTheSameTimesWhenTypedAgain) {
  std::mt19937_64 random(1);  // NOLINT(cert-msc32-c,cert-msc51-cpp)
  const auto up_to = [&random](Duration most) {
    return Duration(std::uniform_int_distribution<std::int64_t>(0, most.count())(random));
  };
  for (const auto* const name : {"UTC", "America/New_York", "Europe/Berlin", "Asia/Kathmandu",
                                 "America/St_Johns", "Australia/Lord_Howe", "Pacific/Kiritimati"}) {
    const auto zone = TimeZone::find(name).value();
    for (int i = 0; i < 1000; ++i) {
      // Every second case is near the end of summer time in New York.
      const auto now = i % 2 == 0 ? sunday_morning() + up_to(std::chrono::days(800))
                                  : *parse_rfc3339("2026-11-01") + up_to(std::chrono::days(2));
      auto time = now - up_to(std::chrono::days(2));
      time -=
          time.time_since_epoch() % std::array{1, 1'000, 1'000'000, 1'000'000'000}[random() % 4];
      for (const auto& text : {exact_time(time), exact_time(time, zone)})
        ASSERT_EQ(parse_moment(text, now).value_or(WallTime()), time) << text;
      const auto brief = brief_time(time, now, zone);
      ASSERT_EQ(parse_moment(brief, now).value_or(WallTime()),
                std::chrono::floor<std::chrono::minutes>(time))
          << brief << " at " << exact_time(now, zone);
      ASSERT_TRUE(parse_age(human_duration(now - time) + " ago")) << human_duration(now - time);
    }
  }
}

TEST(ExplainTime, AddsTheLocalTimeIfItDiffers) {
  const auto now = sunday_morning();
  const auto time = *parse_moment("10:36", now);
  EXPECT_EQ(explain_time(time, now, TimeZone::utc()), "2026-12-19 10:36:00 UTC, 23 h ago");
  EXPECT_EQ(explain_time(time, now, TimeZone::find("America/New_York").value()),
            "2026-12-19 10:36:00 UTC (2026-12-19 05:36:00 -05:00 local time), 23 h ago");
}

TEST(ParseUnits, TakesThoseOfKubernetesAndPrometheus) {
  for (const auto& [text, bytes] : {std::pair{"1Ki", 1ULL << 10U},
                                    {"512Mi", 512ULL << 20U},
                                    {"2Gi", 2ULL << 30U},
                                    {"1Ti", 1ULL << 40U},
                                    {"20 kB", 20'000ULL}})
    EXPECT_EQ(parse_bytes(text).value_or(Bytes()).value, bytes) << text;
  EXPECT_EQ(parse_duration("1w2d").value_or(Duration()), std::chrono::days(9));
}

}  // namespace
}  // namespace etcdmon
