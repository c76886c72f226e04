// backup/distribution/demo.hpp: how to restore the cluster of `etcd-monitor demo`.
#pragma once

#include "backup/distribution/distribution.hpp"

namespace etcdmon::backup {

PlanSteps demo_steps(const PlanFacts& facts);
std::vector<PlanStep> demo_rollback(const PlanFacts& facts);

}  // namespace etcdmon::backup
