#include "top/row.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::top {
namespace {

using testing::ElementsAre;

TEST(TopRow, CutsTextAtItsEnd) {
  Row row(6);
  EXPECT_EQ(row.put(2, "abcdef"), 6U);
  EXPECT_EQ(row.text(), "  abcd");
  row.put_right(4, "世");
  EXPECT_EQ(row.text(), "  世cd");
}

TEST(TopRow, HasOneSpanForEachStyle) {
  Row row(5);
  row.put(0, "ab", Style::kStrong);
  const auto spans = row.spans();
  ASSERT_EQ(spans.size(), 2U);
  EXPECT_EQ(spans[0].text, "ab");
  EXPECT_EQ(spans[1].text, "   ");
}

TEST(TopRow, BecomesAsciiOfTheSameWidth) {
  Row row(12);
  row.put(0, "██│░ ●— é e\u0301");
  row.to_ascii();
  EXPECT_EQ(row.text(), "##|. *- ? ?");
}

TEST(TopRow, ShortensAndWraps) {
  EXPECT_EQ(shorten("abcdef", 6), "abcdef");
  EXPECT_EQ(shorten("abcdefg", 6), "abcde…");
  EXPECT_EQ(shorten("abc", 0), "");
  EXPECT_THAT(wrap("ab cd ef", 5), ElementsAre("ab cd", "ef"));
  EXPECT_THAT(wrap("abcdefgh i", 4), ElementsAre("abcd", "efgh", "i"));
  EXPECT_THAT(wrap("", 4), ElementsAre(""));
}

}  // namespace
}  // namespace etcdmon::top
