#include "api/alerts/incident_outcomes.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>
#include <vector>

#include "insight/incident/neighbours.hpp"
#include "insight/incident/timeline.hpp"

namespace etcdmon::api {

namespace {

constexpr std::chrono::seconds kLookEvery{2};
// Events of the end may be a few seconds later than the last alert.
constexpr std::chrono::seconds kReadAfterEnd{5};
// Longer ago, the history has only values of whole minutes.
constexpr std::chrono::hours kDetailed{48};
constexpr std::size_t kMostEndingEvents = 1'000;

}  // namespace

Task<> IncidentOutcomes::run() {
  while (true) {
    co_await step();
    co_await async::sleep_until_tick(kLookEvery);
  }
}

Task<> IncidentOutcomes::step() {
  const auto now = sources_.clock.now().wall;
  const auto& incidents = sources_.alerts.notification_router().incidents();
  // Looking at thousands of incidents takes milliseconds, and few steps find one that is due.
  if (incidents.version() == seen_version_ && now < next_due_) co_return;
  seen_version_ = incidents.version();
  next_due_ = WallTime::max();
  const auto saved_before = std::exchange(saved_, {});
  std::vector<std::string> due;
  for (const auto* const incident : incidents.all()) {
    const auto& end = incident->ended_at;
    if (!end || now - *end > kDetailed || (incident->analysis && incident->analysis->budget))
      continue;
    if (now < *end + kReadAfterEnd) {
      next_due_ = std::min<WallTime>(next_due_, *end + kReadAfterEnd);
      continue;
    }
    saved_.emplace(incident->id, *end);
    const auto before = saved_before.find(incident->id);
    if (before == saved_before.end() || before->second != *end) due.push_back(incident->id);
  }
  // They may be reopened or forgotten before their turn.
  for (const auto& id : due) {
    const auto* const incident = incidents.find(id);
    if (incident != nullptr && incident->ended_at) co_await save_outcome(*incident);
  }
}

Task<> IncidentOutcomes::save_outcome(model::Incident incident) {
  store::EventQuery query{.clusters = {incident.cluster},
                          .types = insight::timeline_events(),
                          .from = incident.started_at - insight::kShownBefore,
                          .to = sources_.clock.now().wall,
                          .limit = kMostEndingEvents};
  auto page = co_await sources_.log.events(std::move(query));
  insight::Neighbours(incident, sources_.alerts.notification_router().incidents().all())
      .take_their_events(page.events);
  alert::IncidentOutcome outcome{.ended_by = insight::find_end(incident, page.events),
                                 .budget = sources_.objectives.error_budget(incident.cluster)};
  if (const auto view = sources_.views.view(incident.cluster)) {
    outcome.restore =
        insight::find_planned_restore(incident, page.events, view->observation.membership.members);
  }
  if (outcome.restore) outcome.ended_by = "The members started with the restored data.";
  sources_.alerts.set_outcome(incident.id, std::move(outcome));
}

}  // namespace etcdmon::api
