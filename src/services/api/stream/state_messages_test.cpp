#include "api/stream/state_messages.hpp"

#include <gtest/gtest.h>

#include "api/testing/views.hpp"

namespace etcdmon::api {
namespace {

TEST(StateMessages, ClientsShareTheTextsOfOlderViewsToo) {
  StateMessages messages;
  const auto old = test::shared(test::example_view());
  auto next = *old;
  ++next.version;
  const auto newest = test::shared(std::move(next));
  const auto first = messages.status("prod", old);
  const auto second = messages.status("prod", newest);
  EXPECT_NE(*first, *second);
  EXPECT_EQ(messages.status("prod", old), first);
  EXPECT_EQ(messages.status("prod", newest), second);
}

}  // namespace
}  // namespace etcdmon::api
