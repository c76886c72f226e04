// cli/alerts/rules_test_command.hpp: `rules test`: unit tests of rules in promtool's format.
#pragma once

#include <span>
#include <string>

namespace etcdmon::cli {

/// Prints the differences. Returns kOk if there are none, kUnhealthy if there are, kUsage if a file
/// cannot be used.
int test_rules(std::span<const std::string> files, bool as_json);

}  // namespace etcdmon::cli
