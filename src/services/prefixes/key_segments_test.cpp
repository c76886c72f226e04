#include "prefixes/key_segments.hpp"

#include <string>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "prefixes/key_count.hpp"
#include "prefixes/page.hpp"

namespace etcdmon::prefixes {
namespace {

TEST(VisiblePrefixes, NameStructureButNotSingleKeys) {
  struct Case {
    std::string_view key;
    std::string_view other;
    std::string_view longest;
  };
  for (const auto& [key, other, longest] : std::initializer_list<Case>{
           {"by-dev/meta/session/proxy-1", "by-dev/meta/session/id", "by-dev/meta/session/"},
           {"by-dev/meta/session/proxy-1", "by-dev/meta/root/id", "by-dev/meta/"},
           {"/vault/sys/expire/id/auth/a", "/vault/sys/expire/id/auth/b", "/vault/sys/expire/id/"},
           {"/vault/sys/h3f9a77c2e1/a", "/vault/sys/h3f9a77c2e1/b", "/vault/sys/"},
           {"/app/users/ann@example.com/a", "/app/users/ann@example.com/b", "/app/users/"},
           {"/app/users/ann/name", "/app/users/ann/name", "/app/users/"},
           {"/app/state/leader", "", "/app/state/"},
           {"/tenants/4711/orders/1", "/tenants/4711/orders/2", "/tenants/4711/orders/"},
           {"/sessions/3f9a77c2e1/data", "/sessions/91bb04/data", "/sessions/"},
           {"/tokens/secret/", "", "/tokens/"},
           {"3f9a77c2e1/data", "", "3f9a77c2e1/"},
           {"session:3f9a77c2e1:data", "session:91bb04:data", "session:"},
           {"cache:user:17", "cache:user:18", "cache:user:"},
           {"ann:password", "bob:password", ""},
           {"jobs:17/state", "", "jobs:"},
           {"/services/10.0.0.1:2379/a", "/services/10.0.0.1:2379/b", "/services/10.0.0.1:2379/"},
           {"plain", "plainer", ""},
           {"/", "", ""},
           {"", "", ""}}) {
    const auto prefixes = visible_prefixes(key, KeySet({other, key}).shared_length(key));
    EXPECT_EQ(prefixes.empty() ? "" : prefixes.back(), longest) << key << " beside " << other;
  }
}

TEST(MostSpecific, ReplacesAPrefixOnlyByThoseThatHaveMostOfIt) {
  struct Case {
    std::vector<MeasuredPrefix> all;
    std::vector<std::string_view> chosen;
  };
  for (const auto& [all, chosen] :
       std::vector<Case>{{{}, {}},
                         {{{"a/", {0, 0}}}, {"a/"}},
                         {{{"a/", {9, 9}}, {"a/b/", {9, 9}}, {"a/b/c/", {8, 8}}, {"d/", {1, 1}}},
                          {"a/b/c/", "d/"}},
                         {{{"a/", {9, 9}}, {"a/b/", {5, 5}}, {"a/c/", {4, 4}}}, {"a/b/", "a/c/"}},
                         {{{"a/", {9, 9}}, {"a/b/", {5, 5}}, {"a/b/c/", {5, 5}}}, {"a/"}},
                         {{{"a/", {8, 8}},
                           {"a/b/", {2, 2}},
                           {"a/c/", {2, 2}},
                           {"a/d/", {2, 2}},
                           {"a/e/", {2, 2}}},
                          {"a/"}},
                         {{{"a/", {9, 9}}, {"a/b/", {1, 9}}}, {"a/", "a/b/"}}})
    EXPECT_EQ(most_specific(all), chosen);
}

// Saves and restores the count on its way.
UsageHistory count_with_parts() {
  KeyCount count;
  const auto add = [&count](std::string_view pattern, int keys, std::int64_t bytes) {
    for (int i = 0; i < keys; ++i) {
      const auto word = std::string(1, static_cast<char>('a' + i / 676 % 26)) +
                        static_cast<char>('a' + i / 26 % 26) + static_cast<char>('a' + i % 26);
      count.counter.add(fmt::format(fmt::runtime(pattern), word), {.keys = 1, .bytes = bytes});
    }
    count = *KeyCount::parse(count.to_json());
  };
  add("by-dev/meta/binlog/{}", 100, 1'000);
  add("by-dev/meta/private/{}", 1, 9'000);
  add("by-dev/meta/session/{}", 10, 1'000);
  add("by-dev/users/{}/name", 3'000, 1);
  add("session:{}:data", 50, 1'000);
  UsageHistory history;
  history.add(count.counter.take(WallTime(std::chrono::hours(1))));
  return *UsageHistory::parse(history.to_json());
}

TEST(CountedParts, ShowWhatIsBelowAPrefixThatSaysLittle) {
  const auto page = nlohmann::json::parse(to_json_text(UsagePage(), count_with_parts()));
  std::vector<std::string> rows;
  for (const auto& row : page["prefixes"]) {
    rows.push_back(row["prefix"].get<std::string>());
    for (const auto& part : row["parts"])
      rows.push_back("  " + part["prefix"].get<std::string>() + " " + part["keys"].dump());
  }
  EXPECT_THAT(rows, testing::ElementsAre("by-dev/meta/", "  by-dev/meta/binlog/ 100",
                                         "  by-dev/meta/session/ 10", "", "  session: 50",
                                         "by-dev/users/"));
}

TEST(CountedParts, AreMissingInTheDataOfEarlierReleases) {
  const auto without_parts = [](const std::string& text) {
    auto saved = nlohmann::json::parse(text);
    saved.erase("parts");
    return saved.dump();
  };
  EXPECT_TRUE(KeyCount::parse(without_parts(KeyCount().to_json())));
  const auto history = UsageHistory::parse(without_parts(count_with_parts().to_json()));
  ASSERT_TRUE(history);
  EXPECT_EQ(history->prefixes().size(), 3U);
  EXPECT_TRUE(history->parts().empty());
}

}  // namespace
}  // namespace etcdmon::prefixes
