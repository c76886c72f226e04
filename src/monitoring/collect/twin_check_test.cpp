#include <gtest/gtest.h>

#include "collect/rival_check.hpp"

namespace etcdmon::collect {
namespace {

SelfReport report_of(std::string name, std::optional<std::int64_t> revision,
                     std::optional<std::uint64_t> raft_index) {
  SelfReport report{.entry = {}, .revision = revision, .raft_index = raft_index};
  report.entry.id = MemberId{1};
  report.entry.name = std::move(name);
  return report;
}

TEST(TwinCheck, NeedsReportsThatOneServerCannotGive) {
  const auto at = report_of;
  const struct {
    const char* what;
    SelfReport before, other, after;
    bool differs;
  } table[] = {
      {"idle", at("a", 5, 9), at("a", 5, 9), at("a", 5, 9), false},
      {"under load", at("a", 5, 9), at("a", 700, 800), at("a", 900, 1'000), false},
      {"restarted with another name", at("a", 5, 9), at("b", 5, 11), at("b", 5, 11), false},
      {"restored in between", at("a", 900, 950), at("a", 900, 950), at("a", 5, 4), false},
      {"nothing may be read", at("a", {}, {}), at("a", {}, {}), at("a", {}, {}), false},
      {"one read failed", at("a", 5, 9), at("a", {}, {}), at("a", 5, 9), false},
      {"another name", at("a", 1, 4), at("b", 1, 4), at("a", 1, 4), true},
      {"an older revision", at("a", 5, {}), at("a", 4, {}), at("a", 8, {}), true},
      {"a newer revision", at("a", 5, 9), at("a", 9, 10), at("a", 8, 12), true},
      {"another log", at("a", 1, 9), at("a", 1, 4), at("a", 1, 9), true}};
  for (const auto& row : table)
    EXPECT_EQ(is_another_server(row.before, row.other, row.after), row.differs) << row.what;
}

TEST(TwinCheck, AsksOnlyEndpointsThatNoMemberIsWatchedAt) {
  model::MembershipFacts list;
  list.members.resize(2);
  list.members[0].id = MemberId{1};
  list.members[1].id = MemberId{2};
  const Error refused{ErrorCode::kUnavailable, "refused", Cause::kRefused};
  const std::vector<model::EndpointFacts> endpoints{
      {"spare:2379", {MemberId{1}}, {}, {}, true},
      {"watched:2379", {MemberId{1}}, {}, {}, true},
      {"balancer:2379", {MemberId{1}, MemberId{2}}, {}, {}, true},
      {"foreign:2379", {MemberId{9}}, {}, {}, true},
      {"dead:2379", {}, {}, refused, true},
      {"denies-status:2379", {}, {}, {}, false}};
  const std::vector<std::string> watched{"http://watched:2379"};
  EXPECT_EQ(spare_endpoints(list, endpoints, watched),
            (std::vector<std::string>{"spare:2379", "denies-status:2379"}));
  EXPECT_TRUE(spare_endpoints(list, {endpoints.front()}, watched).empty());
}

}  // namespace
}  // namespace etcdmon::collect
