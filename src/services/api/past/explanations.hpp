// api/past/explanations.hpp: GET /api/v1/explain: what happened before a cluster broke.
#pragma once

#include "api/http/http_router.hpp"
#include "api/past/past_reader.hpp"
#include "async/blocking_pool.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "interfaces/view_source.hpp"
#include "store/history/history_store.hpp"

namespace etcdmon::api {

/// `?at=&cluster=`: the time in question, see base/moment.hpp; by default now. Reads
/// three hours of history.
///
/// Threads:  the loop only; the history is evaluated on a thread of its own.
/// Lifetime: outlives the loop's last run() and the router; so do the references.
class Explanations {
 public:
  /// Without `keeps_metrics`, `log` has only events.
  Explanations(store::HistoryStore& log, bool keeps_metrics, const interfaces::ViewSource& views,
               const Clock& clock);

  void add_to(HttpRouter& router);

 private:
  Task<net::Response> answer(const net::Request& request, RequestedCluster requested);

  PastReader past_;
  const interfaces::ViewSource& views_;
  const Clock& clock_;
  async::BlockingPool pool_;
};

}  // namespace etcdmon::api
