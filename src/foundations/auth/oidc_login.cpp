#include "auth/oidc_login.hpp"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include <fmt/format.h>

#include "auth/detail/openssl.hpp"
#include "auth/detail/strict_json.hpp"
#include "base/base64.hpp"
#include "base/digest.hpp"
#include "base/integer_text.hpp"
#include "net/percent_encoding.hpp"

namespace etcdmon::auth {

namespace {

constexpr std::size_t kSeedSize = 32;
constexpr std::size_t kLongestPath = 1024;

std::string form_of(std::initializer_list<std::pair<std::string_view, std::string_view>> fields) {
  std::string form;
  for (const auto& [name, value] : fields)
    form += fmt::format("{}{}={}", form.empty() ? "" : "&", name, net::percent_encoded(value));
  return form;
}

Error refuse_answer(std::string message) {
  return Error{ErrorCode::kInvalidArgument, std::move(message)};
}

}  // namespace

OidcLogin OidcLogin::begin(std::size_t issuer, std::string_view next) {
  return {encode_base64(detail::random_bytes(kSeedSize)), issuer,
          std::string(is_local_path(next) ? next : "/")};
}

std::string OidcLogin::cookie() const {
  return fmt::format("{}.{}.{}", seed_, issuer_, encode_base64(next_));
}

std::optional<OidcLogin> OidcLogin::from_cookie(std::string_view cookie) {
  const auto first = cookie.find('.');
  const auto second = cookie.find('.', first + 1);
  if (first == std::string_view::npos || second == std::string_view::npos) return std::nullopt;
  const auto seed = cookie.substr(0, first);
  const auto number = cookie.substr(first + 1, second - first - 1);
  const auto next = decode_base64(cookie.substr(second + 1));
  const auto issuer = parse_integer<std::size_t>(number);
  const auto bytes = decode_base64(seed);
  if (!bytes || bytes->size() != kSeedSize || !next || !is_local_path(*next) || !issuer)
    return std::nullopt;
  return OidcLogin(std::string(seed), *issuer, *next);
}

std::string OidcLogin::derived(std::string_view what) const {
  return encode_base64(hmac_sha256(seed_, what));
}

bool OidcLogin::is_answered_by(std::string_view given) const {
  return detail::equal_in_constant_time(state(), given);
}

std::string OidcLogin::authorization_url(std::string_view endpoint, const Client& client) const {
  const auto challenge = encode_base64(sha256(verifier()));
  return fmt::format("{}{}{}", endpoint, endpoint.find('?') == std::string_view::npos ? "?" : "&",
                     form_of({{"response_type", "code"},
                              {"client_id", client.id},
                              {"redirect_uri", client.redirect_uri},
                              {"scope", client.scope},
                              {"state", state()},
                              {"nonce", nonce()},
                              {"code_challenge", challenge},
                              {"code_challenge_method", "S256"}}));
}

std::string OidcLogin::usual_scope(const std::vector<std::string>& supported) {
  const bool groups = std::ranges::find(supported, "groups") != supported.end();
  return groups ? "openid profile email groups" : "openid profile email";
}

std::string OidcLogin::token_request(std::string_view code, const Client& client) const {
  auto form = form_of({{"grant_type", "authorization_code"},
                       {"code", code},
                       {"redirect_uri", client.redirect_uri},
                       {"code_verifier", verifier()}});
  // Some issuers refuse a client id that is sent twice, here and with the secret.
  if (!client.has_secret) form += "&client_id=" + net::percent_encoded(client.id);
  return form;
}

std::string oauth_error_in(std::string_view body) {
  const auto answer = detail::parse_strict_object(body);
  const auto* error = answer ? detail::text_at(*answer, "error") : nullptr;
  if (error == nullptr) return {};
  const auto* more = detail::text_at(*answer, "error_description");
  return more != nullptr ? fmt::format("{}: {}", *error, *more) : *error;
}

Result<OidcTokens> parse_token_answer(std::string_view body) {
  const auto answer = detail::parse_strict_object(body);
  if (!answer) return refuse_answer("the issuer's response is not a JSON object");
  if (const auto error = oauth_error_in(body); !error.empty())
    return refuse_answer("the issuer reports " + error);
  const auto* id_token = detail::text_at(*answer, "id_token");
  if (id_token == nullptr)
    return refuse_answer(
        "the issuer did not return an id_token: does the scope contain \"openid\"?");
  const auto* access = detail::text_at(*answer, "access_token");
  return OidcTokens{.id_token = *id_token,
                    .access_token = Secret(access != nullptr ? *access : std::string())};
}

bool is_local_path(std::string_view text) {
  // Browsers treat "//host" and "/\host" as another server.
  const bool rooted = text.starts_with('/') && !text.starts_with("//") && !text.starts_with("/\\");
  return rooted && text.size() <= kLongestPath && std::ranges::all_of(text, [](char letter) {
           return letter > 0x20 && letter < 0x7f && letter != '\\';
         });
}

}  // namespace etcdmon::auth
