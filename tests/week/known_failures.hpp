// week/known_failures.hpp: the section `week` of tests/known_faults.yaml.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "week/faults.hpp"

namespace etcdmon::week {

/// A mistake that the monitor is known to make. random_test.cpp plays its steps and its seeds, and
/// fails if one of them no longer causes it.
struct KnownFailure {
  std::string kind;                 ///< as in Mistake
  Steps steps{};                    ///< the fewest that cause it; empty: it only has seeds
  std::vector<unsigned> seeds{};    ///< of the random sequences in which it is accepted
  std::vector<std::string> also{};  ///< further kinds, which are accepted only in `steps`
};

/// Errors: throws if the file is invalid.
std::span<const KnownFailure> known_failures();

/// Removes a mistake only if a known failure has its kind, and `steps` contain all types of faults
/// that the steps of this failure have.
std::vector<Mistake> without_known_failures(std::vector<Mistake> mistakes, const Steps& steps,
                                            std::span<const KnownFailure> known = known_failures());

}  // namespace etcdmon::week
