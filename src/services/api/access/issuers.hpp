// api/access/issuers.hpp: requests to OIDC issuers: keys, tokens and user information.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "async/semaphore.hpp"
#include "async/task.hpp"
#include "auth/jwks.hpp"
#include "auth/oidc_login.hpp"
#include "base/result.hpp"
#include "base/secret.hpp"
#include "net/http_client.hpp"

namespace etcdmon::api {

/// Threads:  the loop only.
/// Lifetime: the client outlives it.
class Issuers {
 public:
  struct Issuer {
    std::string url;    ///< `iss` of its tokens: "https://login.example.com/realms/ops"
    std::string title;  ///< for the login page
    net::TlsOptions tls{};
    std::string client_id{};  ///< empty: not for logins with a browser
    Secret client_secret{};   ///< empty: a public client
    std::string scope{};
  };

  Issuers(net::HttpClient& http, std::vector<Issuer> issuers);

  const std::vector<Issuer>& all() const { return issuers_; }

  // Errors: kUnavailable: no response; kInvalidArgument: an invalid response; kPermissionDenied: a
  // refusal, with the issuer's reason.

  /// The keys that the issuer publishes.
  Task<Result<auth::KeySet>> fetch_keys(std::size_t issuer);
  // Unauthenticated clients can cause these requests, so their number is limited.
  // Errors: also kResourceExhausted: too many at once.

  /// The issuer's endpoints. Cached; refreshed with the keys.
  Task<Result<auth::Discovery>> discovery(std::size_t issuer);
  /// `form` is OidcLogin::token_request().
  Task<Result<auth::OidcTokens>> redeem(std::size_t issuer, std::string form);
  /// JSON; empty: the issuer has no userinfo endpoint.
  Task<Result<std::string>> userinfo(std::size_t issuer, Secret access_token);

 private:
  Task<Result<auth::Discovery>> discover(std::size_t issuer);
  Task<Result<std::string>> send(net::HttpRequest request);

  net::HttpClient& http_;
  const std::vector<Issuer> issuers_;
  std::vector<std::optional<auth::Discovery>> known_;
  // Each request needs a connection, also one with an invented code, or to an issuer that is
  // unreachable.
  static constexpr std::size_t kMaxConcurrent = 16;
  async::Semaphore discovering_{kMaxConcurrent};
  async::Semaphore redeeming_{kMaxConcurrent};
};

}  // namespace etcdmon::api
