#include "ctl/changes/deletion_plan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::ctl {
namespace {

using etcd::KeyRange;

struct DeletionCase {
  const char* name;
  DeletionScope scope;
  bool asks;
  const char* text;  ///< in the lines of the plan
};

TEST(PlanToDelete, AsksBeforeNearlyAllKeysOrObjectsOfKubernetesGo) {
  const DeletionCase cases[] = {
      {"NoKeys", {.keys = 0}, false, "deletes 0 keys"},
      {"EveryKey", {.keys = 70, .all_keys = 70}, true, "every key in the cluster: 70 keys"},
      {"NineOfTen", {.keys = 90, .all_keys = 100}, true, "90 of the 100 keys"},
      {"EveryKeyOfAFew", {.keys = 9, .all_keys = 9}, false, "every key in the cluster: 9 keys"},
      {"LessThanNineOfTen", {.keys = 89, .all_keys = 100}, false, "89 of the 100 keys"},
      {"AnApplication",
       {.keys = 2, .all_keys = 100, .first_keys = {"/app/a", "/app/b"}},
       false,
       R"(The first keys are "/app/a", "/app/b".)"},
      {"AllOfOneKubernetesOfTwo",
       {.keys = 40, .all_keys = 100, .kubernetes = KubernetesObjects{"/k8s-a/", 40, 40}},
       true,
       "40 of the 40 Kubernetes objects under /k8s-a/"},
      {"AnUnknownNumber", {.error = "permission denied"}, true, "an unknown number of keys"},
      {"FewKeysOfAClusterOfUnknownSize",
       {.keys = 99, .error = "permission denied"},
       false,
       "could be counted: permission denied"},
      {"ManyKeysOfAClusterOfUnknownSize",
       {.keys = 100, .error = "permission denied"},
       true,
       "deletes 100 keys"},
  };
  for (const auto& c : cases) {
    SCOPED_TRACE(c.name);
    EXPECT_EQ(needs_confirmation(c.scope), c.asks);
    const auto plan = plan_to_delete(c.scope);
    EXPECT_THAT(fmt::format("{}", fmt::join(plan.lines, "\n")), testing::HasSubstr(c.text));
    EXPECT_THAT(plan.question, testing::HasSubstr("Type y to delete"));
    EXPECT_EQ(plan.danger, "") << "scripts are not refused";
  }
}

std::string to_text(const std::optional<KeyRange>& range) {
  if (!range) return "none";
  return range->key + " to " + (range->end == std::string(1, '\0') ? "the end" : range->end);
}

TEST(Overlap, IsWhatBothRangesContain) {
  const auto registry = KeyRange::prefix("/registry/");
  EXPECT_EQ(to_text(overlap(KeyRange::all(), registry)), "/registry/ to /registry0");
  EXPECT_EQ(to_text(overlap(registry, KeyRange::all())), "/registry/ to /registry0");
  EXPECT_EQ(to_text(overlap(KeyRange::from("/registry/p"), registry)), "/registry/p to /registry0");
  EXPECT_EQ(to_text(overlap({"/a", "/registry/p"}, registry)), "/registry/ to /registry/p");
  EXPECT_EQ(to_text(overlap(KeyRange::from("a"), KeyRange::from("b"))), "b to the end");
  EXPECT_EQ(to_text(overlap(KeyRange::prefix("/app/"), registry)), "none");
  EXPECT_EQ(to_text(overlap({"b", "a"}, KeyRange::all())), "none");
  EXPECT_EQ(to_text(overlap(KeyRange::one("/app"), registry)), "none");
}

TEST(PossibleRoots, AreTheDirectoriesOfAKey) {
  const struct {
    const char* key;
    std::vector<std::string> roots;
    const char* next;  ///< where the search continues
  } cases[] = {
      {"/clusters/a/pods/web", {"/clusters/", "/clusters/a/", "/clusters/a/pods/"}, "/clusters0"},
      {"/a/b/c/d/e/f", {"/a/", "/a/b/", "/a/b/c/", "/a/b/c/d/"}, "/a0"},
      {"/plain", {}, "/plain"},
  };
  for (const auto& c : cases) {
    EXPECT_EQ(possible_roots(c.key), c.roots) << c.key;
    EXPECT_EQ(range_after(c.key).key.c_str(), std::string(c.next)) << c.key;
    EXPECT_GT(range_after(c.key).key, c.key);
  }
}

}  // namespace
}  // namespace etcdmon::ctl
