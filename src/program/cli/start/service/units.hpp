// cli/start/service/units.hpp: what `service apply` tells systemd, and when a renewal is due. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "app/load_settings.hpp"
#include "cli/start/service/directories.hpp"

namespace etcdmon::cli::service {

inline constexpr const char* kUnit = "etcd-monitor.service";
inline constexpr std::string_view kCredentials = "/run/credentials/etcd-monitor.service/";

/// The configuration file, secrets, rule files and certificates, sorted. Relative paths and the
/// user's own credentials are left out, since the service can read them.
std::vector<std::string> files_to_hand_over(const app::Loaded& loaded);

/// Those with a password, a token or a private key, sorted. The configuration file is left out.
std::vector<std::string> secret_files(const app::Loaded& loaded);

struct UnitFile {
  std::string path;
  std::string text;
};

/// The drop-in with `files` and `directories`, and the timer for renewals. Errors: systemd cannot
/// take one of the paths; those of directory_settings(), which gets `mounts`.
Result<std::vector<UnitFile>> unit_files(const std::vector<std::string>& files,
                                         const std::vector<WritableDirectory>& directories = {},
                                         std::string_view mounts = {});
/// Whether `text` is that of one of unit_files(), of any release.
bool is_written_by_apply(std::string_view text);

/// How the running service loads its settings, from /proc/PID/cmdline and /proc/PID/environ: the
/// user's drop-ins may add flags and variables. Both are empty if it is not running.
app::LoadRequest request_of_service(std::string_view command_line, std::string_view environment);

/// Whether `drop_in` has only the lines of the recipe of release 0.8.0, and `others`, the remaining
/// unit files and the configuration, do not use its copies.
bool is_unused_recipe(std::string_view drop_in, std::string_view others);

/// A file that the running service has a copy of.
struct HandedFile {
  std::string path{};
  std::string copy{};
  std::string original{};  ///< empty: it cannot be read
  Duration age{0};         ///< since the original was written
};

enum class Renewal : std::uint8_t {
  kNone,  ///< or another program may still be writing the files
  kDue,
  kBlocked,  ///< a restart would also apply an edit of the configuration that may be unfinished
};
Renewal judge_renewal(const std::vector<HandedFile>& files);

}  // namespace etcdmon::cli::service
