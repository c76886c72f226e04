#include "app/daemon/cluster_mute.hpp"

#include <chrono>
#include <optional>

#include <gtest/gtest.h>

namespace etcdmon::app {
namespace {

using repair::Wait;

constexpr WallTime kMutedAt{std::chrono::hours(500'000)};

promql::LabelMatcher label_equals(const char* name, const char* value) {
  return promql::LabelMatcher::make(name, promql::LabelMatcher::Op::kEqual, value).value();
}

std::optional<Wait> first_mute(const std::vector<alert::Silence>& silences,
                               const alert::RoutingOptions& routing, WallTime now = kMutedAt) {
  model::ClusterView view;
  view.cluster = "prod";
  view.assessment.members = {{.id = MemberId{1}, .name = "m1"},
                             {.id = MemberId{2}, .name = "m2", .state = {model::State::kDown}}};
  const auto found = find_mutes(view, silences, routing, now);
  return found.empty() ? std::nullopt : std::optional(found.front().reason);
}

TEST(ClusterMute, CountsSilencesOfTheClusterAndOfLiveMembersUntilTheyEnd) {
  const struct {
    const char* label;
    const char* value;
    std::optional<Wait> expected;
  } table[] = {{"cluster", "prod", Wait::kSilenced},           {"cluster", "test", std::nullopt},
               {"subject", "m1", Wait::kMemberSilenced},       {"subject", "m2", std::nullopt},
               {"instance", "prod/m1", Wait::kMemberSilenced}, {"team", "shop", Wait::kSilenced},
               {"alertname", "HighLatency", std::nullopt}};
  for (const auto& [label, value, expected] : table) {
    const alert::Silence silence{.matchers = {label_equals(label, value)},
                                 .starts_at = kMutedAt,
                                 .ends_at = kMutedAt + std::chrono::hours(1)};
    EXPECT_EQ(first_mute({silence}, {.cluster_labels = {{"prod", {{"team", "shop"}}}}}), expected)
        << value;
    EXPECT_EQ(first_mute({silence}, {}, silence.ends_at), std::nullopt) << value;
  }
}

TEST(ClusterMute, CountsOnlyMuteTimesOfTheRouteOfAFullDatabase) {
  const struct {
    const char* label;
    const char* value;
    std::optional<Wait> expected;
  } table[] = {{"cluster", "prod", Wait::kMuteTime},
               {"cluster", "test", std::nullopt},
               {"severity", "warning", std::nullopt},
               {"alertname", "CertificateExpiry", std::nullopt}};
  for (const auto& [label, value, expected] : table) {
    alert::RoutingOptions routing;
    routing.mute_times = {{"always", {alert::TimeInterval::parse({}).value()}}};
    routing.root.routes = {{.matchers = {label_equals(label, value)}, .mute_times = {"always"}}};
    EXPECT_EQ(first_mute({}, routing), expected) << value;
  }
}

}  // namespace
}  // namespace etcdmon::app
