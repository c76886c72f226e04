// app/load_settings.hpp: loads the settings from flags, environment variables and a file.
#pragma once

#include <string>
#include <vector>

#include "app/settings.hpp"
#include "config/flags.hpp"
#include "config/issue.hpp"
#include "config/loader.hpp"

namespace etcdmon::app {

/// Read if it exists and --config is not given.
constexpr std::string_view kDefaultConfigFile = "config.yaml";

/// The file of the systemd unit.
constexpr std::string_view kServiceConfigFile = "/etc/etcd-monitor/config.yaml";

/// The default of etcdctl, used if no cluster is configured.
constexpr std::string_view kDefaultEndpoint = "127.0.0.1:2379";

struct LoadRequest {
  std::vector<std::string> arguments;  ///< without the program and the command
  config::Environment environment;
  config::ReadFile read_file = config::read_file;
};

/// The checksum of the configuration file, of one of its sections, or of a file that it names. It
/// depends on neither comments nor the place of the file, so two processes can compare what they
/// have read without showing it.
struct ConfigDigest {
  std::string part;  ///< "alerts", or the path of a file; empty: the whole configuration file
  std::string sha256;
  bool is_file = false;  ///< then `sha256` also changes with the configuration file
};

struct Loaded {
  Settings settings;                  ///< valid only if issues is empty
  config::ParsedFlags flags;          ///< all given flags, and the arguments
  std::vector<config::Issue> issues;  ///< not empty: the program must not start, exit code 2
  std::vector<std::string> warnings;  ///< logged at start
  std::vector<std::string>
      files;  ///< configuration and secret files; a change of one needs a reload
  bool has_default_endpoint = false;         ///< no flag, variable or file names a cluster
  std::string config_file;                   ///< as it was named; empty: none was read
  bool is_file_empty = false;                ///< `config_file` has at most comments
  std::vector<std::string> missing_rules{};  ///< the warnings about empty and missing rule files
  std::vector<ConfigDigest> digests;         ///< of `files`, as they were read
};

/// Pure except for `read_file`. A reload repeats the request and compares the settings with
/// config::diff().
Loaded load_settings(const LoadRequest& request);

/// A sentence for each matcher of a route or an inhibit rule that no alert can meet.
std::vector<std::string> unmet_routes(const Settings& settings);

/// All flags of load_settings(): those of the settings, --config, --version and --help.
std::vector<config::FlagSpec> settings_flags();

}  // namespace etcdmon::app
