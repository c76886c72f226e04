// distribution/container_access.hpp: commands for a container in which etcd does not start. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "distribution/distribution.hpp"
#include "distribution/settings_text.hpp"

namespace etcdmon::distribution {

/// A container that keeps exiting cannot run a command, so its facts come from what manages it, and
/// its files are reached through a helper. Functions return lines for a shell.
struct ContainerAccess {
  /// Prints its state as startup/host_report.hpp describes. Fails if that cannot be read.
  std::string (*print_state)(const Member& member);
  /// Prints the variables that Containers::print_settings leaves out. Null: there are none.
  std::string (*print_variables)(const Member& member) = nullptr;
  /// Each prints the log of one or more starts, the oldest first. Only the last one must succeed.
  std::vector<std::string> (*print_logs)(const Member& member, std::string_view lines);
  /// Prints the file or directory "$1" of the container as a tar archive. Null: that needs a
  /// helper, which a check must not start.
  std::string (*print_archive)(const Member& member) = nullptr;
  /// Prints the files that are not on a volume, as `docker diff` does. Null without print_archive.
  std::string (*print_changes)(const Member& member) = nullptr;
  /// Copies a directory of the stopped container to this machine. Null without print_archive.
  std::string (*copy_out)(const Member& member, std::string_view from,
                          std::string_view to) = nullptr;
  /// Prints the volumes of the machine, as `report_other_volumes` in inspect/report.sh describes.
  /// Null: a member cannot get another volume by accident.
  std::string (*print_volumes)(const Member& member) = nullptr;
  /// Shows a user the files of etcd in a volume that no member uses. Null without print_volumes.
  std::string (*find_data_in)(std::string_view volume) = nullptr;
  /// Shows its volumes to a user.
  std::string (*show_volumes)(const Member& member);
  /// Where users edit its settings: "the StatefulSet etcd".
  std::string (*settings_place)(const Member& member);
  SettingsText (*settings_text)(const Member& member);
  /// Replaces the container with one that has the settings as they are now.
  std::string (*recreate)(const Member& member);
  /// Keeps a change of the settings from restarting the other members. Null: it does not.
  std::string (*hold_others)(const Member& member) = nullptr;
  /// Runs `command` with the member's volumes, and passes its output on.
  std::string (*with_volumes)(const Member& member, std::string_view command);
};

/// Null unless the members are containers.
const ContainerAccess* container_access(const Distribution& run_by);

}  // namespace etcdmon::distribution
