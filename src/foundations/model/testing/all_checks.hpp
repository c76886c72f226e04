// model/testing/all_checks.hpp: all checks, for tests of completeness.
#pragma once

#include <cstddef>
#include <vector>

#include "model/check.hpp"

namespace etcdmon::model {

/// In the order of the enumerators.
inline std::vector<CheckDefinition> check_definitions() {
  std::vector<CheckDefinition> all;
  all.reserve(static_cast<std::size_t>(Check::kCount));
  for (int i = 0; i < static_cast<int>(Check::kCount); ++i)
    all.push_back(definition_of(static_cast<Check>(i)));
  return all;
}

}  // namespace etcdmon::model
