// etcd/permissions.hpp: checks which RPCs a login may call, and how to grant what is missing.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "etcd/client.hpp"

namespace etcdmon::etcd {

/// The login to check, and which calls the monitor makes with it.
struct LoginToCheck {
  std::string user;                     ///< empty: no authentication
  std::shared_ptr<TokenSource> tokens;  ///< the client's; nullptr without a user
  bool needs_state = true;              ///< all but HashKV
  bool needs_hash = true;
};

/// Whether one login may call one RPC.
struct Permission {
  enum class Answer : std::uint8_t { kAllowed, kDenied, kUnknown };

  std::string rpc;       ///< "Maintenance.Status"
  std::string used_for;  ///< "pulse: role, size, raft state"
  bool needed = true;    ///< the monitor makes this call with this login
  Answer answer = Answer::kUnknown;
  std::string message;                      ///< of the error; empty if allowed
  ErrorReason reason = ErrorReason::kNone;  ///< of the error
  std::string remedy;                       ///< how to grant it; only if denied and needed
};

/// Calls every RPC that the monitor uses once, at no cost to the member: Status, MemberList, Alarm,
/// Range of one key (linearizable and serializable), and HashKV at a revision that does not exist,
/// which etcd rejects after it checked the permission and before it scans anything.
Task<std::vector<Permission>> check_permissions(Client& client, LoginToCheck login,
                                                Deadline deadline);

/// The monitor repeats a denied Status with its privileged login. If that may call it, the
/// `ordinary` login does not need to.
void leave_status_to_privileged(std::vector<Permission>& ordinary);

/// How to permit `user` to call `rpc`: etcdctl commands, and the versions that require root.
std::string remedy_for(std::string_view rpc, std::string_view user);

}  // namespace etcdmon::etcd
