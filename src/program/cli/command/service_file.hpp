// cli/command/service_file.hpp: when a command uses the configuration of the systemd service.
//
// A command that works without any settings, such as `check` on 127.0.0.1:2379, does not: scripts
// would get another cluster and other credentials. It does if it names a cluster that it would
// otherwise not know.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "cli/command/command.hpp"

namespace etcdmon::cli {

/// The commands that have nothing to work on without settings, such as "backup list".
inline constexpr auto kCommandsThatNeedSettings = std::to_array<std::string_view>(
    {"config check",  "alerts test",     "backup list",  "backup now",     "backup check",
     "backup delete", "backup verify",   "backup fetch", "backup extract", "backup restore-plan",
     "fleet status",  "fleet hand-over", "state check",  "state backup",   "state repair",
     "state restore", "token create",    "token list",   "token revoke",   "user add",
     "user passwd",   "user list",       "user remove"});

/// Whether the service's file exists, as far as this user can tell, while no flag, variable or
/// ./config.yaml sets anything.
bool has_only_service_file(const config::ParsedFlags& given, const config::Environment& environment,
                           const config::ReadFile& read_file = config::read_file);

/// Whether `command`, as in kCommandsThatNeedSettings, is to run with the service's file.
/// Errors: it is, but the file cannot be read.
Result<bool> uses_service_file(std::string_view command, const Options& options,
                               const config::Environment& environment,
                               const config::ReadFile& read_file = config::read_file);

/// For a command that has found no cluster with this name: whether it is to run with the service's
/// file, which has one. Never if the user has named a file or an address, since the command would
/// go to another cluster, or send the service's password there. Errors: the file cannot be read.
Result<bool> finds_in_service_file(const std::string& cluster, const config::ParsedFlags& given,
                                   const config::Environment& environment,
                                   const config::ReadFile& read_file = config::read_file);

}  // namespace etcdmon::cli
