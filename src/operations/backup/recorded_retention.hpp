// backup/recorded_retention.hpp: retention belongs to the folder of the backups. A run that states
// a limit records it there, and a run that does not state it uses the recorded value. Pure.
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "backup/settings.hpp"
#include "config/node.hpp"

namespace etcdmon::backup {

/// In the folder of a cluster.
inline constexpr std::string_view kRetentionNote = "meta/retention.yaml";

/// Values as in the configuration file, for some of kRetentionKeys.
using RetentionValues = std::map<std::string_view, std::string>;

RetentionValues stated_retention(const BackupSettings& settings);
/// Removes the other kRetentionKeys from `dumped`, the dump of `settings`. A process that reads it
/// would take them for the user's choice.
void omit_unstated_retention(const BackupSettings& settings, config::Node& dumped);

/// Like the section `backup` of the configuration file.
std::string to_yaml_text(const RetentionValues& values);
/// Ignores other keys. Errors: kInvalidArgument.
Result<RetentionValues> parse_retention(std::string_view text);

/// `settings` with the `recorded` values for the limits that it does not state.
/// Errors: kInvalidArgument: a value is invalid, or they conflict.
Result<BackupSettings> with_recorded_retention(BackupSettings settings,
                                               const RetentionValues& recorded);

struct FolderRetention {
  std::string cluster{};
  std::string location{};
  Result<RetentionValues> recorded{};
};
/// Puts the limits that apply into `dumped`, the dump of `settings`; null for one that differs
/// between the folders. Returns a sentence for each folder whose record changes a limit, or is
/// unknown.
std::vector<std::string> show_applied_retention(const BackupSettings& settings,
                                                std::span<const FolderRetention> folders,
                                                config::Node& dumped);

/// "keep_count: 60, keep_for: 90d".
std::string describe_retention(const RetentionValues& values);

}  // namespace etcdmon::backup
