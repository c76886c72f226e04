#include "base/html_text.hpp"

#include <gtest/gtest.h>

namespace etcdmon {
namespace {

TEST(HtmlEscaped, ReplacesMarkupCharacters) {
  EXPECT_EQ(html_escaped(R"(<a href="x">R&D</a>)"),
            "&lt;a href=&quot;x&quot;&gt;R&amp;D&lt;/a&gt;");
  EXPECT_EQ(html_escaped("it's m1"), "it's m1");
  EXPECT_EQ(html_escaped(""), "");
}

}  // namespace
}  // namespace etcdmon
