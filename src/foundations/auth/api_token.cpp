#include "auth/api_token.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "auth/detail/openssl.hpp"
#include "base/base64.hpp"
#include "base/digest.hpp"

namespace etcdmon::auth {

namespace {

using namespace detail;

constexpr std::string_view kHashPrefix = "sha256:";
constexpr std::size_t kRandomBytes = 32;
constexpr std::size_t kRandomLetters = 43;
constexpr std::size_t kChecksumLetters = 6;
constexpr std::size_t kHashDigits = 64;

std::string checksum_of(std::string_view text) {
  return encode_base64(sha256(text)).substr(0, kChecksumLetters);
}

bool is_token_hash(std::string_view hash) {
  return hash.starts_with(kHashPrefix) && hash.size() == kHashPrefix.size() + kHashDigits &&
         hash.find_first_not_of("0123456789abcdef", kHashPrefix.size()) == std::string_view::npos;
}

}  // namespace

Secret make_api_token() {
  const auto text = fmt::format("{}{}", kApiTokenPrefix, encode_base64(random_bytes(kRandomBytes)));
  return Secret(text + checksum_of(text));
}

bool is_api_token(std::string_view text) {
  if (text.size() != kApiTokenPrefix.size() + kRandomLetters + kChecksumLetters) return false;
  if (!text.starts_with(kApiTokenPrefix)) return false;
  const auto body = text.substr(0, text.size() - kChecksumLetters);
  return decode_base64(body.substr(kApiTokenPrefix.size())) &&
         equal_in_constant_time(checksum_of(body), text.substr(body.size()));
}

std::string hash_api_token(std::string_view token) {
  return std::string(kHashPrefix) + sha256_hex(token);
}

Result<ApiTokens> ApiTokens::make(std::vector<ApiToken> tokens) {
  ApiTokens made;
  for (auto& token : tokens) {
    if (!is_token_hash(token.hash)) {
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("token {}: the hash must be sha256: and 64 lower-case hex digits",
                               token.name)};
    }
    if (std::ranges::find(made.tokens_, token.hash, &ApiToken::hash) != made.tokens_.end()) {
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("token {}: another token has the same hash", token.name)};
    }
    made.tokens_.push_back(std::move(token));
  }
  return made;
}

const ApiToken* ApiTokens::find(std::string_view token, WallTime now) const {
  if (!is_api_token(token)) return nullptr;
  const auto hash = hash_api_token(token);
  const ApiToken* found = nullptr;
  for (const auto& known : tokens_) {
    if (equal_in_constant_time(known.hash, hash)) found = &known;
  }
  if (found == nullptr || (found->expires && now >= *found->expires)) return nullptr;
  return found;
}

}  // namespace etcdmon::auth
