// etcd/auth.hpp: etcd's authentication: users, roles and permissions.
#pragma once

#include <cstdint>
#include <string>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/secret.hpp"
#include "etcd/kv.hpp"

namespace etcdmon::wire {
class AuthRoleGetResponse;
class AuthRoleListResponse;
class AuthStatusResponse;
class AuthUserGetResponse;
class AuthUserListResponse;
class HeaderResponse;
}  // namespace etcdmon::wire

namespace etcdmon::etcd {

class ClusterConnection;

struct UserAddOptions {
  std::string name{};
  Secret password{};
  bool no_password = false;  ///< the user can only log in with a certificate
};
struct UserRole {
  std::string user{};
  std::string role{};
};
enum class Access : std::uint8_t { kRead, kWrite, kReadWrite };
struct PermissionOptions {
  std::string role{};
  KeyRange range{};
  Access access = Access::kRead;
};

/// All of these calls are raft proposals, even those that only read.
///
/// Threads:  the loop only.
/// Lifetime: the connection must outlive it.
/// Errors:   as ClusterConnection::call.
class Auth {
 public:
  explicit Auth(ClusterConnection& connection) : connection_(&connection) {}

  Task<Result<wire::AuthStatusResponse>> status(Deadline deadline);  ///< 3.5+
  /// Fails unless there is a user "root" with the role "root".
  Task<Result<wire::HeaderResponse>> enable(Deadline deadline);
  Task<Result<wire::HeaderResponse>> disable(Deadline deadline);

  Task<Result<wire::HeaderResponse>> user_add(UserAddOptions options, Deadline deadline);
  Task<Result<wire::HeaderResponse>> user_delete(std::string user, Deadline deadline);
  Task<Result<wire::AuthUserGetResponse>> user_get(std::string user, Deadline deadline);
  Task<Result<wire::AuthUserListResponse>> user_list(Deadline deadline);
  Task<Result<wire::HeaderResponse>> change_password(std::string user, const Secret& password,
                                                     Deadline deadline);
  Task<Result<wire::HeaderResponse>> grant_role(UserRole options, Deadline deadline);
  Task<Result<wire::HeaderResponse>> revoke_role(UserRole options, Deadline deadline);

  Task<Result<wire::HeaderResponse>> role_add(std::string role, Deadline deadline);
  Task<Result<wire::HeaderResponse>> role_delete(std::string role, Deadline deadline);
  Task<Result<wire::AuthRoleGetResponse>> role_get(std::string role, Deadline deadline);
  Task<Result<wire::AuthRoleListResponse>> role_list(Deadline deadline);
  Task<Result<wire::HeaderResponse>> grant_permission(PermissionOptions options, Deadline deadline);
  /// `range` must equal that of the grant; `access` is ignored.
  Task<Result<wire::HeaderResponse>> revoke_permission(PermissionOptions options,
                                                       Deadline deadline);

 private:
  ClusterConnection* connection_;
};

}  // namespace etcdmon::etcd
