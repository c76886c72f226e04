// api/past/metrics_history.hpp: GET /api/v1/metrics/history: metrics over time, as JSON or CSV.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "api/http/http_router.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "interfaces/view_source.hpp"
#include "store/history/history_store.hpp"

namespace etcdmon::api {

/// `?metric=NAME,NAME&from=&to=&step=&member=&cluster=&format=json|csv`. Times are RFC 3339, or a
/// duration before now ("24h"). The default is the last hour, in at most 300 steps.
///
/// GET /api/v1/history shows the storage of the metrics history, and its state.
///
/// Threads:  the loop only.
/// Lifetime: outlives the router that it was added to; so do `views`, `clock` and `log`.
class MetricsHistory {
 public:
  /// `log` is null if no metrics history is kept; the endpoint then responds with 404.
  MetricsHistory(store::HistoryStore* log, const interfaces::ViewSource& views, const Clock& clock)
      : log_(log), views_(views), clock_(clock) {}

  void add_to(HttpRouter& router);

 private:
  Task<net::Response> answer(const net::Request& request, const Caller& caller);
  net::Response status() const;
  /// The query without its metric.
  Result<store::MetricsQuery> read(const net::Request& request, std::string cluster) const;
  Result<MemberId> member(std::string_view text, std::string_view cluster) const;

  store::HistoryStore* log_;
  const interfaces::ViewSource& views_;
  const Clock& clock_;
};

}  // namespace etcdmon::api
