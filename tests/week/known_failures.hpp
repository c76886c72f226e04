// week/known_failures.hpp: the mistakes that the monitor is known to make, each with its reason.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "week/faults.hpp"

namespace etcdmon::week {

/// random_test.cpp plays each of them, and fails if one of its mistakes no longer occurs.
struct KnownFailure {
  std::string_view name;
  std::vector<std::string_view> kinds;  ///< of the mistakes that it causes
  Steps steps;                          ///< the fewest that cause it
  std::string_view reason;
};

std::span<const KnownFailure> known_failures();

/// Removes a mistake only if a known failure has its kind, and `steps` contain all types of faults
/// that this failure needs.
std::vector<Mistake> without_known_failures(std::vector<Mistake> mistakes, const Steps& steps,
                                            std::span<const KnownFailure> known = known_failures());

/// A mistake that only the nightly sequences show. It is accepted for these seeds and no others.
struct RareFailure {
  std::string_view kind;
  std::vector<unsigned> seeds;
};

std::span<const RareFailure> rare_failures();

}  // namespace etcdmon::week
