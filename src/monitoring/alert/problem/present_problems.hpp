// alert/problem/present_problems.hpp: the problems that the view of a cluster shows. Pure.
#pragma once

#include "alert/problem/ranking.hpp"
#include "model/cluster_view.hpp"
#include "model/diagnosis.hpp"

namespace etcdmon::alert {

/// The problems of firing alerts, and of verdicts whose alerts are still pending. Info alerts are
/// not problems, since they also fire on healthy clusters. Neither is a proposed repair. What a
/// maintenance causes has `is_planned`.
std::vector<Problem> reported_problems(const model::ClusterView& cluster);
/// Those of the reported `problems` that are not planned, and the one that `cause` implies, ranked.
/// diagnose() returns `cause`.
Problems problems_of(const model::ClusterView& cluster, std::vector<Problem> problems,
                     const model::Diagnosis& cause);

/// The problem that a pending or firing alert reports. It has `until` if the view shows that it has
/// ended. `cluster` is nullptr if the view is not known.
Problem problem_of(const model::Alert& alert, const model::ClusterView* cluster);

}  // namespace etcdmon::alert
