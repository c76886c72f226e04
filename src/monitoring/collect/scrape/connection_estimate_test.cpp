#include "collect/scrape/connection_estimate.hpp"

#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collect/scrape/test_member.hpp"

namespace etcdmon::collect {
namespace {

// Two equal pages.
struct DescriptorStage {
  double descriptors;
  double goroutines;
  double clients;  // expected
  double new_requests = 0;
  double new_watches = 0;
  double peers = 0;
};

TEST(ConnectionEstimate, CountsDescriptorsAboveTheMembersOwnBaseline) {
  struct Case {
    const char* name;
    std::vector<DescriptorStage> stages;
  };
  for (const auto& [name, stages] : std::vector<Case>{
           {"few files", {{12, 40, 0}, {24, 76, 12}, {12, 40, 0}}},
           {"many files", {{21, 47, 0}, {33, 83, 12}}},
           {"one silent client", {{15, 46, 0}, {16, 49, 1}}},
           {"more log files", {{15, 46, 0}, {19, 47, 0}, {31, 83, 12}}},
           {"a peer connects", {{15, 46, 0}, {34, 106, 12, 0, 0, 1}}},
           {"requests from the start", {{20, 60, 4, 5}, {13, 40, 1, 5}, {25, 76, 12, 5}}},
           {"one busy client from the start", {{15, 49, 1, 5}}},
           {"a watch from the start", {{20, 60, 4, 0, 1}, {20, 60, 4}}},
           {"many silent clients from the start", {{66, 200, 50}, {18, 47, 0}, {30, 83, 12}}}}) {
    test::ScriptedMember member;
    for (const auto& stage : stages) {
      member.line("process_open_fds") = stage.descriptors;
      member.line("go_goroutines") = stage.goroutines;
      member.line(R"(etcd_network_active_peers{Local="a",Remote="b"})") = stage.peers;
      member.start_calls("Watch", stage.new_watches);
      member.end_calls("Watch", 0);
      for (int i = 0; i < 2; ++i) {
        member.calls("Put", stage.new_requests);
        member.scrape();
      }
      EXPECT_EQ(member.get(model::Metric::kClientConnections), stage.clients) << name;
    }
  }
}

TEST(ConnectionEstimate, OneLowPageIsNoBaselineAndARestartForgetsIt) {
  test::ScriptedMember member;
  member.calls("Watch", 0);
  const auto clients_at = [&member](double descriptors) {
    member.line("process_open_fds") = descriptors;
    member.line("go_goroutines") = 3 * descriptors;
    member.scrape();
    return member.get(model::Metric::kClientConnections);
  };
  EXPECT_EQ(clients_at(20), 4);
  for (const double descriptors : {20, 15}) EXPECT_EQ(clients_at(descriptors), 0);
  EXPECT_EQ(clients_at(32), 12);
  EXPECT_THAT(member.view().client_connections_source, testing::HasSubstr("without clients"));
  member.restart();
  EXPECT_EQ(clients_at(32), 16);
  EXPECT_THAT(member.view().client_connections_source, testing::HasSubstr("without files"));
}

}  // namespace
}  // namespace etcdmon::collect
