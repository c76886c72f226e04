// insight/anomalies/settings.hpp: the configuration section `anomalies`.
#pragma once

#include <string>
#include <vector>

#include "config/schema.hpp"

namespace etcdmon::insight {

/// Which metrics are compared with their own past.
struct AnomalySettings {
  AnomalySettings();

  std::vector<std::string> metrics;  ///< empty: none
  double alert_score = 9;

  bool operator==(const AnomalySettings&) const = default;
  static const config::Schema& schema();
};

}  // namespace etcdmon::insight
