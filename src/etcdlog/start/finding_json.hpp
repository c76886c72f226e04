// etcdlog/start/finding_json.hpp: findings for `check --hosts`, `explain-log` and the API.
#pragma once

#include <span>
#include <string>

#include "etcdlog/start/diagnosis.hpp"

namespace etcdmon::etcdlog {

/// An array of StartFinding, as api/openapi.json describes it.
std::string to_json(std::span<const StartFinding> findings);

}  // namespace etcdmon::etcdlog
