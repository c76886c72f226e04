#include "recovery/undo/revert_plan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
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
  if (!plan.objects.empty()) return "patch " + plan.objects[0].patch.fields[0].name;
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
      {kObject, {object(1)}, {object(2)}, "patch data"},
      {kObject, {object(1, 1)}, {object(1, 2)}, "unchanged"},
      {kObject, {object(1)}, {}, undelete},
      {kObject, {object(1), 1}, {}, "left alone"},
      {kObject, {"k8s:enc:aescbc:v1:key1:a"}, {"k8s:enc:aescbc:v1:key1:b"}, "blocked: "},
      {kObject, {"\xd9\xd9\xf7"}, {object(1)}, "blocked: ctl get --at=r7 /registry/a/b"},
      {"/registry/secrets/a/sh.helm.release.v1.web.v1", {object(1)}, {object(2)}, "left alone"},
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

TEST(RevertPlan, AdvisesADeletionOnlyIfTheOldValueCanReturn) {
  constexpr std::string_view kSecret = "/registry/secrets/shop/login";
  constexpr std::string_view kOld = "k8s:enc:aescbc:v1:key1:old";
  const struct {
    std::string_view key, then;
    bool is_advised = false;
    bool is_key_in_use = true;
    std::int64_t created = 1;
    std::string time_before_restore{};
  } cases[] = {
      {kSecret, kOld, true},
      {kSecret, kOld, false, false},
      {kSecret, kOld, false, true, 8},
      {kSecret, kOld, false, true, 1, "2026-01-01T00:00:00Z"},
      {kSecret, "k8s:enc:kms:v1:vault:old"},
      {kSecret, "\xd9\xd9\xf7"},
      {"/registry/persistentvolumeclaims/shop/data", kOld},
      {"/registry/namespaces/shop", kOld},
      {"/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com", kOld},
  };
  for (const auto& each : cases) {
    const snapshot::KeyEntry then{each.key, each.then, 5, 1};
    const snapshot::KeyEntry now{each.key, "k8s:enc:aescbc:v1:key2:new", 9, each.created};
    RevertPlan plan;
    plan.add(&then, &now, {},
             {.revision = 7,
              .time_before_restore = each.time_before_restore,
              .is_key_in_use = [&each](const snapshot::KeyEntry&) { return each.is_key_in_use; }});
    ASSERT_EQ(plan.unreverted(), 1U);
    const auto& advice = plan.left_out[0];
    EXPECT_EQ(advice.reason.find("kubectl delete") != std::string::npos, each.is_advised)
        << each.key << advice.reason;
    EXPECT_EQ(advice.command.find("undelete") != std::string::npos, each.is_advised);
  }
}

TEST(RevertPlan, KeepsSecretValuesOutOfCommandsAndOffTheTerminal) {
  const auto secret = [](std::string_view password) {
    return fmt::format(
        R"({{"kind":"Secret","apiVersion":"v1","metadata":{{"uid":"1"}},"data":{{"a":"{}"}}}})",
        password);
  };
  const auto old = secret("sesame1");
  const auto present = secret("sesame2");
  const snapshot::KeyEntry then{"/registry/secrets/shop/login", old, 5};
  const snapshot::KeyEntry now{then.key, present, 9};
  RevertPlan plan;
  plan.add(&then, &now, {}, {});
  const auto& object = plan.objects.at(0);
  EXPECT_EQ(object.command.find("sesame"), std::string::npos);
  for (const bool shows : {false, true})
    EXPECT_EQ(
        fmt::to_string(fmt::join(describe(object, shows), "")).find("sesame") != std::string::npos,
        shows);
}

TEST(RevertPlan, ALongPlanNamesEveryFolder) {
  const struct {
    std::string_view target, pattern, last;
    std::size_t folders;
    std::string last_line;
  } cases[] = {
      {"/shop", "/shop/{}", "/shop2/config", 2, R"(  "/shop2/"  1 key)"},
      {"/shop", "/shop/{}/a", "/shop2/a/b", 2, R"(  "/shop2/"  1 key)"},
      {"/a/shop", "/a/shop{}/a", "/a/shops/a", 101, R"(  "/a/shops/"  1 key)"},
      {"/shop/", "/shop/a/b/{}", "/shop/a/c/1", 2, R"(  "/shop/a/c/"  1 key)"},
      {"/users/", "/users/{}/name", "/users/x", 1, R"(  "/users/"  101 keys)"},
      {"namespace/a", "/registry/pods/a/{}", "/registry/secrets/a/b", 2,
       R"(  "/registry/secrets/a/"  1 key)"},
      {"", "{}", "x", 1, "  (no folder)  101 keys"},
  };
  for (const auto& each : cases) {
    std::vector<std::string> keys;
    for (int i = 0; i < 100; ++i) keys.push_back(fmt::format(fmt::runtime(each.pattern), i));
    keys.emplace_back(each.last);
    RevertPlan revert;
    UndeletePlan undelete;
    for (const auto& key : keys) {
      revert.writes.push_back({.entry = {.key = key}});
      undelete.writes.push_back({.entry = {.key = key}});
    }
    for (const auto& lines :
         {describe(revert, each.target, 3), describe(undelete, each.target, 3)}) {
      EXPECT_EQ(lines.size(), 6 + each.folders) << each.pattern;
      EXPECT_EQ(lines.back(), each.last_line);
    }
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
