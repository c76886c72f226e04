// api/access/account_changes.hpp: what a new configuration changes about users, tokens and roles.
#pragma once

#include <vector>

#include "auth/settings.hpp"
#include "store/audit.hpp"

namespace etcdmon::api {

/// Entries for the audit log, with only `what` and `target`.
std::vector<store::AuditEntry> account_changes(const auth::AuthSettings& before,
                                               const auth::AuthSettings& after);

}  // namespace etcdmon::api
