#include "app/daemon/settings_changes.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include <fmt/format.h>

#include "config/describe.hpp"
#include "model/texts.hpp"

namespace etcdmon::app {

namespace {

// The subject of a reload that changes what the monitor reports of a cluster.
constexpr std::string_view kMonitoringSettings = "monitoring settings";

// A cluster that is running takes these over; all other options need new connections.
constexpr std::array<std::string_view, 5> kAppliedInPlace{"thresholds", "rules", "benchmark",
                                                          "remediation", "objectives"};

// A longer list does not fit into one line of an event list.
constexpr std::size_t kMostNames = 6;

// `path` is that of a changed option: "clusters[prod].rules[FsyncSlow].enabled".
bool needs_reconnect(std::string_view path, const std::string& cluster) {
  for (const auto& section : {std::string("monitoring."), fmt::format("clusters[{}].", cluster)}) {
    if (!path.starts_with(section)) continue;
    path.remove_prefix(section.size());
    const auto option = path.substr(0, path.find_first_of(".["));
    return std::ranges::find(kAppliedInPlace, option) == kAppliedInPlace.end();
  }
  return false;
}

// Readers of a cluster's events need not know the monitor's users and tokens.
std::string name_in_event(const std::string& path) {
  return path.starts_with("api.auth.") ? path.substr(0, path.find('[')) : path;
}

// Only these change what the monitor reports of a cluster.
bool changes_monitoring(std::string_view path) {
  return path.starts_with("clusters[") || path.starts_with("monitoring.") ||
         path.starts_with("alerts.rule");
}

std::vector<std::string> shortened(std::vector<std::string> names) {
  if (names.size() <= kMostNames) return names;
  const auto others = names.size() - (kMostNames - 1);
  names.resize(kMostNames - 1);
  names.push_back(fmt::format("{} other settings", others));
  return names;
}

}  // namespace

SettingsChanges compare(const Settings& before, const Settings& after) {
  SettingsChanges changes;
  for (const auto& [path, was, is, live] : config::diff(before, after)) {
    if (!live) changes.need_restart.push_back(path);
    changes.lines.push_back(fmt::format("{}: {} -> {}", path, was, is));
    changes.paths.push_back(path);
    for (const auto& cluster : before.clusters) {
      if (needs_reconnect(path, cluster.name)) changes.reconnect.insert(cluster.name);
    }
  }
  for (const auto& cluster : before.clusters) {
    if (std::ranges::count(after.clusters, cluster.name, &ClusterSettings::name) == 0)
      changes.removed.push_back(cluster.name);
  }
  // The contents of rule files are not an option.
  const auto& rules = after.alerts.file_rules;
  if (before.alerts.file_rules != rules) {
    changes.lines.push_back(fmt::format("alerts.rule_files: {} rules -> {} rules",
                                        before.alerts.file_rules.size(), rules.size()));
    changes.paths.emplace_back("alerts.rule_files");
  }
  return changes;
}

std::vector<model::Event> events_of(const SettingsChanges& changes,
                                    const std::vector<std::string>& clusters, WallTime at) {
  std::vector<model::Event> events;
  for (const auto& cluster : clusters) {
    const auto own = fmt::format("clusters[{}]", cluster);
    std::vector<std::string> names;
    for (const auto& path : changes.paths) {
      if (path.starts_with("clusters[") && !path.starts_with(own)) continue;
      auto name = name_in_event(path);
      if (std::ranges::find(names, name) == names.end()) names.push_back(std::move(name));
    }
    if (names.empty()) continue;
    const auto subject =
        std::ranges::any_of(names, changes_monitoring) ? kMonitoringSettings : std::string_view();
    events.push_back({.kind = model::EventKind::kConfigurationChanged,
                      .cluster = cluster,
                      .member = {},
                      .subject = std::string(subject),
                      .text = fmt::format("The configuration of the monitor changed: {}.",
                                          model::join_names(shortened(std::move(names)))),
                      .at = at});
  }
  return events;
}

}  // namespace etcdmon::app
