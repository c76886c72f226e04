#include "backup/majority.hpp"

#include <gtest/gtest.h>

namespace etcdmon::backup {
namespace {

TEST(Majority, IsMoreThanHalfOfAllVotersWithEqualData) {
  const MemberId a{1}, b{2}, c{3};
  const struct {
    const char* name;
    std::vector<DataHash> hashes;
    std::size_t voters;
    std::vector<MemberId> majority;
  } table[] = {
      {"one differs", {{a, 9, 0, 1}, {b, 9, 0, 2}, {c, 9, 0, 2}}, 3, {b, c}},
      {"all differ", {{a, 9, 0, 1}, {b, 9, 0, 2}, {c, 9, 0, 3}}, 3, {}},
      {"one differs and one is down", {{a, 9, 0, 1}, {b, 9, 0, 2}}, 3, {}},
      {"only one answers", {{a, 9, 0, 1}}, 3, {}},
      {"two of five", {{a, 9, 0, 1}, {b, 9, 0, 1}, {c, 9, 0, 2}}, 5, {}},
      {"other revisions", {{a, 9, 0, 1}, {b, 8, 0, 1}, {c, 9, 5, 1}}, 3, {}},
      {"a single member", {{a, 9, 0, 1}}, 1, {a}},
  };
  for (const auto& row : table)
    EXPECT_TRUE(find_majority(row.hashes, row.voters) == row.majority) << row.name;
}

TEST(SnapshotHash, IsAMismatchOnlyIfEtcdShowsOne) {
  using enum HashComparison::Result;
  // The first member is the source. A digit is the hash of a member; `-` does not answer, `c` has
  // compacted since, and `v` runs another version. The snapshot has the hash 1.
  const struct {
    std::string members;
    HashComparison::Result result;
    const char* asked;
  } table[] = {
      {"1", kConfirmed, ""},         {"111", kConfirmed, "b"},    {"11111", kConfirmed, "bc"},
      {"121", kConfirmed, "bc"},     {"1-1", kConfirmed, "bc"},   {"122", kOutvoted, "bca"},
      {"12-", kDisputed, "bca"},     {"123", kDisputed, "bca"},   {"12", kDisputed, "ba"},
      {"1--", kUnknown, "bc"},       {"11---", kUnknown, "bcde"}, {"1cc", kUnknown, "bca"},
      {"1vv", kUnknown, "bc"},       {"-22", kUnknown, "bca"},    {"222", kUnknown, "bca"},
      {"11222", kOutvoted, "bcdea"},
  };
  for (const auto& row : table) {
    Witnesses witnesses{.voters = row.members.size()};
    for (std::size_t i = 0; i < row.members.size(); ++i) {
      (i == 0 ? witnesses.source : witnesses.others.emplace_back()) = {
          .id = MemberId{i + 1},
          .name = std::string(1, static_cast<char>('a' + i)),
          .version = row.members[i] == 'v' ? "3.5.15" : "3.5.16"};
    }
    std::string asked;
    const auto of_member = [&](const Voter& voter) -> std::optional<DataHash> {
      asked += voter.name;
      const char answer = row.members[voter.id.value - 1];
      if (answer == '-') return std::nullopt;
      return DataHash{voter.id, 9, answer == 'c' ? 5 : 0, static_cast<std::uint32_t>(answer - '0')};
    };
    const auto found =
        compare_with_majority(witnesses, {of_member, [](std::int64_t) { return 1U; }});
    EXPECT_EQ(found.result, row.result) << row.members;
    EXPECT_EQ(asked, row.asked) << row.members;
  }
}

}  // namespace
}  // namespace etcdmon::backup
