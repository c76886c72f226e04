// alert/testing/followed_incidents.hpp: an IncidentBook with the ProblemBook that it reads, for
// tests that make the alerts themselves.
#pragma once

#include <span>
#include <utility>
#include <vector>

#include "alert/problem/record/restored_alerts.hpp"
#include "alert/routing/incident_list.hpp"

namespace etcdmon::alert {

class FollowedIncidents : public IncidentBook {
 public:
  IncidentIds step(std::span<model::AlertEvent> events, const EngineState& alerts, Now now) {
    return IncidentBook::step(problems_.follow(events, alerts, now), events, now);
  }
  /// The alert has an event.
  const IncidentRecord& put(const model::Alert& alert, Now now) {
    model::AlertEvent event{.alert = alert};
    event.alert.state = model::AlertState::kFiring;
    step({&event, 1}, {}, now);
    return *of(alert.id);
  }
  /// The alert fires, and has an event only if it begins to.
  void update(const model::Alert& alert, Now now) {
    const EngineState firing{{alert.id, {.alert = alert}}};
    const auto changes = problems_.follow({}, firing, now);
    if (changes.empty()) put(alert, now);
    IncidentBook::step(changes, {}, now);
  }
  void resolve(const model::Alert& alert, Now now) {
    model::AlertEvent event{.what = model::AlertEvent::What::kResolved, .alert = alert};
    event.alert.state = model::AlertState::kResolved;
    step({&event, 1}, {}, now);
  }
  void restore(std::vector<IncidentRecord> open, EngineState& alerts, Now now) {
    RestoredAlerts restored{.alerts = alerts};
    restored.continue_incidents(std::move(open), now);
    alerts = std::move(restored.alerts);
    problems_ = std::move(restored.problems);
    static_cast<IncidentBook&>(*this) = std::move(restored.incidents);
  }

 private:
  ProblemBook problems_;
};

}  // namespace etcdmon::alert
