// app/cluster_options.hpp: creates the options of a cluster's parts from the settings.
#pragma once

#include <string>
#include <vector>

#include "app/cluster_monitor.hpp"
#include "app/settings.hpp"
#include "base/result.hpp"

namespace etcdmon::app {

/// Reads certificates. Adds warnings, for example about disabled verification. Errors:
/// kInvalidArgument with the file's name.
Result<ClusterOptions> cluster_options(const Settings& settings, const ClusterSettings& cluster,
                                       std::vector<std::string>& warnings);

alert::Thresholds to_thresholds(const ThresholdSettings& settings);

/// The configured endpoints; one without a scheme gets that of the cluster's TLS settings.
/// Errors: kInvalidArgument.
Result<std::vector<net::Endpoint>> endpoints_of(const ClusterSettings& cluster);

/// The configuration of a child process for a benchmark or a backup of this cluster, as YAML with
/// all secrets in clear text.
/// Errors: kNotFound.
Result<std::string> child_configuration(const Settings& settings, const std::string& cluster);

}  // namespace etcdmon::app
