// Several clusters answer at the addresses of one, and the monitor may watch the empty one.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using model::AnsweringCluster;
using model::Check;
using test::TestCluster;

constexpr ClusterId kWatched{77};
constexpr ClusterId kOther{88};

std::string summary_of(AnsweringCluster watched, AnsweringCluster other) {
  TestCluster cluster(3);
  watched.id = kWatched;
  other.id = kOther;
  cluster.observation.endpoints = {{other.url, {MemberId{9}}, kOther, {}, true}};
  cluster.observation.clusters = {std::move(watched), std::move(other)};
  cluster.run(2);
  return cluster.verdict(Check::kClusterIdMismatch, cluster.observation.endpoints[0].url).summary;
}

TEST(TwoClusters, AreDescribedAlikeWhicheverIsWatched) {
  const AnsweringCluster full{{}, "http://h1:2379", {"m1"}, 4, 300};
  const AnsweringCluster empty{{}, "http://h2:2379", {"m2", "m3"}, 1, 0};
  const auto* const text =
      "The addresses of test lead to 2 different clusters: m1 (http://h1:2379, 300 keys, revision "
      "4) | m2 and m3 (http://h2:2379, 0 keys, revision 1).";
  EXPECT_EQ(summary_of(full, empty), text);
  EXPECT_EQ(summary_of(empty, full), text);
}

TEST(TwoClusters, WhatIsUnknownIsNotZero) {
  const std::pair<AnsweringCluster, const char*> table[] = {
      {{{}, "http://h1:2379", {"m1"}, 4, {}}, "m1 (http://h1:2379, keys unknown, revision 4)"},
      {{{}, "http://h1:2379", {}, 2, 1}, "http://h1:2379 (1 key, revision 2)"},
      {{{}, "http://h1:2379", {}, {}, {}}, "http://h1:2379 (keys unknown, revision unknown)"}};
  for (const auto& [other, text] : table)
    EXPECT_THAT(summary_of({{}, "http://h2:2379", {"m2"}, 1, 0}, other), testing::HasSubstr(text));
}

// Member ids follow from the peer URLs. A member that first ran alone has the id that the others
// expect, and their majority must not declare its data wrong.
TEST(TwoClusters, AMemberOfTheOtherOneIsNotComparedWithThisOne) {
  TestCluster cluster(3);
  cluster["c"].cluster = kOther;
  cluster["c"].revision = 4'000;
  cluster["c"].reads = true;
  cluster.follow({"c"}, "c", 5);
  cluster.run(120);
  for (const auto check : {Check::kRevisionDivergence, Check::kLeaderViewDisagreement,
                           Check::kLeaderDisputed, Check::kSplitBrain, Check::kMisAddressed})
    EXPECT_FALSE(cluster.assessment.has_verdict(check)) << cluster.problems();
  EXPECT_TRUE(cluster.has(Check::kClusterIdMismatch, "c"));
}

}  // namespace
}  // namespace etcdmon::collect
