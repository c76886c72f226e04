// api/access/audit_action.hpp: what an entry of the audit log is about, as fields and in words.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "net/http_server_message.hpp"
#include "store/audit.hpp"

namespace etcdmon::api {

/// Such as {"cluster": "prod", "reason": "agreed with ben"}. Lists are joined with commas.
using AuditDetails = std::map<std::string, std::string, std::less<>>;

/// The fields of the query and the body that say what the request is about. None is a secret.
AuditDetails details_of(const net::Request& request);
/// For a request that names only an ID, what the response says about that thing.
AuditDetails details_of(const net::Response& response);

/// Stores them in a second line of `what`. A column of their own would keep the previous release
/// from opening state.db, and from being a standby.
void add_details(store::AuditEntry& entry, const AuditDetails& details);
/// `what` without the details: "POST", "login", "token create".
std::string_view what_of(const store::AuditEntry& entry);
AuditDetails details_of(const store::AuditEntry& entry);

inline constexpr std::array<std::string_view, 5> kAuditTypes{"login", "account", "alert",
                                                             "operation", "other"};

struct AuditAction {
  std::string_view type;  ///< one of kAuditTypes
  std::string text;       ///< follows the user's name: "approved the defragmentation on prod"
};
AuditAction action_of(const store::AuditEntry& entry);

/// It was denied, or has failed.
bool has_failed(const store::AuditEntry& entry);

}  // namespace etcdmon::api
