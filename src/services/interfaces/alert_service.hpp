// interfaces/alert_service.hpp: reads and changes alerts, silences and incidents.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "alert/routing/notification_router.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "notify/delivery_log.hpp"
#include "notify/delivery_worker.hpp"
#include "notify/test_message.hpp"
#include "store/state_store.hpp"

namespace etcdmon::interfaces {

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
  /// Ignored unless there is such an incident, and it has ended.
  virtual void set_outcome(std::string_view incident, alert::IncidentOutcome outcome) = 0;
  /// Waits until all changes are in state.db. Errors: they are not, and apply only until the
  /// monitor stops: kResourceExhausted: the disk is full; kUnavailable; kDeadlineExceeded.
  virtual Task<Result<void>> saved() = 0;
  virtual Task<Result<store::AlertHistoryPage>> history(store::AlertHistoryQuery query) = 0;
  /// Attempts to deliver notifications, newest first.
  virtual Task<Result<std::vector<store::Attempt>>> attempts(store::AttemptQuery query) = 0;
  virtual std::vector<notify::ChannelHealth> channels() const = 0;
  virtual const notify::DeliveryLog& deliveries() const = 0;
  /// Sends a message through the channel and waits for the result. At `deadline`, the channel has
  /// timed out.
  /// Errors: kNotFound; kInvalidArgument: not configured; kUnavailable: another test is running.
  virtual Task<Result<notify::TestMessageResult>> send_test_message(std::string channel,
                                                                    Deadline deadline) = 0;
};

}  // namespace etcdmon::interfaces
