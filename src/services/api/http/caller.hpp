// api/http/caller.hpp: the client that sent a request, and its permissions.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "auth/roles.hpp"
#include "net/http_server_message.hpp"

namespace etcdmon::api {

/// Threads: immutable, may be shared.
class Caller {
 public:
  /// Why a request may only read, whatever the roles allow.
  enum class ReadOnly : std::uint8_t { kNo, kPlainHttp, kUnknownHost, kCrossSite };

  /// The monitor itself. No request gets this caller.
  static const Caller& unrestricted();
  /// A client without a credential and without a role: it gets the public part.
  static const Caller& visitor();
  /// The same with `api.auth.enabled`, where there is no public part.
  static const Caller& unauthenticated();
  /// A client without a credential that has `api.anonymous_role`.
  static Caller anonymous(std::string role, std::shared_ptr<const auth::Roles> roles,
                          ReadOnly read_only = ReadOnly::kNo);
  Caller(auth::Identity identity, std::shared_ptr<const auth::Roles> roles,
         ReadOnly read_only = ReadOnly::kNo);

  /// `cluster` empty: for what concerns all clusters, or none.
  bool may(auth::Action action, std::string_view cluster) const;
  bool may_see(std::string_view cluster) const { return may(auth::Action::kRead, cluster); }
  /// On at least one of them.
  bool may_somewhere(auth::Action action, const std::vector<std::string>& clusters) const;
  /// Those that it may see, in the same order.
  std::vector<std::string> visible(const std::vector<std::string>& clusters) const;

  /// Whether it gets the public part of what it may not read.
  bool sees_public_part() const { return sees_public_part_; }
  /// Those whose names and public part it may see, in the same order.
  std::vector<std::string> listed(const std::vector<std::string>& clusters) const;

  /// Null: the client has no credential.
  const auth::Identity* identity() const { return has_credential_ ? &identity_ : nullptr; }
  /// The name under which its changes are recorded. `claimed` counts only if no credential names a
  /// person or a program: several people may use the local token.
  std::string author(std::string claimed) const;
  /// Why it may only read, and how to change that. Empty: its roles apply in full.
  std::string_view why_read_only() const;

 private:
  Caller(bool unrestricted, bool sees_public_part)
      : unrestricted_(unrestricted), sees_public_part_(sees_public_part) {}

  bool unrestricted_ = false;
  bool sees_public_part_ = false;
  bool has_credential_ = false;
  ReadOnly read_only_ = ReadOnly::kNo;
  auth::Identity identity_;
  std::shared_ptr<const auth::Roles> roles_;  ///< null: it has no role
};

/// 403 for a missing permission. The same for a cluster that exists and one that does not. `where`:
/// "on all clusters", if the caller may have the permission on some.
net::Response forbidden(const net::Request& request, auth::Action action,
                        std::string_view where = {});

}  // namespace etcdmon::api
