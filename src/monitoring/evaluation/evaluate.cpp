#include "evaluation/evaluate.hpp"

#include <algorithm>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <utility>

#include "alert/cause/diagnosis.hpp"
#include "alert/problem/maintenance/progress.hpp"
#include "alert/problem/maintenance/shared_step.hpp"
#include "alert/rules/reported.hpp"
#include "alert/words/alert_texts.hpp"
#include "alert/words/conclusion/conclusion.hpp"
#include "alert/words/conclusion/lead.hpp"
#include "alert/words/maintenance/steps.hpp"
#include "collect/judge/changes.hpp"
#include "collect/latency_probes.hpp"
#include "collect/scrape/derive.hpp"
#include "model/service.hpp"

namespace etcdmon::evaluation {

namespace {

using model::ClusterView;

// MonitorOverloaded says once what each cluster would otherwise report by itself.
void leave_stalls_to_overload(model::Assessment& assessment) {
  auto& verdicts = assessment.verdicts;
  const auto stall =
      std::ranges::find(verdicts, model::Check::kMonitorStalled, &model::Verdict::check);
  if (stall == verdicts.end()) return;
  stall->severity = model::Severity::kInfo;
  std::ranges::stable_sort(verdicts, std::greater(), &model::Verdict::severity);
}

void judge_cluster(State& state, const Input& input, const Reports& reports, ClusterView& view,
                   Output& output) {
  collect::note_accepted_loss(*state.judged, input.accepted_loss);
  if (input.lost_revision != 0) collect::note_lost_revision(*state.judged, input.lost_revision);
  auto judgement = collect::judge(std::move(state.judged), view.observation, input.monitoring);
  state.judged = std::move(judgement.state);
  output.events.cluster = std::move(judgement.events);
  output.wants.metrics_soon = judgement.needs_metrics_soon;
  auto& judged = view.assessment;
  judged = std::move(judgement.assessment);
  if (input.is_overloaded) leave_stalls_to_overload(judged);
  if (const auto& given = reports.given_verdicts; !given.empty()) {
    judged.verdicts.insert(judged.verdicts.end(), given.begin(), given.end());
    judged.service = model::service_of(view.observation, judged, judged.service);
  }
  output.events.blind_spot = state.problems.date(judged);
  model::copy_states(judged, view.members);
  view.metrics = collect::combine(view.observation, view.members);
  view.metrics.windows = collect::now_windows_of(input.monitoring, view.members);
}

void add_reports(const State& state, const Reports& reports, ClusterView& view) {
  view.backup = reports.backup;
  view.changes = reports.changes;
  view.forecasts = reports.forecasts;
  if (view.assessment.has_verdict(model::Check::kAlarmNospace)) view.forecasts.db_full.reset();
  view.circumstances = reports.circumstances;
  if (!state.had_slow_disk) return;
  auto known = reports.circumstances ? *reports.circumstances : alert::Circumstances();
  known.had_slow_disk = true;
  view.circumstances = std::make_shared<const alert::Circumstances>(std::move(known));
}

DataDamage damage_in(const State& state, const ClusterView& view) {
  if (collect::is_loss_accepted(*state.judged)) return DataDamage::kNone;
  if (collect::find_data_loss(*state.judged)) return DataDamage::kLost;
  return view.assessment.has_verdict(model::Check::kDataRolledBack) ? DataDamage::kRolledBack
                                                                    : DataDamage::kNone;
}

// Waits for the members' names, since an alert would otherwise change its subject, and for the
// first answer of each member, which would otherwise count as missing.
bool has_first_answers(const ClusterView& view, SteadyTime started) {
  if (view.observation.at.steady - started >= kFirstAnswersTimeout) return true;
  return !view.observation.membership.members.empty() &&
         std::ranges::none_of(view.assessment.members, [](const auto& member) {
           return member.state.contact == model::Contact::kUntried;
         });
}

void join_incidents(State& state, const ClusterView& view,
                    std::span<const ExpiredLeases> expired_leases, Events& events) {
  if (!state.incidents) return;
  auto& incidents = *state.incidents;
  const auto now = view.observation.at;
  if (const auto& since = view.assessment.outage_since)
    incidents.note_outage(view.cluster, {*since, now.wall});
  for (const auto& leases : expired_leases)
    incidents.add_expired_leases(view.cluster, leases.count, leases.since);
  const auto changes = state.problems.follow(events.alerts, state.engine.state(), now);
  state.engine.set_incidents(incidents.step(changes, events.alerts, now));
}

void explain_incidents(State& state, Events& events) {
  if (!state.incidents) return;
  state.incidents->find_causes(state.engine.state(), state.causes);
  events.incidents = state.incidents->take_changes();
}

model::MaintenancePtr follow_maintenance(const ClusterView& view, const Input& input,
                                         const State& state) {
  if (!input.maintenance) return nullptr;
  auto followed = *input.maintenance;
  alert::follow(view, input.other_work, followed);
  followed.steps =
      alert::planned_steps(view, followed, state.access, collect::is_loss_suspected(*state.judged));
  return std::make_shared<const model::Maintenance>(std::move(followed));
}

// `has_problem`: the headline is about a problem, and not about the work.
void share_step(bool has_problem, model::Lead& lead, ClusterView& view) {
  const auto now = view.assessment.at.wall;
  if (!has_problem) return alert::yield_to_plan(*view.maintenance, now, lead);
  auto held_up = *view.maintenance;
  alert::yield_to_problem(lead, now, held_up);
  view.maintenance = std::make_shared<const model::Maintenance>(std::move(held_up));
}

void record_problems(State& state, const alert::RuleInput& evidence, ClusterView& view,
                     Events& events) {
  events.problems = state.problems.note(view);
  if (!state.incidents) return;
  events.records = state.problems.step(
      {events.alerts, state.engine.state(), *state.incidents, &view, &evidence, events.cluster},
      view.observation.at);
}

void conclude_view(State& state, model::Diagnosis diagnosis, const alert::RuleInput& evidence,
                   ClusterView& view) {
  auto ranked = alert::rank_view(view, state.problems.reported(), std::move(diagnosis));
  auto lead =
      alert::choose_lead(view, ranked, {state.engine, state.alert_causes, state.access, evidence});
  if (lead && view.maintenance) share_step(static_cast<bool>(ranked.named), *lead, view);
  view.conclusion =
      alert::conclude(view, std::move(ranked), std::move(lead), state.limits, state.published.get(),
                      state.incidents ? &*state.incidents : nullptr);
}

// The last assessment of a predecessor is valid until there is a new one.
bool can_publish(const State& state, const ClusterView& view) {
  const bool is_awaited = !state.has_judged_health && state.published->assessment.healthy;
  return view.assessment.healthy || !is_awaited ||
         view.assessment.at.steady - state.started >= kFirstAnswersTimeout;
}

}  // namespace

Evaluation evaluate(State state, Input input, const alert::Thresholds& thresholds) {
  static const Reports kNoReports;
  const auto& reports = input.reports ? *input.reports : kNoReports;
  const auto now = input.seen.at;
  const auto made = std::make_shared<ClusterView>();
  auto& view = *made;
  Output output{.view = made};
  view.version = std::max(state.published->version, state.versions_above) + 1;
  view.cluster = state.published->cluster;
  view.labels = state.labels;
  view.observation = std::move(input.seen);
  view.members = std::move(input.views);

  // What is wrong, and what was measured about the reason.
  judge_cluster(state, input, reports, view, output);
  add_reports(state, reports, view);
  auto diagnosis = alert::diagnose(alert::symptoms_of(view));
  state.had_slow_disk = alert::is_slow_disk(diagnosis);

  // The alerts.
  const auto damage = output.wants.recovery = damage_in(state, view);
  const bool needs_recovery = input.recovery && damage != DataDamage::kNone;
  alert::FindingsByRule with_recovery;
  if (needs_recovery) {
    with_recovery = reports.findings;
    with_recovery[std::string(alert::kDataLost)].emplace_back().next = input.recovery->step;
  }
  const alert::RuleInput evidence{.seen = view.observation,
                                  .assessment = view.assessment,
                                  .members = view.members,
                                  .thresholds = thresholds,
                                  .last_backup = reports.backup.last,
                                  .series = &state.series,
                                  .benchmark = reports.benchmark ? &*reports.benchmark : nullptr,
                                  .no_backup_since = reports.backup.none_since,
                                  .unread_backups = reports.backup.unread,
                                  .reported = needs_recovery ? &with_recovery : &reports.findings,
                                  .forecasts = &reports.forecasts,
                                  .circumstances = view.circumstances.get(),
                                  .is_loss_suspected = collect::is_loss_suspected(*state.judged)};
  state.alert_causes.set_filling(reports.filling);
  if (has_first_answers(view, state.started) &&
      (!needs_recovery || input.recovery->damage == damage)) {
    state.series.set_members(std::move(input.series), now);
    auto& events = output.events.alerts = state.engine.step(now, evidence);
    state.alert_causes.step(state.engine, evidence, events);
    alert::word_alerts(state.engine, state.alert_causes, state.access, events);
  }
  join_incidents(state, view, input.expired_leases, output.events);
  view.alerts = state.engine.active();

  // The records for views of the past, and the cause of each incident.
  state.causes.note(view, diagnosis, output.events.cluster);
  view.causes = state.causes.current();
  output.events.open_causes = state.causes.take_unsaved(now.steady);
  explain_incidents(state, output.events);
  view.maintenance = follow_maintenance(view, input, state);
  if (reports.is_health_unproven) model::doubt_health(reports.without_latency, view.assessment);
  record_problems(state, evidence, view, output.events);

  // What to say first, and what to do next.
  conclude_view(state, std::move(diagnosis), evidence, view);

  output.is_published = can_publish(state, view);
  if (view.assessment.healthy) state.has_judged_health = true;
  if (output.is_published) state.published = made;
  return {std::move(state), std::move(output)};
}

Events end_all(State& state, Now now) {
  Events events{.alerts = state.engine.end_all(now)};
  if (state.incidents) {
    const auto changes = state.problems.follow(events.alerts, state.engine.state(), now);
    state.incidents->step(changes, events.alerts, now);
  }
  state.causes.end_all(state.published->cluster, events.cluster);
  events.open_causes = state.causes.take_unsaved(now.steady);
  explain_incidents(state, events);
  if (state.incidents)
    events.records =
        state.problems.step({events.alerts, state.engine.state(), *state.incidents}, now);
  return events;
}

}  // namespace etcdmon::evaluation
