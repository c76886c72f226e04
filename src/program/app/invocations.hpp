// app/invocations.hpp: how the commands that the monitor prints get the monitor's settings.
#pragma once

#include <string>

#include "alert/words/command/own_command.hpp"
#include "app/load_settings.hpp"

namespace etcdmon::app {

/// Where the monitor runs.
struct StartPlace {
  std::string directory{};  ///< its working directory
  /// Commands are run in its container, with its variables and directory, and without a shell.
  bool is_container = false;
  bool is_monitor = false;  ///< false: a command such as `check`, whose user is already there
};

/// A command gets the configuration file, and the flags and variables with which the monitor
/// reaches clusters and backups. It gets other ones only if the file is invalid without them.
/// `loaded` is the result of `request`, whose files may be read again.
alert::Invocations invocations_of(const LoadRequest& request, const Loaded& loaded,
                                  const StartPlace& place);

/// "kubectl exec -it POD -- " if this process runs in a container without a shell; otherwise empty.
std::string command_to_enter_container();

}  // namespace etcdmon::app
