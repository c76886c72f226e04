// app/file_check.hpp: whether the monitor could load its files again, for a reload or a restart.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "app/load_settings.hpp"
#include "os/file.hpp"

namespace etcdmon::app {

/// The service has only copies of its files. Its timer checks the originals, and writes what is
/// wrong with them to this file in the service's runtime directory.
inline constexpr std::string_view kFileProblems = "file-problems";

/// The configuration file, secrets, rule files and certificates.
std::set<std::string> files_of(const Loaded& loaded);

/// Why a monitor must not start: with an empty file, it would watch the default endpoint and notify
/// nobody. Flags or variables that name a cluster make a file unnecessary.
std::optional<config::Issue> empty_file_issue(const Loaded& loaded);

/// Remembers the files that a running monitor has loaded.
///
/// Threads: one at a time. All calls but the constructor may block.
class FileCheck {
 public:
  FileCheck(LoadRequest request, const Loaded& running);

  /// As load_and_check(). It is also an issue if the configuration file has become empty or gone.
  Loaded load() const;
  /// One line for each file that could not be loaded now. Reads the files only if they have changed
  /// since the first call.
  std::string problems();

 private:
  LoadRequest request_;
  std::string file_with_settings_;  ///< empty: flags and variables have all settings
  std::set<std::string> files_;
  std::map<std::string, std::optional<os::FileStatus>> statuses_;
  bool has_pipe_ = false;  ///< it cannot be read twice
  std::string issues_;
};

}  // namespace etcdmon::app
