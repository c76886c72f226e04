// replay/known_differences.hpp: the section `check` of tests/known_faults.yaml.
#pragma once

#include <string>
#include <vector>

namespace etcdmon::replay {

/// Between the result of a check and that of the monitor.
struct Difference {
  double at = 0;  ///< the second of the story in which the check ended
  std::string text;
};

/// Differences that are accepted in one period of a story. Everything else is still compared.
struct KnownDifference {
  double from = 0;
  double until = 0;
  std::vector<std::string> texts;
};

/// Errors: throws YAML::Exception if the file is invalid.
std::vector<KnownDifference> known_differences(const std::string& story);

/// A line for each difference that is not listed, and for each listed one that was not found.
std::string surprises(std::vector<Difference> found, const std::vector<KnownDifference>& known);

}  // namespace etcdmon::replay
