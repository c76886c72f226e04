// auth/jwt.hpp: signed tokens (RFC 7519), parsed as strictly as RFC 8725 recommends.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <tl/expected.hpp>

#include "auth/key.hpp"
#include "base/clock.hpp"

namespace etcdmon::auth {

/// Longer tokens are refused without parsing. One with 200 groups, the most that Entra ID writes,
/// has 12 KiB.
constexpr std::size_t kMaxToken = 32U << 10U;

/// Why a token was refused, for the log and the audit log. Clients learn only that it
/// is invalid.
enum class JwtFault : std::uint8_t {
  kTooLarge,   ///< more than kMaxToken, or a header of more than 8 KiB
  kMalformed,  ///< not three segments of base64url, invalid JSON, a duplicate member, a wrong type
  kUnsupportedAlgorithm,  ///< "none", an unknown algorithm, or one that this issuer does not use
  kUnsupportedType,       ///< another `typ`, for example that of a logout token
  kCritical,              ///< an unsupported critical extension (`crit`)
  kUnknownKey,            ///< no key with this `kid`: the issuer may have new keys
  kUnfitKey,              ///< the key exists, but is for another algorithm
  kBadSignature,
  kWrongIssuer,
  kWrongAudience,
  kNoExpiry,
  kExpired,
  kNotYetValid,
  kIssuedInFuture,
  kNoSubject,
};
/// "bad_signature".
std::string_view name_of(JwtFault fault);

/// A parsed token. Its contents are not verified yet.
struct Jwt {
  Algorithm algorithm = Algorithm::kRs256;
  std::string key_id;   ///< empty: missing in the header
  std::string issuer;   ///< as the token claims; used to select the keys
  std::string payload;  ///< JSON text that is parsed after the signature was verified
  std::string signed_text;
  std::string signature;
};

/// Errors: kTooLarge to kCritical of JwtFault; kWrongIssuer if the issuer is missing.
tl::expected<Jwt, JwtFault> parse_jwt(std::string_view token);

/// Requirements for a token.
struct JwtPolicy {
  std::string issuer{};
  /// The token must have one of them. Empty: no token is accepted.
  std::vector<std::string> audiences{};
  std::vector<Algorithm> algorithms{Algorithm::kRs256, Algorithm::kRs384, Algorithm::kRs512,
                                    Algorithm::kPs256, Algorithm::kPs384, Algorithm::kPs512,
                                    Algorithm::kEs256, Algorithm::kEs384, Algorithm::kEs512,
                                    Algorithm::kEdDsa};
  std::chrono::seconds leeway{30};  ///< accepted difference of the clocks
};

struct Claims {
  std::string subject;
  WallTime expires;     ///< from the token, without leeway
  std::string payload;  ///< all claims, as JSON text

  bool operator==(const Claims&) const = default;
};

/// Verifies the signature, then the claims. With a `kid`, keys of that name are tried, or keys
/// without a name if there is none; without a `kid`, all keys.
tl::expected<Claims, JwtFault> verify_jwt(const Jwt& token, std::span<const Key> keys,
                                          const JwtPolicy& policy, WallTime now);

/// For a token whose signature cannot be verified yet: when it was issued, as it claims, or `now`
/// if it does not say so. nullopt: its claims are invalid, so that it is refused whatever its key
/// is.
std::optional<WallTime> claimed_issue_time(const Jwt& token, const JwtPolicy& policy, WallTime now);

}  // namespace etcdmon::auth
