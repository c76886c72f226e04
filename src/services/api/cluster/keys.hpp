// api/cluster/keys.hpp: GET /api/v1/kv: reads keys of a cluster, and the size of its prefixes.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "api/http/http_router.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "etcd/kv.hpp"
#include "interfaces/view_source.hpp"

namespace etcdmon::api {

/// Threads: the loop only.
class KeySource {
 public:
  virtual ~KeySource() = default;

  /// Reading keys is enabled.
  virtual bool is_on() const = 0;
  /// Errors: those of etcd::Kv::get.
  virtual Task<Result<wire::RangeResponse>> read(std::string cluster, etcd::GetOptions options,
                                                 Deadline deadline) = 0;
};

/// How the keys with a prefix have changed.
struct PrefixTrend {
  std::optional<double> growth_bytes_per_day{};  ///< in the last week
  double writes_per_second = 0;                  ///< at the last count
};

/// Threads: the loop only.
class TrendSource {
 public:
  virtual ~TrendSource() = default;

  /// `cluster` is a configured one. nullopt: no key with this prefix was counted.
  virtual std::optional<PrefixTrend> trend(std::string_view cluster,
                                           std::string_view prefix) const = 0;
};

/// Returns one key, or the keys with a prefix in pages; all pages have the same revision. Needs the
/// permission `keys`. The values of Kubernetes secrets are never shown.
///
/// Lifetime: outlives the router that it was added to; so do the references.
class Keys {
 public:
  Keys(KeySource& keys, const TrendSource& trends, interfaces::ViewSource& views)
      : keys_(keys), trends_(trends), views_(views) {}

  void add_to(HttpRouter& router);

 private:
  struct Query;

  /// Sets `cluster`, or returns why no keys can be read.
  std::optional<net::Response> find_cluster(const net::Request& request, const Caller& caller,
                                            std::string& cluster) const;
  Task<net::Response> answer(const net::Request& request, const Caller& caller);
  Task<net::Response> answer_prefixes(const net::Request& request, const Caller& caller);
  Task<net::Response> read(const net::Request& request, std::string cluster, Query query);

  KeySource& keys_;
  const TrendSource& trends_;
  interfaces::ViewSource& views_;
  std::size_t reading_ = 0;  ///< requests that are running
};

}  // namespace etcdmon::api
