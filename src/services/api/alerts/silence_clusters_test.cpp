#include "api/alerts/silence_clusters.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "alert/testing/router_scene.hpp"
#include "api/testing/callers.hpp"

namespace etcdmon::api {
namespace {

using auth::Action;
using testing::UnorderedElementsAreArray;

TEST(NamesMatchedBy, CoverThePattern) {
  const std::pair<const char*, std::vector<std::string>> table[] = {
      {"payments-eu", {"payments-eu"}},
      {"payments-.*", {"payments-*"}},
      {"^payments-eu$", {"payments-eu"}},
      {"payments-eu|payments-us", {"payments-eu", "payments-us"}},
      {"(payments-eu|payments-us)", {"payments-eu", "payments-us"}},
      {"payments-(?:eu|us)-1", {"payments-eu-1", "payments-us-1"}},
      {"payments\\.eu", {"payments.eu"}},
      {"payments-[0-9]", {"payments-*"}},
      {"payments-[]|a]x", {"payments-*x"}},
      {"payments-[[:alpha:]|]x", {"payments-*x"}},
      {"payments-\\d", {"payments-*"}},
      {"payments?", {"payment*"}},
      {"payments-a{2}", {"payments-*"}},
      {"(ads|payments)?-eu", {"*-eu"}},
      {"payments-é?", {"payments-**"}},
      {"", {""}},
      {"payments-eu|", {"payments-eu", ""}},
      {"(?i)payments-eu", {"*"}},
      {"\\Qa|b\\E", {"*"}},
      {"\\x61ds", {"*"}},
      {"(a|b)(a|b)(a|b)(a|b)(a|b)(a|b)(a|b)", {"*"}}};
  for (const auto& [pattern, names] : table)
    EXPECT_THAT(names_matched_by(pattern), UnorderedElementsAreArray(names)) << pattern;
}

alert::Silence silence_of(const std::vector<std::string>& matchers) {
  return {.id = "5f", .matchers = alert::matching(matchers), .created_by = "root"};
}

TEST(Silence, IsAllowedIfAllItsClustersAre) {
  const auto caller = test::caller_on("payments-*", {Action::kRead, Action::kAlert});
  const std::pair<std::vector<std::string>, bool> table[] = {
      {{"cluster=payments-eu"}, true},
      {{"cluster=~payments-.*"}, true},
      {{"cluster=~payments-eu|payments-us"}, true},
      {{"cluster=~payments-.*", "alertname=FsyncSlow"}, true},
      {{"cluster=~.*", "cluster=payments-eu"}, true},
      {{"cluster=~pay.*"}, false},
      {{"cluster=~payments-eu|ads"}, false},
      {{"cluster=~.*"}, false},
      {{"cluster!=ads"}, false},
      {{"cluster!~ads.*"}, false},
      {{"cluster="}, false},
      {{"alertname=FsyncSlow"}, false}};
  for (const auto& [matchers, allowed] : table)
    EXPECT_EQ(may_on_all(caller, Action::kAlert, silence_of(matchers)), allowed)
        << matchers.front();
}

TEST(Silence, IsVisibleToAllWhoseClustersItMutes) {
  const std::vector<std::string> clusters{"ads", "payments-eu", "payments-us"};
  const auto caller = test::caller_on("payments-*", {Action::kRead});
  // Second: the matcher of clusters as the caller sees it; null: the silence is hidden.
  const std::pair<const char*, const char*> table[] = {
      {"cluster=~.*", R"(cluster=~"payments-eu|payments-us")"},
      {"cluster!=ads", R"(cluster=~"payments-eu|payments-us")"},
      {"cluster=~ads|payments-eu", R"(cluster="payments-eu")"},
      {"cluster=~payments-.*", R"(cluster=~"payments-.*")"},
      {"cluster=payments-old", R"(cluster="payments-old")"},
      {"cluster=ads", nullptr},
      {"cluster=~ads.*", nullptr}};
  for (const auto& [matcher, shown] : table) {
    SCOPED_TRACE(matcher);
    const auto part = visible_part(caller, silence_of({"alertname=FsyncSlow", matcher}), clusters);
    ASSERT_EQ(part.has_value(), shown != nullptr);
    if (!part) continue;
    ASSERT_EQ(part->matchers.size(), 2U);
    const auto& about = part->matchers[part->matchers[0].name() == "cluster" ? 0 : 1];
    EXPECT_EQ(about.text(), shown);
  }
  EXPECT_TRUE(visible_part(caller, silence_of({"alertname=FsyncSlow"}), clusters));
  const auto all = visible_part(Caller::unrestricted(), silence_of({"cluster!=ads"}), clusters);
  EXPECT_EQ(all->matchers.front().text(), R"(cluster!="ads")");
}

}  // namespace
}  // namespace etcdmon::api
