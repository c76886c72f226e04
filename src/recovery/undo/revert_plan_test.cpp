#include "recovery/undo/revert_plan.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace etcdmon::recovery {
namespace {

struct RevertedValue {
  std::string value{};  ///< empty: the key does not exist
  std::int64_t lease = 0;
};

std::string outcome_of(const RevertPlan& plan) {
  if (!plan.writes.empty()) {
    using Action = PlannedWrite::Action;
    const auto& write = plan.writes[0];
    return fmt::format(
        "{} if at {}{}{}", write.action == Action::kDelete ? "delete" : write.entry.value,
        write.seen_revision, write.action == Action::kPutKeepingLease ? ", with lease" : "",
        plan.lose_lease > 0 ? ", detached" : "");
  }
  if (!plan.objects.empty()) return plan.objects[0].command;
  if (!plan.newer.empty()) return "newer";
  if (plan.unchanged > 0) return "unchanged";
  if (plan.unreverted() == 0) return "left alone";
  return "blocked: " + plan.left_out[0].command;
}

TEST(RevertPlan, WritesOnlyPlainKeysAndNeverInventsALease) {
  const auto object = [](int data, int status = 0) {
    return fmt::format(
        R"({{"kind":"A","apiVersion":"v1","metadata":{{"uid":"1"}},"data":{},"status":{}}})", data,
        status);
  };
  constexpr std::string_view kObject = "/registry/a/b";
  const std::string undelete = "blocked: ctl undelete --rev=7 /registry/a/b";
  const struct {
    std::string_view key;
    RevertedValue then, now;
    std::string outcome;
    bool deletes_newer = false;
  } cases[] = {
      {"/k", {"old"}, {"old"}, "unchanged"},
      {"/k", {"old"}, {"new"}, "old if at 9"},
      {"/k", {"old"}, {}, "old if at 0"},
      {"/k", {}, {"new"}, "newer"},
      {"/k", {}, {"new"}, "delete if at 9", true},
      {"/k", {}, {"new", 1}, "left alone", true},
      {"/k", {"old", 1}, {"new", 1}, "old if at 9, with lease"},
      {"/k", {"old", 1}, {"new", 2}, "left alone"},
      {"/k", {"old", 1}, {"new"}, "left alone"},
      {"/k", {"old", 1}, {}, "left alone"},
      {"/k", {"old"}, {"old", 1}, "old if at 9, detached"},
      {"/calico/a", {object(1)}, {object(2)}, object(1) + " if at 9"},
      {kObject,
       {object(1)},
       {object(2)},
       "ctl decode --at=r7 --manifest /registry/a/b | kubectl replace -f -"},
      {kObject, {object(1, 1)}, {object(1, 2)}, "unchanged"},
      {kObject, {object(1)}, {}, undelete},
      {kObject, {object(1), 1}, {}, "left alone"},
      {kObject, {"k8s:enc:aescbc:v1:key1:a"}, {"k8s:enc:aescbc:v1:key1:b"}, undelete},
      {kObject, {}, {object(1)}, "blocked: ", true},
  };
  for (const auto& each : cases) {
    const snapshot::KeyEntry then{each.key, each.then.value, 5, 1, 1, each.then.lease};
    const snapshot::KeyEntry now{each.key, each.now.value, 9, 1, 2, each.now.lease};
    RevertPlan plan;
    plan.add(then.value.empty() ? nullptr : &then, now.value.empty() ? nullptr : &now, {},
             {.revision = 7, .deletes_newer = each.deletes_newer, .ctl = "ctl"});
    EXPECT_EQ(outcome_of(plan), each.outcome) << then.value << " to " << now.value;
  }
}

TEST(RevertPlan, AKeyThatItHasDeletedDoesNotBecomeAPrefix) {
  for (const bool exists : {false, true}) {
    EXPECT_TRUE(is_single_key("/app", exists, {.deletes_newer = true}));
    EXPECT_FALSE(is_single_key("/app/", exists, {.deletes_newer = true}));
    EXPECT_EQ(is_single_key("/app", exists, {}), exists);
  }
}

}  // namespace
}  // namespace etcdmon::recovery
