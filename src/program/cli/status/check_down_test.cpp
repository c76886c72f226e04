#include "cli/status/check_down.hpp"

#include <algorithm>
#include <map>

#include <fmt/ranges.h>
#include <gmock/gmock.h>

namespace etcdmon::cli {
namespace {

// Each cluster has three members. Those of `dark` are unknown.
Result<nlohmann::json> outlook_of_test_cluster(const std::string& cluster, const Words& down) {
  const std::map<std::string, Words> members{{"a", {"m1", "m2", "m3"}}, {"b", {"m1", "n2", "n3"}}};
  if (!members.contains(cluster)) return Error{ErrorCode::kUnavailable, "unknown"};
  for (const auto& name : down) {
    if (std::ranges::count(members.at(cluster), name) == 0)
      return Error{ErrorCode::kInvalidArgument, "no " + name};
  }
  return nlohmann::json{{"writes", down.size() < 2},
                        {"summary", fmt::format("{} {}", cluster, fmt::join(down, ","))}};
}

TEST(CheckDown, AsksEachClusterAboutItsOwnMembers) {
  const struct {
    Words clusters;
    Words down;
    Exit exit;
    Words answers;
    Words errors;
  } cases[] = {
      {{"a", "b"}, {"m2"}, Exit::kOk, {"a m2"}, {}},
      {{"a", "b"}, {"m1"}, Exit::kOk, {"a m1", "b m1"}, {}},
      {{"a", "b"}, {"m2", "n2"}, Exit::kOk, {"a m2", "b n2"}, {}},
      {{"a", "b"}, {"m1", "n2"}, Exit::kFailed, {"a m1", "b m1,n2"}, {}},
      {{"a", "b"}, {"m2", "typo"}, Exit::kUnknown, {}, {"a: no typo", "b: no typo"}},
      {{"a"}, {"m2", "n2"}, Exit::kUnknown, {}, {"no n2"}},
      {{"a", "dark"}, {"m2"}, Exit::kUnknown, {"a m2"}, {"dark: unknown"}},
      {{}, {"m2"}, Exit::kUnknown, {}, {"there is no cluster that you may read"}},
  };
  for (const auto& each : cases) {
    SCOPED_TRACE(fmt::format("{} of {}", each.down, each.clusters));
    const auto outlooks = collect_outlooks(each.clusters, each.down, outlook_of_test_cluster);
    Words answers;
    for (const auto& page : outlooks.pages) answers.push_back(page["summary"].get<std::string>());
    EXPECT_EQ(outlooks.exit, each.exit);
    EXPECT_EQ(answers, each.answers);
    EXPECT_EQ(outlooks.errors, each.errors);
  }
}

}  // namespace
}  // namespace etcdmon::cli
