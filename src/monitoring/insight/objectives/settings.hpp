// insight/objectives/settings.hpp: the configuration section `objectives`.
#pragma once

#include <chrono>
#include <optional>

#include "config/schema.hpp"

namespace etcdmon::insight {

/// What the clusters promise to their users.
struct ObjectiveSettings {
  double availability = 99.9;
  std::chrono::milliseconds read_latency{150};
  double fast_reads = 99;
  std::chrono::hours period{30 * 24};

  bool operator==(const ObjectiveSettings&) const = default;
  static const config::Schema& schema();
};

/// Objectives of one cluster, which replace the common ones.
struct ObjectiveOverrides {
  std::optional<double> availability;
  std::optional<std::chrono::milliseconds> read_latency;
  std::optional<double> fast_reads;

  static const config::Schema& schema();
};

/// The common objectives with those of one cluster.
ObjectiveSettings objectives_of(const ObjectiveSettings& common, const ObjectiveOverrides& own);

}  // namespace etcdmon::insight
