#include "os/paths.hpp"

#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <string>
#include <system_error>
#include <vector>

#include "os/permissions.hpp"

namespace etcdmon::os {

namespace {

constexpr bool kIsWindows = kPlatform == Platform::kWindows;

Path user_directory(const Variables& variable, const char* on_windows, const char* below_home) {
  if (kIsWindows && !variable(on_windows).empty()) return variable(on_windows);
  const auto home = variable(kHomeVariable);
  return home.empty() ? home : home + below_home;
}

}  // namespace

Path config_directory(const Variables& variable) {
  if (Path chosen = variable("XDG_CONFIG_HOME"); chosen.has_root_directory()) return chosen;
  return user_directory(variable, "APPDATA", "/.config");
}

Path state_directory(const Variables& variable) {
  if (Path chosen = variable("XDG_STATE_HOME"); !chosen.empty()) return chosen;
  return user_directory(variable, "LOCALAPPDATA", "/.local/state");
}

std::string large_temporary_directory() {
  const char* const chosen = std::getenv("TMPDIR");
  if (chosen != nullptr && *chosen != '\0') return chosen;
  if (std::error_code ignored; kIsWindows)
    return std::filesystem::temp_directory_path(ignored).string();
  // /tmp is often held in memory.
  return check_writable("/var/tmp") ? "/tmp" : "/var/tmp";
}

std::vector<std::string> program_directories() {
  const char* const path = std::getenv("PATH");
  const char* const fallback = kIsWindows ? "" : "/usr/local/bin:/usr/bin:/bin";
  std::istringstream list(path != nullptr ? path : fallback);
  std::vector<std::string> directories;
  for (std::string one; std::getline(list, one, kIsWindows ? ';' : ':');) {
    // In POSIX, an empty entry is the current directory.
    if (!one.empty() || !kIsWindows) directories.push_back(one.empty() ? "." : one);
  }
  return directories;
}

std::string as_program(const Path& path) {
  if (is_executable(path)) return path.string();
  if (auto file = path.string() + ".exe"; kIsWindows && is_executable(file)) return file;
  return {};
}

std::string find_program(const std::string& name, const std::vector<std::string>& directories) {
  for (const auto& directory : directories) {
    if (auto found = as_program(Path(directory) / name); !found.empty()) return found;
  }
  return {};
}

}  // namespace etcdmon::os
