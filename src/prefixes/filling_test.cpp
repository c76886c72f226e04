#include "prefixes/filling.hpp"

#include <gtest/gtest.h>

namespace etcdmon::prefixes {
namespace {

constexpr std::int64_t kMB = 1'000'000;

TEST(Filling, NamesThePrefixIfKeysFillTheDatabase) {
  const struct {
    const char* name;
    LargestPrefix found;
    const char* text;  ///< empty: the history fills the database, or nothing is known
  } table[] = {
      {"Keys",
       {.prefix = "/a/", .keys = 7, .bytes = 50 * kMB, .writer = "kubelet", .total = 60 * kMB},
       "/a/ has about 50 MB of the 62 MB in use, in 7 keys, mostly written by kubelet."},
      {"EstimateAboveTheSizeOfTheFile",
       {.prefix = "/a/", .keys = 7, .bytes = 120 * kMB, .total = 124 * kMB},
       "/a/ has about 60 MB of the 62 MB in use, in 7 keys."},
      {"EstimateOfAPartAboveThatOfTheWhole",
       {.prefix = "/a/b/", .keys = 7, .bytes = 130 * kMB, .total = 124 * kMB},
       "/a/b/ has about 62 MB of the 62 MB in use, in 7 keys."},
      {"History", {.prefix = "/a/", .keys = 7, .bytes = 20 * kMB, .total = 30 * kMB}, ""},
      {"NoKeys", {}, ""},
  };
  for (const auto& [name, found, text] : table) {
    SCOPED_TRACE(name);
    const auto filling = describe_filling(found, 62 * kMB);
    EXPECT_EQ(filling ? filling->text : "", text);
  }
}

TEST(Filling, IsLookedForIfADefragmentationWouldFreeLittle) {
  const struct {
    const char* name;
    std::uint64_t size;
    std::uint64_t in_use;
    bool has_alarm;
    bool expected;
  } table[] = {{"NearlyFull", 70, 68, false, true},
               {"GapsBetweenLargeValues", 99, 85, true, true},
               {"HalfEmpty", 50, 49, false, false},
               {"MuchFreeSpace", 99, 60, true, false},
               {"AlarmBelowTheQuota", 50, 49, true, true}};
  for (const auto& [name, size, in_use, has_alarm, expected] : table) {
    SCOPED_TRACE(name);
    model::ClusterView view;
    view.metrics.db_size = size;
    view.metrics.db_size_in_use = in_use;
    view.metrics.db_quota = 100;
    if (has_alarm) view.assessment.verdicts.emplace_back().check = model::Check::kAlarmNospace;
    EXPECT_EQ(may_be_filled_by_keys(view), expected);
  }
}

}  // namespace
}  // namespace etcdmon::prefixes
