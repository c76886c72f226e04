// auth/login_links.hpp: the codes of links that log a browser in.
#pragma once

#include <chrono>
#include <deque>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/secret.hpp"

namespace etcdmon::auth {

/// Each code works for one browser. Only digests are kept, in memory.
///
/// Threads: one at a time.
class LoginLinks {
 public:
  static constexpr std::chrono::minutes kLifetime{5};
  static constexpr std::chrono::seconds kRepeatWithin{30};

  /// If there are too many unused codes, the oldest one stops working.
  Secret create(SteadyTime now);
  /// False: the code is unknown, has been used, or has expired.
  bool is_valid(std::string_view code, SteadyTime now) const;
  /// The same, and uses the code up. `form` is a random value that only the sending page has, or
  /// empty. That page may repeat the request for a moment, because a second click makes a browser
  /// discard the first response.
  bool redeem(std::string_view code, std::string_view form, SteadyTime now);

 private:
  struct Link {
    std::string digest;
    SteadyTime expires;
    std::string used_by{};  ///< digest of the form; empty: unused
  };

  std::deque<Link> links_;  ///< oldest first
};

}  // namespace etcdmon::auth
