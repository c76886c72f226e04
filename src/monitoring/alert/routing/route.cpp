#include "alert/routing/route.hpp"

#include <algorithm>
#include <iterator>

#include "alert/rules/rule.hpp"
#include "base/assert.hpp"

namespace etcdmon::alert {

namespace {

std::string equal_key(const InhibitRule& rule, const promql::Labels& labels) {
  std::string key;
  for (const auto& name : rule.equal) {
    if (const auto found = labels.find(name); found != labels.end()) key += found->second;
    key += '\xFF';  // does not occur in UTF-8
  }
  return key;
}

InhibitRule built_in(Muted group, std::vector<std::string> equal) {
  auto from = promql::LabelMatcher::make("alertname", promql::LabelMatcher::Op::kMatches,
                                         names_of_rules(&Relations::mutes, group));
  auto to = promql::LabelMatcher::make("alertname", promql::LabelMatcher::Op::kMatches,
                                       names_of_rules(&Relations::muted_by, group));
  ETCDMON_ASSERT(from && to);
  return {{*std::move(from)}, {*std::move(to)}, std::move(equal), true};
}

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

std::vector<InhibitRule> default_inhibit_rules() {
  return {built_in(Muted::kWithoutQuorum, {"cluster"}),
          built_in(Muted::kWhileMemberIsBusy, {"cluster", "subject"}),
          built_in(Muted::kWhileMonitorIsInTrouble, {"cluster"})};
}

void Inhibitor::add(const std::string& alert_id, const promql::Labels& labels) {
  for (std::size_t i = 0; i < rules_.size(); ++i) {
    if (promql::all_match(rules_[i].source, labels))
      sources_[i][equal_key(rules_[i], labels)].insert(alert_id);
  }
}

bool Inhibitor::remove(const std::string& alert_id, const promql::Labels& labels) {
  bool changed = false;
  for (std::size_t i = 0; i < rules_.size(); ++i) {
    const auto found = sources_[i].find(equal_key(rules_[i], labels));
    if (found == sources_[i].end() || found->second.erase(alert_id) == 0) continue;
    if (found->second.empty()) sources_[i].erase(found);
    changed = true;
  }
  return changed;
}

std::optional<std::string> Inhibitor::inhibited_by(const promql::Labels& labels,
                                                   Rules rules) const {
  for (std::size_t i = 0; i < rules_.size(); ++i) {
    if (rules == Rules::kOfUser && rules_[i].is_default) continue;
    if (sources_[i].empty() || !promql::all_match(rules_[i].target, labels)) continue;
    const auto found = sources_[i].find(equal_key(rules_[i], labels));
    if (found == sources_[i].end() || promql::all_match(rules_[i].source, labels)) continue;
    return *found->second.begin();
  }
  return std::nullopt;
}

ChannelFilter RoutingOptions::filter_of(const std::string& channel) const {
  const auto found = channels.find(channel);
  return found == channels.end() ? ChannelFilter{} : found->second;
}

const promql::Labels& RoutingOptions::labels_of(const std::string& cluster) const {
  static const promql::Labels kNone;
  const auto found = cluster_labels.find(cluster);
  return found == cluster_labels.end() ? kNone : found->second;
}

bool RoutingOptions::leads_to(const std::string& channel, const std::string& destination) const {
  const auto found = channels.find(channel);
  return found != channels.end() && found->second.enabled &&
         found->second.destination == destination;
}

std::optional<std::string> RoutingOptions::channel_to(const std::string& destination) const {
  for (const auto& [name, filter] : channels) {
    if (filter.enabled && filter.destination == destination) return name;
  }
  return std::nullopt;
}

std::vector<const Route*> routes_for(const Route& root, const promql::Labels& labels) {
  std::vector<const Route*> found;
  collect_matches(root, labels, found);
  return found;
}

void add_channels_of_cluster(const Route& root, const std::string& cluster,
                             std::set<std::string>& channels, promql::Labels labels) {
  labels["cluster"] = cluster;
  const auto is_on_cluster = [&](const auto& matcher) { return labels.contains(matcher.name()); };
  const auto excludes = [&](const auto& each) {
    return is_on_cluster(each) && !each.matches(labels);
  };
  bool is_any_left = true;
  for (const auto& child : root.routes) {
    if (child.built_in || std::ranges::any_of(child.matchers, excludes)) continue;
    add_channels_of_cluster(child, cluster, channels, labels);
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
