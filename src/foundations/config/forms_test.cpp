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
        Form{"Utf16BigEndian", "\xFE\xFF" + utf16(false)}, Form{"Utf16WithoutMark", utf16(true)},
        Form{"CrLf", replaced("\n", "\r\n")}, Form{"Cr", replaced("\n", "\r")},
        Form{"NoLastNewline", kClean.substr(0, kClean.size() - 1)},
        Form{"TrailingBlanks", replaced("\n", "  \t\n")},
        Form{"CodePage1252", replaced("\u00E9", "\xE9"),
             "c.yaml:2: invalid YAML: this is not UTF-8"},
        Form{"Tabs", replaced("    ", "\t"), "tabs are not allowed for indentation"},
        Form{"NonBreakingIndent", replaced("    ", "\u00A0\u00A0\u00A0\u00A0"),
             "U+00A0, a non-breaking space"},
        Form{"NonBreakingAfterColon", replaced("port: ", "port:\u00A0"),
             "U+00A0, a non-breaking space"},
        Form{"NonBreakingAtTheEnd", replaced("81", "81\u00A0"),
             "port: ends with U+00A0, a non-breaking space"},
        Form{"InvisibleInside", replaced("81", "8\u200B1"), "U+200B, an invisible character"},
        Form{"TypographicQuotes", replaced("caf\u00E9", "\u201Ccaf\u00E9\u201D"),
             "name: is in typographic quotes (U+201C"},
        Form{"FullWidthColon", replaced("port: ", "port\uFF1A"), "U+FF1A, a full-width character"},
        Form{"FullWidthText", replaced("caf\u00E9", "\uFF43\uFF41\uFF46"),
             "name: begins with U+FF43, a full-width character"},
        Form{"MarkdownFence", "```yaml\n" + kClean, "``` is Markdown syntax"},
        Form{"FullWidthDigits", replaced("81", "\uFF18\uFF11"),
             "port: begins with U+FF18, a full-width character"},
        Form{"CyrillicLetter", replaced("port", "p\u043Ert"),
             "U+043E, a Cyrillic letter; did you mean `port`?"},
        Form{"UpperCaseKey", replaced("port", "Port"), "did you mean `port`?"}),
    [](const auto& row) { return std::string(row.param.name); });

}  // namespace
}  // namespace etcdmon::config
