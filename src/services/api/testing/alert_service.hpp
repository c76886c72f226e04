// api/testing/alert_service.hpp: an AlertService with one firing alert and one channel.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "alert/testing/router_scene.hpp"
#include "api/alerts/alerting.hpp"

namespace etcdmon::api::test {

using namespace std::chrono_literals;

inline constexpr WallTime kNoon{1'760'000'000s};  // 2025-10-09T08:53:20Z

struct FixedClock final : Clock {
  Now now() const override { return {SteadyTime(1000s), kNoon}; }
};

/// The alert 0a of the cluster prod fires since noon, and its channels were notified.
struct FakeAlertService final : AlertService {
  explicit FakeAlertService(alert::RoutingOptions routing = alert::to_slack())
      : alerts(std::move(routing)) {
    const auto now = FixedClock().now();
    const alert::IncidentRecord open{.incident = member_down, .opened_by = {{"cluster", "prod"}}};
    alerts.restore({.incidents = {open, {.incident = slow_disk}}}, now);
    auto alert = alert::RouterScene::alert("MemberUnreachable", "s3", model::Severity::kCritical);
    alert.id = "0a";
    alert.summary = member_down.title;
    alert.pending_since = kNoon;
    books.alerts[alert.id].alert = alert;
    books.continue_incidents({open}, now);
    handle({model::AlertEvent::What::kFiring, std::move(alert), kNoon}, now);
    deliver(now);
  }

  /// Makes one attempt to send each notification that is due.
  void deliver(Now now, const std::string& outcome = "delivered") {
    for (const auto& message : alerts.step(now).notifications)
      delivered.add(message, {.channel = message.channel, .at = now.wall, .outcome = outcome});
  }

  void handle(model::AlertEvent event, Now now) { books.handle(std::move(event), alerts, now); }
  void set_analysis(std::string_view id, model::IncidentAnalysis analysis) {
    auto record = *alerts.incidents().find_record(id);
    record.incident.analysis = std::move(analysis);
    alerts.restore({.incidents = {std::move(record)}}, FixedClock().now());
  }

  const alert::NotificationRouter& notification_router() const override { return alerts; }
  // New silences have the ids 5f, 61, 62, …
  Result<alert::Silence> add_silence(alert::Silence silence) override {
    const auto known = alerts.silences().size();
    if (silence.id.empty()) silence.id = known == 0 ? "5f" : fmt::format("{:x}", 0x60 + known);
    alerts.restore({.silences = {silence}}, FixedClock().now());
    return silence;
  }
  Result<alert::Silence> expire_silence(std::string_view id) override {
    return alerts.expire_silence(id, FixedClock().now());
  }
  Result<void> acknowledge(alert::Acknowledgement acknowledgement) override {
    return alerts.acknowledge(std::move(acknowledgement), FixedClock().now());
  }
  Result<void> add_note(std::string_view incident, model::IncidentNote note) override {
    return alerts.add_note(incident, std::move(note));
  }
  void set_outcome(std::string_view incident, alert::IncidentOutcome outcome) override {
    alerts.set_outcome(incident, std::move(outcome));
  }
  Task<Result<store::AlertHistoryPage>> history(store::AlertHistoryQuery query) override {
    asked = query;
    if (query.alert_id == "0b") co_return store::AlertHistoryPage{};
    if (!past.empty()) co_return store::AlertHistoryPage{.events = past, .last = 1};
    model::AlertEvent event;
    event.alert.id = "0a";
    event.alert.cluster = "prod";
    event.alert.rule = "MemberUnreachable";
    event.alert.subject = "s3";
    event.at = kNoon;
    co_return store::AlertHistoryPage{.events = {event}, .last = 17};
  }
  Task<Result<std::vector<store::Attempt>>> attempts(store::AttemptQuery query) override {
    attempts_asked = std::move(query);
    if (!sent.empty()) co_return sent;
    store::Attempt attempt{
        .channel = "slack", .at = kNoon, .took = 31ms, .outcome = "retry", .id = 9};
    attempt.status = 503;
    attempt.alerts = {"0a"};
    std::vector<store::Attempt> attempts{attempt};
    co_return attempts;
  }
  std::vector<notify::ChannelHealth> channels() const override { return health; }
  const notify::DeliveryLog& deliveries() const override { return delivered; }
  Task<Result<notify::TestMessageResult>> send_test_message(std::string channel,
                                                            Deadline deadline) override {
    test_deadline = deadline;
    if (channel != "slack") co_return Error{ErrorCode::kNotFound, "there is no channel"};
    notify::TestMessageResult trial{
        .channel = channel, .message_id = "0a-1", .enabled = true, .took = 31ms};
    trial.outcome = {.kind = notify::Outcome::Kind::kRejected, .status = 404, .why = "no_team"};
    trial.steps = {{.name = "connect", .took = 1500us, .detail = "10.0.0.7:443"}};
    co_return trial;
  }
  Task<Result<void>> saved() override {
    if (not_saved) co_return *not_saved;
    co_return Result<void>();
  }

  // Until the end of the day.
  void silence(const std::string& matcher) {
    ASSERT_TRUE(add_silence(
        {.matchers = alert::matching({matcher}), .starts_at = kNoon, .ends_at = kNoon + 12h}));
  }

  model::Incident member_down{.id = "0a-1760000000",
                              .key = "0a",
                              .cluster = "prod",
                              .cause = "0a",
                              .title = "s3 of prod is down.",
                              .severity = model::Severity::kCritical,
                              .started_at = kNoon,
                              .ended_at = {},
                              .alerts = {"0a", "0b"}};
  model::Incident slow_disk{.id = "0c-1750000000",
                            .key = "0c",
                            .cluster = "test",
                            .cause = "0c",
                            .title = "The disk of t1 was slow.",
                            .severity = model::Severity::kWarning,
                            .started_at = kNoon - 2h,
                            .ended_at = kNoon - 1h,
                            .alerts = {"0c"}};
  alert::Books books;
  alert::NotificationRouter alerts;
  notify::DeliveryLog delivered;
  std::vector<model::AlertEvent> past;  ///< replaces the default history
  std::vector<store::Attempt> sent;     ///< replaces the default attempts
  std::vector<notify::ChannelHealth> health{{.channel = "slack"}};
  std::optional<Error> not_saved;
  Deadline test_deadline{};
  store::AlertHistoryQuery asked;
  store::AttemptQuery attempts_asked;
};

}  // namespace etcdmon::api::test
