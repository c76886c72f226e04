#include "ctl/analysis/prefix_usage.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "wire/rpc.pb.h"

namespace etcdmon::ctl {
namespace {

wire::KeyValue pair(const std::string& key, std::size_t size, std::int64_t version = 1) {
  wire::KeyValue kv;
  kv.set_key(key);
  kv.set_value(std::string(size, 'x'));
  kv.set_version(version);
  return kv;
}

TEST(PrefixGroups, DistinguishAsManySegmentsAsRequested) {
  const KeyGrouping two{.depth = 2};
  EXPECT_EQ(two.group_of("/registry/pods/default/web"), "/registry/pods/");
  EXPECT_EQ(two.group_of("/registry/ranges"), "/registry/");
  EXPECT_EQ(two.group_of("a/b/c"), "a/b/");
  EXPECT_EQ(two.group_of("plain"), "");
  const KeyGrouping below{.prefix = "/registry/pods/", .depth = 1};
  EXPECT_EQ(below.group_of("/registry/pods/default/web"), "/registry/pods/default/");
}

TEST(PrefixGroups, AreResourcesOfKubernetesByDefault) {
  const KeyGrouping all{.depth = 2, .by_resource = true};
  EXPECT_EQ(all.group_of("/registry/pods/default/web"), "/registry/pods/");
  EXPECT_EQ(all.group_of("/registry/cert-manager.io/certificates/default/web"),
            "/registry/cert-manager.io/certificates/");
  EXPECT_EQ(all.group_of("app/config/x/y"), "app/config/");
  const KeyGrouping pods{.prefix = "/registry/pods/", .depth = 1, .by_resource = true};
  EXPECT_EQ(pods.group_of("/registry/pods/default/web"), "/registry/pods/default/");
}

TEST(UsageReport, SortsPrefixesBySize) {
  UsageReport report({.depth = 1});
  report.add(pair("a/1", 10, 3));
  report.add(pair("a/2", 20));
  report.add(pair("b/1", 100));
  EXPECT_EQ(report.total().keys, 3);
  EXPECT_EQ(report.total().bytes, 139);
  const auto rows = report.rows(0);
  ASSERT_EQ(rows.size(), 2U);
  EXPECT_EQ(rows[0].prefix, "b/");
  EXPECT_EQ(rows[1].keys, 2);
  EXPECT_EQ(rows[1].largest, 23);
  EXPECT_EQ(rows[1].writes, 4);
  EXPECT_EQ(report.rows(1).size(), 1U);
  EXPECT_EQ(to_text(report, 1, Format::kJson),
            R"({"keys":3,"size_bytes":139,"largest_bytes":103,"writes":5,"prefixes":[)"
            R"({"prefix":"b/","keys":1,"size_bytes":103,"largest_bytes":103,"writes":1}],)"
            R"("largest_keys":[{"key":"b/1","size_bytes":103,"writes":1}]})");
  EXPECT_THAT(to_text(report, 0, Format::kSimple),
              testing::HasSubstr("\"b/\" |    1 | 103 B |  74.1% |   103 B |      1 |\n"));
}

TEST(UsageReport, NamesTheLargestKeys) {
  UsageReport report({.depth = 2, .by_resource = true});
  for (std::size_t i = 0; i < 2 * UsageReport::kMaxKeys; ++i)
    report.add(pair("/registry/pods/default/" + std::to_string(i), 10));
  report.add(pair("/registry/example.com/widgets/shop/large", 900));
  for (std::size_t i = 0; i < 2 * UsageReport::kMaxKeys; ++i)
    report.add(pair("/registry/pods/shop/" + std::to_string(i), 10));
  EXPECT_EQ(report.keys(0).size(), UsageReport::kMaxKeys);
  ASSERT_EQ(report.keys(1).size(), 1U);
  EXPECT_EQ(report.keys(1)[0].key, "/registry/example.com/widgets/shop/large");
  EXPECT_THAT(
      to_text(report, 2, Format::kSimple),
      testing::AllOf(testing::HasSubstr(" pods |"), testing::HasSubstr(" widgets.example.com |")));
}

}  // namespace
}  // namespace etcdmon::ctl
