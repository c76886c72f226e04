// alert/words/command/access.hpp: how a printed command gets the settings of the monitor.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "model/command.hpp"

namespace etcdmon::alert {

/// What a family of commands needs in order to get the monitor's settings. It has no secret.
struct Invocation {
  std::string setup{};                 ///< "cd /srv && export NAME=/path && "
  std::vector<std::string> secrets{};  ///< names of the variables that the command asks for
  model::Arguments flags{};
  model::Arguments login{};  ///< of `ctl`: --user and --password-file
  bool needs_name = false;   ///< of the cluster, even if it is the only one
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

/// How the monitor's own configuration reaches a cluster, for the commands in next steps. It has no
/// password.
struct EtcdAccess {
  std::string ca_file{};  ///< absolute paths; empty: none
  std::string cert_file{};
  std::string key_file{};
  bool insecure_skip_verify = false;
  std::string user{};
  std::string root_user{};                 ///< for requests that need the root role
  std::string monitor_host{};              ///< the machine that has these files
  std::string data_dir = "/var/lib/etcd";  ///< of the members
  std::string metrics_url{};  ///< pattern of /metrics besides the client URL; empty: none
  std::string cluster{};
  /// "kubectl exec -it POD -- ": the monitor runs in a container that has no other program.
  std::string enter{};
  bool has_distribution = false;  ///< the settings say how etcd is run
  /// The monitor's settings have a login that is meant to have the root role, or need no login.
  bool has_root_login = true;
  std::shared_ptr<const Invocations> invocations{};  ///< null: there is no running monitor
};

}  // namespace etcdmon::alert
