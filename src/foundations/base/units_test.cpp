// Numbers as people write them.
#include "base/units.hpp"

#include <limits>

#include <gtest/gtest.h>

namespace etcdmon {
namespace {

using std::chrono::duration;

struct Text {
  double value;
  const char* want;
};

TEST(HumanDuration, Table) {
  constexpr double kHour = 3600;
  constexpr double kDay = 24 * kHour;
  for (const auto& [seconds, want] :
       {Text{0, "0 s"}, Text{0.0004, "0.4 ms"}, Text{0.012, "12 ms"}, Text{0.0999, "100 ms"},
        Text{0.1503, "0.15 s"}, Text{1.03, "1 s"}, Text{1.88, "1.9 s"}, Text{44.6, "45 s"},
        Text{59.7, "1 min"}, Text{220, "3 min 40 s"}, Text{12 * 60 + 5, "12 min"},
        Text{kHour - 0.3, "1 h"}, Text{2.1 * kHour, "2 h 6 min"}, Text{40 * kHour, "40 h"},
        Text{2 * kDay, "2 days"}, Text{80 * kHour, "3 days 8 h"}, Text{30 * kDay, "30 days"},
        Text{-3, "0 s"}, Text{std::numeric_limits<double>::infinity(), "unknown"}})
    EXPECT_EQ(human_duration(duration<double>(seconds)), want);
  EXPECT_EQ(human_duration(std::chrono::milliseconds(1'900)), "1.9 s");
}

TEST(HumanBytes, Table) {
  for (const auto& [bytes, want] :
       {Text{0, "0 B"}, Text{999, "999 B"}, Text{20'480, "20 kB"}, Text{999'700, "1 MB"},
        Text{2'147'483'648, "2.1 GB"}, Text{8'589'934'592, "8.6 GB"}, Text{2e9, "2 GB"}})
    EXPECT_EQ(human_bytes(static_cast<std::uint64_t>(bytes)), want);
}

TEST(HumanNumber, Table) {
  for (const auto& [value, want] :
       {Text{0, "0"}, Text{0.04, "0.04"}, Text{1.5, "1.5"}, Text{12.4, "12"}, Text{1030, "1,030"},
        Text{480'000, "480,000"}, Text{1e9, "1,000,000,000"}, Text{-0.5, "-0.5"}})
    EXPECT_EQ(human_number(value), want);
}

TEST(HumanPercent, SaysAHundredOnlyWhenNothingIsMissing) {
  for (const auto& [value, want] : {Text{88.2, "88 %"}, Text{1.04, "1 %"}, Text{0.3, "0.3 %"},
                                    Text{99.97, "99.9 %"}, Text{100, "100 %"}, Text{130, "130 %"}})
    EXPECT_EQ(human_percent(value), want);
}

TEST(HumanRate, TakesTheUnitThatGivesWholeNumbers) {
  for (const auto& [value, want] : {Text{0, "0 per second"}, Text{5.6, "5.6 per second"},
                                    Text{0.2, "12 per minute"}, Text{0.001, "3.6 per hour"}})
    EXPECT_EQ(human_rate(value), want);
}

}  // namespace
}  // namespace etcdmon
