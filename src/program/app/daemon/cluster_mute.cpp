#include "app/daemon/cluster_mute.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "alert/engine/engine_state.hpp"

namespace etcdmon::app {

namespace {

// Those that all alerts about this subject have.
promql::Labels labels_of_alerts(const std::string& cluster, const std::string& subject,
                                const alert::RoutingOptions& routing) {
  auto labels = routing.labels_of(cluster);
  labels["cluster"] = cluster;
  labels["instance"] = alert::instance_label(cluster, subject);
  if (!subject.empty()) labels["subject"] = subject;
  return labels;
}

// Empty: at least one of these routes sends notifications.
std::string find_mute_time(const std::string& cluster, const alert::RoutingOptions& routing,
                           WallTime now) {
  auto labels = labels_of_alerts(cluster, {}, routing);
  labels["alertname"] = name_of(model::Check::kAlarmNospace);
  labels["severity"] = "critical";
  std::string name;
  for (const auto* const route : alert::routes_for(routing.root, labels)) {
    const auto time = std::ranges::find_if(routing.mute_times, [&](const alert::MuteTime& each) {
      return each.contains(now) &&
             std::ranges::find(route->mute_times, each.name) != route->mute_times.end();
    });
    if (time == routing.mute_times.end()) return {};
    name = time->name;
  }
  return name;
}

}  // namespace

repair::Obstacles find_mutes(const model::ClusterView& view,
                             const std::vector<alert::Silence>& silences,
                             const alert::RoutingOptions& routing, WallTime now) {
  using repair::Wait;
  repair::Obstacles found;
  for (const auto& silence : silences) {
    if (!silence.active(now)) continue;
    if (promql::all_match(silence.matchers, labels_of_alerts(view.cluster, {}, routing))) {
      found.push_back({Wait::kSilenced, fmt::format("silence {} mutes the cluster", silence.id)});
      continue;
    }
    for (const auto& member : view.assessment.members) {
      auto labels = labels_of_alerts(view.cluster, member.name, routing);
      labels["member_id"] = to_hex(member.id);
      // A repair does not touch a dead member or the address of a former one.
      const bool is_touched = !member.id.none() && member.state != model::State::kDown;
      if (is_touched && promql::all_match(silence.matchers, labels))
        found.push_back(
            {Wait::kMemberSilenced, fmt::format("silence {} mutes {}", silence.id, member.name)});
    }
  }
  if (const auto time = find_mute_time(view.cluster, routing, now); !time.empty())
    found.push_back({Wait::kMuteTime, fmt::format("the mute time interval {} is active", time)});
  return found;
}

}  // namespace etcdmon::app
