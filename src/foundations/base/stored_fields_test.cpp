#include "base/stored_fields.hpp"

#include <array>
#include <map>
#include <vector>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "base/stored_codecs.hpp"

namespace etcdmon::stored {

namespace {

enum class Colour : std::uint8_t { kRed, kGreen };
constexpr std::array<std::string_view, 2> kColours{"red", "green"};

struct Leaf {
  Colour colour = Colour::kRed;
};

struct Tree {
  std::string name{};
  int height = 7;
  std::optional<WallTime> felled{};
  std::optional<int> rings{};
  bool is_old = false;
  std::vector<Leaf> leaves{};
  std::map<std::string, MemberId> owners{};
};

struct TreeFormat {
  using Json = nlohmann::ordered_json;

  static void fields(Leaf& leaf, auto& field) {
    field("colour", leaf.colour, Names<Colour>{kColours, "colour"});
  }

  static void fields(Tree& tree, auto& field) {
    field("name", tree.name, kTextOrNull);
    field.optional("height", tree.height);
    field.optional("felled", tree.felled, kUnixMillis);
    field.sparse("rings", tree.rings);
    field.when_read([&](const Json& saved) { tree.is_old = saved.contains("ancient"); });
    field.sparse("leaves", tree.leaves);
    field.only_if(tree.owners.size() > 1, "owners", tree.owners, kHex<MemberId>);
    field.derived("old", tree.is_old);
  }
};

std::string rewritten_tree(std::string_view text) {
  const auto tree = parse<TreeFormat, Tree>(text, {ErrorCode::kDataLoss, "a tree: "});
  return tree ? to_text<TreeFormat>(*tree) : tree.error().message;
}

TEST(StoredFields, WritesAndReadsEveryField) {
  const Tree tree{.name = "oak",
                  .height = 3,
                  .felled = WallTime(std::chrono::seconds(2)),
                  .rings = 0,
                  .leaves = {{Colour::kGreen}},
                  .owners = {{"a", MemberId{10}}, {"b", MemberId{11}}}};
  const auto text = to_text<TreeFormat>(tree);
  EXPECT_EQ(text,
            R"({"name":"oak","height":3,"felled":2000,"rings":0,"leaves":[{"colour":"green"}],)"
            R"("owners":{"a":"a","b":"b"},"old":false})");
  EXPECT_EQ(rewritten_tree(text), text);
}

TEST(StoredFields, KeepsDefaultsAndIgnoresUnknownAndDerivedKeys) {
  EXPECT_EQ(rewritten_tree(R"({"name":null,"bark":1,"old":true,"owners":{"a":"a"}})"),
            R"({"name":null,"height":7,"felled":null,"old":false})");
}

TEST(StoredFields, ConvertsAnOlderFormatWhenReading) {
  EXPECT_EQ(rewritten_tree(R"({"name":"oak","ancient":1})"),
            R"({"name":"oak","height":7,"felled":null,"old":true})");
}

TEST(StoredFields, ReplacesInvalidUtf8) {
  EXPECT_TRUE(to_text<TreeFormat>(Tree{.name = "\xff"}).starts_with("{\"name\":\"\xef\xbf\xbd\""));
}

TEST(StoredFields, RejectsDamagedRecords) {
  const std::map<std::string, std::string> reasons{
      {"{", "parse error"},
      {"[]", "not an object"},
      {"{}", "key 'name' not found"},
      {R"({"name":1})", "type must be string"},
      {R"({"name":"","rings":null})", "type must be number"},
      {R"({"name":"","owners":{"a":"x"}})", "not an id"},
      {R"({"name":"","leaves":[{"colour":"blue"}]})", "unknown colour \"blue\""}};
  for (const auto& [text, reason] : reasons) {
    const auto message = rewritten_tree(text);
    EXPECT_TRUE(message.starts_with("a tree: ")) << message;
    EXPECT_NE(message.find(reason), std::string::npos) << message;
  }
}

}  // namespace

}  // namespace etcdmon::stored
