// alert/routing/known_alerts.hpp: finds conditions that no alert of this monitor can meet.
#pragma once

#include <string>
#include <vector>

#include "alert/routing/route.hpp"
#include "alert/rules/user/user_rule.hpp"

namespace etcdmon::alert {

/// The labels of alerts, and the values that they can have.
struct KnownAlerts {
  std::vector<std::string> clusters;
  std::vector<std::string> rules;
  std::vector<std::string> severities;  ///< empty: any value, since a rule computes it
  std::vector<std::string> labels{"alertname", "cluster",  "instance",
                                  "member_id", "severity", "subject"};
  /// Of the expressions of user rules, whose alerts also have the labels of their series. Not
  /// empty: only labels that look misspelt are reported, and none of these words.
  std::vector<std::string> words;
};

/// For each route and inhibition rule with such a condition, usually because of a typing error:
/// `route root/page: severity="crit" matches no alert; did you mean critical?`
std::vector<std::string> unmet_matchers(const RoutingOptions& options, const KnownAlerts& known);

/// For a user rule: a severity that looks misspelt, and conditions of its expression on clusters
/// and alerts that do not exist.
std::vector<std::string> unmet_conditions(const UserRule& rule, const KnownAlerts& known);

}  // namespace etcdmon::alert
