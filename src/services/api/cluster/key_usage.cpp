#include "api/cluster/key_usage.hpp"

#include <chrono>
#include <utility>

#include "api/http/parameters.hpp"
#include "base/json_writer.hpp"
#include "base/key_prefix.hpp"

namespace etcdmon::api {

namespace {

constexpr std::chrono::days kTrendSpan{7};

// `under` may also be a Kubernetes resource as kubectl names it: "pods".
std::string prefix_named(std::string under, const prefixes::UsageHistory& history) {
  if (history.sum_below(under)) return under;
  for (auto& prefix : resource_prefixes(under)) {
    if (history.prefixes().contains(prefix)) return std::move(prefix);
  }
  return under;
}

}  // namespace

std::optional<PrefixTrend> find_trend(const prefixes::UsageHistory& history,
                                      std::string_view prefix) {
  const auto series = history.sum_below(prefix);
  if (!series) return std::nullopt;
  const auto growth = history.growth(*series, history.at(history.times().back() - kTrendSpan));
  return PrefixTrend{.growth_bytes_per_day = growth ? growth->bytes_per_day : std::nullopt,
                     .writes_per_second = series->back().writes_per_second};
}

void KeyUsageHistory::add_to(HttpRouter& router) {
  router.add({"GET", "/api/v1/kv/prefixes/history", Access::cluster(auth::Action::kKeys),
              "keys, bytes, growth and writes of each prefix, as measured on a schedule"},
             this, &KeyUsageHistory::answer);
  router.add({"POST", "/api/v1/kv/prefixes/count", Access::cluster(auth::Action::kOperate),
              "count the keys of each prefix now", HttpRouter::Changes::kNothingSaved},
             this, &KeyUsageHistory::count);
}

net::Response KeyUsageHistory::count(const net::Request& request, const RequestedCluster& wanted) {
  const auto& cluster = wanted.name;
  if (const auto requested = source_.request_count(cluster); !requested)
    return net::problem(409, net::reason_phrase(409), requested.error().message, request.path);
  JsonWriter out;
  out.begin_object().member("cluster", cluster).end_object();
  return json_response(202, out.take());
}

std::optional<PrefixTrend> KeyUsageHistory::trend(std::string_view cluster,
                                                  std::string_view prefix) const {
  const auto usage = source_.key_usage(cluster);
  // It would be shown beside sizes that were read just now.
  if (!usage.outdated.empty()) return std::nullopt;
  return find_trend(usage.history, prefix);
}

net::Response KeyUsageHistory::answer(const net::Request& request,
                                      const RequestedCluster& wanted) const {
  const auto& cluster = wanted.name;
  const auto now = clock_.now().wall;
  const auto from = time_parameter(request, "from", now, now - kTrendSpan);
  if (!from) return refusal(request, from.error());
  auto usage = source_.key_usage(cluster);
  std::string under(request.parameter("under").value_or(""));
  return json_response(
      200, prefixes::to_json_text({.cluster = cluster,
                                   .from = *from,
                                   .under = prefix_named(std::move(under), usage.history),
                                   .next = usage.next_at,
                                   .problem = std::move(usage.problem),
                                   .progress = usage.progress,
                                   .outdated = std::move(usage.outdated)},
                                  usage.history));
}

}  // namespace etcdmon::api
