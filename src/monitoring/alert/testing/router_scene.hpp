// alert/testing/router_scene.hpp: a notification router with a clock, for tests.
#pragma once

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "alert/engine/engine.hpp"
#include "alert/problem/record/restored_alerts.hpp"
#include "alert/routing/notification_router.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

inline std::vector<promql::LabelMatcher> matching(const std::vector<std::string>& texts) {
  return promql::parse_matchers(texts).value();
}

inline RoutingOptions to_slack() {
  RoutingOptions options;
  options.root.channels = {"slack"};
  return options;
}

/// What the evaluation does after a step of the engine, for tests that make the alerts themselves.
struct Books : RestoredAlerts {
  /// The alert of the event also becomes its state.
  void handle(model::AlertEvent event, NotificationRouter& router, Now now) {
    alerts[event.alert.id].alert = event.alert;
    if (event.alert.state == model::AlertState::kResolved) alerts.erase(event.alert.id);
    step({&event, 1}, router, now);
  }
  void step(std::span<model::AlertEvent> events, NotificationRouter& router, Now now,
            std::span<const model::Event> changes = {}) {
    for (const auto& [id, incident] :
         incidents.step(problems.follow(events, alerts, now), events, now))
      alerts.at(id).alert.incident = incident;
    router.note_incidents(incidents.take_changes(), now);
    if (view) view->alerts = std::vector<model::AlertPtr>();
    const auto* const judged = view ? &*view : nullptr;
    router.note_problems(problems.step({events, alerts, incidents, judged, nullptr, changes}, now),
                         now);
  }

  std::optional<model::ClusterView> view{};  ///< only its assessment counts
};

struct RouterScene {
  explicit RouterScene(RoutingOptions options = to_slack()) : router(std::move(options)) {}

  static model::Alert alert(const std::string& rule, const std::string& subject,
                            model::Severity severity = model::Severity::kWarning) {
    model::Alert alert;
    alert.id = fingerprint("prod", rule, subject);
    alert.cluster = "prod";
    alert.rule = rule;
    alert.subject = subject;
    alert.severity = severity;
    alert.state = model::AlertState::kFiring;
    alert.summary = fmt::format("{} of prod is down.", subject);
    alert.labels = promql::Labels{{"alertname", rule},
                                  {"cluster", "prod"},
                                  {"severity", std::string(model::name_of(severity))},
                                  {"subject", subject}};
    return alert;
  }
  void handle(model::AlertEvent::What what, const model::Alert& alert) {
    books.handle({what, alert, now.wall}, router, now);
  }
  void update(const model::Alert& alert) {
    books.alerts.at(alert.id).alert = alert;
    evaluate();
  }
  void evaluate() { books.step({}, router, now); }
  std::string fire(const std::string& rule, const std::string& subject = "infra1",
                   model::Severity severity = model::Severity::kWarning) {
    auto found = alert(rule, subject, severity);
    const auto* const known = router.find_firing(found.id);
    found.pending_since = known == nullptr ? now.wall : known->pending_since;
    handle(model::AlertEvent::What::kFiring, found);
    return found.id;
  }
  void resolve(const std::string& rule, const std::string& subject = "infra1") {
    auto found = alert(rule, subject);
    if (const auto* const known = router.find_firing(found.id)) {
      found.pending_since = known->pending_since;
      found.labels = known->labels;
    }
    found.state = model::AlertState::kResolved;
    found.resolved_at = now.wall;
    handle(model::AlertEvent::What::kResolved, found);
  }
  // Adds a silence for `matcher`.
  Result<Silence> silence(const std::string& matcher, Duration lasts) {
    return router.add_silence({.id = {},
                               .matchers = matching({matcher}),
                               .starts_at = now.wall,
                               .ends_at = now.wall + lasts,
                               .created_by = {},
                               .comment = {}},
                              now);
  }
  void advance(Duration by) {
    now.steady += by;
    now.wall += by;
  }
  static std::string text(const model::Notification& message) {
    std::string alerts;
    for (const auto& alert : message.alerts) {
      const auto* const mark = alert.fires_elsewhere ? "~" : alert.resolved ? "-" : "";
      alerts += fmt::format(" {}/{}{}", alert.rule, alert.subject, mark);
    }
    return fmt::format("{} {} {}:{}", message.channel, model::name_of(message.status),
                       model::name_of(message.kind), alerts);
  }
  std::vector<std::string> step() {
    last = router.step(now);
    std::vector<std::string> lines;
    for (const auto& message : last.notifications) lines.push_back(text(message));
    return lines;
  }
  // Steps whenever the router is due, until `by` has passed. `last` is the last step with a
  // message.
  std::vector<std::string> run(Duration by) {
    std::vector<std::string> lines;
    const auto end = now.steady + by;
    while (true) {
      const auto due = router.next_due();
      if (!due || *due > end) break;
      advance(std::max(Duration(0), *due - now.steady));
      auto before = std::move(last);
      for (auto& line : step()) lines.push_back(std::move(line));
      if (last.notifications.empty()) last = std::move(before);
    }
    advance(end - now.steady);
    return lines;
  }

  Books books;
  NotificationRouter router;
  NotificationRouter::Step last;
  Now now{SteadyTime(1000s), WallTime(1'760'000'000s)};
};

inline RoutingOptions tree() {
  auto options = to_slack();
  Route page{
      .name = "root/page", .matchers = matching({"severity=critical"}), .channels = {"pagerduty"}};
  page.continue_matching = true;
  page.escalate_after = 15min;
  page.escalate_to = {"email"};
  Route test{.name = "root/test", .matchers = matching({"cluster=~test.*"}), .channels = {}};
  Route all{.name = "root/all", .matchers = {}, .channels = {"slack", "webhook"}};
  options.root.routes = {page, test, all};
  return options;
}

}  // namespace etcdmon::alert
