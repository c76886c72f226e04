// api/fleet/standby_clients.hpp: what a standby knows of its clients when it becomes the active
// monitor.
#pragma once

#include <optional>
#include <vector>

#include "auth/login_sessions.hpp"
#include "store/audit.hpp"

namespace etcdmon::api {

struct StandbyClients {
  std::optional<auth::LoginSessions> sessions{};  ///< nullopt: authentication is off
  std::vector<store::AuditEntry> audit{};         ///< not sent to the former active monitor
};

}  // namespace etcdmon::api
