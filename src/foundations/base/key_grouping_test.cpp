#include "base/key_grouping.hpp"

#include <vector>

#include <gtest/gtest.h>

namespace etcdmon {

namespace {

TEST(KeyGrouping, GroupsByPathOrResource) {
  struct Case {
    KeyGrouping grouping;
    std::string_view key;
    std::string_view group;
  };
  const std::vector<Case> cases{
      {{.depth = 2}, "/a/b/c", "/a/b/"},
      {{.depth = 2}, "/a/b", "/a/"},
      {{.depth = 2}, "plain", ""},
      {{.prefix = "/a/", .depth = 1}, "/a/b/c/d", "/a/b/"},
      {{.depth = 2, .separates_short_keys = true}, "/a/b", "/a/b"},
      {{.depth = 2, .separates_short_keys = true}, "/a/b/c", "/a/b/"},
      {{.depth = 1, .separates_short_keys = true}, "plain", "plain"},
      {{.depth = 1, .by_resource = true}, "/registry/a.io/widgets/w", "/registry/a.io/widgets/"},
      {{.depth = 1, .by_resource = true}, "/k8s/pods/default/web", "/k8s/"},
      {{.depth = 1, .by_resource = true, .kubernetes_root = "/k8s/"},
       "/k8s/pods/default/web",
       "/k8s/pods/"},
      {{.prefix = "/registry/pods/", .depth = 1, .by_resource = true},
       "/registry/pods/default/web",
       "/registry/pods/default/"}};
  for (const auto& each : cases)
    EXPECT_EQ(each.grouping.group_of(each.key), each.group) << each.key;
}

}  // namespace

}  // namespace etcdmon
