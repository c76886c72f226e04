#include "bench/result.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::bench {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

TEST(ClientLimitReason, Table) {
  EXPECT_THAT(client_limit_reason({.busy = 0.89, .lateness_p99 = 4'900'000}), IsEmpty());
  EXPECT_THAT(client_limit_reason({.busy = 0.97}), HasSubstr("busy 97 % of the time"));
  EXPECT_THAT(client_limit_reason({.busy = 0.5, .lateness_p99 = 12'300'000}),
              HasSubstr("12.3 ms late"));
  EXPECT_THAT(client_limit_reason({.lateness_p99 = 12'300'000}, 12'000'000),
              HasSubstr("12.3 ms late"));
  EXPECT_THAT(client_limit_reason({.lateness_p99 = 12'300'000}, 13'000'000), IsEmpty());
  EXPECT_THAT(client_limit_reason({.busy = 0.97}, 13'000'000), HasSubstr("busy"));
}

TEST(BottleneckReason, LatenessCountsOnlyIfItExplainsMostOfTheLatency) {
  constexpr std::uint64_t kMs = 1'000'000;
  const struct {
    std::uint64_t lateness;
    std::uint64_t p99;
    bool is_bottleneck;
  } cases[] = {{6, 114, false}, {50, 114, false}, {70, 114, true}, {6, 8, true}, {3, 4, false}};
  for (const auto& each : cases) {
    RunResult result;
    result.latency.record(each.p99 * kMs);
    result.client.lateness_p99 = each.lateness * kMs;
    EXPECT_EQ(!bottleneck_reason(result).empty(), each.is_bottleneck)
        << each.lateness << " of " << each.p99 << " ms";
  }
}

}  // namespace
}  // namespace etcdmon::bench
