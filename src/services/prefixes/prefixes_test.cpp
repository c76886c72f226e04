#include <chrono>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "prefixes/growth.hpp"
#include "prefixes/history.hpp"
#include "prefixes/key_count.hpp"
#include "prefixes/page.hpp"
#include "prefixes/usage.hpp"

namespace etcdmon::prefixes {
namespace {

using namespace std::chrono_literals;

constexpr WallTime kMonday{std::chrono::sys_days{std::chrono::year{2026} / 3 / 2}};
constexpr double kQuota = 8e9;

Usage usage(std::int64_t keys, std::int64_t bytes, double writes = 0) {
  return {.keys = keys, .bytes = bytes, .writes_per_second = writes};
}

TEST(UsageCounter, GroupsByResourceAndByPath) {
  UsageCounter counter({});
  for (const auto* key :
       {"/registry/cert-manager.io/certificates/a/x", "/registry/pods/a/x", "/registry/pods/b/y",
        "/registry/services/specs/a/x", "app/config/x", "app/config/y/z", "plain"})
    counter.add(key, usage(1, 10, 0.5));
  const auto measured = counter.take(kMonday);
  EXPECT_EQ(measured.total, usage(7, 70, 3.5));
  EXPECT_THAT(measured.prefixes,
              testing::UnorderedElementsAre(
                  PrefixUsage{"/registry/cert-manager.io/certificates/", usage(1, 10, 0.5)},
                  PrefixUsage{"/registry/pods/", usage(2, 20, 1)},
                  PrefixUsage{"/registry/services/specs/", usage(1, 10, 0.5)},
                  PrefixUsage{"app/config/", usage(2, 20, 1)}, PrefixUsage{"", usage(1, 10, 0.5)}));
}

TEST(UsageCounter, CountsManySiblingsAsOnePrefix) {
  const auto count = [](PrefixSet merged, int users) {
    UsageCounter counter(std::move(merged));
    for (int i = 0; i < users; ++i)
      counter.add("/users/" + std::to_string(i) + "/name", usage(1, 10));
    return counter.take(kMonday);
  };
  const auto many = count({}, 1'000);
  ASSERT_EQ(many.prefixes.size(), 1U);
  EXPECT_EQ(many.prefixes[0], (PrefixUsage{"/users/", usage(1'000, 10'000)}));
  EXPECT_EQ(count({}, 3).prefixes.size(), 3U);
  EXPECT_EQ(count(many.merged, 3).prefixes.size(), 1U) << "stays comparable";
  EXPECT_TRUE(count(many.merged, 0).merged.empty()) << "it has no keys any more";
}

TEST(KeyCount, ContinuesAfterARestart) {
  KeyCount whole{.begun = kMonday, .expected = 80, .counter = UsageCounter({"/users/"})};
  auto resumed = whole;
  for (int i = 0; i < 80; ++i) {
    const auto key = "/" + std::string(1, static_cast<char>(100 + i)) + "/" + std::to_string(i);
    whole.counter.add(key, usage(1, i, 0.25));
    resumed.counter.add(key, usage(1, i, 0.25));
    resumed.next = key + '\0';
    auto saved = KeyCount::parse(resumed.to_json());
    ASSERT_TRUE(saved) << saved.error().message;
    EXPECT_EQ(saved->next, resumed.next);
    resumed = *std::move(saved);
  }
  EXPECT_EQ(resumed.begun, kMonday);
  EXPECT_EQ(resumed.expected, 80);
  const auto expected = whole.counter.take(kMonday);
  const auto measured = resumed.counter.take(kMonday);
  EXPECT_EQ(measured.total, expected.total);
  EXPECT_EQ(measured.prefixes, expected.prefixes);
  EXPECT_EQ(measured.merged, expected.merged);
  for (const auto* const damaged : {"", "{}", "[]", R"({"begun": 1})"})
    EXPECT_FALSE(KeyCount::parse(damaged)) << damaged;
}

TEST(WritesSince, FollowFromTheVersions) {
  const KeyVersion before{.key = "a", .created = 10, .modified = 40, .version = 7};
  const KeyVersion unchanged = before;
  const KeyVersion changed{.key = "a", .created = 10, .modified = 60, .version = 12};
  const KeyVersion created{.key = "a", .created = 55, .modified = 60, .version = 3};
  EXPECT_EQ(writes_since(unchanged, 50, &before), 0);
  EXPECT_EQ(writes_since(changed, 50, &before), 5);
  EXPECT_EQ(writes_since(changed, 50, nullptr), 1) << "at least";
  EXPECT_EQ(writes_since(created, 50, nullptr), 3);
}

// 6 h apart, with a growth of `daily` bytes a day.
UsageHistory grown_for(int days, std::int64_t daily) {
  UsageHistory history;
  for (int i = 0; i <= 4 * days; ++i) {
    const auto bytes = 1'000'000 + i * daily / 4;
    history.add({.at = kMonday + i * 6h,
                 .total = usage(110, bytes + 500),
                 .prefixes = {{"/registry/pods/", usage(100, bytes, 2)}}});
  }
  return history;
}

TEST(UsageHistory, KeepsTwoDaysWholeAndADailyValueFor100Days) {
  const auto history = grown_for(200, 4'000);
  const auto& times = history.times();
  EXPECT_EQ(times.back(), kMonday + 200 * 24h);
  EXPECT_GE(times.back() - times.front(), 99 * 24h);
  EXPECT_LE(times.size(), 110U);
  EXPECT_EQ(times.back() - *(times.end() - 2), 6h);
  const auto& pods = history.prefixes().at("/registry/pods/");
  ASSERT_EQ(pods.size(), times.size());
  const auto growth = history.growth(pods, history.at(times.back() - 7 * 24h));
  ASSERT_TRUE(growth);
  EXPECT_EQ(growth->bytes_per_day, 4'000);
  EXPECT_LT(history.to_json().size(), 5'000U) << "small enough for 100 prefixes";
}

TEST(UsageHistory, ForgetsPrefixesThatAreGone) {
  UsageHistory history;
  for (int day = 0; day < 10; ++day) {
    Measurement measured{.at = kMonday + day * 24h, .total = usage(101, 2'000)};
    measured.prefixes.push_back({"/registry/pods/", usage(1, 1'000)});
    for (int i = 1; i < 100; ++i)
      measured.prefixes.push_back({"job-" + std::to_string(1'000 * day + i) + "/", usage(1, 10)});
    history.add(measured);
  }
  EXPECT_EQ(history.prefixes().size(), UsageHistory::kMaxKept);
  EXPECT_EQ(history.prefixes().at("/registry/pods/").size(), 10U);
  EXPECT_TRUE(history.prefixes().contains("job-9099/"));
}

TEST(UsageHistory, SurvivesARestart) {
  const auto history = grown_for(20, 4'000);
  const auto read = UsageHistory::parse(history.to_json());
  ASSERT_TRUE(read);
  EXPECT_EQ(read->times(), history.times());
  EXPECT_EQ(read->prefixes(), history.prefixes());
  EXPECT_EQ(read->total(), history.total());
  for (const auto* damaged : {"", "[]", R"({"times":[1],"total":[],"merged":[],"prefixes":{}})"})
    EXPECT_FALSE(UsageHistory::parse(damaged)) << damaged;
}

TEST(UsageHistory, MergesThePastOfSiblings) {
  UsageHistory history;
  history.add(
      {.at = kMonday, .prefixes = {{"/users/1/", usage(1, 10)}, {"/users/2/", usage(1, 20)}}});
  history.add(
      {.at = kMonday + 24h, .prefixes = {{"/users/", usage(50, 500)}}, .merged = {"/users/"}});
  const UsageHistory::Series expected{usage(2, 30), usage(50, 500)};
  EXPECT_EQ(history.prefixes().at("/users/"), expected);
  EXPECT_EQ(history.prefixes().size(), 1U);
  history.add({.at = kMonday + 48h});
  EXPECT_TRUE(history.merged().empty()) << "forgets what the newest count does not have";
}

TEST(UsageHistory, ReplacesTheFutureIfTheClockWasSetBack) {
  auto history = grown_for(3, 4'000);
  history.add({.at = kMonday + 30h, .total = usage(1, 1)});
  EXPECT_EQ(history.times().size(), 3U);
  EXPECT_TRUE(std::ranges::is_sorted(history.times()));
}

TEST(UsageHistory, KeepsThePastIfTheClockStoodYearsAhead) {
  auto history = grown_for(20, 4'000);
  const auto last = history.times().back();
  history.add({.at = last + 4 * 365 * 24h, .total = usage(1, 1)});
  history.add({.at = last + 6h, .total = usage(1, 1)});
  EXPECT_EQ(history.times().back(), last + 6h);
  EXPECT_LE(history.times().front(), kMonday + 24h);
  EXPECT_GE(history.times().size(), 20U);
}

Measurement pods_of(WallTime at, std::int64_t bytes) {
  return {.at = at, .total = usage(1, bytes), .prefixes = {{"/registry/pods/", usage(1, bytes)}}};
}

TEST(UnusualGrowth, IsMoreThanInTheTwoWeeksBefore) {
  auto history = grown_for(20, 30'000'000);
  EXPECT_TRUE(find_unusual_growth(history, kQuota).empty());
  const auto last = history.times().back();
  const auto bytes = history.prefixes().at("/registry/pods/").back().bytes;
  history.add(pods_of(last + 12h, bytes + 1'000'000'000));
  history.add(pods_of(last + 24h, bytes + 1'000'000'000));
  const auto found = find_unusual_growth(history, kQuota);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].prefix, "/registry/pods/");
  EXPECT_DOUBLE_EQ(found[0].bytes_per_day, 1e9);
  EXPECT_DOUBLE_EQ(found[0].usual_bytes_per_day.value_or(0), 3e7);
  history.add(pods_of(last + 48h, bytes + 1'000'000'000));
  EXPECT_TRUE(find_unusual_growth(history, kQuota).empty()) << "ends a day later";
  history.add(pods_of(last + 72h, bytes + 2'000'000'000));
  EXPECT_TRUE(find_unusual_growth(history, kQuota).empty()) << "has happened before";
}

TEST(UnusualGrowth, NeedsADay) {
  UsageHistory history;
  EXPECT_TRUE(find_unusual_growth(history, kQuota).empty());
  history.add(pods_of(kMonday, 1'000));
  history.add(pods_of(kMonday + 6h, 3'000'000'000));
  EXPECT_TRUE(find_unusual_growth(history, kQuota).empty());
  history.add(pods_of(kMonday + 24h, 3'000'000'000));
  EXPECT_EQ(find_unusual_growth(history, kQuota).size(), 1U);
}

// A cluster with 5,000 pods whose number changes by a fifth every day, with releases, an upgrade of
// an operator and a burst of events each week.
TEST(UnusualGrowth, IsSilentOnANormalClusterForThreeMonths) {
  UsageHistory history;
  std::size_t alerts = 0;
  for (int hour = 0; hour < 90 * 24; hour += 6) {
    const int day = hour / 24;
    const bool is_daytime = hour % 24 >= 6 && hour % 24 < 18;
    const bool has_burst = day % 7 == 3 && hour % 24 == 12;
    const auto pods = (is_daytime ? 5'000 : 4'000) * 12'000LL;
    const auto events = (has_burst ? 300'000 : 40'000) * 1'100LL;
    const auto secrets = 3'000 * 20'000LL + day * 4'000'000LL;
    const auto custom = day < 40 ? 0 : 30'000 * 4'000LL;
    history.add(
        {.at = kMonday + std::chrono::hours(hour),
         .total = usage(1, pods + events + secrets + custom),
         .prefixes = {{"/registry/pods/", usage(1, pods)},
                      {"/registry/events/", usage(1, events)},
                      {"/registry/secrets/", usage(1, secrets)},
                      {"/registry/example.com/things/", usage(custom > 0 ? 1 : 0, custom)}}});
    alerts += find_unusual_growth(history, kQuota).size();
  }
  EXPECT_EQ(alerts, 0U);
}

TEST(UsagePage, AnswersWhichResourceGrewLastWeek) {
  auto history = grown_for(20, 4'000);
  const auto now = history.times().back();
  const auto page = nlohmann::json::parse(
      to_json_text({.cluster = "prod", .from = now - 7 * 24h, .next = now + 6h}, history));
  EXPECT_EQ(page["growth_bytes"], 29'000) << "since the last count of the day before";
  EXPECT_EQ(page["times"].size(), page["prefixes"][0]["bytes_over_time"].size());
  ASSERT_EQ(page["prefixes"].size(), 2U);
  const auto& pods = page["prefixes"][0];
  EXPECT_EQ(pods["resource"], "pods");
  EXPECT_EQ(pods["growth_bytes"], 29'000);
  EXPECT_EQ(pods["growth_bytes_per_day"], 4'000);
  EXPECT_EQ(pods["writes_per_second"], 2);
  EXPECT_EQ(page["prefixes"][1]["prefix"], nullptr) << "the rest";
  EXPECT_EQ(page["prefixes"][1]["bytes"], 500);
  const auto other = nlohmann::json::parse(
      to_json_text({.cluster = "prod", .from = now, .under = "/other/"}, history));
  EXPECT_TRUE(other["prefixes"].empty());
  EXPECT_EQ(other["keys"], 0);
  EXPECT_EQ(other["growth_bytes"], nullptr);
}

TEST(UsagePage, SaysWhyThereIsNothing) {
  const auto page = nlohmann::json::parse(
      to_json_text({.cluster = "prod", .from = kMonday, .problem = "no follower answers"}, {}));
  EXPECT_EQ(page["measured_at"], nullptr);
  EXPECT_EQ(page["keys"], nullptr);
  EXPECT_EQ(page["problem"], "no follower answers");
  EXPECT_TRUE(page["prefixes"].empty());
}

}  // namespace
}  // namespace etcdmon::prefixes
