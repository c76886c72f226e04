#include "snapshot/revision_scanner.hpp"

#include <gtest/gtest.h>

#include "base/digest.hpp"
#include "snapshot/files/database.hpp"
#include "snapshot/testing/model_store.hpp"

namespace etcdmon::snapshot {
namespace {

std::optional<std::int64_t> scanned_revision(std::string_view bytes) {
  constexpr std::size_t kScannedPiece = 65'536;
  RevisionScanner scanner;
  for (std::size_t at = 0; at < bytes.size(); at += kScannedPiece)
    scanner.add(bytes.substr(at, kScannedPiece));
  return scanner.revision();
}

TEST(RevisionScanner, FindsTheRevisionInAStream) {
  const struct {
    const char* name;
    int keys;
    std::size_t value_size;
    bool ends_with_compacted_deletion = false;
  } table[] = {{"empty", 0, 0},
               {"one key", 1, 10},
               {"many pages", 900, 100},
               {"keys in a later piece than their page", 7, 150'000},
               {"the newest entry is compacted", 20, 10, true}};
  for (const auto& row : table) {
    test::ModelStore store;
    for (int i = 0; i < row.keys; ++i)
      store.put("/" + std::to_string(i), std::string(row.value_size, 'v'));
    if (row.ends_with_compacted_deletion) store.delete_prefix("/1");
    const auto file = store.snapshot(row.ends_with_compacted_deletion ? store.revision() : 0);
    EXPECT_EQ(scanned_revision(file), store.revision()) << row.name;
  }
  EXPECT_EQ(scanned_revision(std::string(8'192, 'x')), std::nullopt);
}

TEST(HashDatabase, GivesBothHashesInOnePass) {
  test::ModelStore store;
  store.put("/a", "1");
  const auto member = store.snapshot();
  auto sealed = member + sha256(member);
  for (const auto& [bytes, kind] :
       {std::pair(member, DatabaseKind::kMember), std::pair(sealed, DatabaseKind::kSnapshot)}) {
    const auto hashed = hash_database(bytes);
    ASSERT_TRUE(hashed) << hashed.error().message;
    EXPECT_EQ(hashed->kind, kind);
    EXPECT_EQ(hashed->sha256, sha256_hex(bytes));
  }
  sealed.back() ^= 1;
  EXPECT_FALSE(hash_database(sealed));
  EXPECT_FALSE(hash_database("short"));
}

}  // namespace
}  // namespace etcdmon::snapshot
