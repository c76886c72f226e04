// cli/output/start_text.hpp: why a member does not start, for `check --hosts` and `explain-log`.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "startup/diagnosis.hpp"

namespace etcdmon::cli {

/// The cause, its evidence, and the numbered steps. It begins with an empty line.
/// `fix_command` runs its steps; empty: none is offered.
std::string start_finding_text(const startup::StartFinding& finding,
                               std::string_view fix_command = {});
std::string fix_step_text(const startup::FixStep& step, std::size_t number);

}  // namespace etcdmon::cli
