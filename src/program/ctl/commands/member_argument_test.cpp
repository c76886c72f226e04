#include "ctl/commands/member_argument.hpp"

#include <vector>

#include <gtest/gtest.h>

namespace etcdmon::ctl {
namespace {

TEST(MemberArgument, IsAnIdBeforeItIsAName) {
  const std::vector<etcd::MemberState> members{{MemberId{0xa1}, "etcd1"}, {MemberId{0xa2}, "a1"},
                                               {MemberId{0xa3}, "db1"},   {MemberId{0xa4}, ""},
                                               {MemberId{0xa5}, "twin"},  {MemberId{0xa6}, "twin"}};
  const auto not_hex = [](std::string_view text) { return parse_member(text).error().message; };
  const std::pair<std::string, std::string> cases[] = {
      {"etcd1", "a1"},   {"a1", "a1"},
      {"A4", "a4"},      {"db1", "a3"},
      {"ffff", "ffff"},  {"etcd9", not_hex("etcd9")},
      {"", not_hex("")}, {"twin", "the members a5 and a6 are both named \"twin\"; use an ID"},
  };
  for (const auto& [text, expected] : cases) {
    const auto id = match_member(members, text, parse_member(text));
    EXPECT_EQ(id ? to_hex(*id) : id.error().message, expected) << text;
  }
}

}  // namespace
}  // namespace etcdmon::ctl
