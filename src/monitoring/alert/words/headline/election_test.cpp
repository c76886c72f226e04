#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/cluster_state.hpp"
#include "alert/testing/concluded.hpp"
#include "model/service.hpp"

namespace etcdmon::alert {
namespace {

TEST(HeadlineOfAnElection, DoesNotSayThatApplicationsWork) {
  const struct {
    void (*arrange)(ClusterState&);
    const char* text;
    const char* impact;
  } table[] = {{[](ClusterState&) {}, "The cluster is electing a leader.", "Writes wait"},
               {[](ClusterState& c) {
                  c.tolerates(0).finds(model::Check::kMemberUnreachable, model::Severity::kWarning,
                                       "infra1");
                },
                "One more failure stops the cluster.", "Writes wait for a new leader."}};
  for (const auto& [arrange, text, impact] : table) {
    ClusterState cluster(3);
    arrange(cluster);
    auto& judged = cluster.view.assessment;
    judged.service = model::service_of(cluster.view.observation, judged, {}, true);
    EXPECT_EQ(headline_of(cluster.view).text, text);
    EXPECT_THAT(headline_of(cluster.view).impact, testing::StartsWith(impact));
  }
}

}  // namespace
}  // namespace etcdmon::alert
