#include "backup/data_age.hpp"

#include <algorithm>

#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

struct RevisionAt {
  int hours_ago;
  std::int64_t revision;
};

WallTime hours_before_now(int hours) {
  return test::kNow - std::chrono::hours(hours);
}

TEST(NewestSnapshot, HasTheAgeOfItsData) {
  const struct {
    const char* name;
    std::vector<RevisionAt> seen;   // the oldest first
    std::vector<RevisionAt> files;  // the newest first
    std::optional<int> age;
    bool has_trouble = false;
  } table[] = {
      {"a busy cluster", {{30, 10}, {2, 50}, {0, 60}}, {{1, 55}, {25, 20}}, 1},
      {"an idle cluster", {{0, 10}}, {{1, 10}, {120, 10}}, 1},
      {"idle until just now", {{130, 10}, {1, 10}, {0, 11}}, {{2, 10}, {120, 10}}, 2},
      {"the cluster was never seen", {}, {{1, 10}, {120, 10}}, 1},
      {"delivered two hours late", {{3, 50}, {2, 55}, {0, 60}}, {{1, 52}, {25, 20}}, 3},
      {"a copy, with the history", {{121, 9}, {119, 11}, {0, 60}}, {{1, 10}}, 121, true},
      {"a copy, beside its original", {{2, 60}}, {{1, 10}, {120, 10}}, 120, true},
      {"a copy from before the start", {{0, 60}}, {{1, 10}, {120, 10}, {144, 5}}, 120, true},
      {"a copy, beside newer data", {{0, 60}}, {{1, 10}, {50, 30}}, 50, true},
      {"a copy of unknown age", {{2, 60}}, {{1, 10}}, std::nullopt, true},
      {"idle, then unobserved", {{40, 10}, {0, 60}}, {{1, 10}, {120, 10}}, 40, true},
      {"restored to older data", {{5, 90}, {0, 12}}, {{1, 10}, {24, 80}}, 1},
  };
  for (const auto& row : table) {
    SCOPED_TRACE(row.name);
    RevisionHistory history;
    for (const auto& [hours, revision] : row.seen) history.add(hours_before_now(hours), revision);
    history = RevisionHistory::parse(history.to_text());
    NewestSnapshot newest(history);
    for (const auto& [hours, revision] : row.files) {
      if (!newest.needs(hours_before_now(hours))) break;
      newest.add({"file", hours_before_now(hours), revision});
    }
    ASSERT_EQ(newest.found().has_value(), row.age.has_value());
    EXPECT_EQ(!newest.trouble().empty(), row.has_trouble);
    if (!row.age) continue;
    EXPECT_TRUE(newest.found()->time == hours_before_now(*row.age));
  }
}

TEST(RevisionHistory, StaysSmallAndExact) {
  constexpr int kMinutes = 3 * 24 * 60;
  RevisionHistory history;
  for (int minute = 1; minute <= kMinutes; ++minute)
    history.add(test::kNow + std::chrono::minutes(minute), minute);
  EXPECT_LT(std::ranges::count(history.to_text(), '\n'), 200);
  for (const int age : {5, 600, 2'000}) {
    const auto error =
        test::kNow + std::chrono::minutes(kMinutes - age) - history.last_at(kMinutes - age).value();
    EXPECT_TRUE(error >= Duration(0) && error <= std::chrono::minutes(age) / 10) << age;
  }
}

}  // namespace
}  // namespace etcdmon::backup
