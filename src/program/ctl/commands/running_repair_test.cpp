#include "ctl/commands/running_repair.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::ctl {
namespace {

TEST(RunningRepair, IsFoundByTheMembersOfTheCluster) {
  const etcd::ClusterState state{.members = {{.id = MemberId{0xab}}, {.id = MemberId{0xcd}}}};
  const std::string running =
      R"({"repairs": [{"id": "a1", "state": "running", "member_ids_hex": ["00000000000000cd"]}]})";
  const std::string other =
      R"({"repairs": [{"id": "a1", "state": "running", "member_ids_hex": ["00000000000000ef"]}]})";
  const std::string by_step = R"({"repairs": [{"id": "a1", "state": "running", "steps":
      [{"member_id_hex": null}, {"member_id_hex": "00000000000000ab"}]}]})";
  const std::string ended =
      R"({"repairs": [{"id": "a1", "state": "done", "member_ids_hex": ["00000000000000cd"]}]})";
  EXPECT_THAT(find_running_repair_in(running, state), testing::HasSubstr("repair reject a1"));
  EXPECT_THAT(find_running_repair_in(by_step, state), testing::HasSubstr("repair a1"));
  for (const auto& answer : {other, ended, std::string("{}"), std::string("<html>")})
    EXPECT_EQ(find_running_repair_in(answer, state), "") << answer;
}

}  // namespace
}  // namespace etcdmon::ctl
