// distribution/settings_text.hpp: the commands that read and replace a text with settings. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace etcdmon::distribution {

struct SettingsText {
  std::string read{};  ///< prints it; empty: it is not known where the settings are
  /// Replaces it with its standard input, and changes nothing unless that has `$size` bytes.
  std::string write{};
  /// The YAML keys that lead to the member's part. Empty: all of the text, which may not be YAML.
  std::vector<std::string> section{};

  bool operator==(const SettingsText&) const = default;
};

/// `path` is a word for the shell. The old file stays beside the new one as `.NAME.old-TIME`: the
/// kubelet would run a manifest that is not hidden.
SettingsText settings_file(std::string_view path, std::vector<std::string> section = {});

}  // namespace etcdmon::distribution
