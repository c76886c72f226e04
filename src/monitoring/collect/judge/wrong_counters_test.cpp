// Counters that a healthy etcd never reports.
#include <gtest/gtest.h>

#include "collect/testing/test_cluster.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

class WrongCounters : public testing::Test {
 protected:
  WrongCounters() { cluster_.run(20); }

  /// New pages, on which `change` has changed every member's counters.
  template <class Change>
  void page(const Change& change) {
    for (auto& member : cluster_.observation.members) {
      member.metrics->at += 1s;
      change(member);
    }
    cluster_.judge_again();
  }

  test::TestCluster cluster_{3};
};

// The search for the size of a heartbeat took minutes with such numbers.
TEST_F(WrongCounters, HugeHeartbeatBytesEndTheSearchAtOnce) {
  for (const double bytes : {1e9, 1e14, 1e300}) {
    for (int i = 0; i < 4; ++i)
      page([&](model::MemberFacts& member) { *member.metrics->link_heartbeat_bytes += bytes; });
    EXPECT_EQ(cluster_.assessment.healthy.has_value(), true) << bytes;
    EXPECT_EQ(cluster_.broken_invariants, "") << bytes;
  }
}

// Another cluster was restored at the same addresses.
TEST_F(WrongCounters, AnOlderTermExplainsNoElections) {
  const auto set_term = [this](std::uint64_t term, double counted) {
    page([&](model::MemberFacts& member) {
      member.status->raft_term = term;
      member.metrics->leader_changes_seen = counted;
    });
  };
  set_term(9, 1);
  for (int i = 0; i < 5; ++i) set_term(9, 1);
  const auto before = cluster_.assessment.leader.changes;
  cluster_.follow({"a", "b", "c"}, "b", 2);
  cluster_.run(1);
  for (int i = 0; i < 5; ++i) set_term(2, 30);
  EXPECT_LE(cluster_.assessment.leader.changes, before + 1) << cluster_.event_texts();
}

}  // namespace
}  // namespace etcdmon::collect
