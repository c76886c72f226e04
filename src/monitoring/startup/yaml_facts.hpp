// startup/yaml_facts.hpp: turns the YAML files of a host into the lines that its scripts read.
// Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"

namespace etcdmon::startup {

/// The lines of distribution/inspect/settings.sh for the container of a static pod.
/// Errors: kInvalidArgument, with the line of the mistake.
Result<std::string> facts_of_manifest(std::string_view yaml);

/// A line "NAME VALUE" for each setting of etcd's --config-file that a diagnosis may know, with the
/// name of its flag. Errors: the same.
Result<std::string> facts_of_config_file(std::string_view yaml);

}  // namespace etcdmon::startup
