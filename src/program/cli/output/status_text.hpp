// cli/output/status_text.hpp: the API's pages about the state of a cluster, as text.
#pragma once

#include <string>
#include <vector>

#include "base/clock.hpp"
#include "cli/output/screen.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

/// Adds no judgement of its own.
std::string cluster_status_text(const openapi::ClusterStatus& status, WallTime now, Detail detail,
                                const openapi::Alerts& alerts = {});

/// The parts of it that `check` prints too.
std::string findings_text(const openapi::ClusterStatus& status, WallTime now);
std::string verdicts_text(const std::vector<openapi::Verdict>& verdicts);
std::string cause_and_next_step_text(const openapi::ClusterStatus& status, Detail detail);

/// The members' load. Empty if no member is known.
std::string member_load_text(const openapi::Members& members,
                             const openapi::CurrentMetrics& metrics, Detail detail);

/// `pages`: one for each cluster.
std::string member_table_text(const std::vector<openapi::Members>& pages);

/// From the fields that a client gets without a credential.
std::string public_status_text(const openapi::ClusterStatus& status,
                               const openapi::CurrentMetrics& metrics);

}  // namespace etcdmon::cli
