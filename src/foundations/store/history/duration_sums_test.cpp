#include "store/history/duration_sums.hpp"

#include <cmath>
#include <limits>

#include <gtest/gtest.h>

namespace etcdmon::store {
namespace {

constexpr model::QuantileOf kMedian{model::Timed::kWalFsync, 0.5, 1};
constexpr model::QuantileOf kP99{model::Timed::kWalFsync, 0.99, 1};

// A hundred fast ones in one minute, a hundred slow ones in the next.
DurationSums two_minutes() {
  DurationSums sums(0, 120'000, 60'000);
  sums.add(0, 0.001F, 0);
  sums.add(10'000, 0.002F, 100);
  sums.add(70'000, 0.512F, 0);
  sums.add(110'000, 1.024F, 100);
  return sums;
}

TEST(DurationSums, CalculateQuantilesOverSeveralIntervals) {
  const auto minutes = two_minutes();
  EXPECT_NEAR(*minutes.quantile(0, kP99), 0.00199, 1e-6);
  EXPECT_NEAR(*minutes.quantile(60'000, kP99), 1.01888, 1e-5);
  DurationSums both(0, 120'000, 120'000);
  both.add(minutes);
  // The mean of the two medians would be 0.38.
  EXPECT_NEAR(*both.quantile(0, kMedian), 0.002, 1e-6);
  EXPECT_NEAR(*both.quantile(0, kP99), 1.01376, 1e-5);
}

TEST(DurationSums, HaveNoQuantileOfTooFewDurations) {
  const auto minutes = two_minutes();
  EXPECT_TRUE(minutes.quantile(0, {model::Timed::kProbeRead, 0.99, 100}));
  EXPECT_FALSE(minutes.quantile(0, {model::Timed::kProbeRead, 0.99, 101}));
  EXPECT_FALSE(minutes.quantile(120'000, kP99)) << "out of the range";
  EXPECT_FALSE(DurationSums(0, 60'000, 60'000).quantile(0, kP99));
}

TEST(DurationSums, DurationsBeyondTheLastBoundCountAsThatBound) {
  DurationSums sums(0, 60'000, 60'000);
  sums.add(0, 8.192F, 1);
  sums.add(0, std::numeric_limits<float>::infinity(), 9);
  EXPECT_NEAR(*sums.quantile(0, kP99), 8.192, 1e-5);
}

TEST(DurationSums, ReplaceTheMinutesThatNewerOnesHave) {
  auto sums = two_minutes();
  DurationSums newer(0, 120'000, 60'000);
  newer.add(60'000, 0.004F, 0);
  newer.add(60'000, 0.008F, 10);
  sums.replace(newer);
  EXPECT_NEAR(*sums.quantile(0, kP99), 0.00199, 1e-6)
      << "the newer ones have no counts for this minute";
  EXPECT_LT(*sums.quantile(60'000, kP99), 0.008);
}

TEST(DurationSums, AreReadAsTheyWereWritten) {
  const auto bytes = two_minutes().encode();
  DurationSums back(60'000, 180'000, 120'000);
  ASSERT_TRUE(back.add_encoded(0, 60'000, bytes));
  EXPECT_GT(*back.quantile(0, kMedian), 0.5) << "only the second minute is in the range";
  DurationSums first(0, 180'000, 180'000);
  ASSERT_TRUE(first.add_encoded(0, 60'000, bytes, 0, 60'000));
  EXPECT_LT(*first.quantile(0, kP99), 0.002) << "only the first was asked for";
  for (std::size_t length = 1; length < bytes.size(); ++length) {
    DurationSums cut(0, 120'000, 60'000);
    const auto added = cut.add_encoded(0, 60'000, std::span(bytes).first(length));
    // A cut between two buckets is not an error.
    if (added) continue;
    EXPECT_EQ(added.error().code, ErrorCode::kDataLoss) << length;
  }
  const std::vector<std::uint8_t> no_bound = {0, 0, 0xC0, 0x7F, 4, 0, 0, 0, 0x10, 1, 0, 2};
  EXPECT_FALSE(back.add_encoded(0, 60'000, no_bound));
}

}  // namespace
}  // namespace etcdmon::store
