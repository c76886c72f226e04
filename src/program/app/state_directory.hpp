// app/state_directory.hpp: the directory of state.db and history.db.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "app/settings.hpp"
#include "base/result.hpp"
#include "model/alert.hpp"

namespace etcdmon::app {

/// The directory that systemd (StateDirectory=) or the container image provides, or empty.
std::string default_state_directory();

/// `storage.directory`, or default_state_directory(), or ./data if a channel, authentication or
/// PostgreSQL is enabled. It is created if it is missing. Empty: nothing is stored.
/// Errors: kPermissionDenied.
Result<std::string> state_directory(const Settings& settings);

/// The path of state.db in that directory; kInMemory if nothing is kept. Errors: the same.
Result<std::string> state_path(const Settings& settings);
/// The same without creating or checking the directory. Empty: nothing is kept.
std::string saved_state_path(const Settings& settings);
/// Gives each cluster the members that a monitor with these settings has saved. Creates nothing.
void recall_members(Settings& settings);
/// The alerts that such a monitor has saved, whether it still runs or not.
std::vector<model::Alert> recall_alerts(const Settings& settings);
inline constexpr std::string_view kInMemory = ":memory:";

}  // namespace etcdmon::app
