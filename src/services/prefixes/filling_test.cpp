#include "prefixes/filling.hpp"

#include <gtest/gtest.h>

namespace etcdmon::prefixes {
namespace {

using namespace std::chrono_literals;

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
      {"NoPrefix",
       {.keys = 7, .bytes = 50 * kMB, .total = 60 * kMB},
       "Keys without a prefix have about 50 MB of the 62 MB in use, in 7 keys."},
      {"History", {.prefix = "/a/", .keys = 7, .bytes = 20 * kMB, .total = 30 * kMB}, ""},
      {"DeletedKeys", {.prefix = "/a/", .keys = 7, .bytes = kMB, .total = 2 * kMB}, "small"},
      {"NoKeys", {}, ""},
  };
  for (const auto& [name, found, text] : table) {
    SCOPED_TRACE(name);
    const auto filling = describe_filling(found, 62 * kMB);
    EXPECT_EQ(!filling ? "" : filling->are_keys_small ? "small" : filling->text, text);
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

TEST(Filling, IsMeasuredAgainWhenItsEvidenceHasChanged) {
  struct Database {
    Duration age{0};
    double keys = 1'000;
    std::uint64_t in_use = 90;
    std::int64_t revision = 50;
    bool is_full = true;
  };
  const auto view_of = [](const Database& database) {
    model::ClusterView view;
    view.observation.at.steady += database.age;
    auto& member = view.observation.members.emplace_back();
    member.entry.id = MemberId{1};
    member.status.emplace().revision = database.revision;
    member.status->received = view.observation.at.steady;
    view.metrics.totals.set(model::Metric::kKeys, database.keys);
    view.metrics.db_size_in_use = database.in_use;
    if (database.is_full)
      view.assessment.verdicts.emplace_back().check = model::Check::kAlarmNospace;
    return view;
  };
  const struct {
    const char* name;
    Database now;
    bool is_outdated;
    Database then{};
    bool has_result = true;
  } table[] = {{"nothing has changed", {.age = 9min, .keys = 1'010}, false},
               {"a few large keys were deleted before it was full",
                {.age = 30s, .keys = 990, .is_full = false},
                true,
                {.is_full = false}},
               {"it is old", {.age = 10min}, true},
               {"the keys were deleted", {.age = 5s, .keys = 100}, true},
               {"they are being deleted", {.age = 1s, .keys = 100}, false},
               {"a few large keys were deleted", {.age = 30s, .keys = 990, .revision = 51}, true},
               {"it was compacted", {.age = 5s, .in_use = 70}, true},
               {"it has become full", {.age = 1s}, true, {.is_full = false}},
               {"ordinary writes",
                {.age = 5min, .revision = 900, .is_full = false},
                false,
                {.is_full = false}},
               {"no keys were found", {.age = 30s}, true, {}, false}};
  for (const auto& row : table) {
    EXPECT_EQ(FillingEvidence(view_of(row.then)).is_outdated(view_of(row.now), row.has_result),
              row.is_outdated)
        << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::prefixes
