// cli/commands.hpp: all commands of the program. Each family has a folder.
#pragma once

#include <string_view>
#include <vector>

#include "cli/command/command.hpp"

namespace etcdmon::cli {

// start/
Command demo_command();
Command config_command();
Command run_command();
Command doctor_command();
Command service_command();
Command open_command();
Command login_command();
Command logout_command();

// status/
Command status_command();
Command top_command();
Command check_command();
Command certificates_command();

// alerts/
Command incident_command();
Command alerts_command();
Command silence_command();
Command rules_command();

// cause/
Command explain_command();
Command explain_log_command();
Command history_command();
Command anomalies_command();
Command report_command();

// cluster/
Command member_command();
Command maintenance_command();
Command repair_command();
Command backup_command();
Command bench_command();
Command ctl_command();

// monitor/
Command health_command();
Command api_command();
Command user_command();
Command token_command();
Command fleet_command();
Command state_command();
Command bundle_command();

// other/
Command completion_command();
Command complete_command();
Command version_command();
Command help_command();

struct CommandFamily {
  std::string_view job;
  std::vector<Command> commands;
};
const std::vector<CommandFamily>& command_families();

/// Without aliases and hidden commands.
Words listed_names(const CommandFamily& family);

/// `next`: the word after the name.
/// Errors: kInvalidArgument, with the commands that were probably meant.
Result<const Command*> command_named(std::string_view name, std::string_view next = {});

/// `etcd-monitor --help`: at most 24 lines of 80 columns.
std::string program_overview();
/// `etcd-monitor --help-all`, in Markdown: the contents of docs/reference/commands.md.
std::string command_reference();

}  // namespace etcdmon::cli
