// alert/words/runbooks/rule_tables.hpp: the tables of built-in rules in the documentation.
#pragma once

#include <string>

#include "alert/rules/rule.hpp"

namespace etcdmon::alert {

/// "10m, 5m": for the severities that the rule uses.
std::string waits_of(const Rule& rule);
/// Markdown: each rule with its severity, wait and meaning, and a link to its runbook.
std::string rule_table();
/// Markdown: which rule yields to which.
std::string precedence_table();

}  // namespace etcdmon::alert
