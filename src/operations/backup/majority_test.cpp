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

}  // namespace
}  // namespace etcdmon::backup
