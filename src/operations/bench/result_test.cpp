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

}  // namespace
}  // namespace etcdmon::bench
