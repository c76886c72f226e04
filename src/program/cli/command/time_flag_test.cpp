#include "cli/command/time_flag.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::cli {
namespace {

using namespace std::chrono_literals;

TEST(StartFlag, LooksAhead) {
  const WallTime noon = std::chrono::sys_days(2026y / 3 / 2) + 12h;
  const auto now = noon + 30s;
  const std::pair<const char*, WallTime> table[] = {{"22:00", noon + 10h},
                                                    {"03:00", noon + 15h},
                                                    {"12:00", now},
                                                    {"now", now},
                                                    {"2h", now + 2h},
                                                    {"in 2h", now + 2h},
                                                    {"2026-03-03T13:00:00+01:00", noon + 24h}};
  for (const auto& [text, start] : table)
    EXPECT_EQ(parse_start(text, now).value_or(WallTime()), start) << text;
  for (const auto* const text : {"2026-03-01T12:00:00Z", "2h ago", "-2h"})
    EXPECT_THAT(parse_start(text, now).error().message, testing::HasSubstr("is in the past"));
  EXPECT_THAT(parse_start("tonight", now).error().message, testing::HasSubstr("is not a time"));
}

}  // namespace
}  // namespace etcdmon::cli
