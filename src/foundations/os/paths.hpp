// os/paths.hpp: where programs and the files of a user are.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "os/file.hpp"
#include "os/platform.hpp"

namespace etcdmon::os {

inline constexpr const char* kHomeVariable =
    kPlatform == Platform::kWindows ? "USERPROFILE" : "HOME";

/// Whether `name` is a path such as ./snap.db, rather than a bare name.
inline bool has_directory(std::string_view name) {
  return name.find_first_of(kPlatform == Platform::kWindows ? "/\\" : "/") != name.npos;
}

/// The value of an environment variable; empty if it is not set.
using Variables = std::function<std::string(const char* name)>;
/// The directories for the user's settings and state. Empty: the user has no home directory.
Path config_directory(const Variables& variable);
Path state_directory(const Variables& variable);
/// For temporary files that may not fit into memory.
std::string large_temporary_directory();

/// The directories in PATH.
std::vector<std::string> program_directories();
/// `path` if it is executable; on Windows also with .exe appended. Otherwise empty.
std::string as_program(const Path& path);
/// Empty: none of the directories has the program.
std::string find_program(const std::string& name,
                         const std::vector<std::string>& directories = program_directories());

/// The files that match a pattern with *, ? and [], sorted.
std::vector<std::string> expand_pattern(const std::string& pattern);
/// The directory need not exist yet.
bool is_on_network_disk(const Path& directory);

}  // namespace etcdmon::os
