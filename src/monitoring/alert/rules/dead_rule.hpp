// alert/rules/dead_rule.hpp: finds rules that can never fire.
#pragma once

#include <vector>

#include "alert/rules/rule.hpp"

namespace etcdmon::alert {

/// False while a member is down or quorum is lost: then rules lack data for that reason.
bool all_members_answer(const RuleInput& input);

/// Finds nothing until every member has had a metrics page, since the missing metrics are unknown
/// before.
void dead_rules(const RuleInput& input, std::vector<Finding>& findings);

}  // namespace etcdmon::alert
