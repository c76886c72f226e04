// app/settings_check.hpp: checks the files and directories that the settings refer to.
#pragma once

#include <string>
#include <vector>

#include "app/load_settings.hpp"
#include "config/issue.hpp"

namespace etcdmon::app {

/// An unknown time zone in the variable TZ, which the C library would take for UTC. The monitor
/// does not start with it.
std::vector<config::Issue> environment_issues();

/// Errors with which the monitor does not start: certificates of clusters, the API and the queue,
/// keys of issuers, the storage directory, the variable TZ. Each begins with the option. Creates
/// nothing. Adds warnings.
std::vector<std::string> start_errors(const Settings& settings, std::vector<std::string>& warnings);

/// Errors that only one service notices, later: certificates of enabled channels, exporters and
/// issuers, and programs of channels. The monitor starts with them.
std::vector<std::string> service_errors(const Settings& settings);

/// For settings that are to replace those of a working monitor: both kinds of errors are issues.
Loaded load_and_check(const LoadRequest& request);

/// Errors that keep the monitor from making or finding backups. It starts and reloads with them: a
/// network disk may be mounted later.
std::vector<std::string> backup_errors(const Settings& settings);

/// Whether backups are encrypted for the key that older guides showed as an example. Nothing else
/// notices that, since a backup is verified before it is encrypted.
bool uses_example_key(const Settings& settings);

/// Says why the links in messages do not work. Empty: nothing speaks against them.
std::string link_warning(const Settings& settings);

/// How to let Prometheus scrape a monitor that requires logins.
std::string scrape_fix(const Settings& settings);

/// A warning for each section of a channel that has settings but is not enabled, and for each named
/// channel that no route can reach.
std::vector<std::string> unused_channel_warnings(const Settings& settings);

}  // namespace etcdmon::app
