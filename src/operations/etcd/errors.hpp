// etcd/errors.hpp: what an error of etcd means for the caller.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "model/observation.hpp"

namespace etcdmon::etcd {

/// Unauthenticated, PermissionDenied, "invalid auth token", "user name is empty": the member is
/// reachable, but the login or its permissions are not sufficient.
bool is_not_authorised(const Error& error);
/// The request had no login, and the common name of the client certificate is not a user of etcd.
bool is_unknown_user(const Error& error);
/// etcd knows who is calling, but that user may not make the call. Another user may succeed.
bool lacks_permission(const Error& error);
/// The member does not know the token. A single such error is normal after a login: tokens are
/// replicated through raft, and a member that lags behind receives them late.
bool is_unknown_token(const Error& error);
/// "etcdserver: rpc not supported for learner": no sign of an unhealthy member, whatever its code.
bool is_unsupported_for_learner(const Error& error);
bool is_no_leader(const Error& error);
/// The request is above a size limit of the member or of gRPC.
bool is_too_large(const Error& error);

/// A change was sent and may or may not have been made: the connection broke, the deadline passed,
/// or the cluster lost its leader. Read the current state before repeating the change.
bool is_outcome_unknown(const Error& error);
/// The cluster or the member cannot process the call at the moment.
bool is_temporary(const Error& error);
/// The member rejected the call before it processed it: another one may accept it.
bool is_rejected_unprocessed(const Error& error);

/// Versions 3.5.0 to 3.5.4 must not be asked for the alarm list: they do not advance their
/// consistent index for it, and may replay entries after a crash (etcd pull request 14429).
bool is_alarm_list_unsafe(std::string_view version);

/// Versions 3.4.0 to 3.4.19 and 3.5.0 to 3.5.6 raise NOSPACE for every Txn that is not read-only
/// once the database has reached its quota, also if it puts nothing.
bool is_quota_checked_without_put(std::string_view version);

/// Parses the alarms in Status.errors ("memberID:10276657743932975437 alarm:NOSPACE ").
std::vector<model::AlarmEntry> alarms_from_status(const std::vector<std::string>& status_errors);

}  // namespace etcdmon::etcd
