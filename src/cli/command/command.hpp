// cli/command/command.hpp: the program's commands and their exit codes.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"

namespace etcdmon::cli {

/// Exit codes of all commands; docs/cli.md has the table.
inline constexpr int kOk = 0;
inline constexpr int kUnhealthy =
    1;                            ///< check: the cluster is unhealthy; others: the command failed
inline constexpr int kUsage = 2;  ///< invalid flags or configuration; check: unknown

struct Command {
  std::string_view name;     ///< empty: runs if no command is given
  std::string_view summary;  ///< one line for the list of commands; empty: not listed
  int (*run)(const std::vector<std::string>& arguments);
};

std::span<const Command> commands();

/// Prints an error with the command that was probably meant. Returns kUsage.
int report_unknown_command(std::string_view name);

/// Prints why `words` are no subcommand of the command, and what to write. `forms`: the
/// subcommands with their arguments, as "show NAME...". Returns kUsage.
int report_subcommand(std::string_view command, const std::vector<std::string>& words,
                      const std::vector<std::string_view>& forms);

/// Prints the error with the name of the running command. Returns kUsage for kInvalidArgument, else
/// kUnhealthy.
int report_failure(const Error& error);

/// Runs the command. Never throws.
int run(int argc, char** argv);

int run_daemon(const std::vector<std::string>& arguments);
int run_alerts(const std::vector<std::string>& arguments);
int run_anomalies(const std::vector<std::string>& arguments);
int run_backup(const std::vector<std::string>& arguments);
int run_bench(const std::vector<std::string>& arguments);
int run_bundle(const std::vector<std::string>& arguments);
int run_check(const std::vector<std::string>& arguments);
int run_complete(const std::vector<std::string>& arguments);
int run_completion(const std::vector<std::string>& arguments);
int run_config(const std::vector<std::string>& arguments);
int run_ctl(const std::vector<std::string>& arguments);
int run_demo(const std::vector<std::string>& arguments);
int run_explain(const std::vector<std::string>& arguments);
int run_explain_log(const std::vector<std::string>& arguments);
int run_health(const std::vector<std::string>& arguments);
int run_fleet(const std::vector<std::string>& arguments);
int run_history(const std::vector<std::string>& arguments);
int run_incident(const std::vector<std::string>& arguments);
int run_login(const std::vector<std::string>& arguments);
int run_logout(const std::vector<std::string>& arguments);
int run_maintenance(const std::vector<std::string>& arguments);
int run_member(const std::vector<std::string>& arguments);
int run_member_list(const std::vector<std::string>& arguments);
int run_repair(const std::vector<std::string>& arguments);
int run_report(const std::vector<std::string>& arguments);
int run_rules(const std::vector<std::string>& arguments);
int run_silence(const std::vector<std::string>& arguments);
int run_status(const std::vector<std::string>& arguments);
int run_token(const std::vector<std::string>& arguments);
int run_top(const std::vector<std::string>& arguments);
int run_user(const std::vector<std::string>& arguments);
int run_state(const std::vector<std::string>& arguments);
int run_version(const std::vector<std::string>& arguments);
int run_help(const std::vector<std::string>& arguments);

}  // namespace etcdmon::cli
