// collect/calm.hpp: when a round of pulses need not be judged.
//
// A calm cluster is judged after every second round. Any answer that is not routine is judged at
// once, so a failure is not detected any later.
#pragma once

#include "collect/monitoring_options.hpp"
#include "model/member.hpp"
#include "model/verdict.hpp"

namespace etcdmon::collect {

/// Whether the cluster has no findings, and its rounds are frequent enough to skip one.
bool is_calm(const model::Assessment& assessment, const MonitoringOptions& options);

/// Whether `answer` was quick, and says only that the member has continued since its last one.
bool is_routine(const model::StatusSample& answer, const model::MemberFacts& member);

}  // namespace etcdmon::collect
