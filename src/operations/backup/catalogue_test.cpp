#include "backup/catalogue.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/changes/latest.hpp"
#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

// A cluster that runs for some hours, with a backup at its start and a segment at its end.
struct ClusterRun {
  std::uint64_t id;
  const char* host;
  int from;
  int until;
  std::int64_t revision = 100;
  std::int64_t keys = 50;
  bool began_empty = false;
};

WallTime hour_of_run(int hour) {
  return test::kNow + std::chrono::hours(hour);
}

StoredFiles files_of(const std::vector<ClusterRun>& runs) {
  StoredFiles files;
  std::uint32_t number = 0;
  for (const auto& run : runs) {
    const Chain chain{++number, hour_of_run(run.from), ClusterId{run.id}, ChainCause::kRestored};
    files.segments.push_back({{chain, run.revision, run.revision + 9, hour_of_run(run.until)}});
    files.backups.push_back({.name = fmt::format("{}.db", number),
                             .taken_at = hour_of_run(run.from),
                             .revision = run.revision,
                             .keys = run.keys,
                             .cluster_id = chain.cluster,
                             .members = {{.name = "m1",
                                          .peer_urls = {fmt::format("http://{}:2380", run.host)},
                                          .client_urls = {fmt::format("http://{}:1", run.host)}}},
                             .began_empty = run.began_empty});
  }
  return files;
}

TEST(Catalogue, EachRestoreEndsATimeline) {
  const struct {
    std::vector<ClusterRun> runs;
    const char* text;  // the last backup and revision of each, and where the next one began
  } table[] = {
      {{{1, "a", 0, 5}}, ""},
      {{{1, "a", 0, 5}, {1, "a", 6, 9, 104}}, "1.db 109 104;"},
      {{{1, "a", 0, 5}, {2, "a", 6, 7, 109}, {3, "a", 8, 9, 110}}, "2.db 118 110;1.db 109 109;"},
      {{{1, "a", 0, 5}, {2, "a", 6, 9, 1, 0}}, "1.db 109 1 unrelated;"},
  };
  for (const auto& row : table) {
    std::string text;
    for (const auto& each : Catalogue(files_of(row.runs)).earlier_timelines()) {
      text += fmt::format("{} {} {}{};", each.last_backup, each.last_revision, each.next_revision,
                          each.is_related ? "" : " unrelated");
      EXPECT_TRUE(each.has(each.from) && each.has(each.until + std::chrono::microseconds(999)));
      EXPECT_FALSE(each.has(each.until + std::chrono::milliseconds(1)));
    }
    EXPECT_EQ(text, row.text);
  }
}

TEST(Catalogue, ARollbackBringsTheEarlierDataBack) {
  const struct {
    std::int64_t revision;  // with which the first ID returns; it had ended at 109
    const char* text;       // the offered backups, with "!" for newer data
  } table[] = {{109, "!2.db "}, {111, "!2.db 1.db "}, {105, "!2.db !1.db "}};
  const Wording wording{.format_time = [](WallTime) { return "TIME"; }};
  for (const auto& row : table) {
    const Catalogue catalogue(
        files_of({{1, "a", 0, 5}, {2, "a", 6, 7, 104}, {1, "a", 8, 9, row.revision}}));
    std::string text;
    for (const auto& line : find_rolled_back_changes(catalogue, hour_of_run(9), wording).offer) {
      if (line.find("newer data") != std::string::npos) text += '!';
      if (line.starts_with(' ')) text += line.substr(3, 5);
    }
    EXPECT_EQ(text, row.text) << row.revision;
  }
}

TEST(Catalogue, ASecondRestoreBringsTheNewerDataBack) {
  const Wording wording{.format_time = [](WallTime) { return "TIME"; }};
  for (const auto& [revision, lacks_data] : {std::pair(109, false), {108, true}}) {
    const Catalogue catalogue(
        files_of({{1, "a", 0, 5}, {2, "a", 6, 7, 90}, {3, "a", 8, 9, revision}}));
    EXPECT_EQ(find_rolled_back_changes(catalogue, hour_of_run(9), wording).left_out.empty(),
              !lacks_data);
  }
}

TEST(Catalogue, TellsARestoreFromAnotherCluster) {
  const ClusterIdentity first{ClusterId{1}};
  const ClusterIdentity second{ClusterId{2}};
  const struct {
    const char* name;
    std::vector<ClusterRun> runs;
    ClusterIdentity cluster;
    const char* text;  // the histories, foreign ones in brackets; the verdict on hour 1
  } table[] = {
      {"restored", {{1, "a", 0, 5}, {2, "a", 6, 9}}, second, "12 covered by 1, before a restore"},
      {"on other hosts", {{1, "a", 0, 5}, {2, "b", 6, 9}}, {}, "12 covered by 1, before a restore"},
      {"and rolled back",
       {{1, "a", 0, 5}, {2, "a", 6, 7}, {1, "a", 8, 9}},
       first,
       "12 covered by 1, before a restore"},
      {"replaced by an empty one",
       {{1, "a", 0, 5}, {2, "a", 6, 9, 1, 0}},
       second,
       "1 2 foreign by 1, before a restore"},
      {"at the same time", {{1, "a", 0, 5}, {2, "b", 1, 9}}, first, "1 [2] covered by 1"},
      {"the other one", {{1, "a", 0, 5}, {2, "b", 2, 9}}, second, "[1] 2 foreign"},
      {"found by its endpoint",
       {{1, "a", 0, 5}, {2, "b", 1, 9}},
       {.endpoints = {"a:1"}},
       "1 [2] covered by 1"},
      {"unknown", {{1, "a", 0, 5}, {2, "b", 1, 9}}, {}, "1 2 foreign"},
      {"idle while the other one began",
       {{1, "a", 0, 5}, {2, "b", 6, 9}},
       first,
       "1 [2] covered by 1"},
      {"restored beside another",
       {{1, "a", 0, 5}, {3, "b", 1, 4}, {2, "a", 6, 9}},
       second,
       "12 [3] covered by 1, before a restore"},
  };
  for (const auto& row : table) {
    const Catalogue catalogue(files_of(row.runs), row.cluster);
    std::string text;
    for (const auto& history : catalogue.histories()) {
      std::string ids;
      for (const auto id : history.ids) ids += to_hex(id);
      text += history.is_foreign ? "[" + ids + "] " : ids + " ";
    }
    const auto verdict = catalogue.judge({.time = hour_of_run(1)});
    text += name_of(verdict.kind);
    if (verdict.is_readable()) text += " by " + to_hex(verdict.stretch->chain.cluster);
    if (verdict.is_before_restore) text += ", before a restore";
    EXPECT_EQ(text, row.text) << row.name;
  }
}

TEST(Catalogue, LeavesOutAClusterThatTheEndpointsLedToForAWhile) {
  const ClusterRun prod{1, "a", 0, 5, 100, 50, true};
  const ClusterRun staging{2, "a", 6, 7, 800, 90, true};
  const ClusterRun back{1, "a", 8, 9, 109, 50, true};
  const ClusterIdentity first{ClusterId{1}};
  const struct {
    const char* name;
    std::vector<ClusterRun> runs;
    ClusterIdentity cluster;
    const char* text;  // the cluster's backups; then those that are offered as earlier states
  } table[] = {
      {"at the same addresses", {prod, staging, back}, first, "1.db 3.db |"},
      {"on other hosts", {prod, {2, "b", 6, 7, 800}, back}, first, "1.db 3.db |"},
      {"before its next backup", {prod, staging}, first, "1.db |"},
      {"without state.db", {prod, staging, back}, {}, "1.db 3.db |"},
      {"prod was rolled back meanwhile",
       {prod, staging, {1, "a", 8, 9, 104}},
       first,
       "1.db 3.db |1.db "},
      {"prod is restored later",
       {prod, staging, back, {3, "a", 10, 11, 900, 90}},
       {ClusterId{3}},
       "1.db 3.db 4.db |3.db "},
      {"prod is lost later",
       {prod, staging, back, {3, "a", 10, 11, 1, 0, true}},
       {ClusterId{3}},
       "1.db 3.db 4.db |3.db "},
      {"a restore that was rolled back",
       {prod, {2, "a", 6, 7, 800, 90}, back},
       first,
       "1.db 2.db 3.db |2.db "},
  };
  const Wording wording{.format_time = [](WallTime) { return "TIME"; }};
  for (const auto& row : table) {
    const Catalogue catalogue(files_of(row.runs), row.cluster);
    EXPECT_TRUE(catalogue.require_one_cluster()) << row.name;
    std::string text;
    for (const auto& backup : catalogue.files().backups) text += backup.name + " ";
    text += '|';
    for (const auto& line : find_rolled_back_changes(catalogue, hour_of_run(12), wording).offer)
      if (line.starts_with(' ')) text += line.substr(3, 5);
    EXPECT_EQ(text, row.text) << row.name;
  }
}

}  // namespace
}  // namespace etcdmon::backup
