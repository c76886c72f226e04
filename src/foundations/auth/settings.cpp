#include "auth/settings.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "auth/api_token.hpp"
#include "auth/key.hpp"
#include "auth/password.hpp"
#include "auth/users.hpp"

template <>
struct etcdmon::config::EnumNames<etcdmon::auth::Action> {
  using Type = etcdmon::auth::Action;
  static constexpr std::array kNames{std::pair<std::string_view, Type>{"read", Type::kRead},
                                     std::pair<std::string_view, Type>{"alert", Type::kAlert},
                                     std::pair<std::string_view, Type>{"operate", Type::kOperate},
                                     std::pair<std::string_view, Type>{"admin", Type::kAdmin},
                                     std::pair<std::string_view, Type>{"keys", Type::kKeys}};
};

namespace etcdmon::auth {

using config::field;
using config::Schema;
using config::ValidationError;
using config::ValueError;

namespace {

constexpr std::uint32_t kMostRate = 1'000'000;
constexpr std::string_view kRolesDoc = "Roles: viewer, operator, admin, or custom ones.";

ValueError user_name_fault(const std::string& name) {
  if (is_user_name(name)) return std::nullopt;
  return "must be 1 to 255 bytes long, without colons or control characters";
}

ValueError password_hash_fault(const Secret& hash) {
  const auto parsed = PasswordHash::parse(hash.reveal());
  if (parsed) return std::nullopt;
  return fmt::format("{}; create one with `etcd-monitor user hash`", parsed.error().message);
}

ValueError token_hash_fault(const std::string& hash) {
  const auto tokens = ApiTokens::make({{.name = "", .hash = hash}});
  if (tokens) return std::nullopt;
  return "must be sha256: and 64 hex digits; create a token and its hash with `etcd-monitor token "
         "hash`";
}

ValueError issuer_fault(const std::string& url) {
  if (url.starts_with("https://") && url.find_first_of("@?# ") == std::string::npos)
    return std::nullopt;
  return "must begin with https://, without user, query or spaces";
}

ValueError secret_fault(const Secret& secret) {
  const auto key = Key::hmac(secret);
  return secret.empty() || key ? std::nullopt : ValueError(key.error().message);
}

template <class Named>
void check_names(std::vector<ValidationError>& complaints, const char* key,
                 const std::vector<Named>& all) {
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i].name.empty())
      complaints.push_back({fmt::format("{}[{}].name", key, i), "must not be empty"});
    for (std::size_t j = 0; j < i; ++j) {
      if (all[i].name != all[j].name) continue;
      complaints.push_back({fmt::format("{}[{}].name", key, i),
                            fmt::format("\"{}\" is also the name of {}[{}]", all[i].name, key, j)});
      break;
    }
  }
}

template <class Holder>
void check_roles(std::vector<ValidationError>& complaints, const char* key,
                 const std::vector<Holder>& holders, const Roles& known) {
  for (std::size_t i = 0; i < holders.size(); ++i) {
    for (const auto& role : holders[i].roles) {
      if (known.knows(role)) continue;
      complaints.push_back(
          {fmt::format("{}[{}].roles", key, i), fmt::format("there is no role \"{}\"", role)});
    }
  }
}

}  // namespace

const Schema& UserSettings::schema() {
  using T = UserSettings;
  static const auto kSchema = Schema::of<T>(
      "API server", {field("name", &T::name, "Login name.").rule(user_name_fault).applies_live(),
                     field("password_hash", &T::password_hash,
                           "Hash of the password, from `etcd-monitor user hash`.")
                         .rule(password_hash_fault)
                         .applies_live(),
                     field("roles", &T::roles, std::string(kRolesDoc)).applies_live()});
  return kSchema;
}

const Schema& TokenSettings::schema() {
  using T = TokenSettings;
  static const auto kSchema = Schema::of<T>(
      "API server",
      {field("name", &T::name, "Name of the token, shown in the audit log.").applies_live(),
       field("hash", &T::hash, "Hash of the token, from `etcd-monitor token hash`.")
           .rule(token_hash_fault)
           .applies_live(),
       field("roles", &T::roles, std::string(kRolesDoc)).applies_live()});
  return kSchema;
}

const Schema& RoleSettings::schema() {
  using T = RoleSettings;
  static const auto kSchema = Schema::of<T>(
      "API server",
      {field("name", &T::name, "Name of the role.").applies_live(),
       field("clusters", &T::clusters, "Clusters to which it applies; `*` is a wildcard: prod-*.")
           .applies_live(),
       field("actions", &T::actions,
             "read; alert: acknowledge and silence; operate: benchmarks and repairs; "
             "keys: read the clusters' keys; admin: the audit log.")
           .applies_live()});
  return kSchema;
}

const Schema& CertificateSettings::schema() {
  using T = CertificateSettings;
  static const auto kSchema = Schema::of<T>(
      "API server", {field("name", &T::name,
                           "Common name in the certificate; `*` is a wildcard. The first "
                           "matching entry applies.")
                         .applies_live(),
                     field("roles", &T::roles, std::string(kRolesDoc)).applies_live()});
  return kSchema;
}

const Schema& IssuerSettings::schema() {
  using T = IssuerSettings;
  static const auto kSchema = Schema::of<T>(
      "API server",
      {field("url", &T::url,
             "URL of the issuer, exactly as in its tokens: https://login.example.com/ops.")
           .rule(issuer_fault),
       field("title", &T::title, "Name on the login page."),
       field("audiences", &T::audiences, "Accepted audiences (`aud`) in the tokens of programs."),
       field("ca_file", &T::ca_file,
             "Certificate authorities (PEM) of the issuer's server. Empty: the system's."),
       field("keys_file", &T::keys_file,
             "File with its public keys, PEM or JWK Set, instead of fetching them."),
       field("secret", &T::secret, "Secret for tokens signed with HS256: at least 32 bytes.")
           .rule(secret_fault),
       field("groups_claim", &T::groups_claim,
             "Claim with the groups; a path is allowed: realm_access.roles."),
       field("name_claim", &T::name_claim,
             "Claim with the user's name for the audit log, for example email."),
       field("roles", &T::roles,
             "Roles for each group: `sre: operator`. Separate several roles with commas."),
       field("client_id", &T::client_id, "Client id for browser logins. Empty: no browser logins."),
       field("client_secret", &T::client_secret, "Secret of this client. Empty: a public client."),
       field("scope", &T::scope,
             "Scope of browser logins. Empty: openid profile email, and groups if the issuer "
             "supports it.")});
  return kSchema;
}

std::vector<ValidationError> IssuerSettings::check() const {
  std::vector<ValidationError> complaints;
  if (url.empty()) complaints.push_back({"url", "must not be empty"});
  if (!keys_file.empty() && !secret.empty())
    complaints.push_back({"secret", "cannot be combined with `keys_file`"});
  if (!client_id.empty() && (!keys_file.empty() || !secret.empty()))
    complaints.push_back({"client_id", "cannot be combined with `keys_file` or `secret`"});
  if (audiences.empty() && client_id.empty())
    complaints.push_back({"audiences", "needs at least one entry"});
  return complaints;
}

const Schema& AuthSettings::schema() {
  using T = AuthSettings;
  static const auto kSchema = Schema::of<T>(
      "API server",
      {field("enabled", &T::enabled,
             "Accept users, certificates and OIDC, and require a credential for everything about "
             "clusters, including /metrics."),
       field("allow_plain_http", &T::allow_plain_http,
             "Give credentials from other machines all of their permissions without TLS. Use only "
             "behind a proxy "
             "that terminates TLS."),
       field("session", &T::session, "Lifetime of a browser session.")
           .min(std::chrono::minutes(1))
           .max(std::chrono::hours(30 * 24)),
       field("max_rate", &T::max_rate,
             "Maximum requests per second for one identity, averaged over a few seconds; 0: no "
             "limit.")
           .max(kMostRate),
       field("max_address_rate", &T::max_address_rate,
             "Maximum requests per second for one address; 0: no limit. Behind a proxy, all "
             "clients share its address.")
           .max(kMostRate),
       field("users", &T::users,
             "Users with passwords. `etcd-monitor user add` stores additional ones in state.db; "
             "entries here take precedence.")
           .identified_by_key("name")
           .applies_live(),
       field("tokens", &T::tokens,
             "API tokens for programs. `etcd-monitor token create` stores additional ones in "
             "state.db; entries here take precedence.")
           .identified_by_key("name")
           .applies_live(),
       field("certificates", &T::certificates, "Roles for clients with certificates.")
           .identified_by_key("name")
           .applies_live(),
       field("issuers", &T::issuers, "OIDC issuers, and keys that verify tokens.")
           .identified_by_key("url"),
       field("roles", &T::roles, "Custom roles.").identified_by_key("name").applies_live()});
  return kSchema;
}

std::vector<ValidationError> AuthSettings::check() const {
  std::vector<ValidationError> complaints;
  check_names(complaints, "users", users);
  check_names(complaints, "tokens", tokens);
  check_names(complaints, "roles", roles);
  if (!complaints.empty()) return complaints;
  const auto known = roles_of(*this);
  if (!known) return {{"roles", known.error().message}};
  check_roles(complaints, "users", users, *known);
  check_roles(complaints, "tokens", tokens, *known);
  check_roles(complaints, "certificates", certificates, *known);
  for (std::size_t i = 0; i < issuers.size(); ++i) {
    for (const auto& [group, names] : issuers[i].roles) {
      for (const auto& role : role_names(names)) {
        if (known->knows(role)) continue;
        complaints.push_back({fmt::format("issuers[{}].roles.{}", i, group),
                              fmt::format("there is no role \"{}\"", role)});
      }
    }
  }
  return complaints;
}

std::vector<std::string> role_names(const std::string& text) {
  std::vector<std::string> names;
  for (std::size_t at = 0; at < text.size();) {
    const auto end = std::min(text.find_first_of(", ", at), text.size());
    if (end > at) names.push_back(text.substr(at, end - at));
    at = end + 1;
  }
  return names;
}

Result<Roles> roles_of(const AuthSettings& settings) {
  std::vector<Role> roles;
  for (const auto& role : settings.roles) {
    roles.push_back({.name = role.name,
                     .grants = {{.clusters = role.clusters,
                                 .actions = {role.actions.begin(), role.actions.end()}}}});
  }
  return Roles::with(std::move(roles));
}

}  // namespace etcdmon::auth
