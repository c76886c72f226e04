#include "auth/jwt.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>

#include "auth/detail/strict_json.hpp"
#include "base/ascii_case.hpp"
#include "base/base64.hpp"
#include "base/digits.hpp"

namespace etcdmon::auth {

namespace {

using detail::parse_strict_object;
using detail::text_at;
using nlohmann::json;
using Fault = tl::unexpected<JwtFault>;

constexpr std::size_t kMaxSubject = 255;
constexpr std::size_t kMaxKeyId = 255;
constexpr std::size_t kMaxHeader = 8U << 10U;
/// Beyond the range of WallTime; a token may contain "until the year 9999".
constexpr double kLastSecond = 9'000'000'000;

struct Parts {
  std::string_view header;
  std::string_view payload;
  std::string_view signature;
};

std::optional<Parts> split(std::string_view token) {
  const auto first = token.find('.');
  if (first == std::string_view::npos) return std::nullopt;
  const auto second = token.find('.', first + 1);
  if (second == std::string_view::npos) return std::nullopt;
  return Parts{.header = token.substr(0, first),
               .payload = token.substr(first + 1, second - first - 1),
               .signature = token.substr(second + 1)};
}

bool is_known_type(std::string_view type) {
  const auto name = to_lower(type);
  // RFC 7515, 4.1.9: "application/" may be left out.
  return name == "jwt" || name == "at+jwt" || name == "application/jwt" ||
         name == "application/at+jwt";
}

std::optional<JwtFault> read_header(std::string_view text, Jwt& token) {
  const auto header = parse_strict_object(text);
  if (!header) return JwtFault::kMalformed;
  const auto* algorithm = text_at(*header, "alg");
  if (algorithm == nullptr) return JwtFault::kMalformed;
  const auto known = algorithm_of(*algorithm);
  if (!known) return JwtFault::kUnsupportedAlgorithm;
  token.algorithm = *known;
  // No extension is supported.
  if (header->contains("crit")) return JwtFault::kCritical;
  // RFC 7797 changes what is signed, and requires `crit`.
  if (header->contains("b64")) return JwtFault::kMalformed;
  if (header->contains("typ")) {
    const auto* type = text_at(*header, "typ");
    if (type == nullptr) return JwtFault::kMalformed;
    if (!is_known_type(*type)) return JwtFault::kUnsupportedType;
  }
  if (header->contains("kid")) {
    const auto* id = text_at(*header, "kid");
    if (id == nullptr || id->empty() || id->size() > kMaxKeyId) return JwtFault::kMalformed;
    token.key_id = *id;
  }
  return std::nullopt;
}

/// Finds the issuer and stops there. Unauthenticated clients can send any number of long tokens, so
/// only those with a valid signature are parsed completely.
class IssuerReader final : public nlohmann::json_sax<json> {
 public:
  /// nullopt: no JSON object; empty: no issuer.
  static std::optional<std::string> read(std::string_view payload) {
    IssuerReader reader;
    const bool complete = json::sax_parse(payload, &reader);
    return reader.is_object_ && (complete || reader.found_) ? std::optional(reader.issuer_)
                                                            : std::nullopt;
  }

  bool null() override { return value(); }
  bool boolean(bool) override { return value(); }
  bool number_integer(number_integer_t) override { return value(); }
  bool number_unsigned(number_unsigned_t) override { return value(); }
  bool number_float(number_float_t, const string_t&) override { return value(); }
  bool binary(binary_t&) override { return value(); }
  bool string(string_t& text) override {
    if (is_issuer_) issuer_ = text;
    return value();
  }
  bool key(string_t& name) override {
    is_issuer_ = depth_ == 1 && name == "iss";
    return true;
  }
  bool start_object(std::size_t) override {
    if (depth_ == 0) is_object_ = true;
    return enter();
  }
  bool start_array(std::size_t) override { return enter(); }
  bool end_object() override { return leave(); }
  bool end_array() override { return leave(); }
  bool parse_error(std::size_t, const std::string&, const json::exception&) override {
    return false;
  }

 private:
  bool value() {
    found_ = is_issuer_;
    return !found_;
  }
  bool enter() {
    ++depth_;
    return value();
  }
  bool leave() {
    --depth_;
    return true;
  }

  std::size_t depth_ = 0;
  bool is_object_ = false;
  bool is_issuer_ = false;
  bool found_ = false;
  std::string issuer_;
};

/// A NumericDate. Outer nullopt: invalid; inner: missing.
std::optional<std::optional<WallTime>> moment_at(const json& claims, const char* name) {
  const auto found = claims.find(name);
  if (found == claims.end()) return std::optional<WallTime>();
  if (!found->is_number()) return std::nullopt;
  const auto seconds = found->get<double>();
  if (!std::isfinite(seconds) || seconds < 0) return std::nullopt;
  const std::chrono::duration<double> since_epoch(std::min(seconds, kLastSecond));
  return WallTime(std::chrono::duration_cast<Duration>(since_epoch));
}

std::optional<JwtFault> check_audience(const json& claims, const JwtPolicy& policy) {
  const auto found = claims.find("aud");
  if (found == claims.end()) return JwtFault::kWrongAudience;
  const auto is_ours = [&policy](const json& audience) {
    return std::ranges::find(policy.audiences, audience.get_ref<const std::string&>()) !=
           policy.audiences.end();
  };
  if (found->is_string()) {
    return is_ours(*found) ? std::nullopt : std::optional(JwtFault::kWrongAudience);
  }
  if (!found->is_array()) return JwtFault::kMalformed;
  if (!std::ranges::all_of(*found, [](const json& item) { return item.is_string(); })) {
    return JwtFault::kMalformed;
  }
  return std::ranges::any_of(*found, is_ours) ? std::nullopt
                                              : std::optional(JwtFault::kWrongAudience);
}

std::optional<JwtFault> check_times(const json& claims, const JwtPolicy& policy, WallTime now,
                                    Claims& out) {
  const auto expires = moment_at(claims, "exp");
  const auto not_before = moment_at(claims, "nbf");
  const auto issued = moment_at(claims, "iat");
  if (!expires || !not_before || !issued) return JwtFault::kMalformed;
  if (!*expires) return JwtFault::kNoExpiry;
  if (now >= **expires + policy.leeway) return JwtFault::kExpired;
  if (*not_before && now + policy.leeway < **not_before) return JwtFault::kNotYetValid;
  if (*issued && now + policy.leeway < **issued) return JwtFault::kIssuedInFuture;
  out.expires = **expires;
  return std::nullopt;
}

/// It appears in logs and is compared.
bool is_sound_subject(std::string_view subject) {
  return !subject.empty() && subject.size() <= kMaxSubject &&
         std::ranges::none_of(subject, is_ascii_control);
}

std::optional<JwtFault> check_claims(const Jwt& token, const JwtPolicy& policy, WallTime now,
                                     Claims& out) {
  const auto claims = parse_strict_object(token.payload);
  if (!claims) return JwtFault::kMalformed;
  const auto* issuer = text_at(*claims, "iss");
  if (issuer == nullptr || policy.issuer.empty() || *issuer != policy.issuer) {
    return JwtFault::kWrongIssuer;
  }
  if (const auto fault = check_audience(*claims, policy)) return fault;
  if (const auto fault = check_times(*claims, policy, now, out)) return fault;
  const auto* subject = text_at(*claims, "sub");
  if (subject == nullptr || !is_sound_subject(*subject)) return JwtFault::kNoSubject;
  out.subject = *subject;
  out.payload = token.payload;
  return std::nullopt;
}

std::vector<const Key*> candidates(const Jwt& token, std::span<const Key> keys) {
  std::vector<const Key*> named;
  std::vector<const Key*> others;
  for (const auto& key : keys) {
    if (!token.key_id.empty() && key.id() == token.key_id) named.push_back(&key);
    if (token.key_id.empty() || key.id().empty()) others.push_back(&key);
  }
  return named.empty() ? others : named;
}

std::optional<JwtFault> check_signature(const Jwt& token, std::span<const Key> keys) {
  const auto tried = candidates(token, keys);
  if (tried.empty()) return JwtFault::kUnknownKey;
  const auto fits = [&token](const Key* key) { return key->fits(token.algorithm); };
  if (std::ranges::none_of(tried, fits)) return JwtFault::kUnfitKey;
  const auto verifies = [&token](const Key* key) {
    return key->verify(token.algorithm, token.signed_text, token.signature);
  };
  if (std::ranges::any_of(tried, verifies)) return std::nullopt;
  // If a key without a name does not verify the token, the named key is probably unknown.
  const bool is_named = token.key_id.empty() || !tried.front()->id().empty();
  return is_named ? JwtFault::kBadSignature : JwtFault::kUnknownKey;
}

}  // namespace

std::string_view name_of(JwtFault fault) {
  constexpr std::array<std::string_view, 15> kNames{
      "too_large",   "malformed", "unsupported_algorithm", "unsupported_type", "critical",
      "unknown_key", "unfit_key", "bad_signature",         "wrong_issuer",     "wrong_audience",
      "no_expiry",   "expired",   "not_yet_valid",         "issued_in_future", "no_subject"};
  return kNames.at(static_cast<std::size_t>(fault));
}

tl::expected<Jwt, JwtFault> parse_jwt(std::string_view token) {
  if (token.size() > kMaxToken) return Fault(JwtFault::kTooLarge);
  const auto parts = split(token);
  if (!parts) return Fault(JwtFault::kMalformed);
  if (parts->header.size() > kMaxHeader) return Fault(JwtFault::kTooLarge);
  const auto header = decode_base64(parts->header);
  auto payload = decode_base64(parts->payload);
  // Rejects a fourth segment: '.' is not a base64 character.
  auto signature = decode_base64(parts->signature);
  if (!header || !payload || !signature) return Fault(JwtFault::kMalformed);

  Jwt parsed;
  if (const auto fault = read_header(*header, parsed)) return Fault(*fault);
  auto issuer = IssuerReader::read(*payload);
  if (!issuer) return Fault(JwtFault::kMalformed);
  if (issuer->empty()) return Fault(JwtFault::kWrongIssuer);
  parsed.issuer = *std::move(issuer);
  parsed.payload = *std::move(payload);
  parsed.signature = *std::move(signature);
  parsed.signed_text = token.substr(0, parts->header.size() + 1 + parts->payload.size());
  return parsed;
}

tl::expected<Claims, JwtFault> verify_jwt(const Jwt& token, std::span<const Key> keys,
                                          const JwtPolicy& policy, WallTime now) {
  if (std::ranges::find(policy.algorithms, token.algorithm) == policy.algorithms.end()) {
    return Fault(JwtFault::kUnsupportedAlgorithm);
  }
  if (const auto fault = check_signature(token, keys)) return Fault(*fault);
  Claims claims;
  if (const auto fault = check_claims(token, policy, now, claims)) return Fault(*fault);
  return claims;
}

std::optional<WallTime> claimed_issue_time(const Jwt& token, const JwtPolicy& policy,
                                           WallTime now) {
  Claims claims;
  if (check_claims(token, policy, now, claims)) return std::nullopt;
  const auto issued = moment_at(*parse_strict_object(token.payload), "iat");
  return issued->value_or(now);
}

}  // namespace etcdmon::auth
