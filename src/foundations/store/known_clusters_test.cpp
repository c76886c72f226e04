#include "store/known_clusters.hpp"

#include <gtest/gtest.h>

namespace etcdmon::store {
namespace {

TEST(KnownClusters, AreReadByTheNextProcessUnlessTheyAreDamaged) {
  const auto store = StateStore::open({.path = ":memory:"}).value();
  const model::KnownCluster known{
      .id = ClusterId{0xfedcba9876543210},
      .members = {{MemberId{1}, "a", {"http://a:2380"}, {"http://a:2379"}, true}},
      .endpoints = {{"service:2379", {MemberId{1}, MemberId{2}}}},
      .distribution = "kubeadm",
      .revision = 7,
      .displaced = {{ClusterId{3}, 21, 30, WallTime(std::chrono::hours(9)), true}}};
  ASSERT_TRUE(store->save(save_known_cluster("prod", known)));
  ASSERT_TRUE(store->save({.put = {{Kind::kMonitor, "known_clusters/test", "{"}}}));
  EXPECT_EQ(load_known_clusters(*store).value(), (KnownClusters{{"prod", known}}));
}

}  // namespace
}  // namespace etcdmon::store
