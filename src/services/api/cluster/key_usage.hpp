// prefixes/key_usage.hpp: the routes that show the keys of each prefix over time, and count them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "api/cluster/keys.hpp"
#include "api/http/http_router.hpp"
#include "base/clock.hpp"
#include "prefixes/history.hpp"
#include "prefixes/page.hpp"

namespace etcdmon::prefixes {

/// The keys of a cluster as the monitor counts them on a schedule.
struct KeyUsage {
  const UsageHistory& history;
  std::optional<WallTime>
      next_at{};          ///< of the next count; nullopt: one runs, or counts are disabled
  std::string problem{};  ///< why there is no newer count; empty: none
  std::optional<CountProgress> progress{};  ///< nullopt: no count has begun
  std::string outdated{};                   ///< why the last count is; empty: it is not
};

/// Threads: the loop only.
class KeyUsageSource {
 public:
  virtual ~KeyUsageSource() = default;

  /// `cluster` is a configured one.
  virtual KeyUsage key_usage(std::string_view cluster) const = 0;
  /// Succeeds if a count is running already.
  /// Errors: kFailedPrecondition: counts are disabled, or the cluster cannot bear one now.
  virtual Result<void> request_count(std::string_view cluster) = 0;
};

/// nullopt: no key with this prefix was counted.
std::optional<api::PrefixTrend> find_trend(const UsageHistory& history, std::string_view prefix);

/// `?cluster=&from=&under=`: growth since `from`, by default in the last week. Needs the permission
/// `keys`. Requesting a count needs `operate`, since it causes load and shows no keys.
///
/// Lifetime: outlives the router that it was added to; so do the references.
class KeyUsageHistory final : public api::TrendSource {
 public:
  KeyUsageHistory(KeyUsageSource& source, const Clock& clock) : source_(source), clock_(clock) {}

  void add_to(api::HttpRouter& router);
  std::optional<api::PrefixTrend> trend(std::string_view cluster,
                                        std::string_view prefix) const override;

 private:
  net::Response answer(const net::Request& request, const api::RequestedCluster& wanted) const;
  net::Response count(const net::Request& request, const api::RequestedCluster& wanted);

  KeyUsageSource& source_;
  const Clock& clock_;
};

}  // namespace etcdmon::prefixes
