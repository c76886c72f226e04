// alert/advice/own_command.hpp: commands of this program that use the running monitor's settings.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "alert/advice/facts.hpp"
#include "model/advice.hpp"

namespace etcdmon::alert {

/// What a family of commands needs in order to get the monitor's settings. It has no secret.
struct Invocation {
  std::string setup{};                 ///< "cd /srv && export NAME=/path && "
  std::vector<std::string> secrets{};  ///< names of the variables that the command asks for
  std::string flags{};                 ///< " --config=/etc/monitor.yaml --key=/etc/client.key"
  std::string login{};                 ///< of `ctl`: " --user=monitor --password-file=/etc/word"
};

/// See app/invocations.hpp.
struct Invocations {
  std::string config_file{};  ///< absolute; empty: there is none
  Invocation cluster{};       ///< `check` and `member`
  Invocation backup{};
  Invocation ctl{};
  Invocation api{};             ///< the commands that ask the monitor
  bool has_one_cluster = true;  ///< false: flags cannot override the settings of a cluster
};

/// The line that runs `etcd-monitor COMMAND` with the settings of the monitor. `ctl`, `backup`,
/// `check` and `member` also get the name of the cluster. `ctl` gets a user with the root role,
/// which it needs to read the history of keys and to restore them.
std::string own_command(const EtcdAccess& access, std::string_view command);
/// Where that line runs; empty: anywhere.
std::string own_command_host(const EtcdAccess& access);

/// If the command of `advice` asks the monitor, as `etcd-monitor repair list` does, it gets the
/// monitor's address.
model::Advice with_monitor_address(model::Advice advice, const EtcdAccess& access);

/// `commands`, after a prompt for `variable`.
std::string with_secret(std::string_view prompt, std::string_view variable,
                        std::string_view commands);

}  // namespace etcdmon::alert
