// backup/distribution/hosts.hpp: the procedure for members whose data is on a host with a shell.
#pragma once

#include <string>
#include <vector>

#include "backup/distribution/common_steps.hpp"

namespace etcdmon::backup {

/// What differs between the ways to run etcd on a host. All lines may be run repeatedly.
struct HostProcedure {
  std::string program{};  ///< etcdutl or etcdctl
  /// Check the host, and create the data directory if the disk was lost.
  std::vector<std::string> checks{};
  std::string about_checks{};
  std::string stop_title{};
  std::string about_stop{};
  LinesOfMember stop{};
  std::string start_title{};
  std::vector<std::string> start{};
  std::vector<PlanStep> further_verification{};
};

std::vector<PlanStep> host_steps(const PlanFacts& facts, const HostProcedure& procedure);
std::vector<PlanStep> host_rollback(const PlanFacts& facts, const HostProcedure& procedure);

}  // namespace etcdmon::backup
