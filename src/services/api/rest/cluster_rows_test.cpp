#include "api/rest/cluster_rows.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "api/rest/pages.hpp"
#include "api/testing/views.hpp"

namespace etcdmon::api::rest {
namespace {

using namespace std::chrono_literals;

struct ClusterRowsTest : testing::Test {
  std::vector<std::string> names{"prod", "test"};
  std::vector<model::ClusterViewPtr> views{test::shared(test::example_view()), nullptr};
  ClusterRows rows;

  // The next view of prod.
  void publish(std::chrono::milliseconds later, std::optional<bool> healthy = true) {
    auto view = *views[0];
    ++view.version;
    view.observation.at.steady += later;
    view.observation.at.wall += later;
    view.assessment.healthy = healthy;
    views[0] = test::shared(std::move(view));
  }
  bool update() { return rows.update(names, views); }
};

TEST_F(ClusterRowsTest, PageHasTheRowsOfTheVisibleClusters) {
  ASSERT_TRUE(update());
  EXPECT_EQ(rows.page(names), clusters_page(names, views));
  EXPECT_EQ(rows.page(std::vector{names[1]}),
            clusters_page(std::vector{names[1]}, std::vector{views[1]}));
}

TEST_F(ClusterRowsTest, PageStaysCurrentUntilMoreThanItsTimesChange) {
  update();
  EXPECT_FALSE(update());
  publish(400ms);
  EXPECT_FALSE(update());
  publish(0ms, false);
  EXPECT_TRUE(update());
  EXPECT_EQ(rows.page(names), clusters_page(names, views));
  publish(400ms, false);
  EXPECT_FALSE(update());
  publish(100ms, false);
  EXPECT_TRUE(update());
  EXPECT_EQ(rows.page(names), clusters_page(names, views));
}

TEST_F(ClusterRowsTest, PageFollowsTheListOfClusters) {
  update();
  names.pop_back();
  views.pop_back();
  EXPECT_TRUE(update());
  names[0] = "other";
  EXPECT_TRUE(update());
  EXPECT_EQ(nlohmann::json::parse(rows.page(names))["clusters"][0]["name"], "other");
}

}  // namespace
}  // namespace etcdmon::api::rest
