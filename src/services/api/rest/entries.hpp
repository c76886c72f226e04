// api/rest/entries.hpp: one entry for each problem, however many alerts report it. Pure.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "alert/headline/problem.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::api::rest {

/// For each problem, the position of the one that leads its entry: the worst one that is the same,
/// has the same cause, or explains it.
std::vector<std::size_t> leaders_of(std::span<const alert::Problem> ranked);

/// A line below the headline.
struct StatusEntry {
  std::string rule;
  std::string subject;
  model::Severity severity = model::Severity::kInfo;
  std::string text;
};
/// The worst first. The entry of the headline's problem only adds evidence. Notices are listed if
/// there is no problem.
std::vector<StatusEntry> status_entries(const model::ClusterView& cluster);

struct EndedProblem {
  std::string rule;
  std::string text;  ///< in the past tense
  WallTime at;
};
/// The worst problem that has just ended, unless another one needs attention now.
std::optional<EndedProblem> ended_problem(const model::ClusterView& cluster);

/// Several alerts may report one problem, or its effects. The worst one leads them in a list.
struct AlertEntry {
  std::string leader{};  ///< its id; empty: this alert leads
  int related = 0;       ///< the alerts that this one leads
  std::optional<WallTime> problem_ended_at{};
};
/// By the id of the alert. Those of users' rules have none: nothing is known about their problems.
std::map<std::string, AlertEntry> alert_entries(const model::ClusterView& cluster);

}  // namespace etcdmon::api::rest
