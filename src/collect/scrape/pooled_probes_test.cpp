#include "collect/scrape/pooled_probes.hpp"

#include <gtest/gtest.h>

#include "collect/scrape/test_clock.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;
using test::at;

model::ProbeOutcome answered(Duration sent, Duration took) {
  return {at(sent), at(sent + took), std::nullopt};
}
model::ProbeOutcome failed(Duration sent, Error error, Duration took = 1ms) {
  return {at(sent), at(sent + took), std::move(error)};
}
const Error kTimedOut{ErrorCode::kDeadlineExceeded, "no answer in time", Cause::kTimeout};
const Error kDenied{ErrorCode::kPermissionDenied, "etcdserver: permission denied"};

TEST(PooledProbes, FollowAChangeWithinAMinute) {
  PooledProbes probes(1min);
  EXPECT_EQ(probes.latency(at(0s)), model::ProbeLatency{});
  int sent = 0;
  for (const int ms : {2, 250, 4}) {
    probes.add(answered(sent++ * 6s, ms * 1ms));
    EXPECT_GE(probes.latency(at(sent * 6s)).p99_ms.value_or(0), 0.99 * ms)
        << "the first probe counts";
    while (sent % 10 != 0) probes.add(answered(sent++ * 6s, ms * 1ms));
    const auto now = probes.latency(at(sent * 6s));
    EXPECT_EQ(now.samples, 10U);
    for (const auto quantile : {now.p50_ms, now.p95_ms, now.p99_ms})
      EXPECT_NEAR(quantile.value_or(0), ms, 0.01 * ms);
  }
}

TEST(PooledProbes, EveryThirdProbeMayFail) {
  PooledProbes probes(1min);
  for (int i = 0; i < 600; ++i) {
    if (i % 3 == 0)
      probes.add(failed(i * 6s, {ErrorCode::kUnavailable, "etcdserver: leader changed"}));
    else
      probes.add(answered(i * 6s, 2ms));
    if (i >= 1) {
      ASSERT_TRUE(probes.latency(at(i * 6s)).p99_ms) << i;
    }
  }
}

TEST(PooledProbes, ATimeoutCountsWithTheTimeThatItTook) {
  PooledProbes probes(1min);
  for (int i = 0; i < 20; ++i) probes.add(answered(i * 6s, 2ms));
  for (int i = 20; i < 24; ++i) probes.add(failed(i * 6s, kTimedOut, 2s));
  const auto now = probes.latency(at(144s));
  EXPECT_NEAR(now.p50_ms.value_or(0), 2, 0.02);
  EXPECT_NEAR(now.p95_ms.value_or(0), 2'000, 20);
  EXPECT_EQ(now.unavailable, "no answer in time");
}

TEST(PooledProbes, WithoutNewSamplesTheLatenciesAreUnknown) {
  PooledProbes probes(1min);
  for (int i = 0; i < 30; ++i) probes.add(answered(i * 1s, 2ms));
  probes.skip("no voter answers");
  EXPECT_TRUE(probes.latency(at(80s)).p95_ms);
  const auto later = probes.latency(at(90s));
  EXPECT_FALSE(later.p50_ms);
  EXPECT_FALSE(later.p95_ms);
  EXPECT_EQ(later.unavailable, "no voter answers");
  probes.add(answered(100s, 2ms));
  EXPECT_TRUE(probes.latency(at(101s)).p95_ms);
  EXPECT_EQ(probes.latency(at(101s)).unavailable, "");
}

TEST(PooledProbes, ProbesLastAsLongAsTheWindow) {
  PooledProbes probes(3min);
  for (int i = 0; i < 100; ++i) probes.add(answered(i * 1min, 2ms));
  EXPECT_TRUE(probes.latency(at(102min)).p99_ms);
  EXPECT_FALSE(probes.latency(at(103min)).p99_ms);
}

TEST(Refusal, IsLoggedOnceAndTriedAgainEveryHour) {
  Refusal refusal;
  EXPECT_EQ(refusal.note(failed(0s, kDenied)), Refusal::Change::kNone);
  EXPECT_TRUE(refusal.allows(at(6s))) << "one refusal is normal after a login";
  EXPECT_EQ(refusal.note(failed(6s, kDenied)), Refusal::Change::kBegins);
  EXPECT_FALSE(refusal.allows(at(1h)));
  EXPECT_TRUE(refusal.allows(at(1h + 7s)));
  EXPECT_EQ(refusal.note(failed(1h + 7s, kDenied)), Refusal::Change::kNone);
  EXPECT_FALSE(refusal.allows(at(2h)));
  EXPECT_TRUE(refusal.allows(at(2h + 8s)));
  EXPECT_EQ(refusal.note(answered(2h + 8s, 2ms)), Refusal::Change::kEnds);
  EXPECT_TRUE(refusal.allows(at(2h + 9s)));
}

TEST(Refusal, TemporaryErrorsAreNone) {
  const std::vector<Error> table = {
      kTimedOut,
      {ErrorCode::kUnavailable, "connection refused", Cause::kRefused},
      {ErrorCode::kUnavailable, "etcdserver: no leader"},
      {ErrorCode::kUnavailable, "etcdserver: request timed out"},
      {ErrorCode::kResourceExhausted, "etcdserver: too many requests"},
      {ErrorCode::kResourceExhausted, "etcdserver: mvcc: database space exceeded"},
      {ErrorCode::kDataLoss, "etcdserver: corrupt cluster"},
      {ErrorCode::kUnknown, "raft proposal dropped"},
  };
  for (const auto& error : table) {
    Refusal refusal;
    for (int i = 0; i < 5; ++i)
      EXPECT_EQ(refusal.note(failed(i * 6s, error)), Refusal::Change::kNone) << error.message;
    EXPECT_TRUE(refusal.allows(at(30s))) << error.message;
  }
}

}  // namespace
}  // namespace etcdmon::collect
