#include "net/detail/response_memory.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::net::detail {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Optional;

constexpr SteadyTime kSlow{100s};
constexpr SteadyTime kQuick{101s};
constexpr std::size_t kMost = 10;

TEST(ResponseMemory, DropsOnlyAsManySlowClientsAsNeeded) {
  const std::string_view four = "4444";
  const std::string_view six = "666666";
  const std::string_view nine = "999999999";
  const auto room = [](std::vector<LargeResponse> takers, std::string_view wanted) {
    return connections_to_drop(takers, wanted, kMost, kSlow);
  };
  EXPECT_THAT(room({}, "more than the limit"), Optional(IsEmpty()))
      << "a single response is always allowed";
  EXPECT_THAT(room({{four, kSlow}}, six), Optional(IsEmpty())) << "it fits";
  EXPECT_THAT(room({{six, kQuick}, {four, kQuick}}, six), Optional(IsEmpty()))
      << "already in memory";
  EXPECT_THAT(room({{four, kSlow}, {six, kSlow - 1s}}, nine.substr(0, 6)), Optional(ElementsAre(1)))
      << "the slowest first, and no more than are needed";
  EXPECT_THAT(room({{six, kSlow}, {six, kQuick}}, nine), testing::Eq(std::nullopt))
      << "another client still receives it";
  EXPECT_THAT(room({{four, kSlow}, {six, kQuick}}, nine), testing::Eq(std::nullopt));
  EXPECT_THAT(room({{six, kSlow - 2s}, {four, kSlow - 1s}, {six, kQuick}}, nine.substr(0, 4)),
              Optional(ElementsAre(1)))
      << "dropping one of two clients frees no memory";
  EXPECT_THAT(room({{six, SteadyTime::max()}}, nine), testing::Eq(std::nullopt));
}

}  // namespace
}  // namespace etcdmon::net::detail
