#include "recovery/history/bursts.hpp"

#include <random>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "recovery/history/stored_object.hpp"
#include "recovery/undo/burst_search.hpp"
#include "recovery/undo/burst_text.hpp"

namespace etcdmon::recovery {
namespace {

enum class Timing : std::uint8_t { kExact, kVague, kUnknown };

struct Written {
  double second = 0;
  std::string key{};
  std::string value = "v";  ///< empty: a deletion
};

std::string api_object(std::string_view kind, int spec, int status = 0, bool terminates = false) {
  return fmt::format(R"({{"kind":"{}","metadata":{{"uid":"1"{}}},"spec":{},"status":{}}})", kind,
                     terminates ? R"(,"deletionTimestamp":"2026-01-01T00:00:00Z")" : "", spec,
                     status);
}

KeyTarget target_named(const std::string& word) {
  KeyTarget target{.word = word};
  target.roots.learn("/registry/namespaces/default", api_object("Namespace", 0));
  if (word != "namespace/shop") return target;
  target.match = KeyTarget::Match::kParent;
  target.parent = "/registry/namespaces/shop";
  return target;
}

// The first write has revision 1. Keys with "new" in their name do not exist before.
void add_writes(BurstFinder& finder, std::vector<Written> writes, Timing timing) {
  std::ranges::stable_sort(writes, {}, &Written::second);
  std::set<std::string> known;
  std::int64_t revision = 0;
  for (const auto& each : writes) {
    const bool is_new = each.key.find("new") != std::string::npos && known.insert(each.key).second;
    const WallTime at(std::chrono::milliseconds(static_cast<int>(each.second * 1000)));
    const auto bucket = at - at.time_since_epoch() % std::chrono::seconds(20);
    std::optional<ChangeTime> time;
    if (timing == Timing::kExact) time = ChangeTime{at, at};
    if (timing == Timing::kVague) time = ChangeTime{bucket, bucket + std::chrono::seconds(20)};
    finder.add({.key = each.key,
                .value = each.value,
                .revision = ++revision,
                .version = is_new ? 1 : 2,
                .is_deletion = each.value.empty()},
               time);
  }
}

std::vector<Written> with_traffic(std::vector<Written> writes, int seconds, int step,
                                  std::string_view pattern) {
  for (int i = 0; i < seconds; i += step)
    writes.push_back({static_cast<double>(i), fmt::format(fmt::runtime(pattern), i)});
  return writes;
}

TEST(Bursts, EachHasTheCommandThatUndoesIt) {
  const std::string web = "/registry/deployments/shop/web";
  const std::string shop = "/registry/namespaces/shop";
  const struct {
    std::string_view name;
    std::string target;
    std::vector<Written> writes;
    std::string commands;
    Timing timing = Timing::kExact;
  } cases[] = {
      {"a pause separates",
       "/app/",
       {{0, "/app/a/1"}, {4, "/app/b/1", ""}, {10, "/app/a/1"}, {11, "/app/a/new"}},
       "revert --from=r3 --to=r4 --delete-newer /app/a/|revert --from=r1 --to=r2 /app/"},
      {"a command stays within the target",
       "/ap",
       {{0, "/app/1"}, {1, "/apple"}},
       "revert --from=r1 --to=r2 --prefix /ap"},
      {"a heartbeat does not join", "/app/",
       with_traffic({{10.5, "/app/a"}, {80.5, "/app/b"}}, 100, 2, "/app/heartbeat"),
       "revert --from=r43 --to=r43 /app/b|revert --from=r7 --to=r7 /app/a"},
      {"steady traffic is apart", "/app/",
       with_traffic({{10.5, "/app/config/a"}, {11.5, "/app/config/b"}}, 30, 1, "/app/orders/new{}"),
       "revert --from=r12 --to=r14 /app/config/|"
       "revert --from=r1 --to=r32 --delete-newer /app/orders/"},
      {"also with vague times", "/app/",
       with_traffic({{5.5, "/app/config/a"}, {6.5, "/app/config/b"}}, 15, 1, "/app/orders/new{}"),
       "revert --from=r7 --to=r9 /app/config/|revert --from=r1 --to=r17 --delete-newer "
       "/app/orders/",
       Timing::kVague},
      {"a good write may precede the accident",
       "/app/",
       {{0, "/app/a"}, {0, "/app/b"}, {8, "/app/a"}, {8, "/app/b", ""}},
       "revert --from=r3 --to=r4 /app/|revert --from=r1 --to=r2 /app/",
       Timing::kVague},
      {"a new key has no earlier value to return to",
       "/app/",
       {{0, "/app/new"}, {1, "/app/new"}, {1, "/app/new"}},
       "revert --from=r2 --to=r3 /app/new|revert --from=r1 --to=r1 --delete-newer /app/new"},
      {"an earlier creation may be unrelated",
       "/app/",
       {{0, "/app/new"}, {900, "/app/a"}},
       "revert --from=r2 --to=r2 /app/a|revert --from=r1 --to=r1 --delete-newer /app/new",
       Timing::kUnknown},
      {"the work of controllers is no burst",
       "namespace/shop",
       {{0, web, api_object("Deployment", 1)},
        {20, web, api_object("Deployment", 1, 1)},
        {40, "/registry/pods/shop/web-1"},
        {60, "/registry/events/shop/a", ""}},
       "revert --from=r1 --to=r1 " + web},
      {"unless it is named",
       "/registry/pods/",
       {{0, "/registry/pods/shop/a"}},
       "revert --from=r1 --to=r1 /registry/pods/shop/a"},
      {"several resources",
       "namespace/shop",
       {{0, web}, {1, "/registry/secrets/shop/a", ""}, {2, "/registry/secrets/shop/new"}},
       "undelete --deletion=2 namespace/shop|revert --from=r1 --to=r3 namespace/shop"},
      {"a namespace is deleted",
       "namespace/shop",
       {{0, shop, api_object("Namespace", 0, 0, true)}, {4, web, ""}, {8, shop, ""}},
       "undelete --deletion=2 namespace/shop",
       Timing::kVague},
      {"new objects", "namespace/shop", {{0, "/registry/secrets/shop/new"}}, ""},
  };
  for (const auto& each : cases) {
    const auto target = target_named(each.target);
    BurstFinder finder(target);
    add_writes(finder, each.writes, each.timing);
    std::vector<std::string> commands;
    for (const auto& burst : finder.take_since(0))
      for (const auto& command : undo_commands({.ctl = ""}, target, burst))
        commands.push_back(command.substr(1));
    EXPECT_EQ(fmt::to_string(fmt::join(commands, "|")), each.commands) << each.name;
  }
}

TEST(Bursts, FromBeforeARestoreAreNeverOnlyDeleted) {
  const KeyTarget target{.word = "/a/"};
  const PrintedCommands earlier{.ctl = "ctl", .history_flag = " --history=T"};
  Burst burst{.first = 3, .last = 5, .scope = target, .created = 3};
  burst.has_revertible_keys = burst.has_new_plain_keys = true;
  EXPECT_EQ(undo_commands({}, target, burst).size(), 1U);
  EXPECT_TRUE(undo_commands(earlier, target, burst).empty());
  burst.overwritten = 1;
  EXPECT_EQ(undo_commands(earlier, target, burst).size(), 1U);
  EXPECT_EQ(describe_removed(earlier, target, {"/a/1", "/a/2", "/a/3", "/a/4"}),
            (std::vector<std::string>{"The restore removed 4 keys",
                                      R"(  "/a/1", "/a/2", "/a/3" and 1 more)",
                                      "  ctl undelete --history=T /a/"}));
}

TEST(Bursts, TellAStatusReportInProtobuf) {
  const auto field = [](int number, const std::string& bytes) {
    return fmt::format("{}{}{}", static_cast<char>(number * 8 + 2), static_cast<char>(bytes.size()),
                       bytes);
  };
  const auto node = [&field](const std::string& range, const std::string& phase) {
    const auto object =
        field(1, field(5, "uid")) + field(2, field(1, range)) + field(3, field(3, phase));
    const auto stored = field(1, field(1, "v1") + field(2, "Node")) + field(2, object);
    return outline_of(std::string("k8s\0", 4) + stored).fingerprint;
  };
  EXPECT_EQ(node("10.0.0.0/24", "Pending"), node("10.0.0.0/24", "Running"));
  EXPECT_NE(node("10.0.0.0/24", "Running"), node("10.0.1.0/24", "Running"));
}

TEST(Bursts, AreNotCutWhereTheHistoryIsReadInPieces) {
  const auto target = target_named("/");
  BurstFinder finder(target);
  add_writes(finder, {{0, "/a"}, {20, "/b"}, {21, "/c"}, {40, "/d"}}, Timing::kExact);
  const auto newer = finder.take_since(3);
  ASSERT_EQ(newer.size(), 2U);
  EXPECT_EQ(newer[1].first_keys, (std::vector<std::string>{"/b", "/c"}));
  EXPECT_EQ(finder.take_since(0).size(), 1U);
  EXPECT_EQ(finder.size(), 0U);
}

TEST(Bursts, DoNotJoinALateChangeToOneWithAKnownTime) {
  const auto target = target_named("/");
  BurstFinder finder(target);
  const WallTime stopped(std::chrono::seconds(100));
  finder.add({.key = "/good", .value = "v", .revision = 1, .version = 2},
             ChangeTime{stopped, stopped});
  finder.add({.key = "/bad", .value = "v", .revision = 2, .version = 2},
             ChangeTime{stopped, stopped + std::chrono::seconds(30)});
  EXPECT_EQ(finder.take_since(0).size(), 2U);
}

TEST(Bursts, EndAtARestore) {
  const auto target = target_named("/");
  const struct {
    std::string_view name;
    std::int64_t backup, last_logged, first_seen, compacted;
    std::string bursts;
  } cases[] = {{"to the latest state", 0, 3, 3, 0, "4-5 1-3 "},
               {"seen after new writes", 0, 3, 5, 0, "4-5 1-3 "},
               {"to an earlier time", 0, 90, 5, 1, "3-5 1-2 "},
               {"to a backup", 3, 90, 5, 0, "4-5 1-3 "}};
  for (const auto& each : cases) {
    BurstFinder finder(target);
    add_writes(finder, {{0, "/a"}, {1, "/b"}, {2, "/c"}, {3, "/d"}, {4, "/e"}}, Timing::kVague);
    const backup::Stretch before{.last = each.last_logged, .backups = {{.revision = each.backup}}};
    for (const auto revision : possible_restore_points(before, each.first_seen, {each.compacted}))
      finder.cut_after(revision);
    std::string bursts;
    for (const auto& burst : finder.take_since(0))
      bursts += fmt::format("{}-{} ", burst.first, burst.last);
    EXPECT_EQ(bursts, each.bursts) << each.name;
  }
}

TEST(Bursts, StayWithinThePeriod) {
  const auto target = target_named("/");
  const auto at = [](int second) { return WallTime(std::chrono::seconds(second)); };
  const Period period{.from = backup::PointInTime{.time = at(10)},
                      .to = backup::PointInTime{.time = at(14)}};
  const struct {
    std::vector<std::pair<int, int>> times;  // the earliest and the latest second of each revision
    std::string text;                        // "?": may be outside; "+": continues outside
  } cases[] = {{{{10, 10}, {14, 14}}, "r1 --to=r2 "},
               {{{9, 9}, {10, 10}, {14, 14}, {15, 15}}, "+r2 --to=r3 "},
               {{{11, 11}, {12, 12}, {12, 20}}, "?r3 --to=r3 r1 --to=r2 "},
               {{{8, 16}, {8, 16}, {16, 20}}, "?+r1 --to=r2 "}};
  for (const auto& each : cases) {
    BurstFinder finder(target);
    std::int64_t revision = 0;
    for (const auto& [earliest, latest] : each.times) {
      const auto key = fmt::format("/{}", ++revision);
      const ChangeTime time{at(earliest), at(latest)};
      finder.add({.key = key, .value = "v", .revision = revision, .version = 2}, time,
                 period.place(revision, time));
    }
    auto bursts = finder.take_since(0);
    std::erase_if(bursts,
                  [](const Burst& burst) { return burst.placement == Placement::kOutside; });
    std::string text;
    for (const auto& line : describe_bursts({}, target, bursts)) {
      if (line.find("or outside the period") != std::string::npos) text += '?';
      if (line.find("continues outside") != std::string::npos) text += '+';
      if (const auto from = line.find("--from="); from != std::string::npos)
        text += line.substr(from + 7, 11);
    }
    EXPECT_EQ(text, each.text);
  }
}

TEST(Bursts, EveryChangeIsUndoneByExactlyOneCommand) {
  const auto target = target_named("/");
  for (unsigned seed = 0; seed < 60; ++seed) {
    std::mt19937 random(seed);
    std::vector<Written> writes;
    double second = 0;
    for (int i = 0; i < 120; ++i) {
      second += random() % 25 == 0 ? 30 : static_cast<double>(random() % 20) / 10;
      const auto folder = random() % 4;
      const auto subfolder = random() % 2;
      const auto* const kind = random() % 8 == 0 ? "new" : "old";
      writes.push_back({second, fmt::format("/{}/{}/{}{}", folder / 3, subfolder, kind, i % 50)});
    }
    BurstFinder finder(target);
    add_writes(finder, writes, static_cast<Timing>(seed % 3));
    const auto bursts = finder.take_since(0);
    for (std::int64_t revision = 1; revision <= std::ssize(writes); ++revision) {
      const auto& key = writes[static_cast<std::size_t>(revision - 1)].key;
      const auto undoes = [&](const Burst& each) {
        return each.first <= revision && revision <= each.last && each.scope.keys().has(key);
      };
      ASSERT_EQ(std::ranges::count_if(bursts, undoes), 1) << "seed " << seed << ": " << revision;
    }
  }
}

}  // namespace
}  // namespace etcdmon::recovery
