#include "auth/jwks.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "auth/detail/strict_json.hpp"
#include "base/base64.hpp"

namespace etcdmon::auth {

namespace {

using detail::parse_strict_object;
using detail::text_at;
using nlohmann::json;

constexpr std::size_t kMaxDocument = 256U << 10U;
constexpr std::size_t kMaxKeys = 64;
constexpr std::size_t kMaxName = 255;
// Covers the difference of the clocks, the time of a fetch, and caches in front of the issuer.
constexpr std::chrono::seconds kPublishedWithin{60};
constexpr std::chrono::seconds kFetchTakes{2};

Error refused(std::string message) {
  return Error{ErrorCode::kInvalidArgument, std::move(message)};
}

std::optional<std::string> bytes_at(const json& jwk, const char* name) {
  const auto* text = text_at(jwk, name);
  return text == nullptr ? std::nullopt : decode_base64(*text);
}

std::vector<std::string> texts_at(const json& document, const char* name) {
  std::vector<std::string> texts;
  const auto found = document.find(name);
  if (found == document.end() || !found->is_array()) return texts;
  for (const auto& item : *found) {
    if (item.is_string()) texts.push_back(item.get<std::string>());
  }
  return texts;
}

bool is_for_verifying(const json& jwk) {
  if (const auto use = jwk.find("use"); use != jwk.end() && *use != "sig") return false;
  const auto operations = jwk.find("key_ops");
  return operations == jwk.end() ||
         (operations->is_array() && std::ranges::find(*operations, "verify") != operations->end());
}

Result<Key> read_kind(const json& jwk) {
  const auto* type = text_at(jwk, "kty");
  const auto kind = type == nullptr ? std::string_view() : std::string_view(*type);
  const auto* curve = text_at(jwk, "crv");
  if (kind == "RSA") {
    const auto n = bytes_at(jwk, "n");
    const auto e = bytes_at(jwk, "e");
    return n && e ? Key::rsa(*n, *e) : refused("n or e is missing");
  }
  if (kind == "EC" && curve != nullptr) {
    const auto x = bytes_at(jwk, "x");
    const auto y = bytes_at(jwk, "y");
    return x && y ? Key::ec(*curve, *x, *y) : refused("x or y is missing");
  }
  if (kind == "OKP" && curve != nullptr && *curve == "Ed25519") {
    const auto x = bytes_at(jwk, "x");
    return x ? Key::ed25519(*x) : refused("x is missing");
  }
  if (kind == "oct") return refused("a secret, which must not be published");
  return refused("unknown key type");
}

Result<Key> read_key(const json& jwk) {
  if (!jwk.is_object()) return refused("not an object");
  if (!is_for_verifying(jwk)) return refused("not for verifying signatures");
  ETCDMON_TRY(auto key, read_kind(jwk));
  if (jwk.contains("kid")) {
    const auto* id = text_at(jwk, "kid");
    if (id == nullptr || id->empty() || id->size() > kMaxName) return refused("invalid kid");
    key = std::move(key).with_id(*id);
  }
  if (jwk.contains("alg")) {
    const auto* name = text_at(jwk, "alg");
    const auto algorithm = name == nullptr ? std::nullopt : algorithm_of(*name);
    if (!algorithm || !key.fits(*algorithm))
      return refused("alg is unknown or does not match the key type");
    key = std::move(key).only_for(*algorithm);
  }
  return key;
}

}  // namespace

Result<KeySet> parse_jwks(std::string_view text) {
  if (text.size() > kMaxDocument) return refused("the JWK Set is larger than 256 KiB");
  const auto document = parse_strict_object(text);
  if (!document) return refused("not a JSON object");
  const auto keys = document->find("keys");
  if (keys == document->end() || !keys->is_array())
    return refused("not a JWK Set: \"keys\" is missing");
  if (keys->size() > kMaxKeys) return refused(fmt::format("more than {} keys", kMaxKeys));
  KeySet set;
  for (std::size_t i = 0; i < keys->size(); ++i) {
    auto key = read_key((*keys)[i]);
    if (key) {
      set.keys.push_back(*std::move(key));
    } else {
      set.skipped.push_back(fmt::format("key {} of the set: {}", i + 1, key.error().message));
    }
  }
  return set;
}

Result<KeySet> require_key(KeySet set) {
  if (!set.keys.empty()) return set;
  return refused(fmt::format(
      "the JWK Set has no usable key{}{}; it needs an RSA, EC or Ed25519 key for signatures",
      set.skipped.empty() ? "" : ": ", fmt::join(set.skipped, "; ")));
}

Result<Discovery> parse_discovery(std::string_view document, std::string_view issuer) {
  if (document.size() > kMaxDocument)
    return refused("the discovery document is larger than 256 KiB");
  const auto parsed = parse_strict_object(document);
  if (!parsed) return refused("the discovery document is not a JSON object");
  const auto* named = text_at(*parsed, "issuer");
  if (named == nullptr || *named != issuer) {
    return refused("the discovery document belongs to a different issuer");
  }
  Discovery found;
  for (const auto& [name, into] : {std::pair("jwks_uri", &found.jwks),
                                   std::pair("authorization_endpoint", &found.authorization),
                                   std::pair("token_endpoint", &found.token),
                                   std::pair("userinfo_endpoint", &found.userinfo)}) {
    const auto* uri = text_at(*parsed, name);
    if (uri == nullptr) continue;
    if (!uri->starts_with("https://"))
      return refused(fmt::format("the discovery document has a {} that does not use https", name));
    *into = *uri;
  }
  if (found.jwks.empty()) return refused("the discovery document has no jwks_uri");
  found.scopes = texts_at(*parsed, "scopes_supported");
  const auto methods = texts_at(*parsed, "token_endpoint_auth_methods_supported");
  found.secret_in_body = std::ranges::find(methods, "client_secret_post") != methods.end() &&
                         std::ranges::find(methods, "client_secret_basic") == methods.end();
  found.names_itself =
      parsed->value("authorization_response_iss_parameter_supported", json()) == json(true);
  return found;
}

std::span<const Key> IssuerKeys::keys(SteadyTime now) const {
  if (!fixed_ && (!fetched_ || now - *fetched_ > options_.keep)) return {};
  return keys_;
}

bool IssuerKeys::wants_fetch(SteadyTime now) const {
  if (fixed_ || fetching_) return false;
  if (!started_) return true;
  const bool needs_keys = missed_ || failed_ || !fetched_;
  return now - *started_ >= (needs_keys ? options_.retry : options_.refresh);
}

bool IssuerKeys::may_lack_key_of(WallTime token_issued, Now now) const {
  return !fixed_ &&
         (!fetched_ || now.wall - token_issued < now.steady - *fetched_ + kPublishedWithin);
}

Duration IssuerKeys::next_fetch_in(SteadyTime now) const {
  const bool is_soon = fetching_ || wants_fetch(now) || !started_;
  return (is_soon ? Duration::zero() : *started_ + options_.retry - now) + kFetchTakes;
}

void IssuerKeys::fetch_started(SteadyTime now) {
  started_ = now;
  fetching_ = true;
  missed_ = false;
}

void IssuerKeys::fetched(KeySet keys, SteadyTime now) {
  fetching_ = false;
  failed_ = keys.keys.empty();
  if (failed_) return;
  keys_ = std::move(keys.keys);
  fetched_ = now;
}

void IssuerKeys::fetch_failed() {
  fetching_ = false;
  failed_ = true;
}

void IssuerKeys::missed_key() {
  missed_ = true;
}

}  // namespace etcdmon::auth
