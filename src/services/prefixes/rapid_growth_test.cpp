#include "prefixes/rapid_growth.hpp"

#include <cmath>
#include <functional>

#include <gtest/gtest.h>

#include "prefixes/testing/write_minutes.hpp"

namespace etcdmon::prefixes {
namespace {

using namespace std::chrono_literals;

constexpr SteadyTime kStart{1'000s};

struct GrowthCase {
  const char* name;
  std::function<double(double minute)> size;
  int minutes;
  double growth;
};

TEST(DatabaseSizes, GrowBeyondWhatTheNextCompactionFrees) {
  const GrowthCase cases[] = {
      {"constant", [](double) { return 500.0; }, 30, 0},
      {"faster and faster", [](double minute) { return 500 + 10 * minute; }, 5, 50},
      {"for half an hour", [](double minute) { return 500 + 10 * minute; }, 30, 100},
      {"old revisions until a compaction every five minutes",
       [](double minute) { return 500 + 40 * std::fmod(minute, 5); }, 29, 0},
      {"growth in spite of compactions",
       [](double minute) { return 500 + 20 * minute + 40 * std::fmod(minute, 5); }, 29, 200},
      {"paused for two minutes", [](double minute) { return 50 * std::min(minute, 2.0); }, 4, 100},
      {"ended four minutes ago", [](double minute) { return 50 * std::min(minute, 2.0); }, 6, 0},
      {"shrinks", [](double minute) { return 500 - 10 * minute; }, 12, 0},
  };
  for (const auto& c : cases) {
    DatabaseSizes sizes;
    for (auto at = 0s; at <= std::chrono::minutes(c.minutes); at += 1s)
      sizes.add(kStart + at, c.size(std::chrono::duration<double, std::ratio<60>>(at).count()));
    EXPECT_NEAR(sizes.growth().bytes, c.growth, 15) << c.name;
    EXPECT_LE(sizes.growth().within, 10min) << c.name;
  }
  EXPECT_EQ(DatabaseSizes().growth().bytes, 0);
}

TEST(DatabaseSizes, DoNotGrowAfterADeletionOrARepair) {
  const struct {
    const char* name;
    double file, keys;
    bool grows;
  } table[] = {{"a pause", 600, 1000, true},
               {"a few keys were deleted", 600, 960, true},
               {"most were", 600, 20, false},
               {"a defragmentation", 400, 1000, false}};
  for (const auto& row : table) {
    DatabaseSizes sizes;
    for (auto at = 0s; at <= 130s; at += 1s) {
      const bool is_over = at > 120s;
      sizes.add_content(kStart + at, is_over ? row.file : 600, is_over ? row.keys : 1000,
                        kStart + at);
      sizes.add(kStart + at, 3 * static_cast<double>(std::min(at, 120s).count()));
    }
    EXPECT_EQ(sizes.growth().bytes > 0, row.grows) << row.name;
  }
}

TEST(DatabaseSizes, AQuietTimeDoesNotDiluteTheRate) {
  DatabaseSizes sizes;
  for (auto at = 0s; at <= 9min; at += 1s)
    sizes.add(kStart + at, 500 + 3 * static_cast<double>(std::max(at - 8min, 0s).count()));
  EXPECT_EQ(sizes.growth().within, 1min);
  EXPECT_NEAR(sizes.growth().bytes_per_second, 3, 0.01);
}

// Nothing is compacted. The quota is 100 MB.
alert::RapidGrowth culprit_after(const test::WriteMinutes& minutes) {
  DatabaseSizes sizes;
  GrowthCulprit culprit;
  double size = 0;
  sizes.add(kStart, size);
  for (std::size_t count = 1; count <= minutes.all.size(); ++count) {
    const auto& last = minutes.all[count - 1];
    sizes.add(kStart + (last.end() - test::kThree), size += last.tally.total.bytes);
    culprit.update(sizes.growth(), std::span(minutes.all).first(count), 100e6, last.end());
  }
  return culprit.found().value_or(alert::RapidGrowth{.prefix = "none"});
}

TEST(GrowthCulprit, TellsRewrittenKeysFromNewOnesOnceTheyAreCounted) {
  // 300 writes of 100 kB within a minute.
  const auto minutes = test::WriteMinutes(1).write(0, 1, 5, "/app/1", {}, 100'000).all;
  const struct {
    const char* name;
    std::optional<double> new_keys;
    Duration counted_after;
    std::optional<bool> is_rewritten;  ///< nullopt: nothing is reported yet
  } table[] = {{"ten keys", 10, 50s, true},
               {"each write adds a key", 250, 50s, false},
               {"the count is older than the growth", 0, 10s, std::nullopt},
               {"no metrics", std::nullopt, 0s, false}};
  for (const auto& row : table) {
    DatabaseSizes sizes;
    for (auto at = 0s; at <= 1min; at += 1s) {
      const bool is_counted = at >= row.counted_after;
      const auto keys = is_counted || !row.new_keys ? row.new_keys : 0.0;
      sizes.add_content(kStart + at, 30e6, at == 0s ? std::nullopt : keys,
                        is_counted ? kStart + row.counted_after : kStart);
      sizes.add(kStart + at, 5e5 * static_cast<double>(at.count()));
    }
    GrowthCulprit culprit;
    culprit.update(sizes.growth(), minutes, 100e6, test::kThree + 1min);
    const auto& found = culprit.found();
    EXPECT_EQ(found ? std::optional(found->is_rewritten) : std::nullopt, row.is_rewritten)
        << row.name;
  }
}

TEST(GrowthCulprit, IsNotBlamedForWhatRemainsAfterItsKeysWereRemoved) {
  for (const bool continues : {false, true}) {
    const auto minutes =
        test::WriteMinutes(3).write(0, continues ? 3 : 1, 5, "/reports/1", {}, 100'000).all;
    GrowthCulprit culprit;
    culprit.update({30e6, 1min}, std::span(minutes).first(1), 100e6, test::kThree + 1min);
    ASSERT_TRUE(culprit.found());
    culprit.update({6e6, 3min}, minutes, 100e6, test::kThree + 3min);
    EXPECT_EQ(culprit.found().has_value(), continues);
  }
}

TEST(GrowthCulprit, IsNotTheOrdinaryWriterWhenAStormBegins) {
  constexpr std::size_t kLarge = 10'000;  // 0.6 MB a minute for each write a second
  constexpr double kQuota = 9e6 * 100 / alert::kRapidGrowthLimit;
  const auto minutes = test::WriteMinutes(10)
                           .write(0, 10, 1, "/services/a", {}, kLarge)
                           .write(8, 10, 7, "/reports/a", {}, kLarge)
                           .all;
  GrowthCulprit culprit;
  // Together they exceed the limit of 9 MB. Each alone does not.
  culprit.update({9.6e6, 9min, 8e4}, std::span(minutes).first(9), kQuota, test::kThree + 9min);
  EXPECT_EQ(culprit.found().value_or(alert::RapidGrowth{}).prefix, "");
  culprit.update({14.4e6, 10min, 8e4}, minutes, kQuota, test::kThree + 10min);
  EXPECT_EQ(culprit.found().value_or(alert::RapidGrowth{}).prefix, "/reports/");
}

TEST(GrowthCulprit, IsTheWriterOfTheLatestStorm) {
  constexpr std::size_t kLarge = 100'000;  // 6 MB a minute for each write a second
  const auto events = [] {
    return test::WriteMinutes(4).write(0, 1, 4, "/registry/events/shop/a", "cart", kLarge);
  };
  const struct {
    const char* name;
    test::WriteMinutes minutes;
    const char* prefix;
    const char* writer;
    double megabytes;
  } table[] = {
      {"one storm", events().write(1, 4, 1, "/registry/events/shop/a", "cart", kLarge),
       "/registry/events/", "cart", 42},
      {"a second, smaller one", events().write(2, 4, 1, "/registry/pods/shop/a", "scan", kLarge),
       "/registry/pods/", "scan", 12},
      {"which has ended", events().write(2, 3, 2, "/registry/pods/shop/a", "scan", kLarge),
       "/registry/pods/", "scan", 12},
      {"another writer of the same keys",
       events().write(2, 4, 2, "/registry/events/batch/a", "scan", kLarge), "/registry/events/",
       "scan", 24},
      {"ordinary writes after it",
       events().write(1, 3, 1, "/registry/events/shop/a", "cart", kLarge).write(3, 4, 5, "/a/b"),
       "/registry/events/", "cart", 36},
      {"two at once",
       events()
           .write(1, 4, 1, "/registry/events/shop/a", "cart", kLarge)
           .write(3, 4, 1.5, "/registry/pods/shop/a", "scan", kLarge),
       "/registry/events/", "cart", 51}};
  for (const auto& row : table) {
    const auto found = culprit_after(row.minutes);
    EXPECT_EQ(found.prefix, row.prefix) << row.name;
    EXPECT_EQ(found.writer, row.writer) << row.name;
    EXPECT_NEAR(found.bytes / 1e6, row.megabytes, 1) << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::prefixes
