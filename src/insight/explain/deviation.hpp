// insight/explain/deviation.hpp: finds when a series left its usual range.
#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include "insight/explain/signals.hpp"

namespace etcdmon::insight {

struct Departure {
  std::size_t began = 0;  ///< index of the first unusual value
  double usual = 0;       ///< median before
  double value = 0;       ///< the furthest from it
  double surprise = 0;    ///< how far, in multiples of the usual variation
};

/// Compares the values from `searched` on with those before, by their median and spread, which a
/// few outliers do not change. nullopt: nothing unusual, or too few values before.
std::optional<Departure> find_departure(std::span<const double> values, std::size_t searched,
                                        const Signal& signal);

/// A series that has doubled without falling back, and was still rising from `searched` on. A leak
/// never leaves its usual range, since that range grows with it.
std::optional<Departure> find_climb(std::span<const double> values, std::size_t searched,
                                    const Signal& signal);

}  // namespace etcdmon::insight
