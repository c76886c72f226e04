// `ctl`: runs the commands of etcdctl.
#include "ctl/ctl.hpp"

#include <cstdio>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "cli/cluster/ctl_backups.hpp"
#include "cli/cluster/ctl_cluster.hpp"
#include "cli/commands.hpp"
#include "cli/target/default_endpoint.hpp"
#include "config/loader.hpp"
#include "ctl/command_line/command_line.hpp"
#include "ctl/context/state_folder.hpp"
#include "os/process.hpp"
#include "recovery/history/saved_history.hpp"

namespace etcdmon::cli {

namespace {

constexpr std::string_view kCtlClusterHelp =
    "\nTo use a cluster from etcd-monitor's configuration, with its endpoints, TLS files and "
    "credentials:\n\n"
    "      --config file        the configuration file (ETCD_MONITOR_CONFIG, or ./config.yaml)\n"
    "      --cluster=name       the cluster, if the file has several; an unknown name is looked\n"
    "                           up in /etc/etcd-monitor/config.yaml. Without a name, it is\n"
    "                           etcdctl's flag for all members\n"
    "      --cluster-name text  the same, also for a name such as 1 or true\n"
    "      --password-file file the monitor's flag of this name\n"
    "\nTo read the backups of a monitor that has no configuration file:\n\n"
    "      --backup-directory dir  the monitor's flag of this name\n";

// A pipe may be the input of the command.
Result<std::string> read_regular_file(const std::string& path) {
  std::error_code ignored;
  if (!path.starts_with("/dev/") && std::filesystem::is_regular_file(path, ignored))
    return config::read_file(path);
  return Error{ErrorCode::kNotFound, path + " is not a regular file", Cause::kLocal};
}

Result<Exit> run_ctl(const Options& options) {
  const auto& arguments = options.arguments;
  ETCDMON_TRY(const auto call, with_configured_cluster({arguments, config::process_environment()},
                                                       config::read_file));
  const auto& environment = call.environment;
  const std::vector<std::pair<std::string, std::string>> variables(environment.begin(),
                                                                   environment.end());
  // The user has probably meant the configured cluster, so the error and its fix say everything.
  bool lacks_default = false;
  const auto monitor = monitor_data_for(call, lacks_default);
  // Saved values and the shell's history are removed with the demo.
  if (!call.demo_directory.empty()) os::set_variable("XDG_STATE_HOME", call.demo_directory.c_str());
  recovery::remove_expired_files(ctl::state_folder());
  ctl::Session session(ctl::Session::Use::kOneCommand);
  IgnoredCluster ignored;
  const auto warn = [&environment, &ignored, &lacks_default] {
    ignored = cluster_of_configuration(environment, read_regular_file);
    if (ignored.flag.empty()) return;
    lacks_default = default_endpoint_refuses_connections();
    if (!lacks_default) fmt::print(stderr, "Warning: {}\n", ignored.warning());
  };
  const int code = ctl::run_command_line(call.arguments, variables, session, *monitor, warn);
  // Without --cluster: if the file has several clusters, the user must choose.
  if (code != 0 && lacks_default) {
    const auto command = ctl_command_line(ignored.flag, call.arguments);
    fmt::print(stderr, "Nothing is listening on {}. To use the cluster in {}, {}\n",
               app::kDefaultEndpoint, printable_line(ignored.source),
               command.empty() ? "add " + ignored.flag : "run:\n  " + command);
  } else if (lacks_default) {
    fmt::print(stderr, "Warning: {}\n", ignored.warning());
  }
  if (arguments == std::vector<std::string>{"options"}) fmt::print("{}", kCtlClusterHelp);
  return Exit{code};
}

std::string full_help_of_ctl() {
  return fmt::format("{}\n{}{}", ctl::list_all_commands(), ctl::help_for(Words{"options"}).value(),
                     kCtlClusterHelp);
}

}  // namespace

Command ctl_command() {
  return {.name = "ctl",
          .summary = "etcdctl's commands, flags, outputs and exit codes",
          .action = run_ctl,
          .takes_rest = true,
          .full_help = full_help_of_ctl};
}

}  // namespace etcdmon::cli
