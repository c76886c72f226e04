#include "config/list.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::config {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(SplitList, SkipsSpacesAndEmptyItems) {
  EXPECT_THAT(split_list("a:1"), ElementsAre("a:1"));
  EXPECT_THAT(split_list(" a:1, b:2\t,c:3\n"), ElementsAre("a:1", "b:2", "c:3"));
  EXPECT_THAT(split_list("a:1,,b:2,"), ElementsAre("a:1", "b:2"));
  EXPECT_THAT(split_list(""), IsEmpty());
  EXPECT_THAT(split_list(" , "), IsEmpty());
}

}  // namespace
}  // namespace etcdmon::config
