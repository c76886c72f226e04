// alert/headline/present_problems.hpp: the problems that the view of a cluster shows. Pure.
#pragma once

#include "alert/headline/ranking.hpp"
#include "model/cluster_view.hpp"
#include "model/diagnosis.hpp"

namespace etcdmon::alert {

/// From the alerts that fire, the verdicts whose alerts are still pending, and the `cause` that
/// diagnose() finds in the view. Info alerts are no problems, since they also fire on healthy
/// clusters, and neither is what a maintenance causes.
Problems problems_of(const model::ClusterView& cluster, const model::Diagnosis& cause);
Problems problems_of(const model::ClusterView& cluster);

/// Of an alert that is pending or fires. It has `until` if the cluster shows that the alert is only
/// an aftermath. `cluster`: nullptr if it is not known.
Problem problem_of(const model::Alert& alert, const model::ClusterView* cluster);

}  // namespace etcdmon::alert
