// alert/words/command/own_command.hpp: the one place that prints a command of this program.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "alert/words/command/access.hpp"
#include "model/command.hpp"

namespace etcdmon::alert {

/// The line that runs the command with the settings of the monitor.
///
/// With the service's file, a command that only reads gets the cluster's name. Any other gets
/// `--config`, so that another ./config.yaml cannot redirect it, and the name if the file has
/// several clusters. Without a file, it gets the connection flags. If it needs the root role and
/// the settings have none, it asks for root's password.
std::string own_command(const EtcdAccess& access, const model::Command& command);
/// Commands of one family, each on its own line. The block stops at the first one that fails, and
/// asks for a password only once.
std::string own_commands(const EtcdAccess& access, std::span<const model::Command> commands);
/// True if the command cannot use the monitor's settings, so that it must name members itself.
bool needs_endpoints(const EtcdAccess& access, model::Verb verb);
/// Where such commands run; empty: anywhere.
std::string own_command_host(const EtcdAccess& access);

/// " --cacert … --cert … --key …", with the files of the monitor.
std::string curl_flags(const EtcdAccess& access);

/// Runbooks are written for the service's file and $CLUSTER. This returns the page with the
/// commands for `access`, each on one line.
std::string with_own_commands(std::string_view runbook, const EtcdAccess& access);

}  // namespace etcdmon::alert
