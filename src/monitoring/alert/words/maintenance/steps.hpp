// alert/words/maintenance/steps.hpp: the commands of planned work: what an operator does next.
// Pure.
#pragma once

#include <vector>

#include "alert/cause/facts.hpp"
#include "alert/words/command/access.hpp"
#include "model/advice.hpp"
#include "model/cluster_view.hpp"
#include "model/maintenance.hpp"

namespace etcdmon::alert {

/// What to do now, one after the other. `access`: how the monitor reaches the cluster.
std::vector<model::Advice> planned_steps(const model::ClusterView& view,
                                         const model::Maintenance& maintenance,
                                         const EtcdAccess& access, bool is_loss_suspected = false);

}  // namespace etcdmon::alert
