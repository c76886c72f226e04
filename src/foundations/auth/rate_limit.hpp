// auth/rate_limit.hpp: limits attempts and requests.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "base/clock.hpp"

namespace etcdmon::auth {

/// `burst` at once, then one for each `every`.
struct RateLimit {
  unsigned burst = 10;
  Duration every = std::chrono::seconds(10);
};

/// Holds tokens that are refilled over time.
class TokenBucket {
 public:
  /// Starts full.
  TokenBucket(RateLimit limit, SteadyTime now);

  /// Time until a token is available; zero if there is one.
  Duration wait(SteadyTime now) const;
  /// Call it only if wait() returned zero.
  void take(SteadyTime now);
  void give_back(SteadyTime now);
  double tokens(SteadyTime now) const;
  bool full(SteadyTime now) const;

 private:
  RateLimit limit_;
  double tokens_;
  SteadyTime at_;
};

/// One bucket for each name, up to a maximum. When there are too many, full buckets are removed
/// first, since they carry no information, then the fullest one.
class TokenBuckets {
 public:
  /// Creates at least one bucket.
  TokenBuckets(RateLimit limit, std::size_t most)
      : limit_(limit), most_(std::max<std::size_t>(most, 1)) {}

  Duration wait(std::string_view name, SteadyTime now) const;
  void take(std::string_view name, SteadyTime now);
  void give_back(std::string_view name, SteadyTime now);
  std::size_t size() const { return buckets_.size(); }
  const RateLimit& limit() const { return limit_; }

 private:
  struct Hash {
    using is_transparent = void;
    std::size_t operator()(std::string_view text) const {
      return std::hash<std::string_view>{}(text);
    }
  };

  void make_room(SteadyTime now);

  RateLimit limit_;
  std::size_t most_;
  std::unordered_map<std::string, TokenBucket, Hash, std::equal_to<>> buckets_;
};

/// Slows down password guessing, for each user and for each address. An attempt counts before its
/// outcome is known, so that parallel attempts are limited too; a successful one is given back.
/// Unknown names count like others, so that they cannot be found by trying.
///
/// An attacker who knows a user's name can delay that user's password logins, but not the use of
/// tokens.
class LoginThrottle {
 public:
  struct Options {
    RateLimit per_user{.burst = 10, .every = std::chrono::seconds(10)};
    RateLimit per_address{.burst = 20, .every = std::chrono::seconds(3)};
    std::size_t most = 4096;  ///< remembered users, and remembered addresses
  };

  explicit LoginThrottle(Options options)
      : users_(options.per_user, options.most), addresses_(options.per_address, options.most) {}

  /// Zero: the attempt is allowed and counted. Otherwise the time to wait; then it is not counted.
  /// `remote` is that of the request: "127.0.0.1:53214".
  Duration attempt(std::string_view user, std::string_view remote, SteadyTime now);
  void succeeded(std::string_view user, std::string_view remote, SteadyTime now);

 private:
  TokenBuckets users_;
  TokenBuckets addresses_;
};

/// The part of the address that identifies a client: without the port, and for IPv6 the first 64
/// bits, since a client can choose the rest.
std::string address_of(std::string_view remote);

}  // namespace etcdmon::auth
