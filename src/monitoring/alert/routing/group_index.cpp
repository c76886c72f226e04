#include "alert/routing/group_index.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "alert/engine/engine_state.hpp"

namespace etcdmon::alert {

namespace {

// The key is "root/dba{alertname="NoLeader",cluster="prod"}".
Group group_of(const Route& route, const promql::Labels& opened_by, const std::string& alert_id) {
  Group group{.key = route.name + "{", .route = route.name};
  if (route.group_by.size() == 1 && route.group_by.front() == "...") {
    group.key += "}#" + alert_id;
    group.only_alert = alert_id;
    return group;
  }
  for (const auto& name : route.group_by) {
    const auto found = opened_by.find(name);
    group.labels[name] = found == opened_by.end() ? std::string() : found->second;
  }
  const char* separator = "";
  for (const auto& [name, value] : group.labels)
    group.key += fmt::format("{}{}=\"{}\"", std::exchange(separator, ","), name, value);
  group.key += '}';
  return group;
}

}  // namespace

std::string Group::dedup_key() const {
  return only_alert.empty() ? fingerprint("group", key, "") : only_alert;
}

const GroupIndex::Firing* GroupIndex::find_firing(std::string_view alert_id) const {
  const auto found = firing_.find(alert_id);
  return found == firing_.end() ? nullptr : &found->second;
}

const GroupIndex::Members* GroupIndex::find_group(const std::string& key) const {
  const auto found = groups_.find(key);
  return found == groups_.end() ? nullptr : &found->second;
}

std::vector<const Group*> GroupIndex::groups_of(const NotifiedProblem& problem) const {
  std::vector<const Group*> groups;
  for (const auto& report : problem.record->reports) {
    const auto* const firing = report.fires() ? find_firing(report.alert->id) : nullptr;
    if (firing == nullptr) continue;
    for (const auto& group : firing->groups) groups.push_back(group.get());
  }
  for (const auto& [reader, told] : problem.told) {
    for (const auto& shown : told.alerts) {
      if (groups.empty() || groups.back() != shown.group.get()) groups.push_back(shown.group.get());
    }
  }
  return groups;
}

void GroupIndex::place(const ProblemId& problem, model::AlertPtr alert,
                       const IncidentPlace& incident, const Route& root, Now now) {
  auto& firing = firing_[alert->id];
  firing = {problem, std::move(alert), {}};
  for (const auto* const route : routes_for(root, *firing.alert->labels))
    firing.groups.push_back(
        join(group_of(*route, *incident.opened_by, firing.alert->id), problem, now));
}

void GroupIndex::renew(model::AlertPtr alert) {
  auto& firing = firing_.at(alert->id);
  firing.alert = std::move(alert);
}

GroupPtr GroupIndex::join(Group group, const ProblemId& problem, Now now) {
  const auto [item, is_new] = groups_.try_emplace(group.key);
  auto& members = item->second;
  if (is_new) members = {std::make_shared<const Group>(std::move(group)), {}, now.steady};
  members.problems.insert(problem);
  return members.group;
}

void GroupIndex::clean(const std::string& key, const NotifiedProblems& problems) {
  const auto members = groups_.find(key);
  std::erase_if(members->second.problems, [&](const ProblemId& id) {
    const auto problem = problems.find(id);
    return problem == problems.end() ||
           std::ranges::count(groups_of(problem->second), key, &Group::key) == 0;
  });
  if (members->second.problems.empty()) groups_.erase(members);
}

}  // namespace etcdmon::alert
