#include "recovery/undo/revert_plan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "recovery/undo/revert_record.hpp"
#include "recovery/undo/value_difference.hpp"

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
  if (!plan.has_keys()) return "not in the period";
  if (!plan.changed_again.empty()) return "changed again";
  if (!plan.newer.empty()) return "newer";
  if (plan.unchanged > 0) return "unchanged";
  if (plan.unreverted() == 0) return "left alone";
  return "blocked: " + plan.left_out[0].command;
}

TEST(RevertId, NamesOnlyTheRevisionsOfTheRevert) {
  RevertRecord record;
  for (const auto revision : {7, 9, 10, 10, 11})
    record.writes.push_back({.after = {.key = "/k", .revision = revision}});
  const auto text = record.id().to_string();
  EXPECT_TRUE(text.starts_with("r7,r9-r11@")) << text;
  const auto id = RevertId::parse(text);
  ASSERT_TRUE(id);
  EXPECT_EQ(id->checksum, record.id().checksum);
  for (std::int64_t revision = 6; revision <= 12; ++revision)
    EXPECT_EQ(id->has(revision), revision == 7 || (revision >= 9 && revision <= 11)) << revision;
  for (const auto* const wrong :
       {"", "r7", "@0123abcd", "7@0123abcd", "r7@0123", "r7@0123abcx", "r9,r7@0123abcd",
        "r9-r7@0123abcd", "r7-@0123abcd", "r0@0123abcd"})
    EXPECT_FALSE(RevertId::parse(wrong)) << wrong;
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
    std::string history_flag{};
  } cases[] = {
      {kSecret, kOld, true},
      {kSecret, kOld, false, false},
      {kSecret, kOld, false, true, 8},
      {kSecret, kOld, false, true, 1, " --history=2026-01-01T00:00:00Z"},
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
              .history_flag = each.history_flag,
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
    for (const auto& lines : {describe(revert, each.target, 3),
                              describe(undelete, each.target, PlanStage::kQuestion, 3)}) {
      EXPECT_EQ(lines.size(), 6 + each.folders) << each.pattern;
      EXPECT_EQ(lines.back(), each.last_line);
    }
  }
}

TEST(RevertPlan, UndoesAPeriodAndLeavesLaterWorkAlone) {
  const auto object = [](int a, int b, int status = 0) {
    return fmt::format(
        R"({{"kind":"A","apiVersion":"v1","metadata":{{"uid":"1"}},"a":{},"b":{},"status":{}}})", a,
        b, status);
  };
  constexpr std::string_view kObject = "/registry/a/b";
  const struct {
    std::string_view key;
    std::string then, end, now;  ///< empty: the key does not exist
    std::int64_t last_write;     ///< the period ends at 8
    std::string outcome;
    bool deletes_newer = false;
  } cases[] = {
      {"/k", "good", "bad", "bad", 8, "good if at 8"},
      {"/k", "good", "", "", 8, "good if at 0"},
      {"/k", "good", "good", "later", 9, "not in the period"},
      {"/k", "good", "good", "", 9, "not in the period"},
      {"/k", "", "", "later", 9, "not in the period", true},
      {"/k", "good", "bad", "later", 9, "changed again"},
      {"/k", "good", "bad", "bad", 9, "good if at 9"},
      {"/k", "good", "bad", "", 9, "changed again"},
      {"/k", "good", "", "later", 9, "changed again"},
      {"/k", "good", "", "", 9, "changed again"},
      {"/k", "good", "bad", "good", 9, "unchanged"},
      {"/k", "", "bad", "bad", 8, "newer"},
      {"/k", "", "bad", "bad", 8, "delete if at 8", true},
      {"/k", "", "bad", "later", 9, "changed again", true},
      {"/k", "", "bad", "", 9, "unchanged", true},
      {kObject, object(1, 1), object(2, 1), object(2, 1, 5), 9, "patch a"},
      {kObject, object(1, 1), object(1, 2), object(3, 2), 9, "patch b"},
      {kObject, object(1, 1), object(2, 2), object(3, 2), 9, "patch b"},
      {kObject, object(1, 1), object(2, 1), object(3, 1), 9, "changed again"},
      {kObject, object(1, 1), object(1, 1, 5), object(3, 1), 9, "unchanged"},
      {kObject, object(1, 1), object(2, 1), "", 9, "changed again"},
      {kObject, object(1, 1), "", "", 8, "blocked: ctl undelete --rev=7 /registry/a/b"},
      {kObject, "k8s:enc:aescbc:v1:k:1", "k8s:enc:aescbc:v1:k:2", "k8s:enc:aescbc:v1:k:3", 9,
       "changed again"},
  };
  for (const auto& each : cases) {
    const snapshot::KeyEntry then{each.key, each.then, 5, 1};
    const snapshot::KeyEntry end{each.key, each.end, 8, 1};
    const snapshot::KeyEntry now{each.key, each.now, each.last_write, 1};
    const auto if_exists = [](const auto& entry) { return entry.value.empty() ? nullptr : &entry; };
    RevertPlan plan;
    plan.add_for_period(if_exists(then), if_exists(end), if_exists(now), {},
                        {.revision = 7,
                         .deletes_newer = each.deletes_newer,
                         .ctl = "ctl",
                         .was_written_later = [&](std::string_view) { return now.revision > 8; }});
    EXPECT_EQ(outcome_of(plan), each.outcome) << each.then << ", " << each.end << ", " << each.now;
    for (const auto& changed : plan.objects) EXPECT_EQ(changed.patch.fields.size(), 1U);
  }
}

TEST(RevertPlan, ShowsValuesExceptThoseOfSecrets) {
  const std::string secret = R"({"kind":"Secret","apiVersion":"v1","data":"sesame"})";
  const struct {
    std::string then, now;
    bool shows_secrets, is_shown;
  } cases[] = {{"sesame", "new", false, true},
               {secret, "new", false, false},
               {"old", secret, false, false},
               {secret, "new", true, true}};
  for (const auto& each : cases) {
    const snapshot::KeyEntry then{"/copy", each.then, 5};
    const snapshot::KeyEntry now{"/copy", each.now, 9};
    RevertPlan plan;
    plan.add(&then, &now, {}, {});
    const auto text = fmt::to_string(fmt::join(describe(plan, "/", 9, each.shows_secrets), ""));
    EXPECT_EQ(text.find("sesame") != std::string::npos, each.is_shown) << text;
  }
}

TEST(ValueDifference, ShowsThePlaceThatChanges) {
  const std::string filler(100, 'x');
  const struct {
    std::optional<std::string> from, to;
    std::string shown;
  } cases[] = {
      {"bad", "good", R"("bad" -> "good")"},
      {std::nullopt, "", R"(not set -> "")"},
      {"\x1b[2J\xff", std::nullopt, R"("\x1b[2J\xff" -> not set)"},
      {"same", "same", ""},
      {filler + "1", filler + "2", R"(..."xxxxxxxxxxxxxxx1" -> ..."xxxxxxxxxxxxxxx2")"},
      {R"({"a":{"b":0,"c":1},"d":"x"})", R"({"a":{"b":9,"c":1}})",
       R"(a.b: 0 -> 9|d: "x" -> not set)"},
      {R"({"a":1})", R"({"a": 1})", R"("{\"a\":1}" -> "{\"a\": 1}")"},
      {"a\nb\nc\n", "a\nB\nc\nd\n", R"(line 2: "b" -> "B"|line 4: not set -> "d")"},
      {"a\nb", "b\na", R"("a\nb" -> "b\na")"},
  };
  for (const auto& each : cases)
    EXPECT_EQ(fmt::to_string(fmt::join(describe_value_change(each.from, each.to), "|")),
              each.shown);
  std::string lines;
  std::string nested;
  for (int i = 0; i < 20'000; ++i) {
    lines += fmt::format("{}\n", i);
    nested += R"({"a":)";
  }
  EXPECT_EQ(describe_value_change(lines, "a\nb").back(), "and 19995 more differences");
  const std::string braces(20'000, '}');
  EXPECT_EQ(describe_value_change(nested + "1" + braces, nested + "2" + braces).size(), 1U);
}

}  // namespace
}  // namespace etcdmon::recovery
