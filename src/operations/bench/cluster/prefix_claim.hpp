// bench/cluster/prefix_claim.hpp: reserves a key prefix for one benchmark, so that it never deletes
// keys of other programs.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>

#include "base/result.hpp"
#include "bench/cluster/cluster_client.hpp"

namespace etcdmon::bench {

/// How fast a benchmark deletes its keys and leases.
struct CleanupPace {
  double rate = 0;                             ///< a second; 0: no limit
  const std::atomic<bool>* stop = nullptr;     ///< as in RunHooks
  const std::atomic<bool>* give_up = nullptr;  ///< when set, the rest is left

  /// For so many in all. Whoever has stopped the run may soon kill it, so then the rate is high
  /// enough to finish within 20 seconds.
  double rate_for(std::uint64_t count) const;
  bool has_given_up() const { return give_up != nullptr && *give_up; }
};

/// The key that marks `prefix` as claimed. It sorts before all keys of a benchmark.
std::string claim_key(const std::string& prefix);

/// Claims `prefix` by writing `owner` to its claim key. With `clear`, takes over an earlier claim
/// and deletes the keys that the earlier benchmark left. Keys without a claim are never deleted.
/// Errors: kFailedPrecondition if the prefix is in use, with what to do; those of the calls.
Result<void> claim_prefix(ClusterClient& cluster, const std::string& prefix,
                          const std::string& owner, bool clear, const CleanupPace& pace);

/// Deletes the keys under a claimed prefix, but not the claim, in steps of at most some thousand
/// keys. Returns how many were deleted.
Result<std::uint64_t> delete_keys(ClusterClient& cluster, const std::string& prefix,
                                  const CleanupPace& pace);

/// Deletes the keys and then the claim, which stays if the user gives up. Returns how many keys
/// were deleted besides the claim.
Result<std::uint64_t> release_prefix(ClusterClient& cluster, const std::string& prefix,
                                     const CleanupPace& pace);

}  // namespace etcdmon::bench
