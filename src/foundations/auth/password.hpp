// auth/password.hpp: passwords, stored as scrypt hashes.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "base/secret.hpp"

namespace etcdmon::auth {

constexpr std::size_t kLeastPassword = 12;
constexpr std::size_t kMostPassword = 1024;

/// Cost of one attempt: 2^log2_n * block_size * 128 bytes, filled `passes` times.
struct ScryptCost {
  unsigned log2_n = 15;  ///< 14 to 17
  unsigned block_size = 8;
  unsigned passes = 3;  ///< 1 to 8

  bool operator==(const ScryptCost&) const = default;
};

/// "$scrypt$ln=15,r=8,p=3$salt$hash", in base64 without padding.
///
/// Threads: immutable, may be shared. matches() and hash_password() take tenths of a second and 16
/// to 128 MiB: do not call them on the loop.
class PasswordHash {
 public:
  /// Errors: kInvalidArgument: another format, or costs out of bounds. A configuration file must
  /// neither allow weak hashes nor use up the machine's memory.
  static Result<PasswordHash> parse(std::string_view text);
  /// For users that do not exist: takes the same time and never matches.
  static PasswordHash of_unknown_user(ScryptCost cost = {});

  bool matches(const Secret& password) const;

  const ScryptCost& cost() const { return cost_; }
  std::string text() const;

 private:
  friend Result<PasswordHash> hash_password(const Secret& password, ScryptCost cost);
  PasswordHash() = default;

  ScryptCost cost_;
  std::string salt_;
  std::string hash_;
  bool unknown_user_ = false;
};

/// Uses a new salt. The bytes are not normalized. Errors: kInvalidArgument: fewer than 12 bytes or
/// more than 1024, or costs out of bounds; kResourceExhausted: no memory.
Result<PasswordHash> hash_password(const Secret& password, ScryptCost cost = {});

}  // namespace etcdmon::auth
