// api/past/anomalies.hpp: endpoints that show unusual values, and mute series.
#pragma once

#include <optional>
#include <string>

#include "api/http/http_router.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::api {

/// Threads: the loop only.
class AnomalyService {
 public:
  virtual ~AnomalyService() = default;

  struct Series {
    std::string cluster;
    std::string metric;
    std::string member{};  ///< its name; empty: all series of the metric
  };

  /// As JSON: the anomalies of a cluster in a range of time, and its series.
  virtual std::string page(const std::string& cluster, std::optional<WallTime> from,
                           std::optional<WallTime> to) const = 0;
  /// Without `until`: without an end. Errors: kInvalidArgument: the metric cannot be watched, or
  /// there is no such member.
  virtual Result<void> mute(const Series& series, std::optional<WallTime> until) = 0;
  /// Errors: kNotFound: it is not muted.
  virtual Result<void> unmute(const Series& series) = 0;
};

/// The references outlive the router.
void add_anomalies(HttpRouter& router, AnomalyService& service, const Clock& clock);

}  // namespace etcdmon::api
