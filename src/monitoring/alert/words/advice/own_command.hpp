// alert/words/advice/own_command.hpp: the one way to print a command that addresses a cluster.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "alert/cause/facts.hpp"
#include "model/advice.hpp"

namespace etcdmon::alert {

/// What a family of commands needs in order to get the monitor's settings. It has no secret.
struct Invocation {
  std::string setup{};                 ///< "cd /srv && export NAME=/path && "
  std::vector<std::string> secrets{};  ///< names of the variables that the command asks for
  std::string flags{};                 ///< " --config=/etc/monitor.yaml --key=/etc/client.key"
  std::string login{};                 ///< of `ctl`: " --user=monitor --password-file=/etc/word"
  bool needs_name = false;             ///< of the cluster, even if it is the only one
};

/// See app/invocations.hpp.
struct Invocations {
  std::string config_file{};  ///< absolute; empty: there is none
  Invocation cluster{};       ///< `check` and `member`
  Invocation backup{};
  Invocation ctl{};
  Invocation api{};              ///< the commands that ask the monitor
  bool has_one_cluster = true;   ///< false: flags cannot override the settings of a cluster
  bool is_service_file = false;  ///< commands find `config_file` by the name of one of its clusters
  std::string place{};           ///< where and as whom they run: " as root on the monitor's host"
};

/// A command of this program, without the flags that select the cluster.
struct OwnCommand {
  std::string words{};      ///< "ctl alarm list"
  std::string endpoints{};  ///< from endpoints_flag(), if it is meant for certain members
};

/// The line that runs `etcd-monitor COMMAND` with the settings of the monitor.
///
/// With the service's file, a command that only reads gets the cluster's name. Any other gets
/// `--config`, so that another ./config.yaml cannot redirect it, and the name if the file has
/// several clusters. Without a file, it gets the connection flags. If it needs the root role and
/// the settings have none, it asks for root's password.
std::string own_command(const EtcdAccess& access, std::string_view command,
                        std::string endpoints = {});
/// Commands of one family, each on its own line. The block stops at the first one that fails, and
/// asks for a password only once.
std::string own_commands(const EtcdAccess& access, const std::vector<OwnCommand>& commands);
/// " --endpoints=a,b"; empty for no URL.
std::string endpoints_flag(const std::vector<std::string>& urls);
/// True if `command` cannot use the monitor's settings, so that it must name members itself.
bool needs_endpoints(const EtcdAccess& access, std::string_view command);
/// Where such commands run; empty: anywhere.
std::string own_command_host(const EtcdAccess& access);
/// The same as words that follow "run": " as root on the monitor's host".
std::string own_command_place(const EtcdAccess& access);

/// Completes a step whose command is one of this program: it says where and as whom to run it. A
/// command that asks the monitor, as `etcd-monitor repair list` does, gets the monitor's address.
model::Advice with_monitor_settings(model::Advice advice, const EtcdAccess& access);

/// Runbooks are written for the service's file and $CLUSTER. This returns the page with the
/// commands for `access`, each on one line.
std::string with_own_commands(std::string_view runbook, const EtcdAccess& access);

}  // namespace etcdmon::alert
