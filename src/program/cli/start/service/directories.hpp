// cli/start/service/directories.hpp: the directories that the service writes backups to.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "app/settings.hpp"

namespace etcdmon::cli::service {

inline constexpr const char* kStateDirectory = "/var/lib/etcd-monitor";

struct WritableDirectory {
  std::string path;                    ///< absolute, without a slash at the end
  std::vector<std::string> folders{};  ///< those in it that the service needs: one for each cluster
  std::string target{};                ///< where the links in `path` lead; empty: unknown
};

/// `backup.directory` and `backup.scratch_directory`. Relative paths are left out, since they are
/// in the state directory.
std::vector<WritableDirectory> writable_directories(const app::Settings& settings);

/// The settings of the unit that open its sandbox for these directories, and mount their disks. The
/// service also starts if such a disk has failed or hangs. `mounts`: the lines of /proc/self/mounts
/// and /etc/fstab. Errors: systemd cannot take one of the paths, or could not start without it.
Result<std::string> directory_settings(const std::vector<WritableDirectory>& directories,
                                       std::string_view mounts = {});

/// Creates the directory and its folders. Returns what the service's user must own: the folders,
/// and the directory itself unless it also has the files of others.
/// Errors: kFailedPrecondition: it cannot be created; kInvalidArgument: another user than root has
/// put a link into its path, or a folder has only the files of another program.
Result<std::vector<std::string>> create_writable(const WritableDirectory& directory);

/// Whether a disk is mounted where release 0.9.0 kept the state, so that systemd cannot move it to
/// /var/lib/etcd-monitor. The arguments are /proc/self/mounts and /etc/fstab.
bool is_old_state_mounted(std::string_view mounts, std::string_view fstab);

}  // namespace etcdmon::cli::service
