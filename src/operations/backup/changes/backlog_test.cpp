#include "backup/changes/backlog.hpp"

#include <gtest/gtest.h>

namespace etcdmon::backup {
namespace {

constexpr std::int64_t kMegabyte = 1'000'000;
constexpr MemberId kMeasured{1};

// The position is revision 1000, at which the database had 1000 MB.
TEST(BacklogGauge, LimitsRevisionsAndBytes) {
  const struct {
    const char* name;
    std::size_t recent_bytes;
    std::int64_t revisions;
    std::int64_t megabytes;
    MemberId member;
    bool is_too_large;
  } table[] = {
      {"small writes", 500, 10'000, 1'010, kMeasured, false},
      {"too many of them", 500, 10'001, 1'010, kMeasured, true},
      {"a storm began", 500, 2'000, 1'600, kMeasured, true},
      {"a short one", 500, 200, 1'060, kMeasured, false},
      {"a compaction hides the growth", 300'000, 2'000, 1'000, kMeasured, true},
      {"few large values", 300'000, 100, 1'030, kMeasured, false},
      {"a deletion of a million keys", 500, 3, 1'090, kMeasured, false},
      {"another member has a larger database", 500, 2'000, 1'200, MemberId{2}, false},
      {"a storm, at another member", 500, 2'000, 1'600, MemberId{2}, true},
      {"the size is unknown", 500, 2'000, 0, {}, false},
  };
  for (const auto& row : table) {
    BacklogGauge gauge;
    for (int revision = 1; revision <= 1'000; ++revision) gauge.add(revision, 1, row.recent_bytes);
    gauge.measure({kMeasured, 1'000, 1'000 * kMegabyte}, 1'000);
    EXPECT_EQ(gauge.is_too_large(row.revisions, {row.member, 0, row.megabytes * kMegabyte}),
              row.is_too_large)
        << row.name;
  }
}

TEST(BacklogGauge, CountsOnlyWhatHasNotArrived) {
  BacklogGauge gauge({kMeasured, kMegabyte});
  gauge.measure({kMeasured, 100, 120 * kMegabyte}, 0);
  EXPECT_TRUE(gauge.is_too_large(50, {kMeasured, 100, 120 * kMegabyte}));
  for (int revision = 1; revision < 100; ++revision) gauge.add(revision, 1, kMegabyte);
  EXPECT_TRUE(gauge.needs_size());
  EXPECT_FALSE(gauge.is_too_large(50, {kMeasured, 149, 121 * kMegabyte}));
  gauge.add(100, 1, kMegabyte);
  EXPECT_EQ(gauge.basis().database_bytes, 120 * kMegabyte) << "measured instead of estimated";
}

TEST(BacklogBasis, IsSavedAsTextWhenItHasChangedMuch) {
  const BacklogBasis basis{MemberId{0xab}, 100 * kMegabyte, 300};
  EXPECT_EQ(parse_backlog_basis(to_string(basis)), basis);
  for (const auto* text :
       {"", "ab", "ab:1", "x:1:2", "ab:-1:2", "ab:1:2:3", "ab:1:99999999999999999"})
    EXPECT_EQ(parse_backlog_basis(text), std::nullopt) << text;
  EXPECT_FALSE(basis.differs_from({basis.member, 101 * kMegabyte, 900}));
  EXPECT_TRUE(basis.differs_from({basis.member, 80 * kMegabyte, 300}));
  EXPECT_TRUE(basis.differs_from({basis.member, 100 * kMegabyte, 50'000}));
}

}  // namespace
}  // namespace etcdmon::backup
