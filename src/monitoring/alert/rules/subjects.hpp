// alert/rules/subjects.hpp: the built-in rules of each subject.
#pragma once

#include <vector>

#include "alert/rule.hpp"

namespace etcdmon::alert {

std::vector<Rule> quorum_rules();
std::vector<Rule> leader_rules();
std::vector<Rule> network_rules();
std::vector<Rule> data_rules();
std::vector<Rule> member_rules();
std::vector<Rule> busy_member_rules();
std::vector<Rule> spare_member_rules();
std::vector<Rule> access_rules();
std::vector<Rule> version_rules();
std::vector<Rule> certificate_rules();
std::vector<Rule> monitor_rules();
std::vector<Rule> disk_rules();
std::vector<Rule> election_rules();
std::vector<Rule> request_rules();
std::vector<Rule> client_rules();
std::vector<Rule> queue_rules();
std::vector<Rule> failed_request_rules();
std::vector<Rule> database_rules();
std::vector<Rule> prefix_growth_rules();
std::vector<Rule> backup_rules();
std::vector<Rule> repair_rules();
std::vector<Rule> trend_rules();
std::vector<Rule> dead_rule_rules();

}  // namespace etcdmon::alert
