// api/past/events.hpp: GET /api/v1/events: the event log.
#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "api/http/http_router.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "interfaces/view_source.hpp"
#include "store/audit.hpp"
#include "store/history/history_store.hpp"

namespace etcdmon::api {

/// `?cluster=&from=&to=&type=A,B&limit=&cursor=&format=json|csv`: newest first, by default of all
/// clusters that the caller may see. For callers that may read the audit log, its logins and
/// actions are included.
///
/// Threads:  the loop only.
/// Lifetime: outlives the router that it was added to; so do `log`, `views` and `clock`.
class Events {
 public:
  using ReadAudit =
      std::function<Task<Result<std::vector<store::AuditEntry>>>(store::AuditQuery query)>;

  Events(store::HistoryStore& log, ReadAudit read_audit, const interfaces::ViewSource& views,
         const Clock& clock)
      : log_(log), read_audit_(std::move(read_audit)), views_(views), clock_(clock) {}

  void add_to(HttpRouter& router);

 private:
  Task<net::Response> answer(const net::Request& request, const Caller& caller);
  Result<store::EventQuery> read(const net::Request& request) const;
  std::string as_json(const store::EventPage& page) const;
  /// Adds the entries of the audit log that match the query.
  Task<> add_audit_entries(const store::EventQuery& query, store::EventPage& page) const;
  /// Removes the events that repeat an earlier one, also if that is on the next page.
  Task<> remove_repeats(store::EventQuery query, store::EventPage& page) const;

  store::HistoryStore& log_;
  ReadAudit read_audit_;
  const interfaces::ViewSource& views_;
  const Clock& clock_;
};

}  // namespace etcdmon::api
