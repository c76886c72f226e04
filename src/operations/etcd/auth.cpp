#include "etcd/auth.hpp"

#include <utility>

#include "etcd/cluster_connection.hpp"
#include "etcd/detail/paths.hpp"
#include "etcd/detail/unary.hpp"
#include "wire/auth.pb.h"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

namespace {

template <class Request>
Task<Result<wire::HeaderResponse>> change(ClusterConnection& connection, std::string_view method,
                                          Request request, Deadline deadline) {
  return call<wire::HeaderResponse>(connection, method, Idempotency::kNotIdempotent,
                                    std::move(request), deadline);
}

wire::AuthUserRequest user_request(std::string name) {
  wire::AuthUserRequest request;
  request.set_name(std::move(name));
  return request;
}

wire::AuthRoleRequest role_request(std::string role) {
  wire::AuthRoleRequest request;
  request.set_role(std::move(role));
  return request;
}

wire::AuthUserRoleRequest user_role_request(UserRole options) {
  wire::AuthUserRoleRequest request;
  request.set_user(std::move(options.user));
  request.set_role(std::move(options.role));
  return request;
}

}  // namespace

Task<Result<wire::AuthStatusResponse>> Auth::status(Deadline deadline) {
  return call<wire::AuthStatusResponse>(*connection_, path::kAuthStatus, Idempotency::kIdempotent,
                                        wire::EmptyRequest{}, deadline);
}

Task<Result<wire::HeaderResponse>> Auth::enable(Deadline deadline) {
  return change(*connection_, path::kAuthEnable, wire::EmptyRequest{}, deadline);
}

Task<Result<wire::HeaderResponse>> Auth::disable(Deadline deadline) {
  return change(*connection_, path::kAuthDisable, wire::EmptyRequest{}, deadline);
}

Task<Result<wire::HeaderResponse>> Auth::user_add(UserAddOptions options, Deadline deadline) {
  wire::AuthUserAddRequest request;
  request.set_name(std::move(options.name));
  request.set_password(options.password.reveal());
  request.mutable_options()->set_no_password(options.no_password);
  return change(*connection_, path::kUserAdd, std::move(request), deadline);
}

Task<Result<wire::HeaderResponse>> Auth::user_delete(std::string user, Deadline deadline) {
  return change(*connection_, path::kUserDelete, user_request(std::move(user)), deadline);
}

Task<Result<wire::AuthUserGetResponse>> Auth::user_get(std::string user, Deadline deadline) {
  return call<wire::AuthUserGetResponse>(*connection_, path::kUserGet, Idempotency::kIdempotent,
                                         user_request(std::move(user)), deadline);
}

Task<Result<wire::AuthUserListResponse>> Auth::user_list(Deadline deadline) {
  return call<wire::AuthUserListResponse>(*connection_, path::kUserList, Idempotency::kIdempotent,
                                          wire::EmptyRequest{}, deadline);
}

Task<Result<wire::HeaderResponse>> Auth::change_password(std::string user, const Secret& password,
                                                         Deadline deadline) {
  wire::AuthUserChangePasswordRequest request;
  request.set_name(std::move(user));
  request.set_password(password.reveal());
  return change(*connection_, path::kUserChangePassword, std::move(request), deadline);
}

Task<Result<wire::HeaderResponse>> Auth::grant_role(UserRole options, Deadline deadline) {
  return change(*connection_, path::kUserGrantRole, user_role_request(std::move(options)),
                deadline);
}

Task<Result<wire::HeaderResponse>> Auth::revoke_role(UserRole options, Deadline deadline) {
  return change(*connection_, path::kUserRevokeRole, user_role_request(std::move(options)),
                deadline);
}

Task<Result<wire::HeaderResponse>> Auth::role_add(std::string role, Deadline deadline) {
  return change(*connection_, path::kRoleAdd, role_request(std::move(role)), deadline);
}

Task<Result<wire::HeaderResponse>> Auth::role_delete(std::string role, Deadline deadline) {
  return change(*connection_, path::kRoleDelete, role_request(std::move(role)), deadline);
}

Task<Result<wire::AuthRoleGetResponse>> Auth::role_get(std::string role, Deadline deadline) {
  return call<wire::AuthRoleGetResponse>(*connection_, path::kRoleGet, Idempotency::kIdempotent,
                                         role_request(std::move(role)), deadline);
}

Task<Result<wire::AuthRoleListResponse>> Auth::role_list(Deadline deadline) {
  return call<wire::AuthRoleListResponse>(*connection_, path::kRoleList, Idempotency::kIdempotent,
                                          wire::EmptyRequest{}, deadline);
}

Task<Result<wire::HeaderResponse>> Auth::grant_permission(PermissionOptions options,
                                                          Deadline deadline) {
  wire::AuthRoleGrantPermissionRequest request;
  request.set_name(std::move(options.role));
  auto& permission = *request.mutable_perm();
  permission.set_type(static_cast<wire::Permission::Type>(options.access));
  permission.set_key(std::move(options.range.key));
  permission.set_range_end(std::move(options.range.end));
  return change(*connection_, path::kRoleGrantPermission, std::move(request), deadline);
}

Task<Result<wire::HeaderResponse>> Auth::revoke_permission(PermissionOptions options,
                                                           Deadline deadline) {
  wire::AuthRoleRevokePermissionRequest request;
  request.set_role(std::move(options.role));
  request.set_key(std::move(options.range.key));
  request.set_range_end(std::move(options.range.end));
  return change(*connection_, path::kRoleRevokePermission, std::move(request), deadline);
}

}  // namespace etcdmon::etcd
