#include "api/access/issuers.hpp"

#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "net/percent_encoding.hpp"

namespace etcdmon::api {

namespace {

constexpr std::chrono::seconds kIssuerTimeout{10};
constexpr std::size_t kMaxIssuerResponse = 256U << 10U;
constexpr Deadline kNoWait{};

// As in OpenID Connect Discovery. RFC 8414 differs for issuers with a path, but issuers follow the
// former.
std::string discovery_url(std::string issuer) {
  while (issuer.ends_with('/')) issuer.pop_back();
  return issuer + "/.well-known/openid-configuration";
}

Error too_many_logins(std::size_t limit) {
  return {ErrorCode::kResourceExhausted,
          fmt::format("too many concurrent logins (the limit is {}): try again", limit)};
}

// The token endpoint gives its reason in the body (RFC 6749, 5.2), and the userinfo endpoint may
// give it only in a header (RFC 6750, 3).
Error issuer_refusal(const net::HttpReply& reply) {
  auto reason = auth::oauth_error_in(reply.body);
  const auto challenge = reply.header("www-authenticate");
  if (const auto at = challenge.find("error="); reason.empty() && at != std::string_view::npos)
    reason = challenge.substr(at);
  return {ErrorCode::kPermissionDenied,
          fmt::format("The issuer refused the monitor's request with status {}{}{}", reply.status,
                      reason.empty() ? "" : ": ", reason)};
}

// The message is shown to a client that is not logged in, and an issuer may quote what it received.
Error without_client_secret(Error error, const Secret& secret) {
  if (secret.empty()) return error;
  const auto mask = fmt::to_string(secret);
  for (const auto& form : {secret.reveal(), net::percent_encoded(secret.reveal())}) {
    // lint: allow(message-search): searches for the secret, not for a wording
    for (auto at = error.message.find(form); at != std::string::npos;
         at = error.message.find(form, at + mask.size()))  // lint: allow(message-search): as above
      error.message.replace(at, form.size(), mask);
  }
  return error;
}

}  // namespace

Issuers::Issuers(net::HttpClient& http, std::vector<Issuer> issuers)
    : http_(http), issuers_(std::move(issuers)), known_(issuers_.size()) {}

Task<Result<std::string>> Issuers::send(net::HttpRequest request) {
  request.max_response_body = kMaxIssuerResponse;
  const auto what = net::redacted_url(request.url);
  const auto deadline = std::chrono::steady_clock::now() + kIssuerTimeout;
  auto reply = co_await http_.send(std::move(request), deadline);
  if (!reply) co_return std::move(reply).error();
  if (reply->status == 400 || reply->status == 401 || reply->status == 403)
    co_return issuer_refusal(*reply);
  if (reply->status != 200)
    co_return Error{ErrorCode::kUnavailable,
                    fmt::format("{} responded with status {}", what, reply->status)};
  co_return std::move(reply->body);
}

Task<Result<auth::Discovery>> Issuers::discover(std::size_t issuer) {
  const auto& known = issuers_[issuer];
  net::HttpRequest request{
      .method = "GET", .url = Secret(discovery_url(known.url)), .tls = known.tls};
  const auto body = co_await send(std::move(request));
  if (!body) co_return body.error();
  auto found = auth::parse_discovery(*body, known.url);
  if (found) known_[issuer] = *found;
  co_return found;
}

Task<Result<auth::Discovery>> Issuers::discovery(std::size_t issuer) {
  if (known_[issuer]) co_return *known_[issuer];
  const auto place = co_await discovering_.acquire(kNoWait);
  if (!place) co_return too_many_logins(kMaxConcurrent);
  co_return co_await discover(issuer);
}

Task<Result<auth::KeySet>> Issuers::fetch_keys(std::size_t issuer) {
  const auto places = co_await discover(issuer);
  if (!places) co_return places.error();
  net::HttpRequest request{
      .method = "GET", .url = Secret(places->jwks), .tls = issuers_[issuer].tls};
  const auto body = co_await send(std::move(request));
  if (!body) co_return body.error();
  auto set = auth::parse_jwks(*body);
  if (!set) co_return std::move(set).error();
  co_return auth::require_key(*std::move(set));
}

Task<Result<auth::OidcTokens>> Issuers::redeem(std::size_t issuer, std::string form) {
  const auto place = co_await redeeming_.acquire(kNoWait);
  if (!place) co_return too_many_logins(kMaxConcurrent);
  const auto places = co_await discovery(issuer);
  if (!places) co_return places.error();
  if (places->token.empty())
    co_return Error{ErrorCode::kInvalidArgument, "the issuer has no token_endpoint"};
  const auto& client = issuers_[issuer];
  if (!client.client_secret.empty() && places->secret_in_body)
    form += fmt::format("&client_id={}&client_secret={}", net::percent_encoded(client.client_id),
                        net::percent_encoded(client.client_secret.reveal()));
  net::HttpRequest request{
      .url = Secret(places->token),
      .headers = {{"Content-Type", Secret("application/x-www-form-urlencoded")}},
      .body = std::move(form),
      .tls = client.tls};
  if (!client.client_secret.empty() && !places->secret_in_body) {
    // RFC 6749, 2.3.1: both are percent-encoded first.
    request.user = net::percent_encoded(client.client_id);
    request.password = Secret(net::percent_encoded(client.client_secret.reveal()));
  }
  const auto body = co_await send(std::move(request));
  auto tokens = body ? auth::parse_token_answer(*body) : Result<auth::OidcTokens>(body.error());
  if (!tokens) co_return without_client_secret(tokens.error(), client.client_secret);
  co_return tokens;
}

Task<Result<std::string>> Issuers::userinfo(std::size_t issuer, Secret access_token) {
  const auto places = co_await discovery(issuer);
  if (!places) co_return places.error();
  if (places->userinfo.empty() || access_token.empty()) co_return std::string();
  net::HttpRequest request{
      .method = "GET",
      .url = Secret(places->userinfo),
      .headers = {{"Authorization", Secret("Bearer " + access_token.reveal())}},
      .tls = issuers_[issuer].tls};
  co_return co_await send(std::move(request));
}

}  // namespace etcdmon::api
