// Tests of the YAML parser, YAML and JSON output, and conversion of values.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "config/codec.hpp"
#include "config/issue.hpp"
#include "config/suggest.hpp"
#include "config/yaml.hpp"

namespace etcdmon::config {
namespace {

using namespace std::chrono_literals;
using namespace literals;
using testing::HasSubstr;
using testing::IsEmpty;

enum class Colour { kRed, kGreen };

}  // namespace

template <>
struct EnumNames<Colour> {
  static constexpr std::array kNames{std::pair<std::string_view, Colour>{"red", Colour::kRed},
                                     std::pair<std::string_view, Colour>{"green", Colour::kGreen}};
};

namespace {

TEST(ParseYaml, KeepsLinesQuotesAndRepeatedKeys) {
  const auto root = parse_yaml("a: 1\nb:\n  - \"x\"\n  - ~\na: {c: !!str 2}\n");
  ASSERT_TRUE(root);
  ASSERT_EQ(root->children.size(), 3U);
  EXPECT_EQ(root->children[0].kind, Node::Kind::kPlain);
  EXPECT_EQ(root->children[0].line, 1);
  const auto& list = root->children[1];
  EXPECT_EQ(list.line, 2);
  EXPECT_EQ(list.children.at(0).kind, Node::Kind::kText);
  EXPECT_EQ(list.children.at(0).line, 3);
  EXPECT_EQ(list.children.at(1).kind, Node::Kind::kNull);
  EXPECT_EQ(root->children[2].key, "a");
  EXPECT_EQ(root->children[2].find("c")->kind, Node::Kind::kText);
}

TEST(ParseYaml, EmptyTextIsAnEmptyMap) {
  for (const auto* text : {"", "# only a comment\n", "---\n", "\n\n"}) {
    SCOPED_TRACE(text);
    const auto root = parse_yaml(text);
    ASSERT_TRUE(root);
    EXPECT_EQ(root->kind, Node::Kind::kMap);
    EXPECT_THAT(root->children, IsEmpty());
  }
}

TEST(ParseYaml, ExpandsAliases) {
  const auto root = parse_yaml("a: &x {k: [1, 2]}\nb: *x\n");
  ASSERT_TRUE(root);
  const auto* copy = root->find("b");
  ASSERT_NE(copy, nullptr);
  EXPECT_EQ(copy->line, 2);
  EXPECT_EQ(copy->children.at(0).children.size(), 2U);
}

TEST(ParseYaml, ErrorsHaveTheLine) {
  std::string laughs = "a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n";
  for (int i = 1; i < 9; ++i) {
    laughs += fmt::format(
        "a{0}: &a{0} [*a{1}, *a{1}, *a{1}, *a{1}, *a{1}, *a{1}, *a{1}, *a{1}, *a{1}, *a{1}]\n", i,
        i - 1);
  }
  // Each anchor keeps a copy of its value.
  std::string nested;
  for (int i = 0; i < 90; ++i) nested += fmt::format("&a{} [", i);
  for (int i = 0; i < 2'000; ++i) nested += "1,";
  nested += std::string(90, ']');
  struct Case {
    std::string text;
    int line;
    const char* why;
  };
  for (const auto& [text, line, why] :
       {Case{"a: 1\n\tb: 2\n", 2, "tab"}, Case{"a: [1\n", 2, "end of sequence"},
        Case{"a: *nope\n", 1, "anchor"},
        Case{"a: &a [*a]\n", 1, "refers to a value that contains it"},
        Case{"a: 1\n---\nb: 2\n", 2, "second document"}, Case{"? [1]\n: 2\n", 1, "single word"},
        Case{"a: 1\nb: caf\xe9\n", 2, "not UTF-8"}, Case{"\xff", 1, "not UTF-8"},
        Case{"a: !thing 1\n", 1, "tags are not supported"},
        Case{laughs, 5, "more than 100,000 values"},
        Case{nested, 1, "more than 100,000 values in anchors"},
        Case{std::string(1'000, '[') + std::string(1'000, ']'), 1, "more than 100 levels"},
        Case{std::string(20'000, '['), 1, ""}, Case{"a: {<<: 1}\n", 1, "<< needs a section"}}) {
    SCOPED_TRACE(text.substr(0, 40));
    const auto root = parse_yaml(text);
    ASSERT_FALSE(root);
    EXPECT_EQ(root.error().line, line);
    EXPECT_THAT(root.error().message, HasSubstr(why));
  }
}

TEST(ParseYaml, AddsMergedKeys) {
  const auto root = parse_yaml(R"(
a: &a {x: 1, y: 1}
b: &b {y: 2, z: 2}
one: {<<: *a, x: 3}
several: {<<: [*a, *b]}
inline: {x: 4, <<: {x: 5, w: 5}}
quoted: {"<<": 6}
)");
  ASSERT_TRUE(root) << root.error().message;
  struct Case {
    const char* section;
    const char* key;
    const char* value;
  };
  for (const auto& [section, key, value] :
       {Case{"one", "x", "3"}, Case{"one", "y", "1"}, Case{"several", "x", "1"},
        Case{"several", "y", "1"}, Case{"several", "z", "2"}, Case{"inline", "x", "4"},
        Case{"inline", "w", "5"}, Case{"quoted", "<<", "6"}}) {
    SCOPED_TRACE(fmt::format("{}.{}", section, key));
    const auto* const found = root->find(section)->find(key);
    ASSERT_NE(found, nullptr);
    EXPECT_EQ(found->text, value);
  }
  EXPECT_EQ(root->find("one")->children.size(), 2U);
}

TEST(ToYaml, RoundTrips) {
  Node root = Node::map();
  root.set("plain", Node::plain("30s"));
  root.set("number", Node::number("8080"));
  root.set("flag", Node::boolean(true));
  root.set("nothing", Node::null());
  root.set("empty", Node::text_of(""));
  root.set("looks_like_a_number", Node::text_of("8080"));
  root.set("colon", Node::text_of("a: b # \"c\"\n"));
  root.set("off", Node::text_of("off"));
  root.set("words", Node::list().add(Node::text_of("x")).add(Node::text_of("y")));
  root.set("none", Node::list());
  Node entry = Node::map();
  entry.set("name", Node::text_of("a"));
  entry.set("tls", Node::map().set("on", Node::boolean(false)));
  root.set("entries", Node::list().add(entry).add(entry));
  const auto text = to_yaml(root);
  EXPECT_THAT(text,
              HasSubstr("entries:\n  - name: a\n    tls:\n      \"on\": false\n  - name: a\n"));
  EXPECT_THAT(text, HasSubstr("words:\n  - x\n  - \"y\"\n"));
  const auto again = parse_yaml(text);
  ASSERT_TRUE(again) << again.error().message;
  EXPECT_EQ(again->find("looks_like_a_number")->kind, Node::Kind::kText);
  EXPECT_EQ(again->find("colon")->text, "a: b # \"c\"\n");
  EXPECT_EQ(again->find("nothing")->kind, Node::Kind::kNull);
  EXPECT_EQ(again->find("none")->kind, Node::Kind::kList);
  EXPECT_EQ(again->find("entries")->children.at(1).find("tls")->find("on")->text, "false");
}

TEST(ToJson, KeepsTypes) {
  Node root = Node::map();
  root.set("d", Node::plain("30s"))
      .set("n", Node::number("1"))
      .set("l", Node::list())
      .set("z", Node::null());
  EXPECT_EQ(to_json(root), "{\n  \"d\": \"30s\",\n  \"n\": 1,\n  \"l\": [],\n  \"z\": null\n}");
}

TEST(Codec, ConvertsValues) {
  EXPECT_EQ(*Codec<std::chrono::milliseconds>::parse(Node::plain("1m30s")), 90s);
  EXPECT_EQ(*Codec<std::chrono::milliseconds>::parse(Node::text_of("250ms")), 250ms);
  EXPECT_EQ(*Codec<Duration>::parse(Node::plain("0")), 0s);
  EXPECT_EQ(*Codec<Bytes>::parse(Node::plain("16MiB")), 16_MiB);
  EXPECT_EQ(*Codec<Bytes>::parse(Codec<Bytes>::to_node(Bytes{4097})), Bytes{4097});
  EXPECT_EQ(*Codec<bool>::parse(Node::plain("false")), false);
  EXPECT_EQ(*Codec<int>::parse(Node::plain("-3")), -3);
  EXPECT_EQ(*Codec<std::uint16_t>::parse(Node::plain("65535")), 65535);
  EXPECT_EQ(*Codec<double>::parse(Node::plain("0.5")), 0.5);
  EXPECT_EQ(*Codec<std::string>::parse(Node::plain("0123")), "0123");
  EXPECT_EQ(Codec<Secret>::parse(Node::plain("s3"))->reveal(), "s3");
  EXPECT_EQ(*Codec<Colour>::parse(Node::plain("green")), Colour::kGreen);
  EXPECT_EQ(Codec<Colour>::to_node(Colour::kRed).text, "red");
}

template <class T>
std::string error_of(const Node& node) {
  const auto value = Codec<T>::parse(node);
  return value ? "" : value.error().message;
}

TEST(Codec, ErrorsSayWhatToWrite) {
  using Ms = std::chrono::milliseconds;
  EXPECT_THAT(error_of<Ms>(Node::plain("30")), HasSubstr("30 has no unit; use 30s"));
  EXPECT_THAT(error_of<Ms>(Node::plain("1us")), HasSubstr("use a multiple of 1ms"));
  EXPECT_THAT(error_of<Ms>(Node::plain("soon")), HasSubstr("not a duration"));
  EXPECT_THAT(error_of<Ms>(Node::plain("1,5 s")), HasSubstr("not a duration; use 1.5s"));
  EXPECT_THAT(error_of<Bytes>(Node::plain("1,5GiB")), HasSubstr("not a size; use 1.5GiB"));
  EXPECT_THAT(error_of<double>(Node::plain("99,9%")), HasSubstr("not a number; use 99.9"));
  EXPECT_THAT(error_of<double>(Node::plain("1,000")), testing::Not(HasSubstr("write 1.000")));
  EXPECT_THAT(error_of<Bytes>(Node::plain("4096")), HasSubstr("use 4096B"));
  EXPECT_THAT(error_of<std::uint16_t>(Node::plain("65536")),
              HasSubstr("65536 is out of range; use 0 to 65535"));
  EXPECT_THAT(error_of<std::uint16_t>(Node::plain("-1")), HasSubstr("0 or more"));
  EXPECT_THAT(error_of<std::uint64_t>(Node::plain("18446744073709551616")),
              HasSubstr("out of range"));
  EXPECT_THAT(error_of<int>(Node::plain("18446744073709551616")), HasSubstr("use -2147483648 to"));
  EXPECT_THAT(error_of<int>(Node::plain("8x")), HasSubstr("not a whole number"));
  EXPECT_THAT(error_of<int>(Node::text_of("8")), HasSubstr("is quoted, so it is a string"));
  EXPECT_THAT(error_of<bool>(Node::plain("yes")), HasSubstr("use true or false"));
  EXPECT_THAT(error_of<double>(Node::plain("nan")), HasSubstr("not a number"));
  EXPECT_THAT(error_of<std::string>(Node::null()), HasSubstr("has no value"));
  EXPECT_THAT(error_of<std::string>(Node::list()), HasSubstr("must be a single value, not a list"));
  EXPECT_EQ(error_of<Colour>(Node::plain("gren")),
            "\"gren\" is not one of red, green; did you mean green?");
}

TEST(Closest, Table) {
  const std::vector<std::string> names = {"endpoints", "dial_timeout", "ca_file", "cert_file",
                                          "key"};
  struct Case {
    const char* word;
    const char* want;
  };
  for (const auto& [word, want] :
       {Case{"endpoint", "endpoints"}, Case{"endpionts", "endpoints"},
        Case{"dial-timeout", "dial_timeout"}, Case{"ca_fiel", "ca_file"}, Case{"Key", "key"},
        Case{"kye", "key"}, Case{"user", ""}, Case{"", ""}, Case{"something_else", ""}}) {
    EXPECT_EQ(closest(word, names), want) << word;
  }
}

TEST(UnknownKey, SuggestsASimilarKeyOrListsAll) {
  const std::vector<std::string> known = {"port", "host"};
  EXPECT_EQ(unknown_key("prot", known), "unknown key; did you mean `port`?");
  EXPECT_EQ(unknown_key("address", known), "unknown key; the keys allowed here are port, host");
  EXPECT_EQ(unknown_key("h\u043Est", known),
            R"(unknown key; in bytes, it is "h\xd0\xbest"; did you mean `host`?)");
}

TEST(Issue, HasFileLineAndPath) {
  EXPECT_EQ(to_string(Issue{{"c.yaml", 12}, "a.b", "is odd"}), "c.yaml:12: a.b: is odd");
  EXPECT_EQ(to_string(Issue{{"--flag", 0}, "", "is odd"}), "--flag: is odd");
  EXPECT_EQ(to_string(Issue{{}, "a.b", "is odd"}), "a.b: is odd");
}

}  // namespace
}  // namespace etcdmon::config
