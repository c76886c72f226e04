#include "notify/sending/digest_time.hpp"

#include <gtest/gtest.h>

#include "base/rfc3339.hpp"

namespace etcdmon::notify {
namespace {

using namespace std::chrono_literals;

TEST(DigestTime, IsATimeOfTheDayOrOff) {
  EXPECT_EQ(parse_digest_time("09:00").value(), 9h);
  EXPECT_EQ(parse_digest_time("9:00").value(), 9h);
  EXPECT_EQ(parse_digest_time("00:05").value(), 5min);
  EXPECT_EQ(parse_digest_time("23:59").value(), 23h + 59min);
  EXPECT_EQ(parse_digest_time("off").value(), std::nullopt);
  for (const std::string wrong :
       {"", "9", "09.00", "24:00", "12:60", "-1:00", "09:00 x", "0900", "never"}) {
    EXPECT_FALSE(parse_digest_time(wrong)) << wrong;
    EXPECT_TRUE(digest_time_error(wrong).value_or("").starts_with('"' + wrong + '"')) << wrong;
  }
}

// Clocks in Berlin changed on 2026-03-29 and 2026-10-25.
TEST(DigestTime, FollowsTheLocalClock) {
  const auto zone = TimeZone::find("Europe/Berlin");
  ASSERT_TRUE(zone) << zone.error().message;
  struct Row {
    const char* now;
    std::chrono::minutes time;
    const char* last;
  };
  for (const auto& [now, time, last] : {
           Row{"2026-07-10T06:59:59Z", 9h, "2026-07-09T07:00:00Z"},
           Row{"2026-07-10T07:00:00Z", 9h, "2026-07-10T07:00:00Z"},
           Row{"2026-03-29T08:00:00Z", 9h, "2026-03-29T07:00:00Z"},
           Row{"2026-03-29T06:00:00Z", 9h, "2026-03-28T08:00:00Z"},
           Row{"2026-10-25T07:30:00Z", 9h, "2026-10-24T07:00:00Z"},
           Row{"2026-01-01T07:00:00Z", 9h, "2025-12-31T08:00:00Z"},
           Row{"2026-01-01T00:30:00Z", 0h, "2025-12-31T23:00:00Z"},
       }) {
    EXPECT_EQ(to_rfc3339(last_digest_time(time, *zone, parse_rfc3339(now).value())), last) << now;
  }
}

}  // namespace
}  // namespace etcdmon::notify
