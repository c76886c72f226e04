#include "recovery/notices/emptied_folder.hpp"

#include <gtest/gtest.h>

#include "recovery/notices/recovery.hpp"

namespace etcdmon::recovery {
namespace {

TEST(EmptiedFolder, IsWhatAllPrefixesShare) {
  const struct {
    const char* a;
    const char* b;
    const char* folder;
  } table[] = {{"/shop/orders/", "/shop/orders/", "/shop/orders/"},
               {"/shop/orders/", "/shop/offers/", "/shop/"},
               {"/shop/", "/shops/", ""},
               {"app/a/", "app/b/", "app/"},
               {"/shop/", "", ""}};
  for (const auto& row : table) EXPECT_EQ(common_folder(row.a, row.b), row.folder) << row.b;
}

TEST(EmptiedFolder, IsTheArgumentOfTheUndo) {
  NoticedDeletion deletion{.cluster_id = "c1", .keys = 100};
  EXPECT_EQ(undo_command(deletion).verb, model::Verb::kCtlDeletions);
  deletion.folder = "/a b/";
  EXPECT_EQ(to_text(undo_command(deletion).arguments), " '/a b/' --cluster-id=c1");
}

TEST(EmptiedFolder, FollowsADeletionThatContinues) {
  const struct {
    const char* next;
    const char* folder;
  } table[] = {{"/shop/orders/", "/shop/orders/"}, {"/shop/carts/", "/shop/"}, {"", ""}};
  const WallTime between(std::chrono::hours(1));
  for (const auto& row : table) {
    DeletionLog log;
    log.add({.until = between, .keys = 60, .keys_before = 200, .folder = "/shop/orders/"});
    log.add({.from = between, .keys = 40, .keys_before = 140, .folder = row.next});
    ASSERT_EQ(log.deletions.size(), 1U);
    EXPECT_EQ(log.deletions[0].folder, row.folder);
    log.deletions[0].restored_at = between;
    EXPECT_EQ(DeletionLog::parse(log.to_json())->deletions, log.deletions);
  }
}

KeyNames numbered_names(const std::string& prefix, int count) {
  KeyNames names;
  for (int i = 0; i < count; ++i) names.add(prefix + std::to_string(i));
  return names;
}

TEST(MissingKeys, AreBackOnlyUnderTheirOwnNames) {
  MissingKeys missing;
  missing.remove_existing(numbered_names("/old/", 100));
  EXPECT_FALSE(missing.are_back()) << "the deleted names are unknown";
  missing.set_names_before(numbered_names("/old/", 100));
  missing.remove_existing(numbered_names("/new/", 200));
  EXPECT_FALSE(missing.are_back());
  missing.remove_existing(numbered_names("/old/", 99));
  EXPECT_FALSE(missing.are_back());
  missing.remove_existing(numbered_names("/old/", 100));
  EXPECT_TRUE(missing.are_back());
}

TEST(MissingKeys, AreReadAtFirstAndAfterTheClusterHasGrown) {
  MissingKeys missing;
  EXPECT_TRUE(missing.is_due(1'000));
  missing.set_names_before(numbered_names("/old/", 100));
  for (const auto keys : {1'000, 1'049, 900, 949}) EXPECT_FALSE(missing.is_due(keys)) << keys;
  EXPECT_TRUE(missing.is_due(960));
  missing.remove_existing(numbered_names("/old/", 60));
  EXPECT_FALSE(missing.is_due(960));
  EXPECT_TRUE(missing.is_due(1'000));
  missing.give_up();
  EXPECT_FALSE(missing.is_due(2'000));
}

TEST(MissingKeys, GiveUpOnAClusterThatNeverRests) {
  MissingKeys missing;
  int reads = 0;
  for (int scrape = 0; scrape < 1'000; ++scrape) reads += missing.is_due(scrape % 2) ? 1 : 0;
  EXPECT_EQ(reads, 50);
}

}  // namespace
}  // namespace etcdmon::recovery
