// auth/authenticator.hpp: authenticates requests.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "auth/api_token.hpp"
#include "auth/jwks.hpp"
#include "auth/jwt.hpp"
#include "auth/password.hpp"
#include "auth/rate_limit.hpp"
#include "auth/roles.hpp"
#include "auth/users.hpp"
#include "auth/verified_cache.hpp"
#include "base/clock.hpp"
#include "net/http_server_message.hpp"

namespace etcdmon::auth {

/// For the log, the audit log and counters.
enum class Reason : std::uint8_t {
  kNoCredentials,
  kManyCredentials,  ///< two Authorization headers
  kUnsupportedScheme,
  kMalformed,
  kBadJwt,  ///< `fault` has the reason
  kUnknownIssuer,
  kNoKeys,  ///< the issuer's keys are not available (yet)
  kUnknownApiToken,
  kBadPassword,  ///< or an unknown user
  kThrottled,
  kBusy,  ///< too many passwords are being checked
};
/// "bad_password".
std::string_view name_of(Reason reason);

/// `response` is sent to the client and does not contain the other fields.
struct Refusal {
  Reason reason = Reason::kNoCredentials;
  std::optional<JwtFault> fault{};
  std::string who{};  ///< the claimed or authenticated name, if there is one
  net::Response response{};
};

/// A password that must still be verified, which takes tenths of a second.
class PasswordCheck {
 public:
  PasswordCheck(PasswordCheck&&) = default;
  PasswordCheck& operator=(PasswordCheck&&) = default;
  PasswordCheck(const PasswordCheck&) = delete;
  PasswordCheck& operator=(const PasswordCheck&) = delete;
  ~PasswordCheck() = default;

  /// Threads: any; run it on the pool for blocking work.
  bool matches() const { return hash_.matches(password_); }
  const std::string& user() const { return user_; }

 private:
  friend class Authenticator;
  PasswordCheck(std::string user, Secret password, PasswordHash hash)
      : user_(std::move(user)), password_(std::move(password)), hash_(std::move(hash)) {}

  std::string user_;
  Secret password_;
  PasswordHash hash_;
  std::string remote_;
  std::shared_ptr<const int> place_;  ///< held while this check counts towards `passwords_at_once`
};

/// An OIDC issuer or a file of keys, with the roles that its tokens give.
struct Issuer {
  JwtPolicy policy;
  RoleMapping mapping;
  IssuerKeys keys;
};

/// Roles for clients with a verified certificate, by common name. `*` matches any characters.
struct CertificateRule {
  std::string name;
  std::vector<std::string> roles;
};

/// The user that runs the monitor, who may do everything. `how`: kLocalToken or kLink.
Identity local_identity(Proof how);

/// All accepted credentials.
struct Credentials {
  std::vector<Issuer> issuers{};
  std::vector<CertificateRule> certificates{};
  Users users{};
  ApiTokens tokens{};
};

/// Accepts `Authorization: Bearer` with a JWT or an API token, `Basic` with a user's password, or
/// the certificate of the connection. Browsers send the last two automatically, also for pages of
/// other sites, so requests that change something need a check of Origin too.
///
/// Threads: the loop only.
class Authenticator {
 public:
  struct Options {
    std::string realm = "etcd-monitor";  ///< shown by clients
    VerifiedCache::Options cache{};
    LoginThrottle::Options throttle{};
    /// The settings that decide who can copy a session's cookie and what it allows. If they change,
    /// all sessions end.
    std::string session_terms{};
    unsigned passwords_at_once = 2;  ///< each needs at least 32 MiB and a CPU core
    /// Ignores an Authorization header without an API token: it is meant for a proxy in front.
    bool only_api_tokens = false;
    Secret local_token{};  ///< of local_identity(); empty: there is none
  };

  Authenticator(Options options, Credentials credentials);

  using Outcome = std::variant<Identity, Refusal, PasswordCheck>;
  using Resolution = std::variant<Identity, Refusal>;
  /// Authenticates a request. A PasswordCheck is no result yet: run it on another thread and pass
  /// it to finish().
  Outcome authenticate(const net::Request& request, Now now);
  /// The same for a password from the login form.
  Outcome log_in(std::string user, Secret password, std::string_view remote, Now now);
  /// `matched` is the result of matches(). A check that is never finished counts as a failed
  /// attempt.
  Resolution finish(const PasswordCheck& check, bool matched, Now now);

  /// Verifies the token that an issuer returned after a login for `client_id` with this nonce.
  tl::expected<Claims, JwtFault> verify_id_token(std::string_view issuer, std::string_view token,
                                                 std::string_view client_id, std::string_view nonce,
                                                 Now now);
  /// The identity behind the claims. `userinfo` supplies the roles if the token has none; it may be
  /// empty.
  Identity identity_of(std::string_view issuer, const Claims& claims,
                       std::string_view userinfo) const;
  /// The issuer has left out the user's groups.
  bool lacks_groups(std::string_view issuer, const Claims& claims) const;

  /// A digest of what a browser session depends on: the user's password, or the issuer and its
  /// mapping of groups to roles. `issuer` is empty for other logins. Empty: there is no such user
  /// or issuer.
  std::string proof_of(const Identity& who, std::string_view issuer) const;
  /// Gives a session the current roles of its user. False: `proof` is no longer valid.
  bool revise_session(Identity& who, std::string_view proof) const;
  /// 401, with the supported schemes.
  Refusal unauthorised(Reason reason) const;
  /// Whether any user with a password exists.
  bool has_users() const { return !credentials_.users.empty(); }

  /// Issuers whose keys should be fetched now. Marks their fetches as started.
  std::vector<std::string> begin_fetches(SteadyTime now);
  void keys_fetched(std::string_view issuer, KeySet keys, SteadyTime now);
  void fetch_failed(std::string_view issuer);

  /// Replaces the credentials and drops everything that was verified before. Keeps the fetched keys
  /// of issuers that remain.
  void replace(Credentials credentials);

 private:
  Outcome bearer(std::string_view token, Now now);
  Outcome jwt(std::string_view token, Now now);
  Outcome basic(std::string_view encoded, const net::Request& request, Now now);
  Outcome without_authorization(const net::Request& request) const;
  Issuer* find_issuer(std::string_view name);
  const Issuer* find_issuer(std::string_view name) const;
  Refusal bad_token(Reason reason, std::optional<JwtFault> fault = {}) const;
  Refusal bad_password(std::string who) const;

  Options options_;
  Credentials credentials_;
  VerifiedCache cache_;
  LoginThrottle throttle_;
  std::shared_ptr<const int> places_;
};

}  // namespace etcdmon::auth
