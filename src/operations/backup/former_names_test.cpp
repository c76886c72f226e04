#include "backup/former_names.hpp"

#include <gtest/gtest.h>

#include "backup/testing/records.hpp"

namespace etcdmon::backup {
namespace {

TEST(FormerNames, NeedTheSameIdAndBackupsThatWereNotTakenSideBySide) {
  struct Taken {
    int hours_ago;
    std::optional<ClusterId> id = ClusterId{7};
  };
  const struct {
    const char* name;
    std::vector<Taken> other;
    std::vector<Taken> own;
    bool is_same;
  } rows[] = {
      {"renamed", {{6}, {12}}, {{1}}, true},
      {"renamed and then restored", {{6}}, {{1, ClusterId{8}}, {2}}, true},
      {"renamed back", {{6}, {12}}, {{1}, {20}}, true},
      {"another ID", {{6, ClusterId{8}}}, {{1}}, false},
      {"no ID is known", {{6, std::nullopt}}, {{1, std::nullopt}}, false},
      {"a twin with the same ID", {{3}, {9}}, {{1}, {7}}, false},
      {"a new twin", {{1}}, {{3}, {9}}, false},
      {"nothing to compare with", {{6}}, {}, false},
      {"an empty folder", {}, {{1}}, false},
  };
  const auto records = [](const std::vector<Taken>& all) {
    std::vector<BackupRecord> made;
    for (const auto& [hours_ago, id] : all)
      made.emplace_back(test::record(hours_ago, Verification::State::kRestored)).cluster_id = id;
    return made;
  };
  for (const auto& row : rows)
    EXPECT_EQ(is_same_cluster_earlier(records(row.other), records(row.own)), row.is_same)
        << row.name;
}

}  // namespace
}  // namespace etcdmon::backup
