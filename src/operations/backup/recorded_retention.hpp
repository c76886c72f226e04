// backup/recorded_retention.hpp: retention belongs to the folder of the backups. A run that states
// a limit records it there, and a run that does not state it uses the recorded value. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "backup/settings.hpp"
#include "config/node.hpp"

namespace etcdmon::backup {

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

/// The defaults with these values. Errors: kInvalidArgument: one is invalid, or they conflict.
Result<BackupSettings> settings_with(const RetentionValues& values);

/// "keep_count: 60, keep_for: 90d".
std::string describe_retention(const RetentionValues& values);

}  // namespace etcdmon::backup
