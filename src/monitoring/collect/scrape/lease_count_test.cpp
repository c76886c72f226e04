#include "collect/scrape/lease_count.hpp"

#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/scrape/test_member.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

class ListedLeases : public testing::Test {
 protected:
  ListedLeases() { change(0, 0); }

  void change(double granted, double revoked) {
    member_.line("etcd_debugging_lease_granted_total") += granted;
    member_.line("etcd_debugging_lease_revoked_total") += revoked;
  }
  // A scrape, and a list with this result if one is due.
  bool lists(std::optional<std::int64_t> result, Duration after = 10s) {
    member_.scrape(after);
    auto& leases = member_.metrics().leases();
    const bool is_due = leases.take_turn(member_.now());
    if (is_due) leases.on_list(result, member_.now());
    return is_due;
  }
  std::optional<double> shown() const { return member_.get(model::Metric::kLeases); }

  test::ScriptedMember member_;
};

TEST_F(ListedLeases, IncludeThoseFromBeforeARestart) {
  change(60, 0);
  EXPECT_FALSE(lists(60));
  EXPECT_TRUE(lists(60));
  EXPECT_FALSE(lists(60));
  EXPECT_EQ(shown(), 60);
  member_.restart();
  EXPECT_FALSE(lists(60));
  EXPECT_EQ(shown(), std::nullopt);
  EXPECT_TRUE(lists(60));
  EXPECT_FALSE(lists(60));
  change(30, 20);
  EXPECT_FALSE(lists(70));
  EXPECT_EQ(shown(), 70);
}

TEST_F(ListedLeases, AreListedAgainAfterARaceWithClients) {
  member_.scrape();
  EXPECT_TRUE(lists(65)) << "five were granted after the page";
  change(10, 0);
  EXPECT_FALSE(lists(70));
  EXPECT_TRUE(lists(70));
  EXPECT_FALSE(lists(70));
  EXPECT_EQ(shown(), 70);
}

TEST_F(ListedLeases, ListsOfADayAreFewerIfTheyAreLargeOrFail) {
  struct Case {
    std::optional<std::int64_t> result;
    int changes_every;  // pages
    int lists;
  };
  for (const auto& row :
       std::vector<Case>{{100, 1, 90}, {100, 2, 288}, {1'000'000, 2, 8}, {std::nullopt, 1, 12}}) {
    member_.scrape();
    member_.restart();
    int count = 0;
    for (int page = 0; page < 24 * 60; ++page) {
      if (page % row.changes_every == 0) change(1, 1);
      if (lists(row.result, 1min)) ++count;
    }
    EXPECT_THAT(count, testing::AllOf(testing::Le(row.lists), testing::Gt(row.lists * 3 / 4)));
    EXPECT_EQ(shown().has_value(), row.result.has_value());
  }
}

TEST_F(ListedLeases, AListOfTheFormerProcessIsIgnored) {
  member_.scrape();
  member_.scrape();
  ASSERT_TRUE(member_.metrics().leases().take_turn(member_.now()));
  EXPECT_FALSE(lists(5)) << "one at a time";
  member_.restart();
  member_.scrape();
  member_.metrics().leases().on_list(60, member_.now());
  EXPECT_TRUE(lists(std::nullopt));
  EXPECT_EQ(shown(), std::nullopt);
}

}  // namespace
}  // namespace etcdmon::collect
