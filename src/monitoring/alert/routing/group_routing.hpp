// alert/routing/group_routing.hpp: applies routes, silences, inhibition, acknowledgements and
// escalation to the problems of one group. The result is the input of reconcile(). Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "alert/routing/group_index.hpp"
#include "alert/routing/reader.hpp"
#include "alert/routing/silence_set.hpp"

namespace etcdmon::alert {

/// What users have configured and entered.
struct RoutingRules {
  explicit RoutingRules(RoutingOptions configured) { configure(std::move(configured)); }
  ~RoutingRules() = default;
  RoutingRules(const RoutingRules&) = delete;
  RoutingRules& operator=(const RoutingRules&) = delete;

  /// The inhibitor forgets its alerts.
  void configure(RoutingOptions configured);
  /// The root, if a reload has removed the route.
  const Route& route_named(const std::string& name) const;

  RoutingOptions options;
  Inhibitor inhibitor{{}};
  SilenceSet silences;
  AcknowledgementSet acknowledgements;
  /// The pages that were open before this time are unknown, so new ones avoid their keys.
  std::optional<WallTime> state_lost_at;

 private:
  std::map<std::string, const Route*> routes_;  ///< by name
};

/// Lifetime: valid while its arguments do not change, except for NotifiedProblem::told.
class GroupRouting {
 public:
  GroupRouting(const GroupIndex::Members& members, const GroupIndex& index,
               const NotifiedProblems& problems, const RoutingRules& rules, Now now);

  /// Those of the route, and those that still need an end, for example because a reload has taken
  /// them out of the route.
  std::vector<std::string> channels() const;
  /// Those to which the route sends the group now.
  std::vector<std::string> targets() const;
  Policy policy_for(const std::string& channel) const;
  /// The problems of the group, and all built-in ones of their clusters.
  std::vector<RoutedProblem> problems_for(const Policy& policy) const;

  /// nullopt: the alert does not make the group escalate.
  std::optional<SteadyTime> escalation_of(std::string_view alert_id) const;
  /// When a policy changes without an event. nullopt: never.
  std::optional<SteadyTime> next_due() const;

 private:
  struct Alert {
    const Report* report = nullptr;
    const GroupIndex::Firing* firing = nullptr;  ///< nullptr: it has resolved
    bool is_muted = false;      ///< by a silence, or an inhibition rule of the user
    bool is_inhibited = false;  ///< by any rule
    std::optional<Acknowledged> acknowledged{};
  };
  struct Problem {
    const NotifiedProblem* notified = nullptr;
    std::vector<Alert> alerts;
  };

  void add(const NotifiedProblem& notified, const GroupIndex& index,
           const NotifiedProblems& problems);
  bool is_here(const Alert& alert) const;
  std::optional<SteadyTime> escalation_of(const Problem& problem, const Alert& alert) const;
  /// Also sets `is_alone`, if its route or the channel takes each alert by itself.
  Placement placement_of(const Alert& alert, const Policy& policy, bool& is_alone) const;

  const GroupIndex::Members& members_;
  const RoutingRules& rules_;
  const Route& route_;
  Now now_;
  std::vector<Problem> problems_;
  bool is_escalated_ = false;
  std::optional<SteadyTime> escalation_;  ///< nullopt: none is to come
};

}  // namespace etcdmon::alert
