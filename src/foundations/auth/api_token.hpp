// auth/api_token.hpp: API tokens of programs. Only their hashes are stored.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "base/secret.hpp"

namespace etcdmon::auth {

inline constexpr std::string_view kApiTokenPrefix = "etcdmon_";

/// kApiTokenPrefix and 49 characters of base64url: 256 random bits and a checksum of 36 bits, so
/// that secret scanners recognize leaked tokens and typing errors need no lookup.
Secret make_api_token();
/// Whether form and checksum are correct. The token may still be unknown.
bool is_api_token(std::string_view text);
/// The stored form: "sha256:" and hex. A slow hash is not needed, since tokens are random.
std::string hash_api_token(std::string_view token);

struct ApiToken {
  std::string name;  ///< shown to users and in the audit log: "backup job"
  std::string hash;  ///< as hash_api_token() writes it
  std::vector<std::string> roles{};
  std::optional<WallTime> expires{};
};

/// All known tokens.
///
/// Threads: immutable, may be shared.
class ApiTokens {
 public:
  ApiTokens() = default;
  /// Errors: kInvalidArgument: an invalid or duplicate hash.
  static Result<ApiTokens> make(std::vector<ApiToken> tokens);

  /// Null: unknown or expired. Always compares with all tokens, each in constant time.
  const ApiToken* find(std::string_view token, WallTime now) const;
  bool empty() const { return tokens_.empty(); }

 private:
  std::vector<ApiToken> tokens_;
};

}  // namespace etcdmon::auth
