// cli/alerts/rules_test_command.hpp: `rules test`: unit tests of rules in promtool's format.
#pragma once

#include "cli/command/options.hpp"

namespace etcdmon::cli {

/// Prints the differences. Returns kFailed if there are any, and kUsage if a file cannot be used.
Result<Exit> test_rules(const PrintOptions& options);

}  // namespace etcdmon::cli
