// bench/cluster/prefix_claim.hpp: reserves a key prefix for one benchmark, so that it never deletes
// keys of other programs.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>

#include "base/result.hpp"
#include "bench/cluster/cluster_client.hpp"

namespace etcdmon::bench {

/// The key that marks `prefix` as claimed. It sorts before all keys of a benchmark.
std::string claim_key(const std::string& prefix);

/// Claims `prefix` by writing `owner` to its claim key. With `clear`, takes over an earlier claim
/// and deletes the keys that the earlier benchmark left. Keys without a claim are never deleted.
/// Errors: kFailedPrecondition if the prefix is in use, with what to do; those of the calls.
Result<void> claim_prefix(ClusterClient& cluster, const std::string& prefix,
                          const std::string& owner, bool clear);

/// Deletes the keys under a claimed prefix, but not the claim, in steps of some thousand keys.
/// Returns how many were deleted. Ends early when `*stop` is set; `stop` may be nullptr.
Result<std::uint64_t> delete_keys(ClusterClient& cluster, const std::string& prefix,
                                  const std::atomic<bool>* stop = nullptr);

/// Deletes the keys and then the claim. Returns how many keys were deleted besides the claim.
Result<std::uint64_t> release_prefix(ClusterClient& cluster, const std::string& prefix);

}  // namespace etcdmon::bench
