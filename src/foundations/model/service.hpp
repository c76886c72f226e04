// model/service.hpp: what follows from the states of the members for applications and for metrics.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "model/cluster_view.hpp"

namespace etcdmon::model {

/// True if the verdict shows that its member accepts connections but fails requests.
bool fails_requests(const Verdict& verdict);

/// For Assessment::service, from the rest of `judged`. `before`: of the last judgement.
/// `is_electing`: the leader was lost, and no request has succeeded since.
Service service_of(const Observation& seen, const Assessment& judged, const Service& before = {},
                   bool is_electing = false);

/// A majority is up, but requests wait for an election. It is too early to say that they fail.
bool requests_wait(const Assessment& judged);

/// A single check has run out of time, so the cluster is not called healthy. `without_latency`: as
/// in Assessment; empty if other evidence is missing.
void doubt_health(const std::vector<std::string>& without_latency, Assessment& judged);

/// Sets Metric::kUp, and notes whose requests have no latency. In the order of `judged.members`.
void copy_states(const Assessment& judged, std::span<MemberView> members);

}  // namespace etcdmon::model
