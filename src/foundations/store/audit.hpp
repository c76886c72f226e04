// store/audit.hpp: the audit log in state.db: changes and logins, with the user.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "base/clock.hpp"

namespace etcdmon::store {

/// One request that changed something or was denied, or one login.
struct AuditEntry {
  std::uint64_t id = 0;  ///< assigned by the store, in ascending order
  WallTime at{};
  std::string who{};     ///< name of the user, or the claimed name; empty: no authentication
  std::string how{};     ///< method of authentication: "password", "api_token", …
  std::string remote{};  ///< "10.0.0.7:53214"; "shell": a command on the monitor's host
  std::string what{};    ///< "login", "POST", "token create"
  std::string target{};  ///< "/api/v1/silences", "backup job"
  int status = 0;        ///< of the HTTP response; 0: none
  std::string why{};     ///< why it was denied

  bool operator==(const AuditEntry&) const = default;
};

struct AuditQuery {
  std::string who{};  ///< empty: all users
  std::optional<WallTime> from{};
  std::optional<WallTime> to{};              ///< not included
  std::optional<std::uint64_t> before_id{};  ///< only older entries
  std::optional<bool> logins{};              ///< true: only logins; false: no logins
  /// Newest first by the time of the request; false: by the time of writing, which is at its end.
  bool by_time = false;
  std::size_t limit = 100;
};

}  // namespace etcdmon::store
