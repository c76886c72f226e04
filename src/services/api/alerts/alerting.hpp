// api/alerts/alerting.hpp: endpoints for alerts: list, history, acknowledgements, deliveries,
// channels.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "alert/routing/notification_router.hpp"
#include "api/http/http_router.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/json_writer.hpp"
#include "base/result.hpp"
#include "interfaces/alert_service.hpp"
#include "interfaces/view_source.hpp"
#include "notify/delivery_worker.hpp"
#include "notify/test_message.hpp"
#include "store/state_store.hpp"

namespace etcdmon::api {

using interfaces::AlertService;

/// The body of a request that acknowledges. Its author is the authenticated caller.
Result<alert::Acknowledgement> read_acknowledgement(const net::Request& request,
                                                    const Caller& caller, WallTime now);

/// The member `deliveries`.
void write_deliveries(JsonWriter& out, const std::vector<store::Attempt>& attempts);

/// The response of `POST /api/v1/alerts/test`.
std::string to_json(const notify::TestMessageResult& result);

/// Everything about alerts except silences. The author of an acknowledgement is the authenticated
/// caller.
///
/// Lifetime: outlives the router that it was added to; so do the references.
class Alerting {
 public:
  Alerting(AlertService& service, const interfaces::ViewSource& views, const Clock& clock)
      : service_(service), views_(views), clock_(clock) {}

  void add_to(HttpRouter& router);

 private:
  Task<net::Response> list(const net::Request& request, const Caller& caller) const;
  Task<net::Response> history(const net::Request& request, const Caller& caller);
  Task<net::Response> show_alert(const net::Request& request, const Caller& caller, std::string id);
  Task<net::Response> deliveries(const net::Request& request);
  Task<net::Response> acknowledge(const net::Request& request, const Caller& caller,
                                  std::string id);
  net::Response acknowledgements(const Caller& caller) const;
  net::Response channels() const;
  Task<net::Response> send_test_message(const net::Request& request);

  AlertService& service_;
  const interfaces::ViewSource& views_;
  const Clock& clock_;
};

}  // namespace etcdmon::api
