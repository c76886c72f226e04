// alert/headline/present_problems.hpp: the problems that the view of a cluster shows. Pure.
#pragma once

#include "alert/headline/ranking.hpp"
#include "model/cluster_view.hpp"
#include "model/diagnosis.hpp"

namespace etcdmon::alert {

/// From the alerts that fire, and the verdicts whose alerts are still pending. Info alerts are not
/// problems, since they also fire on healthy clusters. Neither is a proposed repair, or what a
/// maintenance causes.
std::vector<Problem> reported_problems(const model::ClusterView& cluster);
/// Ranked, and with the problem that `cause` implies, which diagnose() finds in the view.
Problems problems_of(const model::ClusterView& cluster, const model::Diagnosis& cause);
Problems problems_of(const model::ClusterView& cluster);

/// Of an alert that is pending or fires. It has `until` if the cluster shows that the alert is only
/// an aftermath. `cluster`: nullptr if it is not known.
Problem problem_of(const model::Alert& alert, const model::ClusterView* cluster);

}  // namespace etcdmon::alert
