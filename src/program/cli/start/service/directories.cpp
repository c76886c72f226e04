#include "cli/start/service/directories.hpp"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <set>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/files/directory_files.hpp"
#include "base/printable_text.hpp"
#include "base/split.hpp"
#include "cli/command/exit.hpp"
#include "os/permissions.hpp"

namespace etcdmon::cli::service {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view kOldStateDirectory = "/var/lib/private/etcd-monitor";

bool is_within(std::string_view path, std::string_view parent) {
  return path == parent || path.starts_with(fmt::format("{}/", parent));
}

bool is_home(std::string_view path) {
  return is_within(path, "/home") || is_within(path, "/root") || is_within(path, "/run/user");
}

bool is_temporary_place(std::string_view path) {
  return is_within(path, "/tmp") || is_within(path, "/var/tmp");
}

std::string normal_directory(const std::string& path) {
  auto normal = fs::path(path).lexically_normal().generic_string();
  if (normal.size() > 1 && normal.ends_with('/')) normal.pop_back();
  return normal;
}

// As `systemd-escape --path --suffix=mount` names them, for the path and each of its parents. In a
// command line of a unit, a backslash is written twice.
void add_mount_units(std::string_view path, std::set<std::string>& units) {
  std::string name;
  for (const auto part : non_empty_parts(path, "/")) {
    if (!name.empty()) name += '-';
    for (const char c : part) {
      const auto byte = static_cast<unsigned char>(c);
      const bool is_kept =
          (byte < 0x80 && std::isalnum(byte) != 0) || c == '_' || (c == '.' && !name.empty());
      name += is_kept ? std::string(1, c) : fmt::format(R"(\\x{:02x})", byte);
    }
    units.insert(name + ".mount");
  }
}

// The second column of a table such as /etc/fstab.
std::vector<std::string> mount_points(std::string_view table) {
  std::vector<std::string> points;
  for (const auto line : non_empty_parts(table, "\n")) {
    std::istringstream columns{std::string(line)};
    std::string device;
    std::string point;
    if (columns >> device >> point && !device.starts_with('#')) points.push_back(point);
  }
  return points;
}

// The sandbox hides these places or makes them read-only, even with ProtectSystem=full.
std::string_view protected_place_of(std::string_view path) {
  for (const std::string_view place :
       {"/home", "/root", "/run/user", "/tmp", "/var/tmp", "/usr", "/etc", "/boot", "/efi"})
    if (is_within(path, place)) return place;
  return {};
}

// systemd looks up each path that a unit names. If its disk has failed or hangs, so does the start:
// the "-" excuses only a missing path. So a path is named only where nothing else opens it.
Result<std::string> sandbox_settings(const WritableDirectory& directory, std::string_view mounts) {
  const auto& path = directory.path;
  const auto& target = directory.target.empty() ? path : directory.target;
  if (is_within(path, kStateDirectory) && is_within(target, kStateDirectory)) return std::string();
  // The service's user can then write only where the permissions allow it.
  if (protected_place_of(path).empty() && protected_place_of(target).empty())
    return std::string("ProtectSystem=full\n");
  for (const auto& point : mount_points(mounts)) {
    const auto place = protected_place_of(point);
    if (place.empty() || point == place || !is_within(target, point)) continue;
    return usage_error(
        "{} is on the disk at {}. Below {}, the service would not start if that disk failed: mount "
        "it elsewhere, for example below /mnt",
        path, point, place);
  }
  const bool is_hidden = is_home(path) || is_temporary_place(path);
  return fmt::format("{}{}=\"-{}\"\n", is_home(path) ? "ProtectHome=tmpfs\n" : "",
                     is_hidden ? "BindPaths" : "ReadWritePaths", path);
}

// The folder gets a new owner. With `directory: /var/lib`, that of a cluster named etcd is etcd's.
bool has_only_foreign_files(const fs::path& folder) {
  std::error_code failure;
  bool has_files = false;
  for (fs::directory_iterator entry(folder, failure), end; !failure && entry != end;
       entry.increment(failure)) {
    const auto name = entry->path().filename().string();
    if (name == backup::kUnfinishedFolder || name == "changes" || name.ends_with(".json") ||
        name.find(".db") != std::string::npos)
      return false;
    has_files = has_files || (name != "lost+found" && !name.starts_with('.'));
  }
  return has_files;
}

// Root would follow it, and give any directory to the service.
Result<void> check_links(const fs::path& path) {
  std::error_code missing;
  for (auto part = path; part.has_relative_path(); part = part.parent_path()) {
    if (!fs::is_symlink(part, missing) || !os::belongs_to_other_user(part)) continue;
    return usage_error("{} is a link that does not belong to root: configure its target instead",
                       part.string());
  }
  return {};
}

}  // namespace

std::vector<WritableDirectory> writable_directories(const app::Settings& settings) {
  std::vector<WritableDirectory> directories;
  const auto& backups = settings.backup;
  if (backups.directory.starts_with('/')) {
    auto& directory = directories.emplace_back();
    directory.path = normal_directory(backups.directory);
    for (const auto& cluster : settings.clusters)
      directory.folders.push_back(backup::folder_of(cluster.name));
  }
  // The service has a /tmp and a /var/tmp of its own.
  const auto scratch = normal_directory(backups.scratch_directory);
  if (scratch.starts_with('/') && !is_temporary_place(scratch))
    directories.push_back({.path = scratch});
  return directories;
}

// With RequiresMountsFor=, a failed backup disk would also stop all alerts, and with After= it
// would delay them for minutes. Without the disk, the backups fail instead, since the empty mount
// point belongs to root. Its later mount reaches the running service.
Result<std::string> directory_settings(const std::vector<WritableDirectory>& directories,
                                       std::string_view mounts) {
  if (directories.empty()) return std::string();
  std::set<std::string> units;
  std::string paths;
  for (const auto& directory : directories) {
    const auto& path = directory.path;
    if (path == "/" || path != printable_line(path) ||
        path.find_first_of("\"\\:%") != std::string::npos) {
      return usage_error(
          "the service cannot write backups to \"{}\": use a directory below /, without quotes, "
          "backslashes, colons or percent signs",
          printable_line(path));
    }
    add_mount_units(path, units);
    ETCDMON_TRY(const auto settings, sandbox_settings(directory, mounts));
    if (paths != settings) paths += settings;
  }
  // Most of these units do not exist, which systemctl would report at each start.
  return fmt::format(
      "{}# Waits up to 10 s for the disks of the backups.\n"
      "ExecStartPre=-+/bin/sh -c 'timeout 10 systemctl start \"$$@\" 2>/dev/null' sh {}\n",
      paths, fmt::join(units, " "));
}

Result<std::vector<std::string>> create_writable(const WritableDirectory& directory) {
  const fs::path path = directory.path;
  if (auto checked = check_links(path); !checked) return std::move(checked).error();
  std::error_code failure;
  // Root's umask may keep the service out of a new parent.
  fs::path parent;
  for (const auto& part : path) {
    parent /= part;
    if (!fs::exists(parent, failure) && !failure && fs::create_directory(parent, failure))
      fs::permissions(parent, fs::perms(parent == path ? 0700 : 0755), failure);
    if (failure) break;
  }
  std::vector<std::string> owned;
  for (const auto& name : directory.folders) {
    if (has_only_foreign_files(path / name)) {
      return usage_error(
          "{} has files that are not backups, and the service would become their owner: choose "
          "another backup.directory",
          (path / name).string());
    }
    if (!failure && !fs::exists(path / name, failure))
      failure = os::create_private_directory(path / name);
    owned.push_back((path / name).string());
  }
  bool is_shared = false;
  for (fs::directory_iterator entry = failure ? fs::directory_iterator()
                                              : fs::directory_iterator(path, failure);
       !failure && entry != fs::directory_iterator(); entry.increment(failure)) {
    const auto name = entry->path().filename().string();
    if (name.starts_with("etcd-monitor-") && directory.folders.empty())
      owned.push_back(entry->path().string());
    else if (name != "lost+found" && std::ranges::count(directory.folders, name) == 0)
      is_shared = true;
  }
  if (failure) return command_error("cannot prepare {}: {}", directory.path, failure.message());
  if (!is_shared) owned.push_back(directory.path);
  return owned;
}

bool is_old_state_mounted(std::string_view mounts, std::string_view fstab) {
  const auto holds_state = [](const std::string& point) {
    return point == kOldStateDirectory || point == "/var/lib/private";
  };
  // A disk further down moves with the directory, but would return to the old path at boot.
  const auto is_below = [](const std::string& point) {
    return is_within(point, kOldStateDirectory);
  };
  return std::ranges::any_of(mount_points(mounts), holds_state) ||
         std::ranges::any_of(mount_points(fstab), is_below);
}

}  // namespace etcdmon::cli::service
