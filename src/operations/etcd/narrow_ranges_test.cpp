#include "etcd/narrow_ranges.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "etcd/page_bound.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {
namespace {

using std::string_literals::operator""s;

/// Sorted keys, and what it costs a member to answer.
class FakeMember {
 public:
  explicit FakeMember(std::vector<std::string> keys) : keys_(std::move(keys)) {
    std::ranges::sort(keys_);
  }

  wire::RangeResponse read(const KeyRange& range, std::int64_t limit) {
    const auto begin = std::ranges::lower_bound(keys_, range.key);
    const auto end = range.end == "\0"s ? keys_.end() : std::ranges::lower_bound(keys_, range.end);
    wire::RangeResponse page;
    page.set_count(std::max<std::int64_t>(0, end - begin));
    page.set_more(page.count() > limit);
    for (auto key = begin; key < end && page.kvs_size() < limit; ++key)
      page.add_kvs()->set_key(*key);
    ++requests;
    walked += page.count();
    return page;
  }

  const std::vector<std::string>& keys() const { return keys_; }

  std::int64_t requests = 0;
  std::int64_t walked = 0;  ///< keys of all requested ranges

 private:
  std::vector<std::string> keys_;
};

struct KeysCase {
  const char* name;
  int count;
  std::function<std::string(int)> key;
};

// In one range with 10,000 keys, a member walks over 1,000 keys for each one.
constexpr std::int64_t kMaxWalkedForKey = 70;
constexpr int kPageKeys = 5;
constexpr std::int64_t kFewKeys = 100;

std::string mixed_hash(int i) {
  return fmt::format("{:016x}", static_cast<std::uint64_t>(i + 1) * 0x9E37'79B9'7F4A'7C15U);
}

TEST(NarrowRanges, HaveEveryKeyOnceAndFewOthers) {
  const KeysCase cases[] = {
      {"None", 0, [](int) { return ""s; }},
      {"One", 1, [](int) { return "a"s; }},
      {"Numbers", 10'000, [](int i) { return fmt::format("/app/items/{:08}", i); }},
      {"NumbersWithoutZeros", 10'000, [](int i) { return fmt::format("item{}", i); }},
      {"Hashes", 10'000, [](int i) { return "/objects/" + mixed_hash(i); }},
      {"Folders", 10'000, [](int i) { return fmt::format("{}/name", mixed_hash(i)); }},
      {"Nested", 10'000,
       [](int i) { return fmt::format("/registry/pods/namespace-{:03}/web-{}", i % 200, i); }},
      {"Binary", 10'000,
       [](int i) {
         return "\xff\xff"s + static_cast<char>(i >> 16) + static_cast<char>(i >> 8) +
                static_cast<char>(i);
       }},
      {"EachBeginsWithTheLast", 300,
       [](int i) { return std::string(static_cast<std::size_t>(i), 'a') + 'a'; }},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.name);
    std::vector<std::string> keys;
    for (int i = 0; i < c.count; ++i) keys.push_back(c.key(i));
    FakeMember member(std::move(keys));
    std::vector<std::string> read;
    NarrowRanges ranges({}, kFewKeys);
    while (!ranges.done() && member.requests < 10'000) {
      const auto page = member.read(ranges.range(), kPageKeys);
      for (const auto& kv : page.kvs()) read.push_back(kv.key());
      ranges.advance(page);
    }
    EXPECT_TRUE(read == member.keys()) << read.size() << " keys of " << c.count;
    EXPECT_LE(member.requests, 10 + 4 * c.count / kPageKeys);
    EXPECT_LE(member.walked, kMaxWalkedForKey * c.count);
  }
}

constexpr std::int64_t kPage = 500;

FakeMember read_in_pages(const KeysCase& c) {
  std::vector<std::string> keys;
  for (int i = 0; i < c.count; ++i) keys.push_back(c.key(i));
  FakeMember member(std::move(keys));
  std::vector<std::string> read;
  PageBound bound;
  for (std::optional range = KeyRange::all(); range;) {
    const auto page = member.read(*range, kPage);
    for (const auto& kv : page.kvs()) read.push_back(kv.key());
    range = bound.after({.first = page.more() ? page.kvs(0).key() : "",
                         .last = read.back(),
                         .keys = page.kvs_size(),
                         .limit = kPage,
                         .count = page.count(),
                         .more = page.more()},
                        KeyRange::all().end);
  }
  EXPECT_TRUE(read == member.keys());
  return member;
}

TEST(PageBound, TenTimesTheKeysCostAMemberAboutTenTimesAsMuch) {
  const auto number = [](int i) { return fmt::format("/app/items/{:08}", i); };
  EXPECT_LE(read_in_pages({"Many", 100'000, number}).walked,
            11 * read_in_pages({"Few", 10'000, number}).walked);
}

TEST(PageBound, AMemberWalksOverEachKeyOnlyAFewTimes) {
  const KeysCase cases[] = {
      {"Numbers", 50'000, [](int i) { return fmt::format("/app/items/{:08}", i); }},
      {"Hashes", 50'000, mixed_hash},
      {"Nested", 50'000, [](int i) { return fmt::format("/pods/team-{}/web-{}", i % 40, i); }},
      {"Binary", 65'536,
       [](int i) { return "\xff"s + static_cast<char>(i >> 8) + static_cast<char>(i); }},
      {"UnlikeSiblings", 50'000,
       [](int i) {
         return i < 25'000 ? fmt::format("/a/long/common/prefix/{:08}", i)
                           : fmt::format("/b/{}/name", mixed_hash(i));
       }},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.name);
    const auto member = read_in_pages(c);
    EXPECT_LE(member.requests, std::int64_t{5} * c.count / kPage);
    EXPECT_LE(member.walked, 8 * c.count) << "with a fixed end: 50 times";
  }
}

TEST(NarrowRanges, StayWithinTheLimitUntilItWasRead) {
  std::vector<std::string> keys;
  for (int i = 0; i < 1'000; ++i) keys.push_back(fmt::format("/{}/{:03}", i % 4, i));
  FakeMember member(std::move(keys));
  NarrowRanges ranges;
  ranges.advance(member.read(ranges.range(), 10), "/0/");
  for (int i = 0; i < 24; ++i) {
    EXPECT_EQ(ranges.prefix(), "/0/");
    ranges.advance(member.read(ranges.range(), 10), "/0/");
  }
  EXPECT_EQ(ranges.next(), "/00");
}

TEST(NarrowRanges, ContinueWhereTheyWereInterrupted) {
  FakeMember member({"a", "b", "c"});
  NarrowRanges first;
  first.advance(member.read(first.range(), 2));
  NarrowRanges second(first.next());
  EXPECT_EQ(member.read(second.range(), 2).kvs(0).key(), "c");
}

}  // namespace
}  // namespace etcdmon::etcd
