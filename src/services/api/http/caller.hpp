// api/http/caller.hpp: the client that sent a request, and its permissions.
#pragma once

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
  /// Every client while authentication is off. It has all permissions; AccessControl refuses
  /// changes from other machines before.
  static const Caller& unrestricted();
  /// A client without credentials while authentication is on: it has no permissions.
  static const Caller& unauthenticated();
  Caller(auth::Identity identity, std::shared_ptr<const auth::Roles> roles);

  /// `cluster` empty: for what concerns all clusters, or none.
  bool may(auth::Action action, std::string_view cluster) const;
  bool may_see(std::string_view cluster) const { return may(auth::Action::kRead, cluster); }
  /// On at least one of them.
  bool may_somewhere(auth::Action action, const std::vector<std::string>& clusters) const;
  /// Those that it may see, in the same order.
  std::vector<std::string> visible(const std::vector<std::string>& clusters) const;

  /// Null: the client is not authenticated.
  const auth::Identity* identity() const { return identity_ ? &*identity_ : nullptr; }

 private:
  explicit Caller(bool unrestricted) : unrestricted_(unrestricted) {}

  bool unrestricted_ = false;
  std::optional<auth::Identity> identity_;
  std::shared_ptr<const auth::Roles> roles_;
};

/// 403 for a missing permission. The same for a cluster that exists and one that does not. `where`:
/// "on all clusters", if the caller may have the permission on some.
net::Response forbidden(const net::Request& request, auth::Action action,
                        std::string_view where = {});

}  // namespace etcdmon::api
