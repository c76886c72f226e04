// cli/target/survey.hpp: what each endpoint of a cluster reports, with or without a quorum.
#pragma once

#include <string>
#include <vector>

#include "app/settings.hpp"
#include "backup/restore/target.hpp"

namespace etcdmon::cli {

/// Connects only to `endpoints`, with the TLS settings and the privileged login of `cluster`.
/// Blocks for some seconds if a host does not respond.
backup::Survey survey_endpoints(app::ClusterSettings cluster,
                                const std::vector<std::string>& endpoints);

}  // namespace etcdmon::cli
