// auth/verified_cache.hpp: recently verified credentials.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "auth/roles.hpp"
#include "base/clock.hpp"

namespace etcdmon::auth {

/// Avoids verifying a signature or a password for each request. Stores only keyed digests of
/// credentials; the key exists only in this process. When it is full, the oldest entry is removed.
///
/// Threads: one at a time.
class VerifiedCache {
 public:
  struct Options {
    std::chrono::seconds keep{60};  ///< also how long a revoked credential may remain valid
    std::size_t most = 1024;
  };

  explicit VerifiedCache(Options options);

  /// Valid until `keep` is over or the credential expires.
  void put(std::string_view credentials, Identity identity, Now now);
  std::optional<Identity> find(std::string_view credentials, Now now) const;
  void clear();
  std::size_t size() const { return entries_.size(); }

 private:
  struct Entry {
    Identity identity;
    SteadyTime until;
  };

  std::string digest_of(std::string_view credentials) const;

  Options options_;
  std::string key_;
  std::unordered_map<std::string, Entry> entries_;
  std::deque<std::string> order_;  ///< keys of the entries, oldest first
};

}  // namespace etcdmon::auth
