// cli/command/plugin.hpp: the conventions of Nagios plugins, which Icinga and Checkmk share.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "cli/command/exit.hpp"

namespace etcdmon::cli {

inline constexpr const char* kPluginFormat = "nagios";  ///< the value of -o

/// From the best to the worst, which is not the order of the exit codes.
enum class PluginState : std::uint8_t { kOk, kUnknown, kWarning, kCritical };

Exit exit_of(PluginState state);

/// "ETCD WARNING - TEXT | PERFORMANCE DATA", with a line break.
std::string plugin_line(PluginState state, std::string_view text, std::string_view data = {});

/// Whether the running command is a plugin. Nagios ignores standard error, and would take the usual
/// exit codes of a failure for WARNING or CRITICAL.
void set_plugin_mode(bool is_plugin);

/// The exit code of a command that has no result: `usual`, unless the command is a plugin. A plugin
/// prints `reason` with the state UNKNOWN.
Exit end_without_result(Exit usual, std::string_view reason);

}  // namespace etcdmon::cli
