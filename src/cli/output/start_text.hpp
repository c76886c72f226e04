// cli/output/start_text.hpp: why a member does not start, for `check --hosts` and `explain-log`.
#pragma once

#include <string>

#include "etcdlog/start/diagnosis.hpp"

namespace etcdmon::cli {

/// The cause, its evidence, and the numbered steps. It begins with an empty line.
std::string start_finding_text(const etcdlog::StartFinding& finding);

}  // namespace etcdmon::cli
