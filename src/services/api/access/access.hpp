// api/access/access.hpp: the permission that a route requires.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/http/caller.hpp"
#include "auth/roles.hpp"
#include "net/http_server_message.hpp"

namespace etcdmon::api {

/// Every route states one; there is no default, so that it cannot be forgotten.
struct Access {
  enum class Scope : std::uint8_t {
    kPublic,           ///< none required, also without authentication
    kCluster,          ///< on the cluster in `?cluster=NAME`, or the only one
    kOptionalCluster,  ///< on the cluster in `?cluster=NAME`; without it as kAnyCluster
    kAnyCluster,       ///< on at least one cluster; the handler leaves out the others
    kMonitor,          ///< on all clusters
  };

  constexpr Access(Scope on, auth::Action needed) : scope(on), action(needed) {}

  Scope scope;
  auth::Action action;
  /// A visitor may send the request too. The handler must then answer with public fields only.
  bool has_public_part = false;

  static constexpr Access open() { return {Scope::kPublic, auth::Action::kRead}; }
  static constexpr Access cluster(auth::Action action) { return {Scope::kCluster, action}; }
  static constexpr Access optional_cluster(auth::Action action) {
    return {Scope::kOptionalCluster, action};
  }
  static constexpr Access any_cluster(auth::Action action) { return {Scope::kAnyCluster, action}; }
  static constexpr Access monitor(auth::Action action) { return {Scope::kMonitor, action}; }

  constexpr Access with_public_part() const {
    auto access = *this;
    access.has_public_part = true;
    return access;
  }
};

/// nullopt: the caller may send this request. `clusters` are all configured ones.
std::optional<auth::Action> missing_permission(const Access& access, const net::Request& request,
                                               const Caller& caller,
                                               const std::vector<std::string>& clusters);

}  // namespace etcdmon::api
