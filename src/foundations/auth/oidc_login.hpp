// auth/oidc_login.hpp: one browser login at an OIDC issuer: its requests and their answers.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "base/secret.hpp"

namespace etcdmon::auth {

/// The authorization code flow with PKCE (RFC 6749, 7636). The browser keeps one random number in a
/// cookie, and all other values are derived from it. So the server keeps no state during a login,
/// and the browser that returns is the one that started.
class OidcLogin {
 public:
  /// `issuer` is its index in the configuration. `next` is the page after the login; anything but a
  /// path of this server becomes "/".
  static OidcLogin begin(std::size_t issuer, std::string_view next);
  /// nullopt: not a cookie of etcd-monitor.
  static std::optional<OidcLogin> from_cookie(std::string_view cookie);

  std::string cookie() const;
  std::size_t issuer() const { return issuer_; }
  const std::string& next() const { return next_; }

  /// Returned with the answer, which prevents forged answers.
  std::string state() const { return derived("state"); }
  bool is_answered_by(std::string_view given) const;
  /// Returned in the token.
  std::string nonce() const { return derived("nonce"); }
  /// Proves to the issuer that the code is redeemed by the client that requested it.
  std::string verifier() const { return derived("verifier"); }

  struct Client {
    std::string id;
    std::string scope;         ///< "openid profile"
    std::string redirect_uri;  ///< "https://monitor.example.com/auth/callback"
    bool has_secret = false;   ///< then the secret identifies the client
  };
  /// The default scope. Includes groups only if the issuer supports them, since many issuers refuse
  /// unknown scopes.
  static std::string usual_scope(const std::vector<std::string>& supported);
  /// The URL to which the browser is redirected.
  std::string authorization_url(std::string_view endpoint, const Client& client) const;
  /// The body of the request that redeems the code.
  std::string token_request(std::string_view code, const Client& client) const;

 private:
  OidcLogin(std::string seed, std::size_t issuer, std::string next)
      : seed_(std::move(seed)), issuer_(issuer), next_(std::move(next)) {}
  std::string derived(std::string_view what) const;

  std::string seed_;
  std::size_t issuer_;
  std::string next_;
};

/// The issuer's answer to that request.
struct OidcTokens {
  std::string id_token;
  Secret access_token;  ///< for the userinfo endpoint
};
/// Errors: kInvalidArgument, with the issuer's message if there is one.
Result<OidcTokens> parse_token_answer(std::string_view body);

/// "invalid_client: client authentication failed". Empty: the body is not an OAuth error.
std::string oauth_error_in(std::string_view body);

/// Whether the text is a path of this server, and not the address of another one.
bool is_local_path(std::string_view text);

}  // namespace etcdmon::auth
