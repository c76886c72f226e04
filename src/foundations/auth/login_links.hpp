// auth/login_links.hpp: the codes of links that log a browser in.
#pragma once

#include <chrono>
#include <deque>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "base/secret.hpp"

namespace etcdmon::auth {

/// Each code works once. Only digests are kept, in memory.
///
/// Threads: one at a time.
class LoginLinks {
 public:
  static constexpr std::chrono::minutes kLifetime{5};

  /// If there are too many unused codes, the oldest one stops working.
  Secret create(SteadyTime now);
  /// False: the code is unknown, has been used, or has expired.
  bool is_valid(std::string_view code, SteadyTime now) const;
  /// The same, and uses the code up.
  bool redeem(std::string_view code, SteadyTime now);

 private:
  struct Link {
    std::string digest;
    SteadyTime expires;
  };

  std::deque<Link> links_;  ///< oldest first
};

}  // namespace etcdmon::auth
