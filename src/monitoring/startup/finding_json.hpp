// startup/finding_json.hpp: findings for `check --hosts`, `explain-log` and the API.
#pragma once

#include <span>
#include <string>

#include "startup/diagnosis.hpp"

namespace etcdmon::startup {

/// An array of StartFinding, as api/openapi.json describes it.
std::string to_json(std::span<const StartFinding> findings);
std::string to_json(const FixStep& step);

}  // namespace etcdmon::startup
