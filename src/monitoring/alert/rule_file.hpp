// alert/rule_file.hpp: alert rules from a file in Prometheus' format.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "alert/user_rule.hpp"
#include "config/issue.hpp"

namespace etcdmon::alert {

struct RuleFile {
  std::vector<UserRuleText> rules;
  std::vector<config::Issue> issues;  ///< not empty: the file must not be used
};

/// Reads `groups:` of `rules:` with alert, expr, for, keep_firing_for, labels and annotations; also
/// from a PrometheusRule of Kubernetes. `source` is the file name in issues, which contain the
/// lines. Recording rules are refused, because their values are not stored.
RuleFile parse_rule_file(std::string_view text, const std::string& source);

}  // namespace etcdmon::alert
