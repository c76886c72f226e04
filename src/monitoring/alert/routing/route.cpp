#include "alert/routing/route.hpp"

#include <algorithm>
#include <iterator>

namespace etcdmon::alert {

namespace {

void collect_matches(const Route& route, const promql::Labels& labels,
                     std::vector<const Route*>& found) {
  bool has_match = false;
  for (const auto& child : route.routes) {
    if ((child.built_in && has_match) || !promql::all_match(child.matchers, labels)) continue;
    collect_matches(child, labels, found);
    has_match = true;
    if (!child.continue_matching) break;
  }
  if (!has_match) found.push_back(&route);
}

}  // namespace

ChannelFilter RoutingOptions::filter_of(const std::string& channel) const {
  const auto found = channels.find(channel);
  return found == channels.end() ? ChannelFilter{} : found->second;
}

std::vector<const Route*> routes_for(const Route& root, const promql::Labels& labels) {
  std::vector<const Route*> found;
  collect_matches(root, labels, found);
  return found;
}

void add_channels_of_cluster(const Route& root, const std::string& cluster,
                             std::set<std::string>& channels) {
  const promql::Labels labels{{"cluster", cluster}};
  const auto is_on_cluster = [](const auto& matcher) { return matcher.name() == "cluster"; };
  const auto excludes = [&](const auto& each) {
    return is_on_cluster(each) && !each.matches(labels);
  };
  bool is_any_left = true;
  for (const auto& child : root.routes) {
    if (child.built_in || std::ranges::any_of(child.matchers, excludes)) continue;
    add_channels_of_cluster(child, cluster, channels);
    if (!std::ranges::all_of(child.matchers, is_on_cluster)) continue;
    is_any_left = false;
    if (!child.continue_matching) break;
  }
  if (!is_any_left) return;
  channels.insert(root.channels.begin(), root.channels.end());
  channels.insert(root.escalate_to.begin(), root.escalate_to.end());
}

std::vector<std::string> muting_times(const RoutingOptions& options, const Route& route,
                                      WallTime at) {
  const auto is_now = [&](const std::string& name) {
    return std::ranges::any_of(options.mute_times, [&](const MuteTime& time) {
      return time.name == name && time.contains(at);
    });
  };
  std::vector<std::string> muting;
  std::ranges::copy_if(route.mute_times, std::back_inserter(muting), is_now);
  if (muting.empty() && std::ranges::none_of(route.active_times, is_now)) return route.active_times;
  return muting;
}

}  // namespace etcdmon::alert
