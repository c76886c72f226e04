// distribution/distribution.hpp: how etcd is run, and the commands that follow from that. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/observation.hpp"

namespace etcdmon::distribution {

/// The member that a command is for.
struct Member {
  std::string name;
  std::string host;  ///< from its peer URL: a machine, a container or a pod
};

/// The client certificate that every member's host has.
struct Client {
  std::string_view ca_file{};  ///< empty: the hosts have no certificate
  std::string_view cert_file{};
  std::string_view key_file{};
};

/// A member whose data is replaced.
struct Container : Member {
  bool is_only_member = false;  ///< it has no peers, so its URLs need not name its container
};

/// How to replace the data of members whose containers have no shell. A helper is a container with
/// BusyBox and the volumes of a member. Functions return lines for a shell.
struct Containers {
  /// Fails if the members cannot be stopped and started without harm.
  std::vector<std::string> (*check_all)(std::span<const Container> members);
  /// Prints the command line, variables and volumes, as inspect/installation.sh reads them.
  std::string (*print_settings)(const Container& member);
  std::vector<std::string> (*start_helper)(const Container& member);
  /// The words before a command that runs in the helper, with standard input.
  std::string (*in_helper)(const Container& member);
  std::string (*remove_helper)(const Container& member);
  /// Ends when all of them have stopped.
  std::vector<std::string> (*stop_all)(std::span<const Container> members);
  std::string (*start_all)(std::span<const Container> members);
  /// A condition: none of them runs or is being restarted.
  std::string (*are_stopped)(std::span<const Container> members);
  /// A sentence that says what to pause if stopped members start again.
  std::string_view what_to_pause;
};

/// Functions return a line for a shell, and are null if the distribution has no such command.
struct Distribution {
  std::string_view name;  ///< the value of the option `distribution`; empty: unknown
  /// Keys with this prefix exist only in its clusters, or in those of earlier distributions.
  std::string_view key_prefix{};
  bool is_kubernetes = false;         ///< etcd stores the objects of Kubernetes
  bool sets_auto_compaction = false;  ///< users have no need to set it
  /// True: commands run on the member's host, which has the usual tools. False: etcd runs in a
  /// container without a shell, and commands run wherever their program is set up.
  bool has_shell = true;
  /// Null where a controller starts the members.
  std::string (*start)(const Member& member) = nullptr;
  /// Until `start`.
  std::string (*stop)(const Member& member) = nullptr;
  /// Shows why the member does not run.
  std::string (*status)(const Member& member) = nullptr;
  /// Also ends a process that hangs.
  std::string (*restart)(const Member& member) = nullptr;
  /// The service `kubelet` starts the new process some seconds after `start` or `restart`.
  bool is_started_by_kubelet = false;
  std::string (*log)(const Member& member, int lines) = nullptr;
  std::string (*api_server_log)(int lines) = nullptr;
  std::string_view
      note{};  ///< a sentence that belongs to these commands, or says why one is missing
  /// What follows `member remove` if the distribution adds members itself. Empty: `member replace`
  /// does it.
  std::string_view rejoin{};
  /// Where the settings of `member add` belong. Empty: etcd is started with them.
  std::string_view join_settings{};
  /// A sentence on how to make the members serve /metrics on port 2381 to other machines. Empty:
  /// there is no such setting.
  std::string_view expose_metrics{};
  bool listens_on_loopback = false;  ///< the clients on a member's host need it at 127.0.0.1
  Client client{};
  const Containers* containers = nullptr;  ///< null: the data is in a directory of the host
};

/// In the order in which their keys count as evidence. Without unknown().
std::span<const Distribution* const> all();
/// Has no commands. Next steps use those of systemd, with its note.
const Distribution& unknown();
/// unknown() if there is none with this name.
const Distribution& find(std::string_view name);
/// "demo, docker, …".
std::string names();
/// The error message for a name that find() does not know.
std::string describe_unknown(std::string_view name);

/// The distribution that the members' addresses prove; else unknown().
const Distribution& find_by_addresses(const model::Observation& seen);
/// The same for the peer URL of a member.
const Distribution& find_by_peer_url(std::string_view url);

}  // namespace etcdmon::distribution
