// api/rest/rest_api.hpp: the pages about clusters, /metrics, /health and the index of all routes.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "api/http/http_router.hpp"
#include "api/metrics/exposition.hpp"
#include "api/metrics/metrics_body.hpp"
#include "api/rest/cluster_rows.hpp"
#include "async/task.hpp"
#include "base/metrics.hpp"
#include "interfaces/view_source.hpp"
#include "net/http_server.hpp"

namespace etcdmon::api {

struct RestApiOptions {
  /// The monitor's own metrics, for /metrics; may be null. Outlives the RestApi.
  const metrics::Registry* registry = nullptr;
  /// Counts of the HTTP server, for /metrics; may be empty.
  std::function<net::HttpServerCounts()> http_counts;
};

/// A page about a cluster is rendered once for each view, on the first request; its ETag is the
/// version of the view. `?cluster=NAME` selects the cluster; it is optional if there is only one.
///
/// Threads:  the loop only.
/// Lifetime: outlives the server that it answers for.
class RestApi {
 public:
  RestApi(interfaces::ViewSource& source, RestApiOptions options);
  RestApi(const RestApi&) = delete;
  RestApi& operator=(const RestApi&) = delete;

  Task<net::Response> handle(const net::Request& request,
                             const Caller& caller = Caller::unrestricted()) {
    return router_.dispatch(request, caller);
  }

  /// All series of /metrics. Yields to other tasks in between.
  Task<> write_series(ExpositionWriter& out) const;

  /// Whether anyone has read /metrics.
  bool was_scraped() const { return was_scraped_; }

  /// For the routes of other parts, before the server starts.
  HttpRouter& router() { return router_; }

 private:
  static constexpr std::size_t kPages = 6;

  struct Page {
    std::uint64_t version = 0;
    std::shared_ptr<const std::string> body;  ///< null: not rendered yet
    std::string etag;
  };
  struct Pages {
    std::array<Page, kPages> full;
    std::array<Page, kPages> public_parts;
  };

  net::Response cluster_page(const net::Request& request, const Caller& caller, std::size_t page,
                             const std::string& name);
  net::Response clusters_page(const net::Request& request, const Caller& caller);
  net::Response health(const net::Request& request, const Caller& caller) const;
  net::Response index(const Caller& caller) const;
  net::Response metrics_page(const net::Request& request);
  void write_own_series(ExpositionWriter& out) const;
  net::Response openapi_page(const net::Request& request);

  void render(Page& page, std::uint64_t version, std::string body) const;
  net::Response conditional(const net::Request& request, const Page& page) const;
  Pages& pages_of(const std::string& cluster);

  interfaces::ViewSource& source_;
  RestApiOptions options_;
  HttpRouter router_;
  std::string boot_;  ///< start time; distinguishes the versions of this process from earlier ones
  std::map<std::string, Pages, std::less<>> pages_;
  rest::ClusterRows rows_;
  std::map<std::vector<std::string>, Page> overviews_;  ///< current, by the clusters in them
  std::uint64_t overviews_rendered_ = 0;
  Page openapi_;
  MetricsReaders metrics_readers_;
  bool was_scraped_ = false;
};

}  // namespace etcdmon::api
