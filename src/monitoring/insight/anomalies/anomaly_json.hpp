// insight/anomalies/anomaly_json.hpp: an anomaly as JSON.
#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"
#include "insight/anomalies/anomaly.hpp"

namespace etcdmon::insight {

/// As the API shows it, and as it is saved.
std::string to_json(const Anomaly& anomaly);
/// Errors: kDataLoss, also for a metric that is no longer watched.
Result<Anomaly> parse_anomaly(std::string_view json);

}  // namespace etcdmon::insight
