#include "notify/sending/cluster_change.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace etcdmon::notify {
namespace {

std::optional<ClusterChange> change_of_silence(const std::vector<std::string>& matchers) {
  alert::Silence silence;
  silence.matchers = *promql::parse_matchers(matchers);
  silence.created_by = "ann";
  silence.comment = "new disks";
  return change_of(silence);
}

TEST(ClusterChange, OnlyASilenceOfOneClusterIsMaintenance) {
  const auto change = change_of_silence({"cluster=prod"});
  ASSERT_TRUE(change);
  EXPECT_EQ(change->cluster, "prod");
  EXPECT_THAT(change->text, testing::HasSubstr("by ann: new disks"));
  EXPECT_FALSE(change_of_silence({"cluster!=prod"}));
  EXPECT_FALSE(change_of_silence({"cluster=~prod.*"}));
  EXPECT_FALSE(change_of_silence({"cluster=prod", "severity=info"}));
}

}  // namespace
}  // namespace etcdmon::notify
