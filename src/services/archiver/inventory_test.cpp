#include "archiver/inventory.hpp"

#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::archiver {
namespace {

using namespace std::chrono_literals;

// Each word is a listing, ten minutes after the one before, and each letter a backup. "-": none;
// "!": after an attempt to take one; "@": in another place; "+": a day later.
const struct {
  const char* name;
  std::size_t keep_count;
  const char* listings;
  int missing;
} kInventoryCases[] = {
    {"there never was one", 28, "- -", 0},
    {"retention", 3, "abc bcd cde", 0},
    {"only one is kept", 1, "a b", 0},
    {"the limit was lowered", 2, "abcdef fg", 0},
    {"the same before a backup that failed", 2, "abcdef !ef", 0},
    {"an operator deletes one", 28, "abc ab", 0},
    {"the volume is gone", 28, "abc -", 3},
    {"the only backup is gone", 28, "a -", 1},
    {"most are deleted", 28, "abcde e", 4},
    {"a new backup does not replace them", 28, "abc - !d de", 3},
    {"it was taken before the next listing", 28, "abc !d", 3},
    {"the volume is back, and hides the new backup", 28, "abc - d abc abc", 0},
    {"a day has passed", 28, "abc - d +de", 0},
    {"the directory was changed in the settings", 28, "abc @-", 0},
};

TEST(Inventory, ReportsBackupsThatVanishAlsoAcrossRestarts) {
  for (const auto& row : kInventoryCases) {
    Inventory inventory;
    WallTime now(490'000h);
    std::istringstream words(row.listings);
    for (std::string word; words >> word;) {
      Inventory::Listing listing{.location = word[0] == '@' ? "/other" : "/backups",
                                 .follows_backup = word[0] == '!',
                                 .keep_count = row.keep_count};
      for (const char letter : word)
        if (letter >= 'a') listing.names.emplace(1, letter);
      now += word[0] == '+' ? 24h : 10min;
      inventory = Inventory::parse(inventory.to_text());
      inventory.add(std::move(listing), now);
    }
    const auto finding = inventory.finding("prod");
    EXPECT_EQ(finding.has_value(), row.missing > 0) << row.name;
    if (finding) {
      EXPECT_THAT(finding->summary, testing::StartsWith(std::to_string(row.missing) + " backup"))
          << row.name;
    }
  }
}

TEST(Inventory, BackupsThatTheProgramHasDeletedAreNotMissing) {
  Inventory inventory;
  inventory.add({.location = "/backups", .names = {"a", "b", "c"}}, {});
  inventory.add({.location = "/backups", .names = {"c"}, .deleted = {"a", "b"}}, {});
  EXPECT_FALSE(inventory.finding("prod"));
}

TEST(Inventory, BackupsWithUnreadableRecordsHaveNotVanished) {
  Inventory inventory;
  inventory.add({.location = "/b", .names = {"a", "b"}}, {});
  inventory.add({.location = "/b", .unread = "cannot read the record b.json"}, {});
  const auto finding = inventory.finding("prod").value();
  EXPECT_EQ(finding.summary, "2 backups of prod can no longer be listed in /b.");
  EXPECT_EQ(finding.detail,
            "The newest was b. The files may still exist: cannot read the record b.json.");
}

TEST(Inventory, AStandbyMayHaveAnotherDirectoryAtTheSamePath) {
  auto inventory = Inventory::parse("not an inventory");
  inventory.add({.location = "/backups", .host = "one", .names = {"a"}}, {});
  inventory.add({.location = "/backups", .host = "two"}, {});
  EXPECT_FALSE(inventory.finding("prod"));
}

}  // namespace
}  // namespace etcdmon::archiver
