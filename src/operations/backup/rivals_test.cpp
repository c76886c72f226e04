#include "backup/rivals.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

using testing::AllOf;
using testing::HasSubstr;

// The files of clusters with one ID. Times are minutes.
struct SameIdFolder {
  static WallTime at(int minute) { return test::kNow + std::chrono::minutes(minute); }

  // With a segment and a backup at its start. It is named by its number.
  Chain begin(int minute, std::int64_t revision, ChainCause cause, const char* mark = "aa") {
    chains.push_back(
        {static_cast<std::uint32_t>(chains.size() + 1), at(minute), ClusterId{7}, cause});
    files.segments.push_back({{chains.back(), revision, revision, at(minute), mark}});
    back_up(chains.back(), minute, revision);
    return chains.back();
  }
  void store(const Chain& chain, int minute, std::int64_t first, std::int64_t last,
             const char* mark = "aa") {
    files.segments.push_back({{chain, first, last, at(minute), mark}});
  }
  void back_up(const Chain& chain, int minute, std::int64_t revision) {
    files.backups.insert(files.backups.begin(), {.name = fmt::format("{}@{}", chain.number, minute),
                                                 .taken_at = at(minute),
                                                 .revision = revision,
                                                 .cluster_id = chain.cluster,
                                                 .chain = chain});
  }
  // The chain with the latest state and the backups that remain, or "refused".
  std::string latest(const ClusterIdentity& cluster) const {
    const Catalogue catalogue(files, cluster);
    const auto verdict = catalogue.judge({.is_latest = true});
    if (!verdict.is_readable()) return "refused";
    auto text = fmt::format("{}:", verdict.stretch->chain.number);
    for (const auto& backup : catalogue.files().backups) text += " " + backup.name;
    return catalogue.doubt_about_writer().empty() ? text : text + ", in doubt";
  }

  StoredFiles files;
  std::vector<Chain> chains;
};

TEST(Rivals, TellsTwoClustersFromTwoMonitorsAndFromARestore) {
  using enum ChainCause;
  const struct {
    const char* name;
    void (*steps)(SameIdFolder&, const Chain& first);
    const char* for_first;  // on the machine of the first chain's monitor
    const char* elsewhere;
  } table[] = {
      {"the first goes on after a supposed restore",
       [](SameIdFolder& f, const Chain& first) {
         f.begin(10, 50, kRestored);
         f.store(first, 20, 101, 110);
       },
       "1: 1@0", "refused"},
      {"the first is idle, but has a later backup",
       [](SameIdFolder& f, const Chain& first) {
         f.begin(10, 50, kRestored);
         f.back_up(first, 20, 100);
       },
       "1: 1@20 1@0", "refused"},
      {"the second is far ahead",
       [](SameIdFolder& f, const Chain& first) {
         f.begin(10, 90'000, kBehind);
         f.store(first, 20, 101, 110);
       },
       "1: 1@0", "refused"},
      {"the same revisions with other changes",
       [](SameIdFolder& f, const Chain& first) {
         f.store(f.begin(1, 100, kStart), 20, 101, 110, "bb");
         f.store(first, 20, 101, 110);
       },
       "1: 1@0", "refused"},
      {"two monitors of one cluster",
       [](SameIdFolder& f, const Chain& first) {
         f.store(f.begin(1, 100, kStart), 21, 101, 112, "bb");
         f.store(first, 20, 101, 110);
       },
       "2: 2@1 1@0", "2: 2@1 1@0"},
      {"a gap at a failover", [](SameIdFolder& f, const Chain&) { f.begin(10, 90'000, kBehind); },
       "2: 2@10 1@0", "2: 2@10 1@0"},
      {"a restore that another monitor has seen",
       [](SameIdFolder& f, const Chain&) { f.begin(10, 50, kRestored); }, "2: 2@10 1@0, in doubt",
       "2: 2@10 1@0"},
      {"a clock that was set back",
       [](SameIdFolder& f, const Chain& first) {
         f.store(first, 60, 101, 110);
         f.begin(10, 120, kClock);
       },
       "2: 2@10 1@0", "2: 2@10 1@0"},
  };
  for (const auto& row : table) {
    SameIdFolder folder;
    const auto first = folder.begin(0, 100, kStart);
    row.steps(folder, first);
    EXPECT_EQ(folder.latest({.id = first.cluster, .chains = {first}}), row.for_first) << row.name;
    EXPECT_EQ(folder.latest({.id = first.cluster}), row.elsewhere) << row.name;
  }
}

TEST(Rivals, EachMonitorAndEachNamedBackupGetsItsOwnFiles) {
  SameIdFolder folder;
  const auto oldest = folder.begin(0, 10, ChainCause::kStart);
  const auto first = folder.begin(20, 100, ChainCause::kCompacted);
  const auto second = folder.begin(30, 50, ChainCause::kRestored);
  folder.store(first, 40, 101, 110);
  // As those of an earlier release.
  folder.files.backups.back().chain.reset();
  EXPECT_EQ(folder.latest({.chains = {first}}), "2: 2@20 1@0");
  EXPECT_EQ(folder.latest({.chains = {second}}), "3: 3@30");
  EXPECT_EQ(folder.latest({.chains = {oldest, first}, .backup = "3@30"}), "3: 3@30");
  EXPECT_EQ(folder.latest({.chains = {second}, .backup = "1@0"}), "2: 2@20 1@0");
  EXPECT_THAT(Catalogue(folder.files).require_one_cluster().error().message,
              AllOf(HasSubstr("\n  2@20"), HasSubstr("\n  3@30")));
  const auto other = Catalogue(folder.files, {.chains = {second}}).histories();
  EXPECT_EQ(std::ranges::find(other, true, &History::is_foreign)->newest_backup, "2@20");
}

TEST(Rivals, AnIdleClusterIsKnownByItsBackupsAlone) {
  SameIdFolder folder;
  const auto first = folder.begin(0, 100, ChainCause::kStart);
  folder.files.segments.clear();
  folder.begin(10, 50, ChainCause::kRestored);
  EXPECT_EQ(folder.latest({.chains = {first}}), "2: 2@10 1@0, in doubt");
  folder.back_up(first, 20, 100);
  const Catalogue catalogue(folder.files, {.chains = {first}});
  EXPECT_EQ(catalogue.files().backups.size(), 2U);
  EXPECT_EQ(std::ranges::count(catalogue.files().backups, "2@10", &BackupRecord::name), 0);
}

TEST(Rivals, TheOtherClusterIsNotALossOfData) {
  SameIdFolder folder;
  const auto first = folder.begin(0, 100, ChainCause::kStart);
  folder.begin(10, 50, ChainCause::kRestored);
  folder.files.backups.back().loss_after = "the revision fell from 100 to 50";
  const ClusterIdentity own{.chains = {first}};
  EXPECT_NE(Catalogue(folder.files, own).files().backups.back().loss_after, "");
  folder.store(first, 20, 101, 110);
  EXPECT_EQ(Catalogue(folder.files, own).files().backups.back().loss_after, "");
}

}  // namespace
}  // namespace etcdmon::backup
