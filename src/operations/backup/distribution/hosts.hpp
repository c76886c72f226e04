// backup/distribution/hosts.hpp: the procedure for members whose data is on a host with a shell.
#pragma once

#include <string>
#include <vector>

#include "backup/distribution/common_steps.hpp"
#include "backup/distribution/data_directory.hpp"

namespace etcdmon::backup {

/// What differs between the ways to run etcd on a host. All lines may be run repeatedly.
struct HostProcedure {
  std::string program{};          ///< etcdutl or etcdctl
  std::string_view inspection{};  ///< a script of distribution/inspect
  std::string inspected{};        ///< its fourth argument, as a word for the shell
  std::vector<std::string> checks{};
  std::string about_checks{};
  std::string stop_title{};
  std::string about_stop{};
  LinesOfMember stop{};
  std::string start_title{};
  std::vector<std::string> start{};
  std::vector<PlanStep> further_verification{};
};

/// The directory for the result of an inspection. It must outlive a reboot, since a rollback needs
/// it.
std::string record_on_host(const PlanFacts& facts);
DataDirectory data_on_host(const PlanFacts& facts);

std::vector<PlanStep> host_steps(const PlanFacts& facts, const HostProcedure& procedure);
/// For a rehearsal, these steps delete the restored data.
std::vector<PlanStep> host_rollback(const PlanFacts& facts, const HostProcedure& procedure);

}  // namespace etcdmon::backup
