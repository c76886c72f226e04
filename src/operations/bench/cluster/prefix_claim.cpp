#include "bench/cluster/prefix_claim.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <optional>
#include <thread>

#include <fmt/format.h>

#include "etcd/kv.hpp"
#include "etcd/page_bound.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::bench {

namespace {

// A single request for a million keys would delay all other requests of the cluster.
constexpr std::int64_t kKeysPerRequest = 4'000;

// Deleting a range costs little, and a container ends with the monitor that has stopped the run.
double deletion_rate(const CleanupPace& pace, std::uint64_t keys) {
  const auto rate = pace.rate_for(keys);
  const bool is_stopped = pace.stop != nullptr && *pace.stop;
  return rate > 0 && is_stopped ? std::max(rate, static_cast<double>(kKeysPerRequest)) : rate;
}

// The keys of half a second.
std::int64_t keys_per_request(double rate) {
  constexpr auto kMost = static_cast<double>(kKeysPerRequest);
  return static_cast<std::int64_t>(rate > 0 ? std::min(std::ceil(rate / 2), kMost) : kMost);
}

// Until `keys` of `all` are due since `began`.
void wait_for_turn(const CleanupPace& pace, SteadyTime began, std::int64_t keys,
                   std::uint64_t all) {
  using Seconds = std::chrono::duration<double>;
  constexpr Seconds kLongestSleep{0.05};
  while (pace.rate > 0 && !pace.has_given_up()) {
    const Seconds left = Seconds(static_cast<double>(keys) / deletion_rate(pace, all)) -
                         (std::chrono::steady_clock::now() - began);
    if (left <= Seconds(0)) return;
    std::this_thread::sleep_for(std::min(left, kLongestSleep));
  }
}

Error holds_foreign_keys(const std::string& prefix, const wire::RangeResponse& keys) {
  return Error{
      ErrorCode::kFailedPrecondition,
      fmt::format(
          "{} contains keys that were not written by a benchmark ({}, the first is {}), and a "
          "benchmark deletes all keys under its prefix: choose another one with "
          "--prefix",
          prefix, keys.count(), keys.kvs(0).key())};
}

Error is_claimed(const std::string& prefix, const std::string& owner) {
  return Error{ErrorCode::kFailedPrecondition,
               fmt::format("{} is in use by a benchmark, or was left behind by one ({}): when that "
                           "benchmark has ended, add --clear-prefix",
                           prefix, owner)};
}

}  // namespace

double CleanupPace::rate_for(std::uint64_t count) const {
  constexpr double kSecondsAfterStop = 20;
  if (rate <= 0 || stop == nullptr || !*stop) return rate;
  return std::max(rate, static_cast<double>(count) / kSecondsAfterStop);
}

std::string claim_key(const std::string& prefix) {
  return prefix + "!benchmark";
}

Result<void> claim_prefix(ClusterClient& cluster, const std::string& prefix,
                          const std::string& owner, bool clear, const CleanupPace& pace) {
  const auto first_key =
      cluster.get({.range = etcd::KeyRange::prefix(prefix), .limit = 1, .keys_only = true});
  if (!first_key) return with_context(first_key.error(), fmt::format("reading {}", prefix));
  const etcd::GetOptions read_claim{.range = etcd::KeyRange::one(claim_key(prefix))};
  std::int64_t claimed_at = 0;
  if (first_key->count() > 0) {
    const auto claim = cluster.get(read_claim);
    if (!claim) return with_context(claim.error(), fmt::format("reading {}", prefix));
    if (claim->kvs().empty()) return holds_foreign_keys(prefix, *first_key);
    if (!clear) return is_claimed(prefix, claim->kvs(0).value());
    claimed_at = claim->kvs(0).mod_revision();
  }
  // The condition lets only one of several concurrent benchmarks succeed.
  const auto claimed = cluster.put_if({.key = claim_key(prefix), .value = owner}, claimed_at);
  if (!claimed) return with_context(claimed.error(), fmt::format("writing to {}", prefix));
  if (!*claimed) {
    // It also fails if the first attempt was made, but its response was lost.
    const auto claim = cluster.get(read_claim);
    if (!claim) return with_context(claim.error(), fmt::format("reading {}", prefix));
    if (claim->kvs().empty()) return is_claimed(prefix, "ended just now");
    if (claim->kvs(0).value() != owner) return is_claimed(prefix, claim->kvs(0).value());
  }
  if (claimed_at == 0) return {};
  const auto deleted = delete_keys(cluster, prefix, pace);
  if (!deleted) return with_context(deleted.error(), fmt::format("clearing {}", prefix));
  return {};
}

Result<std::uint64_t> delete_keys(ClusterClient& cluster, const std::string& prefix,
                                  const CleanupPace& pace) {
  const etcd::KeyRange whole{claim_key(prefix) + '\0', etcd::KeyRange::prefix(prefix).end};
  etcd::PageBound bound;
  std::uint64_t deleted = 0;
  std::uint64_t all = 0;
  for (std::optional range = whole; range && !pace.has_given_up();) {
    const auto began = std::chrono::steady_clock::now();
    const auto limit = keys_per_request(deletion_rate(pace, all));
    const auto reply = cluster.get({.range = *range, .limit = limit, .keys_only = true});
    if (!reply) return reply.error();
    all = std::max(all, static_cast<std::uint64_t>(reply->count()));
    const auto page = etcd::outline_of(*reply, limit);
    if (page.keys > 0) {
      const etcd::KeyRange listed{range->key, std::string(page.last) + '\0'};
      ETCDMON_TRY(const auto count, cluster.del(listed));
      deleted += static_cast<std::uint64_t>(count);
    }
    range = bound.after(page, whole.end);
    if (range) wait_for_turn(pace, began, page.keys, all);
  }
  return deleted;
}

Result<std::uint64_t> release_prefix(ClusterClient& cluster, const std::string& prefix,
                                     const CleanupPace& pace) {
  ETCDMON_TRY(const auto deleted, delete_keys(cluster, prefix, pace));
  if (pace.has_given_up()) return deleted;
  ETCDMON_TRY(const auto rest, cluster.del(etcd::KeyRange::prefix(prefix)));
  return deleted + static_cast<std::uint64_t>(std::max<std::int64_t>(rest - 1, 0));
}

}  // namespace etcdmon::bench
