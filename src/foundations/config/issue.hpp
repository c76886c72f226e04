// config/issue.hpp: an error in a configuration, with its file and line.
#pragma once

#include <string>
#include <vector>

#include "base/error.hpp"

namespace etcdmon::config {

/// Where a value was set. Line 0: the source has no lines, as a flag or an environment variable.
struct Origin {
  std::string
      source;  ///< "config.yaml", "--endpoints", "ETCD_MONITOR_ENDPOINTS"; empty: the defaults
  int line = 0;

  bool operator==(const Origin&) const = default;
};

/// An error that prevents the start. The message never contains a secret.
struct Issue {
  Origin origin;
  std::string path;  ///< "clusters[2].tls.ca_file"; empty for flags and environment
  std::string message;
  ErrorReason reason = ErrorReason::kNone;

  bool operator==(const Issue&) const = default;
};

/// "config.yaml:12: clusters[2].tls.ca_fil: unknown key; did you mean `ca_file`?"
std::string to_string(const Issue& issue);
/// One issue per line.
std::string to_string(const std::vector<Issue>& issues);

}  // namespace etcdmon::config
