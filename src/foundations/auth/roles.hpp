// auth/roles.hpp: roles and the actions that they allow, on which clusters.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/result.hpp"

namespace etcdmon::auth {

/// No action includes another one.
enum class Action : std::uint8_t {
  kRead,     ///< read everything except keys
  kAlert,    ///< acknowledge, silence
  kOperate,  ///< start a benchmark, run an action
  kAdmin,    ///< users, tokens, configuration
  kKeys,     ///< read the keys of a cluster
};
/// "operate".
std::string_view name_of(Action action);

/// How a client was authenticated.
enum class Proof : std::uint8_t {
  kJwt,
  kPassword,
  kApiToken,
  kCertificate,
  kLocalToken,  ///< the token in the monitor's private file
  kLink,        ///< a link that the holder of that token has created
};
/// "api_token".
std::string_view name_of(Proof how);

/// An authenticated user or program. Only its roles allow anything.
struct Identity {
  std::string subject;
  std::vector<std::string> roles;  ///< names; unknown ones allow nothing
  Proof how = Proof::kJwt;
  std::optional<WallTime> expires;  ///< when the credential expires, if it does

  bool operator==(const Identity&) const = default;
};

/// Actions on clusters whose name matches a pattern: "prod-*". `*` matches any characters, also
/// none.
struct Grant {
  std::vector<std::string> clusters;
  std::set<Action> actions;
};

struct Role {
  std::string name;
  std::vector<Grant> grants;
};

/// The built-in roles viewer (read), operator (read, alert, operate) and admin (everything), each
/// on all clusters, and custom roles. Everything that no role of an identity grants is denied.
///
/// Threads: immutable, may be shared.
class Roles {
 public:
  /// Only the built-in roles.
  Roles();
  /// Errors: kInvalidArgument: a name that is built in, empty or a duplicate, or a grant without
  /// actions or clusters.
  static Result<Roles> with(std::vector<Role> custom);

  /// `cluster` is empty for things that belong to no cluster, such as users; only a grant on "*"
  /// covers them.
  bool allow(const Identity& who, Action action, std::string_view cluster) const;
  bool knows(std::string_view role) const;

 private:
  std::map<std::string, std::vector<Grant>, std::less<>> roles_;
};

/// Whether the pattern matches the whole name.
bool matches_cluster(std::string_view pattern, std::string_view cluster);

/// Maps groups of an issuer to roles.
struct RoleMapping {
  /// The claim with the groups: a name, or a path into objects: "realm_access.roles".
  std::string claim = "groups";
  /// The claim with the user's name for the audit log; `sub` if it is missing.
  std::string name_claim = "sub";
  /// Roles for each group. Other groups give no role, not even one called "admin".
  std::map<std::string, std::vector<std::string>> roles{};
};

/// Without duplicates, in the order of the claim. `claims` is a JSON object. The claim is a list of
/// strings or one string; `scope` and `scp` are lists separated by spaces. Anything else gives no
/// role.
std::vector<std::string> roles_of(std::string_view claims, const RoleMapping& mapping);
/// The issuer has left out the claim with the groups, because there are too many: `_claim_names`
/// says where else they are (OpenID Connect Core, 5.6.2).
bool lacks_groups(std::string_view claims, const RoleMapping& mapping);
/// Empty: the claim is missing, unsuitable for a log, or an email address that the issuer has not
/// verified.
std::string display_name_of(std::string_view claims, const RoleMapping& mapping);

}  // namespace etcdmon::auth
