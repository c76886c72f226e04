#include "api/stream/compressed_texts.hpp"

#include <random>
#include <vector>

#include <gtest/gtest.h>

#include "api/testing/inflated.hpp"

namespace etcdmon::api {
namespace {

using Text = CompressedTexts::Text;

TEST(CompressedTexts, CanBeReadInAnyOrder) {
  std::string noise(100'000, '\0');
  std::minstd_rand random;
  for (auto& c : noise) c = static_cast<char>(random());
  const std::vector<Text> plain = {std::make_shared<const std::string>(50'000, 'a'),
                                   std::make_shared<const std::string>(":\n\n"),
                                   std::make_shared<const std::string>(noise),
                                   std::make_shared<const std::string>(50'000, 'a')};
  CompressedTexts texts;
  for (const auto& order : {std::vector<std::size_t>{0, 1, 2, 3}, {3, 2, 1, 0, 0}}) {
    std::string sent(CompressedTexts::kHeader);
    std::string expected;
    for (const auto i : order) {
      sent += *texts.of(plain[i]);
      expected += *plain[i];
    }
    EXPECT_EQ(test::inflated(sent, false), expected);
  }
  EXPECT_LT(texts.of(plain[0])->size(), 1'000U);
}

TEST(CompressedTexts, AreSharedWhileTheirTextExists) {
  CompressedTexts texts;
  auto plain = std::make_shared<const std::string>("a");
  const auto first = texts.of(plain);
  EXPECT_EQ(texts.of(plain), first);
  texts.clean_up();
  EXPECT_EQ(texts.of(plain), first);
  plain.reset();
  texts.clean_up();
  EXPECT_EQ(first.use_count(), 1) << "nothing else keeps it";
}

}  // namespace
}  // namespace etcdmon::api
