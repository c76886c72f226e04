#include "base/printable_text.hpp"

#include <gtest/gtest.h>

namespace etcdmon {
namespace {

TEST(PrintableLine, NamesCannotForgeLinesOrControlTerminals) {
  struct Row {
    std::string_view text;
    std::string_view expected;
  };
  for (const auto& [text, expected] : {
           Row{"", ""},
           Row{"infra-1 ä € 🔥", "infra-1 ä € 🔥"},
           Row{"x\n11:11:11 critical", "x 11:11:11 critical"},
           Row{"a\r\n\tb", "a   b"},
           Row{"\x1b[31mred\x7f", " [31mred "},
           Row{"\xC2\x9B[31m", " [31m"},
           Row{"a\u2028b\u2029c", "a b c"},
           Row{"a\u202Eb\u2069c", "a b c"},
           Row{"a\u00A0b\u200Bc", "a\u00A0b\u200Bc"},
           Row{"infra\xff\xe2\x80", "infra\uFFFD\uFFFD\uFFFD"},
       }) {
    EXPECT_EQ(printable_line(text), expected);
  }
}

}  // namespace
}  // namespace etcdmon
