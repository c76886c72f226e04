#include "base/key_argument.hpp"

#include <gtest/gtest.h>

#include "base/go_text.hpp"

namespace etcdmon {
namespace {

TEST(KeyArgument, EscapesOnlyWhatCannotBeTyped) {
  using namespace std::string_view_literals;
  for (const auto& [key, expected] : {std::pair{"/app/a-b"sv, "/app/a-b"},
                                      {""sv, "''"},
                                      {R"(/ä "$x" \n)"sv, R"('/ä "$x" \n')"},
                                      {"/a\0b"sv, R"(--escaped '/a\x00b')"},
                                      {"/a\n\\"sv, R"(--escaped '/a\x0a\x5c')"},
                                      {"/\xff"sv, R"(--escaped '/\xff')"},
                                      {"--yes"sv, R"(--escaped '\x2d-yes')"},
                                      {"it's"sv, R"(--escaped 'it\x27s')"}})
    EXPECT_EQ(key_argument(key), expected);
}

TEST(UnescapedArgument, ReadsKeysAsListsPrintThem) {
  for (int byte = 0; byte < 256; ++byte) {
    const auto key = "/ä" + std::string(1, static_cast<char>(byte));
    const auto listed = go_quoted(key);
    EXPECT_EQ(unescaped_argument(listed.substr(1, listed.size() - 2)), key) << listed;
  }
  for (const auto* const wrong : {"a\\", "\\x0", "\\q", "a\"b"})
    EXPECT_EQ(unescaped_argument(wrong), std::nullopt) << wrong;
}

}  // namespace
}  // namespace etcdmon
