#include "ctl/analysis/key_difference.hpp"

#include <gtest/gtest.h>

namespace etcdmon::ctl {
namespace {

snapshot::KeyEntry stored(std::string_view value, std::int64_t revision) {
  return {.value = value, .revision = revision, .create_revision = 2, .version = revision};
}

TEST(KeyDifference, IsDescribedWithoutValues) {
  const auto old = stored("12345", 7);
  const auto later = stored("123456", 9);
  const auto same_later = stored("12345", 9);
  const struct {
    const snapshot::KeyEntry* first;
    const snapshot::KeyEntry* second;
    CompareMode mode;
    const char* text;
  } cases[] = {
      {&old, nullptr, CompareMode::kValue, "- \"k\"  5 B, revision 7"},
      {nullptr, &later, CompareMode::kValue, "+ \"k\"  6 B, revision 9"},
      {&old, &old, CompareMode::kAllFields, ""},
      {&old, &same_later, CompareMode::kValue, ""},
      {&old, &same_later, CompareMode::kAllFields, "~ \"k\"  mod_revision (7, 9), version (7, 9)"},
      {&old, &later, CompareMode::kValue, "~ \"k\"  value (5 B, 6 B)"},
  };
  for (const auto& c : cases)
    EXPECT_EQ(describe_difference({"k", c.first, c.second}, c.mode, Format::kSimple), c.text);
  EXPECT_EQ(describe_difference({"k", &old, &later}, CompareMode::kValue, Format::kJson),
            R"({"key":"k","difference":"unlike","first":{"mod_revision":7,"size_bytes":5},)"
            R"("second":{"mod_revision":9,"size_bytes":6}})");
  EXPECT_EQ(describe_difference({"k", nullptr, &old}, CompareMode::kValue, Format::kJson),
            R"({"key":"k","difference":"only_second","second":{"mod_revision":7,"size_bytes":5}})");
}

}  // namespace
}  // namespace etcdmon::ctl
