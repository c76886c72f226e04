#include "api/alerts/incident_analyzer.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "alert/cause/observations.hpp"
#include "alert/cause/stated_by.hpp"
#include "insight/incident/neighbours.hpp"
#include "insight/incident/recorded_cause.hpp"
#include "insight/incident/timeline.hpp"

namespace etcdmon::api {

namespace {

using model::Incident;
using std::chrono::minutes;
using std::chrono::seconds;

constexpr seconds kLookEvery{2};
// After the start of a problem. The history shows the minutes after it only then.
constexpr std::array<seconds, 5> kAnalyzedAfter{seconds(0), seconds(15), seconds(30), minutes(2),
                                                minutes(6)};
// Events of the end may be a few seconds later than the last alert.
constexpr seconds kAnalyzedAfterEnd{5};
// Longer ago, the history has only values of whole minutes.
constexpr std::chrono::hours kDetailed{48};
constexpr std::size_t kMostEndingEvents = 1'000;
// What changed longer before a problem is not listed with it.
constexpr minutes kChangedBefore{2};

// An incident may begin with a slow disk and become an outage an hour later.
WallTime began(const Incident& incident) {
  return std::max(incident.started_at, incident.effect.since);
}

model::RecordedCausesPtr causes_of(const ViewSource& views, const std::string& cluster) {
  const auto view = views.view(cluster);
  return view ? view->causes : nullptr;
}

}  // namespace

IncidentAnalyzer::IncidentAnalyzer(const IncidentSources& sources)
    : sources_(sources), past_(sources.log, sources.keeps_metrics, sources.views, sources.clock) {}

Task<> IncidentAnalyzer::run() {
  while (true) {
    co_await step();
    co_await async::sleep_for(kLookEvery);
  }
}

Task<> IncidentAnalyzer::step() {
  const auto now = sources_.clock.now().wall;
  const auto& incidents = sources_.alerts.notification_router().incidents();
  // Looking at thousands of incidents takes milliseconds, and few steps find one that is due.
  if (incidents.version() == seen_version_ && now < next_due_ && !have_causes_changed()) co_return;
  seen_version_ = incidents.version();
  next_due_ = WallTime::max();
  // With their ids: they may change or end before their turn.
  std::vector<std::tuple<WallTime, std::string, std::string>> due;
  std::map<std::string, Progress> known;
  const auto causes_before = std::exchange(seen_causes_, {});
  for (const auto* incident : incidents.all()) {
    bool has_news = false;
    if (!incident->ended_at) {
      const auto& causes = seen_causes_[incident->cluster] =
          causes_of(sources_.views, incident->cluster);
      const auto before = causes_before.find(incident->cluster);
      has_news = causes != (before == causes_before.end() ? nullptr : before->second);
    }
    const bool is_scheduled = is_due(*incident, now);
    progress_[incident->id].is_scheduled = is_scheduled;
    if (is_scheduled || has_news)
      due.emplace_back(began(*incident), incident->cluster, incident->id);
    const auto progress = progress_.find(incident->id);
    if (progress != progress_.end()) known.insert(progress_.extract(progress));
  }
  progress_ = std::move(known);
  // The newest first.
  std::ranges::sort(due, std::greater());
  for (const auto& [at, cluster, id] : due) {
    const auto* const incident = incidents.find(id);
    if (incident != nullptr) co_await analyze(*incident);
  }
}

bool IncidentAnalyzer::have_causes_changed() const {
  return std::ranges::any_of(seen_causes_, [this](const auto& seen) {
    return causes_of(sources_.views, seen.first) != seen.second;
  });
}

bool IncidentAnalyzer::is_due(const Incident& incident, WallTime now) {
  const auto age = now - began(incident);
  const auto reached = static_cast<std::size_t>(
      std::ranges::count_if(kAnalyzedAfter, [age](seconds after) { return age >= after; }));
  const auto [item, is_new] = progress_.try_emplace(incident.id);
  auto& progress = item->second;
  if (is_new && incident.analysis) {
    // Analysed before a restart.
    progress = {.rule = incident.effect.rule, .times = reached, .ended = {}};
    if (incident.analysis->budget) progress.ended = incident.ended_at;
  }
  if (incident.ended_at) {
    if (progress.ended == incident.ended_at || now - *incident.ended_at > kDetailed) return false;
    const auto due = *incident.ended_at + kAnalyzedAfterEnd;
    if (now < due) {
      next_due_ = std::min(next_due_, due);
      return false;
    }
    progress.ended = incident.ended_at;
    return true;
  }
  if (progress.rule != incident.effect.rule)
    progress = {.rule = incident.effect.rule, .times = 0, .ended = {}, .has_new_problem = true};
  if (reached < kAnalyzedAfter.size())
    next_due_ = std::min(next_due_, began(incident) + kAnalyzedAfter[reached]);
  if (progress.times >= reached) return false;
  progress.times = reached;
  return true;
}

Task<> IncidentAnalyzer::analyze(Incident incident) {
  const auto now = sources_.clock.now().wall;
  auto& progress = progress_[incident.id];
  const bool is_scheduled = progress.is_scheduled;
  // The cause of the earlier problem stays in the timeline.
  if (std::exchange(progress.has_new_problem, false) && !incident.ended_at)
    incident.analysis.reset();
  auto analysis = incident.analysis.value_or(model::IncidentAnalysis{});
  co_await update_cause(incident, analysis, is_scheduled);
  if (incident.ended_at) {
    store::EventQuery query{.clusters = {incident.cluster},
                            .types = insight::timeline_events(),
                            .from = incident.started_at - insight::kShownBefore,
                            .to = now,
                            .limit = kMostEndingEvents};
    auto page = co_await sources_.log.events(std::move(query));
    insight::Neighbours(incident, sources_.alerts.notification_router().incidents().all())
        .take_their_events(page.events);
    analysis.ended_by = insight::find_end(incident, page.events);
    analysis.budget = sources_.objectives.error_budget(incident.cluster);
  }
  sources_.alerts.set_analysis(incident.id, std::move(analysis));
}

// As it is now, or as it was when it ended.
Task<std::optional<model::Alert>> IncidentAnalyzer::first_alert(const Incident& incident) {
  const auto* const firing = sources_.alerts.notification_router().find_firing(incident.cause);
  if (firing != nullptr && firing->evidence != model::Evidence::kHidden) co_return *firing;
  store::AlertHistoryQuery about{.alert_id = incident.cause, .limit = 1};
  auto last = co_await sources_.alerts.history(std::move(about));
  if (!last || last->events.empty()) co_return std::nullopt;
  co_return std::move(last->events.front().alert);
}

Task<> IncidentAnalyzer::update_cause(const Incident& incident, model::IncidentAnalysis& analysis,
                                      bool is_scheduled) {
  // Incidents that an earlier release has closed keep their cause.
  if (incident.ended_at && analysis.cause.is_known() && !analysis.cause_since) co_return;
  const auto to = incident.ended_at.value_or(sources_.clock.now().wall) + kLookEvery;
  const auto records =
      co_await past_.causes(incident.cluster, incident.effect.since - kChangedBefore, to);
  auto record = insight::recorded_cause_of(incident, records);
  if (record && insight::is_of_earlier_outage(*record, incident)) {
    analysis = {};
  } else if (record) {
    analysis.cause = std::move(record->diagnosis);
    analysis.cause_since = record->since;
    analysis.cause_until = record->until;
    co_return;
  }
  if (analysis.cause.is_known()) co_return;
  const auto& effect = incident.effect;
  const auto observations =
      alert::observations_for(records, effect.rule, effect.subject, effect.since, effect.until);
  // Otherwise it keeps what an earlier release has found, or what the event log has dropped.
  if (!observations.empty()) analysis.cause.evidence.clear();
  for (const auto& one : observations)
    analysis.cause.evidence.push_back({.text = one.text, .member = one.member, .at = one.since});
  if (!is_scheduled) co_return;
  const auto alert = co_await first_alert(incident);
  if (!alert) co_return;
  if (auto stated = alert::stated_by(*alert); stated.is_known()) analysis.cause = std::move(stated);
}

}  // namespace etcdmon::api
