// api/alerts/alerting.hpp: endpoints for alerts: list, history, acknowledgements, deliveries,
// channels.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "alert/routing/notification_router.hpp"
#include "api/http/http_router.hpp"
#include "api/http/json_writer.hpp"
#include "api/view_source.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "notify/delivery_worker.hpp"
#include "notify/test_message.hpp"
#include "store/state_store.hpp"

namespace etcdmon::api {

/// The alerts, silences and notification channels behind the endpoints.
///
/// Threads: the loop only.
class AlertService {
 public:
  virtual ~AlertService() = default;

  /// The firing alerts with their notifications and incidents, the silences and the
  /// acknowledgements.
  virtual const alert::NotificationRouter& notification_router() const = 0;
  /// Replaces the silence with the same id; otherwise sets its id. Errors: kInvalidArgument.
  virtual Result<alert::Silence> add_silence(alert::Silence silence) = 0;
  /// Errors: kNotFound.
  virtual Result<alert::Silence> expire_silence(std::string_view id) = 0;
  /// Errors: kNotFound: no alert with this id is firing.
  virtual Result<void> acknowledge(alert::Acknowledgement acknowledgement) = 0;
  /// Errors: kNotFound: there is no such incident; kResourceExhausted: it has too many notes.
  virtual Result<void> add_note(std::string_view incident, model::IncidentNote note) = 0;
  /// Ignored if there is no such incident.
  virtual void set_analysis(std::string_view incident, model::IncidentAnalysis analysis) = 0;
  /// Waits until all changes are in state.db. Errors: they are not, and apply only until the
  /// monitor stops: kResourceExhausted: the disk is full; kUnavailable; kDeadlineExceeded.
  virtual Task<Result<void>> saved() = 0;
  virtual Task<Result<store::AlertHistoryPage>> history(store::AlertHistoryQuery query) = 0;
  /// Attempts to deliver notifications, newest first.
  virtual Task<Result<std::vector<store::Attempt>>> attempts(store::AttemptQuery query) = 0;
  virtual std::vector<notify::ChannelHealth> channels() const = 0;
  /// Sends a message through the channel and waits for the result.
  /// Errors: kNotFound; kInvalidArgument: not configured; kUnavailable: another test is running.
  virtual Task<Result<notify::TestMessageResult>> send_test_message(std::string channel) = 0;
};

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
  Alerting(AlertService& service, const ViewSource& views, const Clock& clock)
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
  const ViewSource& views_;
  const Clock& clock_;
};

}  // namespace etcdmon::api
