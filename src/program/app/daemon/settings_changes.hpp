// app/daemon/settings_changes.hpp: what a reload of the configuration changes.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "app/settings.hpp"
#include "base/clock.hpp"
#include "model/event.hpp"

namespace etcdmon::app {

struct SettingsChanges {
  std::vector<std::string> lines;         ///< "monitoring.pulse_interval: 1s -> 2s"
  std::vector<std::string> paths;         ///< "monitoring.pulse_interval"
  std::vector<std::string> need_restart;  ///< paths of options that only a restart can change
  std::set<std::string> reconnect;        ///< clusters that need new connections to their members
  std::vector<std::string> removed;       ///< clusters
};

SettingsChanges compare(const Settings& before, const Settings& after);

/// One event for each cluster that a change concerns: its own section, or one that applies to all
/// clusters. Texts name the settings without their values.
std::vector<model::Event> events_of(const SettingsChanges& changes,
                                    const std::vector<std::string>& clusters, WallTime at);

}  // namespace etcdmon::app
