#include "auth/login_links.hpp"

#include <gtest/gtest.h>

namespace etcdmon::auth {
namespace {

TEST(LoginLinks, WorkOnceAndExpire) {
  const SteadyTime start(std::chrono::hours(1));
  const auto end = start + LoginLinks::kLifetime;
  LoginLinks links;
  const auto first = links.create(start);
  const auto second = links.create(start);
  EXPECT_FALSE(links.redeem("", "", start));
  EXPECT_FALSE(links.redeem(first.reveal() + "x", "", start));
  EXPECT_TRUE(links.is_valid(first.reveal(), start));
  EXPECT_TRUE(links.redeem(first.reveal(), "", end - std::chrono::seconds(1)));
  EXPECT_FALSE(links.redeem(first.reveal(), "", start));
  EXPECT_FALSE(links.redeem(second.reveal(), "", end));
}

TEST(LoginLinks, LetOnlyTheSamePageRepeatItsRequest) {
  const SteadyTime start(std::chrono::hours(1));
  LoginLinks links;
  const auto code = links.create(start).reveal();
  EXPECT_TRUE(links.redeem(code, "page", start));
  EXPECT_FALSE(links.is_valid(code, start));
  EXPECT_FALSE(links.redeem(code, "other", start));
  EXPECT_FALSE(links.redeem(code, "", start));
  EXPECT_TRUE(links.redeem(code, "page", start + std::chrono::seconds(1)));
  EXPECT_FALSE(links.redeem(code, "page", start + LoginLinks::kRepeatWithin));
}

}  // namespace
}  // namespace etcdmon::auth
