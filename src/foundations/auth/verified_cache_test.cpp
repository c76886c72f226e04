#include "auth/verified_cache.hpp"

#include <gtest/gtest.h>

namespace etcdmon::auth {
namespace {

using namespace std::chrono_literals;

Now cache_time(Duration since) {
  return {SteadyTime(500s + since), WallTime(1'000s + since)};
}

Identity named(std::string subject, std::optional<WallTime> expires = {}) {
  return {
      .subject = std::move(subject), .roles = {"viewer"}, .how = Proof::kJwt, .expires = expires};
}

TEST(Verified, IsKnownForAWhile) {
  VerifiedCache cache({.keep = 60s, .most = 10});
  cache.put("one", named("ann"), cache_time(0s));
  EXPECT_EQ(cache.find("one", cache_time(59s)), named("ann"));
  EXPECT_EQ(cache.find("one", cache_time(60s)), std::nullopt);
  EXPECT_EQ(cache.find("two", cache_time(0s)), std::nullopt);
  EXPECT_EQ(cache.find("", cache_time(0s)), std::nullopt);
}

TEST(Verified, EndsWithItsProof) {
  VerifiedCache cache({.keep = 60s, .most = 10});
  cache.put("one", named("ann", cache_time(10s).wall), cache_time(0s));
  EXPECT_TRUE(cache.find("one", cache_time(9s)));
  EXPECT_FALSE(cache.find("one", cache_time(10s)));
}

TEST(Verified, IsForgottenOldestFirst) {
  VerifiedCache cache({.keep = 60s, .most = 2});
  cache.put("one", named("ann"), cache_time(0s));
  cache.put("two", named("bob"), cache_time(1s));
  // Renewed, so "two" is now the oldest.
  cache.put("one", named("ann"), cache_time(2s));
  cache.put("three", named("cyd"), cache_time(3s));
  EXPECT_EQ(cache.size(), 2U);
  EXPECT_TRUE(cache.find("one", cache_time(61s)));
  EXPECT_FALSE(cache.find("two", cache_time(3s)));
  EXPECT_TRUE(cache.find("three", cache_time(3s)));
  cache.clear();
  EXPECT_EQ(cache.size(), 0U);
  EXPECT_FALSE(cache.find("three", cache_time(3s)));
}

TEST(Verified, IsNotKeptWhereThereIsNoRoom) {
  VerifiedCache cache({.keep = 60s, .most = 0});
  cache.put("one", named("ann"), cache_time(0s));
  EXPECT_FALSE(cache.find("one", cache_time(0s)));
}

}  // namespace
}  // namespace etcdmon::auth
