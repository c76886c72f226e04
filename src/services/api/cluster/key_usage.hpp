// api/cluster/key_usage.hpp: the routes that show the keys of each prefix over time, and count
// them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "api/cluster/keys.hpp"
#include "api/http/http_router.hpp"
#include "base/clock.hpp"
#include "prefixes/history.hpp"
#include "prefixes/key_usage_source.hpp"

namespace etcdmon::api {

/// nullopt: no key with this prefix was counted.
std::optional<PrefixTrend> find_trend(const prefixes::UsageHistory& history,
                                      std::string_view prefix);

/// `?cluster=&from=&under=`: growth since `from`, by default in the last week. Needs the permission
/// `keys`. Requesting a count needs `operate`, since it causes load and shows no keys.
///
/// Lifetime: outlives the router that it was added to; so do the references.
class KeyUsageHistory final : public TrendSource {
 public:
  KeyUsageHistory(prefixes::KeyUsageSource& source, const Clock& clock)
      : source_(source), clock_(clock) {}

  void add_to(HttpRouter& router);
  std::optional<PrefixTrend> trend(std::string_view cluster,
                                   std::string_view prefix) const override;

 private:
  net::Response answer(const net::Request& request, const RequestedCluster& wanted) const;
  net::Response count(const net::Request& request, const RequestedCluster& wanted);

  prefixes::KeyUsageSource& source_;
  const Clock& clock_;
};

}  // namespace etcdmon::api
