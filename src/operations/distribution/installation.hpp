// distribution/installation.hpp: the commands that stop and start one etcd, and set its data aside.
// Pure.
#pragma once

#include <span>
#include <string>

#include "distribution/distribution.hpp"

namespace etcdmon::distribution {

/// Whether there is a script that reads the settings and the log of its members.
bool is_inspected(const Distribution& run_by);

/// One etcd as it is installed. Functions return a line for a shell, which does not wait for a
/// quorum, or an empty string if the distribution has no such command.
struct Installation {
  const Distribution* run_by = &unknown();
  Member member{};
  std::string service{};  ///< of systemd; empty: etcd

  /// Also if the distribution is unknown, since systemd is the most common one.
  bool is_service() const;
  /// A word for the shell.
  std::string unit() const;

  std::string stop() const;
  /// For a stopped member. It never replaces a container.
  std::string start() const;
  /// Ends a process that hangs, and starts it again. It keeps a container of Docker.
  std::string restart() const;
  /// Starts it with its settings as they are now. This replaces a container, and discards whatever
  /// is not on a volume.
  std::string restart_with_new_settings() const;
  std::string log(int lines) const;

  /// Stops the member if that is possible, and renames the directories. Pass `member`, never the
  /// data directory: that may be a mount point, and etcd's user cannot create it again.
  std::string set_aside(std::span<const std::string> directories) const;
  /// The same for Bitnami's image, whose scripts take any entry of the data directory for data, or
  /// delete it.
  std::string move_out_of(const std::string& data_directory) const;
};

}  // namespace etcdmon::distribution
