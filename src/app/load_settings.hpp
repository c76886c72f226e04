// app/load_settings.hpp: loads the settings from flags, environment variables and a file.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "app/settings.hpp"
#include "config/flags.hpp"
#include "config/issue.hpp"
#include "config/loader.hpp"

namespace etcdmon::app {

/// Read if it exists and --config is not given.
constexpr std::string_view kDefaultConfigFile = "config.yaml";

/// The default of etcdctl, used if no cluster is configured.
constexpr std::string_view kDefaultEndpoint = "127.0.0.1:2379";

struct LoadRequest {
  std::vector<std::string> arguments;  ///< without the program and the command
  config::Environment environment;
  config::ReadFile read_file = config::read_file;
  /// Flags of the command itself, whose values are in Loaded::flags. They replace flags of the
  /// settings with the same name.
  std::vector<config::FlagSpec> extra_flags = {};
  bool takes_arguments = false;  ///< false: an argument that is not a flag is an issue
  /// Returns errors in the command's own flags and arguments, which are reported with all others.
  /// Optional.
  std::function<std::vector<config::Issue>(const config::ParsedFlags&)> check_flags = {};
};

struct Loaded {
  Settings settings;                  ///< valid only if issues is empty
  config::ParsedFlags flags;          ///< all given flags, and the arguments
  std::vector<config::Issue> issues;  ///< not empty: the program must not start, exit code 2
  std::vector<std::string> warnings;  ///< logged at start
  std::vector<std::string>
      files;  ///< configuration and secret files; a change of one needs a reload
  bool has_default_endpoint = false;  ///< no flag, variable or file names a cluster
  bool wants_help = false;            ///< --help or --version was given; nothing else was read
  bool wants_version = false;
};

/// Pure except for `read_file`. A reload repeats the request and compares the settings with
/// config::diff().
Loaded load_settings(const LoadRequest& request);

/// All flags of load_settings(): those of the settings, --config, --version and --help.
std::vector<config::FlagSpec> settings_flags();

}  // namespace etcdmon::app
