// api/fleet/standby_clients.hpp: what a standby knows of its clients when it becomes the active
// monitor.
#pragma once

#include <vector>

#include "store/audit.hpp"

namespace etcdmon::api {

struct StandbyClients {
  std::vector<store::AuditEntry> audit{};  ///< not sent to the former active monitor
};

}  // namespace etcdmon::api
