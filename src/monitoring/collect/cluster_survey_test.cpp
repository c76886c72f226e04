#include "collect/cluster_survey.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/etcd_error.hpp"

namespace etcdmon::collect {
namespace {

using namespace std::chrono_literals;

TEST(ClusterSurvey, AsksAnAddressOfEachClusterThatStillAnswers) {
  model::MembershipFacts list;
  list.cluster_id = ClusterId{1};
  std::vector<model::EndpointFacts> endpoints{
      {"down:2379", {}, ClusterId{1}, Error{ErrorCode::kUnavailable, "refused"}, true},
      {"up:2379", {}, ClusterId{1}, {}, true},
      {"silent:2379", {}, {}, {}, false}};
  EXPECT_THAT(addresses_of_clusters(list, {}, endpoints), testing::IsEmpty());
  EXPECT_FALSE(ClusterSurvey().is_due({}, SteadyTime(1h)));

  endpoints.push_back({"other:2379", {}, ClusterId{2}, {}, true});
  const auto addresses = addresses_of_clusters(list, {}, endpoints);
  EXPECT_THAT(addresses, testing::ElementsAre(testing::Pair(ClusterId{1}, "up:2379"),
                                              testing::Pair(ClusterId{2}, "other:2379")));
  EXPECT_TRUE(ClusterSurvey().is_due(addresses, SteadyTime(1s)));

  list.restored_as = ClusterId{2};
  EXPECT_THAT(addresses_of_clusters(list, {}, endpoints), testing::IsEmpty());
}

TEST(ClusterSurvey, CountsManyKeysRarely) {
  const std::pair<Result<std::int64_t>, Duration> table[] = {
      {std::int64_t{0}, 0s},
      {std::int64_t{1'000'000}, 1'000s},
      {INT64_MAX, 1h},
      {Error{ErrorCode::kDeadlineExceeded, "no response in time", Cause::kTimeout}, 1h},
      {etcd_error(ErrorCode::kPermissionDenied, "etcdserver: permission denied"), 0s}};
  for (const auto& [keys, pause] : table) EXPECT_EQ(pause_after_count(keys), pause);
}

}  // namespace
}  // namespace etcdmon::collect
