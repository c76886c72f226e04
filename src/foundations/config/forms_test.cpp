// One configuration in every form in which editors, shells and web pages save it: it is read as the
// clean one, or refused with the cause.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "config/example_options.hpp"
#include "config/loader.hpp"

namespace etcdmon::config {
namespace {

using namespace std::string_literals;

const std::string kClean = "servers:\n  - name: caf\u00E9\n    addresses: [h:1]\nport: 81\n";

std::string replaced(std::string_view from, std::string_view to) {
  auto text = kClean;
  for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

// Two bytes for each character; all of them are below U+0100.
std::string utf16(bool little) {
  std::string out;
  for (std::size_t i = 0; i < kClean.size(); ++i) {
    auto low = kClean[i];
    if (low == '\xC3') low = static_cast<char>(kClean[++i] + 0x40);
    out += little ? std::string{low, '\0'} : std::string{'\0', low};
  }
  return out;
}

struct Form {
  const char* name;
  std::string text;
  const char* refusal = nullptr;  ///< part of the message; null: it is read as the clean one
};

class Forms : public testing::TestWithParam<Form> {};

TEST_P(Forms, AreReadOrRefusedWithTheCause) {
  const auto& [name, text, refusal] = GetParam();
  ExampleOptions options;
  Loader loader(options, [](const std::string& path) -> Result<std::string> {
    return Error{ErrorCode::kNotFound, path};
  });
  loader.apply_yaml(text, "c.yaml");
  loader.check();
  const auto issues = to_string(loader.issues());
  if (refusal != nullptr) {
    EXPECT_THAT(issues, testing::HasSubstr(refusal));
    return;
  }
  ASSERT_EQ(issues, "");
  ASSERT_EQ(options.servers.size(), 1U);
  EXPECT_EQ(options.servers[0].name, "caf\u00E9");
  EXPECT_THAT(options.servers[0].addresses, testing::ElementsAre("h:1"));
  EXPECT_EQ(options.port, 81);
}

INSTANTIATE_TEST_SUITE_P(
    Table, Forms,
    testing::Values(
        Form{"Clean", kClean}, Form{"Utf8Mark", "\xEF\xBB\xBF" + kClean},
        Form{"Utf16LittleEndian", "\xFF\xFE" + utf16(true)},
        Form{"Utf16BigEndian", "\xFE\xFF" + utf16(false)},
        Form{"Utf16WithoutMark", utf16(true), "c.yaml:1: invalid YAML: this is not UTF-8"},
        Form{"CrLf", replaced("\n", "\r\n")}, Form{"Cr", replaced("\n", "\r")},
        Form{"NoLastNewline", kClean.substr(0, kClean.size() - 1)},
        Form{"TrailingBlanks", replaced("\n", "  \t\n")},
        Form{"CodePage1252", replaced("\u00E9", "\xE9"),
             "c.yaml:2: invalid YAML: this is not UTF-8"},
        Form{"Tabs", replaced("    ", "\t"), "tabs are not allowed for indentation"},
        Form{"NonBreakingIndent", replaced("    ", "\u00A0\u00A0\u00A0\u00A0"), R"(\xc2\xa0)"},
        Form{"NonBreakingAfterColon", replaced("port: ", "port:\u00A0"), R"(\xc2\xa0)"},
        Form{"NonBreakingAtTheEnd", replaced("81", "81\u00A0"), R"(in bytes, it is "81\xc2\xa0")"},
        Form{"InvisibleInside", replaced("81", "8\u200B1"), R"(8\xe2\x80\x8b)"},
        Form{"TypographicQuotes", replaced("81", "\u201C81\u201D"), R"(\xe2\x80\x9c)"},
        Form{"FullWidthColon", replaced("port: ", "port\uFF1A"), R"(\xef\xbc\x9a)"},
        Form{"MarkdownFence", "```yaml\n" + kClean, "``` is Markdown syntax"},
        Form{"FullWidthDigits", replaced("81", "\uFF18\uFF11"), R"(\xef\xbc\x98)"},
        Form{"CyrillicLetter", replaced("port", "p\u043Ert"),
             R"("p\xd0\xbert"; did you mean `port`?)"},
        Form{"UpperCaseKey", replaced("port", "Port"), "did you mean `port`?"}),
    [](const auto& row) { return std::string(row.param.name); });

}  // namespace
}  // namespace etcdmon::config
