#include "launcher/etcdctl.hpp"

#include <gtest/gtest.h>

namespace etcdmon::launcher {
namespace {

TEST(ReadLeadership, IsTheSameForAllVersions) {
  struct Case {
    const char* name;
    const char* status;
    bool leads;
  };
  constexpr Case kCases[] = {
      {"3.4, leader",
       R"([{"Endpoint":"127.0.0.1:2379","Status":{"header":{"cluster_id":5,"member_id":11417610130673999598,"revision":1,"raft_term":2},"version":"3.4.23","dbSize":20480,"leader":11417610130673999598}}])",
       true},
      {"3.7, leader",
       R"([{"Endpoint":"127.0.0.1:2379","Status":{"header":{"cluster_id":5,"member_id":11417610130673999598,"revision":1,"raft_term":2},"version":"3.7.1","leader":11417610130673999598,"storageVersion":"3.7.0","downgradeInfo":{}}}])",
       true},
      {"3.7, follower",
       R"([{"Endpoint":"127.0.0.1:2379","Status":{"header":{"member_id":7},"version":"3.7.1","leader":8}}])",
       false},
      {"3.7, no leader",
       R"([{"Endpoint":"127.0.0.1:2379","Status":{"header":{"member_id":7},"version":"3.7.1"}}])",
       false},
  };
  for (const auto& [name, status, leads] : kCases) {
    SCOPED_TRACE(name);
    const auto read = read_leadership(status);
    ASSERT_TRUE(read) << read.error().message;
    EXPECT_EQ(*read, leads);
  }
  for (const auto* const text : {"", "[]", "127.0.0.1:2379, 9e737febb6b99eee, 3.4.23"})
    EXPECT_FALSE(read_leadership(text)) << text;
}

}  // namespace
}  // namespace etcdmon::launcher
