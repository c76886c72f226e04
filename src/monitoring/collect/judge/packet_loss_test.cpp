// A recorded cluster that loses 20 % of its packets: members lose their leader and find it again.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/testing/replay.hpp"

namespace etcdmon::collect {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

TEST(RecordedPacketLoss, CountsElectionsOnly) {
  test::Replay replay("3.7.1-3-packet-loss");
  while (replay.step()) {
  }
  std::vector<std::string> changes;
  for (const auto& event : replay.events) {
    if (event.kind == model::EventKind::kLeaderChanged) changes.push_back(event.text);
  }
  EXPECT_THAT(changes, ElementsAre(HasSubstr("from m0 to m2"), HasSubstr("from m2 to m0"),
                                   HasSubstr("m0 was re-elected leader")));
  EXPECT_EQ(replay.assessment.leader.changes_1h, 3U);
}

}  // namespace
}  // namespace etcdmon::collect
