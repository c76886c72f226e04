#include "auth/authenticator.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "auth/detail/openssl.hpp"
#include "auth/detail/strict_json.hpp"
#include "base/ascii_case.hpp"
#include "base/base64.hpp"
#include "base/digest.hpp"
#include "base/trim.hpp"

namespace etcdmon::auth {

namespace {

constexpr std::size_t kMostBasic = 2048;

struct Authorization {
  std::string_view scheme;
  std::string_view value;
};

Authorization split_authorization(std::string_view text) {
  const auto end = std::min(text.find(' '), text.size());
  const auto start = std::min(text.find_first_not_of(' ', end), text.size());
  return {.scheme = text.substr(0, end), .value = text.substr(start)};
}

struct Login {
  std::string user;
  Secret password;
};

/// RFC 7617. The padding is optional.
std::optional<Login> parse_basic(std::string_view encoded) {
  if (encoded.size() > kMostBasic) return std::nullopt;
  if (encoded.size() % 4 == 0) {
    for (int i = 0; i < 2 && encoded.ends_with('='); ++i) encoded.remove_suffix(1);
  }
  const auto text = decode_base64(encoded, Base64::kPlain);
  if (!text) return std::nullopt;
  const auto colon = text->find(':');
  if (colon == std::string::npos) return std::nullopt;
  return Login{.user = text->substr(0, colon), .password = Secret(text->substr(colon + 1))};
}

/// Separated by NUL, which names cannot contain.
std::string cache_text(const std::string& user, const Secret& password) {
  return fmt::format("basic {}{}{}", user, '\0', password.reveal());
}

std::string quoted_string(std::string_view text) {
  std::string out = "\"";
  for (const char letter : text) {
    if (letter == '"' || letter == '\\') out += '\\';
    out += letter;
  }
  return out + '"';
}

net::Response answer(int status, std::string_view detail) {
  auto response = net::problem(status, detail);
  response.headers.push_back({"Cache-Control", "no-store"});
  return response;
}

Refusal refuse_later(Reason reason, int status, std::string_view detail, Duration wait) {
  Refusal refusal{.reason = reason, .response = answer(status, detail)};
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(wait).count();
  refusal.response.headers.push_back({"Retry-After", fmt::format("{}", seconds)});
  return refusal;
}

// If neither the token nor its issuer names keys, only the signature shows that a key is new.
JwtFault fault_of(const Jwt& token, JwtFault fault, const IssuerKeys& keys) {
  const bool may_be_new =
      fault == JwtFault::kBadSignature && token.key_id.empty() && keys.published();
  return may_be_new ? JwtFault::kUnknownKey : fault;
}

// The groups of a user are only known at the login, so its roles cannot be mapped again.
std::string session_basis(const Issuer& issuer) {
  const auto& mapping = issuer.mapping;
  auto text = fmt::format("{}\n{}\n{}", issuer.policy.issuer, mapping.claim, mapping.name_claim);
  for (const auto& [group, roles] : mapping.roles)
    text += fmt::format("\n{}\t{}", group, fmt::join(roles, "\t"));
  return text;
}

// Any other name may be a password that was typed into the wrong field.
std::string known_name(const Users& users, std::string name) {
  return users.find(name) != nullptr ? std::move(name) : std::string();
}

std::string_view advice_for(Reason reason) {
  switch (reason) {
    case Reason::kManyCredentials:
      return "the request has several Authorization headers: send one";
    case Reason::kUnsupportedScheme:
      return "this authentication scheme is not supported: WWW-Authenticate lists the supported "
             "ones";
    case Reason::kMalformed:
      return "the credentials are malformed";
    case Reason::kBadPassword:
      return "invalid user name or password";
    default:
      return "credentials are required: send \"Authorization: Bearer TOKEN\", or log in at "
             "/auth/login. `etcd-monitor token create` creates a token";
  }
}

}  // namespace

std::string_view name_of(Reason reason) {
  constexpr std::array<std::string_view, 11> kNames{"no_credentials",
                                                    "many_credentials",
                                                    "unsupported_scheme",
                                                    "malformed",
                                                    "bad_jwt",
                                                    "unknown_issuer",
                                                    "no_keys",
                                                    "unknown_api_token",
                                                    "bad_password",
                                                    "throttled",
                                                    "busy"};
  return kNames.at(static_cast<std::size_t>(reason));
}

Identity local_identity(Proof how) {
  return {.subject = "local", .roles = {"admin"}, .how = how, .expires = {}};
}

Authenticator::Authenticator(Options options, Credentials credentials)
    : options_(std::move(options)),
      credentials_(std::move(credentials)),
      cache_(options_.cache),
      throttle_(options_.throttle),
      places_(std::make_shared<const int>()) {}

Authenticator::Outcome Authenticator::authenticate(const net::Request& request, Now now) {
  const auto is_authorization = [](const net::HttpField& field) {
    return equal_ignoring_case(field.name, "authorization");
  };
  const auto count = std::ranges::count_if(request.headers, is_authorization);
  if (count == 0) return without_authorization(request);
  if (count > 1) return unauthorised(Reason::kManyCredentials);
  const auto given =
      split_authorization(std::ranges::find_if(request.headers, is_authorization)->value);
  if (options_.only_api_tokens && !given.value.starts_with(kApiTokenPrefix))
    return without_authorization(request);
  if (equal_ignoring_case(given.scheme, "bearer")) return bearer(given.value, now);
  if (equal_ignoring_case(given.scheme, "basic") && !credentials_.users.empty()) {
    return basic(given.value, request, now);
  }
  return unauthorised(Reason::kUnsupportedScheme);
}

Authenticator::Outcome Authenticator::without_authorization(const net::Request& request) const {
  if (!request.certificate_name.empty()) {
    for (const auto& [pattern, roles] : credentials_.certificates) {
      if (!matches_cluster(pattern, request.certificate_name)) continue;
      return Identity{.subject = request.certificate_name,
                      .roles = roles,
                      .how = Proof::kCertificate,
                      .expires = {}};
    }
  }
  return unauthorised(Reason::kNoCredentials);
}

Authenticator::Outcome Authenticator::bearer(std::string_view token, Now now) {
  if (token.size() > kMaxToken) {
    auto refusal = bad_token(Reason::kBadJwt, JwtFault::kTooLarge);
    refusal.response.body =
        answer(401, fmt::format("the token is {} bytes long; the limit is {} bytes", token.size(),
                                kMaxToken))
            .body;
    return refusal;
  }
  // Not cached, so that revoked tokens are refused at once.
  if (token.starts_with(kApiTokenPrefix)) {
    if (detail::equal_in_constant_time(token, options_.local_token.reveal()))
      return local_identity(Proof::kLocalToken);
    const auto* known = credentials_.tokens.find(token, now.wall);
    if (known == nullptr) return bad_token(Reason::kUnknownApiToken);
    return Identity{.subject = known->name,
                    .roles = known->roles,
                    .how = Proof::kApiToken,
                    .expires = known->expires};
  }
  if (auto known = cache_.find(token, now)) return *std::move(known);
  return jwt(token, now);
}

Authenticator::Outcome Authenticator::jwt(std::string_view token, Now now) {
  const auto parsed = parse_jwt(token);
  if (!parsed) return bad_token(Reason::kBadJwt, parsed.error());
  auto* issuer = find_issuer(parsed->issuer);
  if (issuer == nullptr) return bad_token(Reason::kUnknownIssuer);
  const auto keys = issuer->keys.keys(now.steady);
  if (keys.empty()) {
    return refuse_later(Reason::kNoKeys, 503, "the issuer's keys are not available yet",
                        issuer->keys.next_fetch_in(now.steady));
  }
  const auto claims = verify_jwt(*parsed, keys, issuer->policy, now.wall);
  if (!claims) {
    const auto fault = fault_of(*parsed, claims.error(), issuer->keys);
    auto refusal = bad_token(Reason::kBadJwt, fault);
    if (fault != JwtFault::kUnknownKey) return refusal;
    issuer->keys.missed_key();
    // For programs, a 401 would be final.
    const auto issued = claimed_issue_time(*parsed, issuer->policy, now.wall);
    if (issued && issuer->keys.may_lack_key_of(*issued, now))
      refusal.response =
          refuse_later(refusal.reason, 503,
                       "the token's key is not known yet: the issuer's keys are being refreshed",
                       issuer->keys.next_fetch_in(now.steady))
              .response;
    return refusal;
  }
  auto identity = identity_of(parsed->issuer, *claims, {});
  cache_.put(token, identity, now);
  return identity;
}

Authenticator::Outcome Authenticator::basic(std::string_view encoded, const net::Request& request,
                                            Now now) {
  auto login = parse_basic(encoded);
  if (!login) return unauthorised(Reason::kMalformed);
  return log_in(std::move(login->user), std::move(login->password), request.remote, now);
}

Authenticator::Outcome Authenticator::log_in(std::string user, Secret password,
                                             std::string_view remote, Now now) {
  // Phones add a space after a completed word.
  if (credentials_.users.find(user) == nullptr) user = std::string(trim(user));
  const auto size = password.reveal().size();
  if (!is_user_name(user) || size == 0 || size > kMostPassword)
    return unauthorised(Reason::kMalformed);
  if (auto known = cache_.find(cache_text(user, password), now)) return *std::move(known);
  if (places_.use_count() > static_cast<long>(options_.passwords_at_once)) {
    return refuse_later(Reason::kBusy, 429,
                        fmt::format("too many concurrent password checks (the limit is {})",
                                    options_.passwords_at_once),
                        std::chrono::seconds(1));
  }
  const auto wait = throttle_.attempt(user, remote, now.steady);
  if (wait > Duration::zero()) {
    auto refusal = refuse_later(Reason::kThrottled, 429,
                                "too many failed logins for this user or from this address: wait "
                                "for the time given in Retry-After",
                                wait);
    refusal.who = known_name(credentials_.users, std::move(user));
    return refusal;
  }
  const auto& hash = credentials_.users.password_of(user);
  PasswordCheck check(std::move(user), std::move(password), hash);
  check.remote_ = remote;
  check.place_ = places_;
  return check;
}

Authenticator::Resolution Authenticator::finish(const PasswordCheck& check, bool matched, Now now) {
  const auto* user = credentials_.users.find(check.user_);
  // The users may have been replaced since.
  const bool same = user != nullptr && user->password.text() == check.hash_.text();
  if (!matched || !same) return bad_password(check.user_);
  throttle_.succeeded(check.user_, check.remote_, now.steady);
  Identity identity{
      .subject = user->name, .roles = user->roles, .how = Proof::kPassword, .expires = {}};
  cache_.put(cache_text(check.user_, check.password_), identity, now);
  return identity;
}

tl::expected<Claims, JwtFault> Authenticator::verify_id_token(std::string_view issuer,
                                                              std::string_view token,
                                                              std::string_view client_id,
                                                              std::string_view nonce, Now now) {
  const auto parsed = parse_jwt(token);
  if (!parsed) return tl::make_unexpected(parsed.error());
  auto* known = find_issuer(issuer);
  if (known == nullptr) return tl::make_unexpected(JwtFault::kWrongIssuer);
  auto policy = known->policy;
  policy.audiences = {std::string(client_id)};
  auto claims = verify_jwt(*parsed, known->keys.keys(now.steady), policy, now.wall);
  if (!claims) return tl::make_unexpected(fault_of(*parsed, claims.error(), known->keys));
  const auto payload = detail::parse_strict_object(claims->payload);
  const auto* given = payload ? detail::text_at(*payload, "nonce") : nullptr;
  if (given == nullptr || !detail::equal_in_constant_time(*given, nonce))
    return tl::make_unexpected(JwtFault::kWrongAudience);
  // The token was issued for another client that shares an audience with this one.
  if (const auto* party = detail::text_at(*payload, "azp"); party != nullptr && *party != client_id)
    return tl::make_unexpected(JwtFault::kWrongAudience);
  return claims;
}

Identity Authenticator::identity_of(std::string_view issuer, const Claims& claims,
                                    std::string_view userinfo) const {
  Identity who{.subject = claims.subject, .how = Proof::kJwt, .expires = claims.expires};
  const auto* known = find_issuer(issuer);
  if (known == nullptr) return who;
  const auto& mapping = known->mapping;
  auto name = display_name_of(claims.payload, mapping);
  who.roles = roles_of(claims.payload, mapping);
  const auto more = detail::parse_strict_object(userinfo);
  const auto* subject = more ? detail::text_at(*more, "sub") : nullptr;
  if (subject != nullptr && *subject == claims.subject) {
    if (name.empty()) name = display_name_of(userinfo, mapping);
    if (who.roles.empty()) who.roles = roles_of(userinfo, mapping);
  }
  if (!name.empty()) who.subject = std::move(name);
  return who;
}

bool Authenticator::lacks_groups(std::string_view issuer, const Claims& claims) const {
  const auto* known = find_issuer(issuer);
  return known != nullptr && auth::lacks_groups(claims.payload, known->mapping);
}

std::string Authenticator::proof_of(const Identity& who, std::string_view issuer) const {
  std::string basis;
  if (who.how == Proof::kPassword) {
    const auto* user = credentials_.users.find(who.subject);
    if (user == nullptr) return {};
    basis = user->password.text();
  } else if (who.how == Proof::kJwt) {
    const auto* known = find_issuer(issuer);
    if (known == nullptr) return {};
    basis = session_basis(*known);
  } else if (who.how != Proof::kLink) {
    return {};
  }
  return sha256_hex(fmt::format("{}\n{}", options_.session_terms, basis));
}

bool Authenticator::revise_session(Identity& who, std::string_view proof) const {
  if (proof.empty()) return false;
  if (who.how == Proof::kJwt) {
    return std::ranges::any_of(credentials_.issuers, [&](const Issuer& issuer) {
      return proof_of(who, issuer.policy.issuer) == proof;
    });
  }
  if (proof_of(who, {}) != proof) return false;
  if (who.how == Proof::kPassword) who.roles = credentials_.users.find(who.subject)->roles;
  return true;
}

std::vector<std::string> Authenticator::begin_fetches(SteadyTime now) {
  std::vector<std::string> names;
  for (auto& issuer : credentials_.issuers) {
    if (!issuer.keys.wants_fetch(now)) continue;
    issuer.keys.fetch_started(now);
    names.push_back(issuer.policy.issuer);
  }
  return names;
}

void Authenticator::keys_fetched(std::string_view issuer, KeySet keys, SteadyTime now) {
  auto* found = find_issuer(issuer);
  if (found != nullptr) found->keys.fetched(std::move(keys), now);
}

void Authenticator::fetch_failed(std::string_view issuer) {
  auto* found = find_issuer(issuer);
  if (found != nullptr) found->keys.fetch_failed();
}

void Authenticator::replace(Credentials credentials) {
  for (auto& issuer : credentials.issuers) {
    auto* known = find_issuer(issuer.policy.issuer);
    if (known != nullptr && known->keys.published() && issuer.keys.published())
      issuer.keys = std::move(known->keys);
  }
  credentials_ = std::move(credentials);
  cache_.clear();
}

Issuer* Authenticator::find_issuer(std::string_view name) {
  return const_cast<Issuer*>(std::as_const(*this).find_issuer(name));
}

const Issuer* Authenticator::find_issuer(std::string_view name) const {
  const auto found = std::ranges::find_if(
      credentials_.issuers, [name](const Issuer& issuer) { return issuer.policy.issuer == name; });
  return found == credentials_.issuers.end() ? nullptr : &*found;
}

Refusal Authenticator::unauthorised(Reason reason) const {
  Refusal refusal{.reason = reason, .response = answer(401, advice_for(reason))};
  auto& headers = refusal.response.headers;
  headers.push_back(
      {"WWW-Authenticate", fmt::format("Bearer realm={}", quoted_string(options_.realm))});
  if (!credentials_.users.empty()) {
    headers.push_back({"WWW-Authenticate", fmt::format("Basic realm={}, charset=\"UTF-8\"",
                                                       quoted_string(options_.realm))});
  }
  return refusal;
}

/// The same for every invalid token, so that clients cannot learn the reason by trying.
Refusal Authenticator::bad_token(Reason reason, std::optional<JwtFault> fault) const {
  Refusal refusal{
      .reason = reason,
      .fault = fault,
      .response = answer(401,
                         "the token is invalid or has expired; the monitor's log has the "
                         "reason")};
  refusal.response.headers.push_back(
      {"WWW-Authenticate",
       fmt::format("Bearer realm={}, error=\"invalid_token\"", quoted_string(options_.realm))});
  return refusal;
}

/// The same whether the user exists or not.
Refusal Authenticator::bad_password(std::string who) const {
  auto refusal = unauthorised(Reason::kBadPassword);
  refusal.who = known_name(credentials_.users, std::move(who));
  return refusal;
}

}  // namespace etcdmon::auth
