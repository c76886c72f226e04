// auth/settings.hpp: settings of authentication and authorization.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "auth/roles.hpp"
#include "base/result.hpp"
#include "base/secret.hpp"
#include "config/schema.hpp"

namespace etcdmon::auth {

/// A user with a password. state.db may contain more.
struct UserSettings {
  std::string name;
  Secret password_hash;  ///< as `etcd-monitor user hash` writes it
  std::vector<std::string> roles;

  static const config::Schema& schema();
};

/// A program with a token. state.db may contain more.
struct TokenSettings {
  std::string name;
  std::string hash;  ///< as `etcd-monitor token hash` writes it
  std::vector<std::string> roles;

  static const config::Schema& schema();
};

/// A custom role.
struct RoleSettings {
  std::string name;
  std::vector<std::string> clusters{"*"};
  std::vector<Action> actions{Action::kRead};

  static const config::Schema& schema();
};

/// Clients that authenticate with a certificate of `api.tls.client_ca_file`.
struct CertificateSettings {
  std::string name;
  std::vector<std::string> roles;

  static const config::Schema& schema();
};

/// An OIDC issuer, or a key that verifies tokens.
struct IssuerSettings {
  std::string url;
  std::string title = "single sign-on";
  std::vector<std::string> audiences;
  std::string ca_file;
  std::string keys_file;
  Secret secret;
  std::string groups_claim = "groups";
  std::string name_claim = "sub";
  config::StringMap roles;
  std::string client_id;
  Secret client_secret;
  std::string scope;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

struct AuthSettings {
  bool enabled = false;
  bool allow_plain_http = false;
  std::chrono::minutes session{12 * 60};
  std::uint32_t max_rate = 200;          ///< requests a second of one identity; 0: no limit
  std::uint32_t max_address_rate = 500;  ///< … of one address
  std::vector<UserSettings> users;
  std::vector<TokenSettings> tokens;
  std::vector<CertificateSettings> certificates;
  std::vector<IssuerSettings> issuers;
  std::vector<RoleSettings> roles;

  static const config::Schema& schema();
  std::vector<config::ValidationError> check() const;
};

/// The roles for one group of an issuer: names separated by commas.
std::vector<std::string> role_names(const std::string& text);

/// The built-in roles and those of the settings. Errors: kInvalidArgument.
Result<Roles> roles_of(const AuthSettings& settings);

}  // namespace etcdmon::auth
