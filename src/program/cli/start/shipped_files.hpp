// cli/start/shipped_files.hpp: prints the files for Prometheus and Grafana, which are part of the
// program.
#pragma once

#include <optional>
#include <string_view>

#include "cli/command/command.hpp"

namespace etcdmon::cli {

/// By the file's name in deploy/: "cluster.json". CMake generates the definition.
std::optional<std::string_view> shipped_file(std::string_view name);

Command config_prometheus_command();
Command config_grafana_command();

}  // namespace etcdmon::cli
