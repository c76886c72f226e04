#include "store/fleet/ledger.hpp"

#include <numeric>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::store {
namespace {

std::vector<std::size_t> all_buckets() {
  std::vector<std::size_t> buckets(Ledger::kBuckets);
  std::iota(buckets.begin(), buckets.end(), 0);
  return buckets;
}

TEST(Ledger, KeepsTheSameVersionInEitherOrder) {
  const struct {
    const char* name;
    LedgerEntry loser;
    LedgerEntry winner;
  } table[] = {{"the later edit", {5, false, 9, "b"}, {5, false, 10, "a"}},
               {"a removal, also before an edit", {5, false, 99, "a"}, {5, true, 6, ""}},
               {"a new one with the name", {5, true, 99, ""}, {7, false, 7, "a"}},
               {"a tie", {5, false, 6, "z"}, {5, false, 6, "é"}}};
  for (const auto& [name, loser, winner] : table) {
    for (const auto& order : {std::pair(loser, winner), std::pair(winner, loser)}) {
      Ledger ledger;
      ledger.add({{"user/ann", order.first}});
      ledger.add({{"user/ann", order.second}});
      EXPECT_EQ(ledger.entries().at("user/ann"), winner) << name;
    }
    EXPECT_LT(to_text(loser), to_text(winner)) << name;
    EXPECT_EQ(parse_ledger_entry(to_text(winner)), winner) << name;
  }
}

TEST(Ledger, RejectsTextsThatAreNoEntries) {
  for (const auto* text : {"", "{}", "-000000000000000001 0 0000000000000000001 {}",
                           "9223372036854775807 0 0000000000000000001 {}",
                           "0000000000000000001 0 000000000000000000x {}"})
    EXPECT_FALSE(parse_ledger_entry(text)) << text;
}

TEST(Ledger, FindsWhatEachSideLacks) {
  const LedgerEntry old{1, false, 1, "a"};
  const LedgerEntry removal{1, true, 2, ""};
  Ledger ledger;
  ledger.add(
      {{"user/here", old}, {"user/newer", removal}, {"user/older", old}, {"user/same", old}});
  const auto difference = ledger.merge(
      all_buckets(),
      {{"user/there", old}, {"user/newer", old}, {"user/older", removal}, {"user/same", old}});
  EXPECT_EQ(difference.received, (LedgerEntries{{"user/there", old}, {"user/older", removal}}));
  EXPECT_EQ(difference.missing, (LedgerEntries{{"user/here", old}, {"user/newer", removal}}));
  Ledger::Checksums stored{};
  for (const auto& [subject, entry] : ledger.entries())
    stored[Ledger::bucket_of(subject)] += Ledger::checksum(subject, entry);
  EXPECT_THAT(ledger.differing_buckets(stored), testing::IsEmpty());
  stored[Ledger::bucket_of("user/newer")] +=
      Ledger::checksum("user/newer", old) - Ledger::checksum("user/newer", removal);
  EXPECT_THAT(ledger.differing_buckets(stored),
              testing::ElementsAre(Ledger::bucket_of("user/newer")));
}

TEST(Ledger, ForgetsTheOldestRemovalsOfOneKindAndNoAccount) {
  LedgerEntries entries{{"api_token/valid", {0, false, 0, "a"}}, {"user/gone", {0, true, 0, ""}}};
  for (std::int64_t i = 1; std::cmp_less_equal(i, Ledger::kMostOfKind + 1); ++i)
    entries["api_token/" + std::to_string(i)] = {0, true, i, ""};
  Ledger ledger;
  const auto difference = ledger.merge({}, entries);
  EXPECT_THAT(difference.forgotten, testing::ElementsAre(testing::Key("api_token/1")));
  EXPECT_FALSE(difference.received.contains("api_token/1"));
  EXPECT_EQ(ledger.entries().size(), entries.size() - 1);
}

}  // namespace
}  // namespace etcdmon::store
