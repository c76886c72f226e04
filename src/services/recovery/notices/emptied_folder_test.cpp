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
  EXPECT_EQ(ctl_arguments(deletion), "deletions");
  deletion.folder = "/a b/";
  EXPECT_EQ(ctl_arguments(deletion), "undelete '/a b/' --cluster-id=c1");
}

TEST(EmptiedFolder, FollowsADeletionThatContinues) {
  const struct {
    const char* next;
    const char* folder;
    std::int64_t folder_keys;
  } table[] = {{"/shop/orders/", "/shop/orders/", 100}, {"/shop/carts/", "/shop/", 0}, {"", "", 0}};
  const WallTime between(std::chrono::hours(1));
  for (const auto& row : table) {
    DeletionLog log;
    log.add({.until = between,
             .keys = 60,
             .keys_before = 200,
             .folder = "/shop/orders/",
             .folder_keys = 100});
    log.add(
        {.from = between, .keys = 40, .keys_before = 140, .folder = row.next, .folder_keys = 40});
    ASSERT_EQ(log.deletions.size(), 1U);
    EXPECT_EQ(log.deletions[0].folder, row.folder);
    EXPECT_EQ(log.deletions[0].folder_keys, row.folder_keys);
    log.deletions[0].restored_at = between;
    EXPECT_EQ(DeletionLog::parse(log.to_json())->deletions, log.deletions);
  }
}

TEST(RefillWatch, CountsAtFirstAndAfterTheClusterHasGrown) {
  RefillWatch watch(100);
  EXPECT_TRUE(watch.is_due(1'000));
  for (const auto keys : {1'000, 1'049, 900, 949}) EXPECT_FALSE(watch.is_due(keys)) << keys;
  EXPECT_TRUE(watch.is_due(960));
  watch.set_missing(40);
  EXPECT_FALSE(watch.is_due(960));
  EXPECT_TRUE(watch.is_due(1'000));
}

TEST(RefillWatch, GivesUpOnAClusterThatNeverRests) {
  RefillWatch watch(1);
  int counts = 0;
  for (int scrape = 0; scrape < 1'000; ++scrape) counts += watch.is_due(scrape % 2) ? 1 : 0;
  EXPECT_EQ(counts, 50);
}

}  // namespace
}  // namespace etcdmon::recovery
