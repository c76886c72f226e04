#include "api/alerts/silence_preview.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "alert/engine/engine_state.hpp"

namespace etcdmon::api {

namespace {

constexpr std::chrono::days kPast{7};
constexpr int kMaxPages = 20;

// The state of an alert from `at` on.
struct State {
  WallTime at;
  bool is_muted = false;
  bool is_critical = false;
};
using States = std::map<std::string, std::vector<State>, std::less<>>;  // newest first
using SilenceList = std::vector<alert::Silence>;

bool is_muted_by(const model::Alert& alert, const SilenceList& silences) {
  return std::ranges::any_of(silences, [&alert](const alert::Silence& silence) {
    return promql::all_match(silence.matchers, *alert.labels);
  });
}

State past_state(const model::AlertEvent& event, const SilenceList& silences) {
  return {.at = event.at,
          .is_muted = is_muted_by(event.alert, silences),
          .is_critical = event.alert.severity == model::Severity::kCritical};
}

Task<Result<void>> load(AlertService& service, const SilenceList& silences,
                        store::AlertHistoryQuery query, int max_pages, States& states) {
  for (int page = 0; page < max_pages; ++page) {
    auto asked = query;
    const auto found = co_await service.history(std::move(asked));
    if (!found) co_return found.error();
    for (const auto& event : found->events)
      states[event.alert.id].push_back(past_state(event, silences));
    if (found->events.size() < query.limit) break;
    query.before = found->last;
    co_await async::yield();
  }
  co_return Result<void>();
}

// Its state when the message was sent.
State state_at(const std::vector<State>& states, WallTime at) {
  const auto found = std::ranges::find_if(states, [at](const State& one) { return one.at <= at; });
  if (found != states.end()) return *found;
  return states.empty() ? State{} : states.back();
}

void count(const store::Attempt& attempt, const States& states, SilencePreview& preview) {
  bool is_critical = false;
  for (const auto& id : attempt.alerts) {
    const auto state = state_at(states.at(id), attempt.at);
    if (!state.is_muted) return;
    is_critical = is_critical || state.is_critical;
  }
  ++preview.notifications;
  if (is_critical) ++preview.critical;
}

}  // namespace

std::vector<model::AlertPtr> firing_alerts_matched(const interfaces::ViewSource& views,
                                                   const SilenceList& silences) {
  std::vector lists{views.monitor().alerts};
  for (const auto& view : views.views()) {
    if (view) lists.push_back(view->alerts);
  }
  std::vector<model::AlertPtr> matched;
  for (const auto& alerts : lists) {
    for (const auto& alert : *alerts) {
      if (alert->state == model::AlertState::kFiring && is_muted_by(*alert, silences))
        matched.push_back(alert);
    }
  }
  return matched;
}

bool mutes_quorum_loss(const alert::Silence& silence, const std::string& cluster,
                       const alert::RoutingOptions& routing) {
  auto labels = routing.labels_of(cluster);
  labels["alertname"] = name_of(model::Check::kQuorumLost);
  labels["severity"] = name_of(model::Severity::kCritical);
  labels["cluster"] = cluster;
  labels["instance"] = alert::instance_label(cluster, {});
  return promql::all_match(silence.matchers, labels);
}

Task<Result<SilencePreview>> preview(AlertService& service, const interfaces::ViewSource& views,
                                     SilenceList silences, WallTime now) {
  SilencePreview preview;
  for (const auto& alert : firing_alerts_matched(views, silences)) {
    preview.alerts.push_back(alert->id);
    preview.routes = alert::merge_routes(
        std::move(preview.routes),
        alert::preview_routes(service.notification_router().options(), *alert->labels, now));
  }
  States states;
  const store::AlertHistoryQuery recent{.from = now - kPast};
  if (auto loaded = co_await load(service, silences, recent, kMaxPages, states); !loaded)
    co_return loaded.error();
  store::AttemptQuery query;
  for (int page = 0; page < kMaxPages; ++page) {
    auto asked = query;
    const auto attempts = co_await service.attempts(std::move(asked));
    if (!attempts) co_return attempts.error();
    for (const auto& attempt : *attempts) {
      if (attempt.at < now - kPast) co_return preview;
      if (attempt.outcome != "delivered" || attempt.alerts.empty()) continue;
      for (const auto& id : attempt.alerts) {
        if (!states.try_emplace(id).second) continue;
        // It has fired for longer than a week without a change.
        const store::AlertHistoryQuery last{.alert_id = id, .limit = 1};
        if (auto loaded = co_await load(service, silences, last, 1, states); !loaded)
          co_return loaded.error();
      }
      count(attempt, states, preview);
    }
    if (attempts->size() < query.limit) break;
    query.before = attempts->back().id;
  }
  co_return preview;
}

}  // namespace etcdmon::api
