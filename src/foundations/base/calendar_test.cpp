#include "base/calendar.hpp"

#include <chrono>
#include <cstdint>
#include <utility>

#include <gtest/gtest.h>

namespace etcdmon {

namespace {

TEST(Calendar, CoversDatesBefore1970AndAfter3000) {
  const std::pair<std::int64_t, const char*> table[] = {
      {0, "Thu 1 Jan 1970 00:00:00"},
      {-1, "Wed 31 Dec 1969 23:59:59"},
      {-2'208'988'800, "Mon 1 Jan 1900 00:00:00"},
      {951'782'400, "Tue 29 Feb 2000 00:00:00"},
      {253'402'300'799, "Fri 31 Dec 9999 23:59:59"}};
  for (const auto& [number, text] : table) {
    const std::chrono::seconds time(number);
    EXPECT_EQ(calendar_text(std::chrono::local_seconds(time), "%a %-d %b %Y %H:%M:%S"), text);
    EXPECT_EQ(from_calendar(calendar_time(number)).time_since_epoch(), time);
    EXPECT_EQ(parse_calendar_text(text, "%a %d %b %Y %H:%M:%S"), std::chrono::sys_seconds(time));
  }
  for (const auto* text : {"", "09", "24:00", "09:00x", "infinite-future"})
    EXPECT_FALSE(parse_calendar_text(text, "%H:%M")) << text;
}

}  // namespace

}  // namespace etcdmon
