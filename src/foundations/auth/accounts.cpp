#include "auth/accounts.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "config/loader.hpp"

namespace etcdmon::auth {

namespace {

using nlohmann::json;

std::string body_of(const json& document) {
  return document.dump(-1, ' ', false, json::error_handler_t::replace);
}

Error broken(const store::Record& record) {
  return {ErrorCode::kDataLoss,
          fmt::format("state.db: cannot read the {} \"{}\": delete it and create it again",
                      name_of(record.kind), record.key),
          Cause::kLocal};
}

// `read` returns nullopt if the record is damaged. It may throw errors of the JSON library.
template <class T, class Read>
Result<T> read_body(const store::Record& record, const Read& read) {
  try {
    if (std::optional<T> found = read(json::parse(record.body))) return *std::move(found);
  } catch (const json::exception&) {
    return broken(record);
  }
  return broken(record);
}

template <class Named>
bool has(const std::vector<Named>& all, const std::string& name) {
  return std::ranges::find(all, name, &Named::name) != all.end();
}

Result<KeySet> keys_in(const std::string& path) {
  ETCDMON_TRY(const auto text, config::read_file(path));
  if (text.find("-----BEGIN") == std::string::npos) {
    ETCDMON_TRY(auto set, parse_jwks(text));
    return require_key(std::move(set));
  }
  ETCDMON_TRY(auto keys, Key::from_pem(text));
  return KeySet{.keys = std::move(keys)};
}

Result<Issuer> issuer_of(const IssuerSettings& settings) {
  Issuer issuer{.policy = {.issuer = settings.url, .audiences = settings.audiences},
                .mapping = {.claim = settings.groups_claim, .name_claim = settings.name_claim},
                .keys = IssuerKeys(IssuerKeys::Options{})};
  for (const auto& [group, names] : settings.roles) issuer.mapping.roles[group] = role_names(names);
  if (!settings.secret.empty()) {
    ETCDMON_TRY(auto key, Key::hmac(settings.secret));
    issuer.policy.algorithms = {Algorithm::kHs256};
    KeySet keys;
    keys.keys.push_back(std::move(key));
    issuer.keys = IssuerKeys(std::move(keys));
  }
  if (!settings.keys_file.empty()) {
    auto keys = keys_in(settings.keys_file);
    if (!keys) return with_context(std::move(keys).error(), settings.keys_file);
    issuer.keys = IssuerKeys(*std::move(keys));
  }
  return issuer;
}

}  // namespace

store::Record record_of(const User& user) {
  return {store::Kind::kUser, user.name,
          body_of({{"password", user.password.text()}, {"roles", user.roles}})};
}

store::Record record_of(const ApiToken& token) {
  json body{{"hash", token.hash}, {"roles", token.roles}};
  if (token.expires) body["expires"] = token.expires->time_since_epoch().count();
  return {store::Kind::kApiToken, token.name, body_of(body)};
}

Result<User> parse_user(const store::Record& record) {
  return read_body<User>(record, [&](const json& body) -> std::optional<User> {
    auto hash = PasswordHash::parse(body.value("password", std::string()));
    if (!hash) return std::nullopt;
    return User{.name = record.key,
                .password = *std::move(hash),
                .roles = body.value("roles", std::vector<std::string>())};
  });
}

Result<ApiToken> parse_api_token(const store::Record& record) {
  return read_body<ApiToken>(record, [&](const json& body) {
    ApiToken token{.name = record.key,
                   .hash = body.value("hash", std::string()),
                   .roles = body.value("roles", std::vector<std::string>())};
    if (body.contains("expires"))
      token.expires = WallTime(Duration(body["expires"].get<std::int64_t>()));
    return std::optional(std::move(token));
  });
}

Result<Accounts> accounts_of(const AuthSettings& settings,
                             const std::vector<store::Record>& records) {
  Accounts accounts;
  for (const auto& issuer : settings.issuers) {
    ETCDMON_TRY(auto made, issuer_of(issuer));
    accounts.credentials.issuers.push_back(std::move(made));
  }
  for (const auto& [name, names_roles] : settings.certificates)
    accounts.credentials.certificates.push_back({.name = name, .roles = names_roles});
  ETCDMON_TRY(auto roles, roles_of(settings));
  accounts.roles = std::make_shared<const Roles>(std::move(roles));
  std::vector<User> users;
  std::vector<ApiToken> tokens;
  for (const auto& user : settings.users) {
    ETCDMON_TRY(auto hash, PasswordHash::parse(user.password_hash.reveal()));
    users.push_back({.name = user.name, .password = std::move(hash), .roles = user.roles});
  }
  for (const auto& token : settings.tokens)
    tokens.push_back({.name = token.name, .hash = token.hash, .roles = token.roles});
  for (const auto& record : records) {
    const bool is_user = record.kind == store::Kind::kUser;
    if (is_user ? has(settings.users, record.key) : has(settings.tokens, record.key)) {
      accounts.shadowed.push_back(fmt::format("{} {}", name_of(record.kind), record.key));
      continue;
    }
    if (is_user) {
      ETCDMON_TRY(auto user, parse_user(record));
      users.push_back(std::move(user));
    } else {
      ETCDMON_TRY(auto token, parse_api_token(record));
      tokens.push_back(std::move(token));
    }
  }
  ETCDMON_TRY(accounts.credentials.users, Users::make(std::move(users)));
  ETCDMON_TRY(accounts.credentials.tokens, ApiTokens::make(std::move(tokens)));
  return accounts;
}

}  // namespace etcdmon::auth
