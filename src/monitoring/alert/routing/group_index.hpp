// alert/routing/group_index.hpp: the groups of each firing alert, and the problems of each group.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "alert/routing/route.hpp"
#include "alert/routing/sent_problem.hpp"

namespace etcdmon::alert {

/// It follows from the routes, the problems and what was told, so it is not saved.
class GroupIndex {
 public:
  struct Firing {
    ProblemId problem;
    model::AlertPtr alert;         ///< with the labels of its cluster
    std::vector<GroupPtr> groups;  ///< in the order of their routes
  };
  struct Members {
    GroupPtr group;
    std::set<ProblemId> problems;  ///< may also have some that have left
    SteadyTime since{};
  };

  /// nullptr: no such alert fires.
  const Firing* find_firing(std::string_view alert_id) const;
  /// nullptr: the group has no problems.
  const Members* find_group(const std::string& key) const;
  const std::map<std::string, Members>& groups() const { return groups_; }
  /// The groups in which alerts of the problem fire, or have been shown. One may occur repeatedly.
  std::vector<const Group*> groups_of(const NotifiedProblem& problem) const;

  /// Puts the alert into one group of each of its routes. All alerts of an incident are in the
  /// group of the one that opened it.
  void place(const ProblemId& problem, model::AlertPtr alert, const IncidentPlace& incident,
             const Route& root, Now now);
  /// Precondition: it is placed, and has the same labels and incident.
  void renew(model::AlertPtr alert);
  void remove(const std::string& alert_id) { firing_.erase(alert_id); }
  /// Returns the index's copy of the group.
  GroupPtr join(Group group, const ProblemId& problem, Now now);
  /// Forgets the problems that have left the group, and the group if none remains.
  void clean(const std::string& key, const NotifiedProblems& problems);

 private:
  struct IdHash : std::hash<std::string_view> {
    using is_transparent = void;
  };

  std::unordered_map<std::string, Firing, IdHash, std::equal_to<>> firing_;  ///< by alert id
  std::map<std::string, Members> groups_;                                    ///< by key
};

}  // namespace etcdmon::alert
