#include "api/alerts/incident_json.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <utility>

#include "alert/words/headline/incident_summary.hpp"
#include "api/rest/alerts.hpp"
#include "api/rest/common.hpp"
#include "base/ascii_case.hpp"
#include "insight/incident/times.hpp"

namespace etcdmon::api {

namespace {

using model::Incident;

void write_evidence(JsonWriter& out, const model::CauseEvidence& evidence) {
  out.begin_object().member("text", evidence.text);
  out.member("before", evidence.before).member("now", evidence.now);
  out.member_or_null("unit", evidence.unit).member_or_null("metric", evidence.metric);
  out.member_or_null("member", evidence.member);
  rest::write_time(out, "at", evidence.at);
  out.end_object();
}

void write_cause(JsonWriter& out, const Incident& incident) {
  out.key("changes").begin_array();
  if (incident.analysis && !incident.analysis->cause.is_known()) {
    for (const auto& change : incident.analysis->cause.evidence) write_evidence(out, change);
  }
  out.end_array().key("likely_cause");
  if (!incident.analysis || !incident.analysis->cause.is_known()) {
    out.null();
    return;
  }
  const auto& cause = incident.analysis->cause;
  out.begin_object().member("kind", name_of(cause.kind)).member("text", cause.text);
  rest::write_time(out, "ended_at", insight::end_of_cause(incident));
  out.member("certainty", name_of(cause.certainty)).key("evidence").begin_array();
  for (const auto& evidence : cause.evidence) write_evidence(out, evidence);
  out.end_array().end_object();
}

void write_acknowledgement(JsonWriter& out,
                           const std::optional<alert::Acknowledgement>& acknowledgement) {
  out.key("acknowledgement");
  if (!acknowledgement) {
    out.null();
    return;
  }
  out.begin_object().member("by", acknowledgement->by);
  out.member_or_null("comment", acknowledgement->comment);
  rest::write_time(out, "at", acknowledgement->at);
  rest::write_time(out, "until", acknowledgement->until);
  out.end_object();
}

void write_seconds(JsonWriter& out, std::string_view name, std::optional<Duration> time) {
  out.member(name, time ? std::optional(rest::seconds(*time)) : std::nullopt);
}

// An open incident is acknowledged while an acknowledgement covers each of its present problems.
std::optional<alert::Acknowledgement> acknowledgement_of(const Incident& incident,
                                                         const alert::NotificationRouter& alerts,
                                                         WallTime now) {
  if (incident.ended_at) {
    const auto first = std::ranges::find(incident.notes, true, &model::IncidentNote::acknowledges);
    if (first == incident.notes.end()) return std::nullopt;
    return alert::Acknowledgement{
        .alert_id = {}, .by = first->by, .comment = first->text, .at = first->at, .until = {}};
  }
  std::optional<alert::Acknowledgement> newest;
  for (const auto& id : incident.alerts) {
    const auto* const alert = alerts.find_firing(id);
    if (alert == nullptr || alert->incident != incident.id) continue;
    if (const auto* const covering = alerts.acknowledgement_for(id, now)) {
      if (!newest || covering->at > newest->at) newest = *covering;
    } else if (alert->evidence == model::Evidence::kFound &&
               alert->severity > model::Severity::kInfo) {
      return std::nullopt;
    }
  }
  return newest;
}

std::vector<std::string> people_on(const Incident& incident) {
  std::vector<std::string> people;
  for (const auto& note : incident.notes) {
    if (note.acknowledges && std::ranges::count(people, note.by) == 0) people.push_back(note.by);
  }
  return people;
}

std::string_view incident_of(const model::AlertPtr& alert) {
  return alert->incident;
}

}  // namespace

IncidentSummaries::IncidentSummaries(const interfaces::ViewSource& views,
                                     const std::vector<const Incident*>& all)
    : views_(views) {
  for (const auto* const incident : all) {
    if (incident->effect.level >= model::Impact::kSomeFail)
      with_failed_requests_[incident->cluster].push_back(incident);
  }
}

IncidentSummaries::Cluster& IncidentSummaries::cluster_of(const Incident& incident) {
  auto [known, is_new] = clusters_.try_emplace(incident.cluster);
  auto& cluster = known->second;
  if (!is_new) return cluster;
  cluster.view = views_.view(incident.cluster);
  // Incidents of the monitor itself have no view.
  const auto alerts = cluster.view ? cluster.view->alerts : views_.monitor().alerts;
  std::ranges::copy_if(
      *alerts, std::back_inserter(cluster.firing),
      [](const model::AlertPtr& alert) { return alert->state == model::AlertState::kFiring; });
  std::ranges::stable_sort(cluster.firing, {}, incident_of);
  return cluster;
}

model::IncidentSummary IncidentSummaries::of(const Incident& incident) {
  if (incident.ended_at)
    return alert::summary_of(incident, nullptr, nullptr, with_failed_requests_[incident.cluster]);
  const auto& view = cluster_of(incident).view;
  if (view) {
    const auto& concluded = view->conclusion.incidents;
    if (const auto found = concluded.find(incident.id); found != concluded.end())
      return found->second;
  }
  const auto alerts = firing(incident);
  return alert::summary_of(incident, alerts.empty() ? nullptr : alerts.front().get(), view.get());
}

std::optional<model::Lead> IncidentSummaries::lead_of(const Incident& incident) {
  if (incident.ended_at) return std::nullopt;
  if (const auto& view = cluster_of(incident).view) {
    const auto& leads = view->conclusion.incident_leads;
    const auto found = leads.find(incident.id);
    return found == leads.end() ? std::nullopt : std::optional(found->second);
  }
  // The alerts about the monitor itself are not evaluated with a cluster.
  for (const auto& alert : firing(incident)) {
    if (!alert->next->text.empty()) return model::lead_of(*alert);
  }
  return std::nullopt;
}

std::span<const model::AlertPtr> IncidentSummaries::firing(const Incident& incident) {
  return std::ranges::equal_range(cluster_of(incident).firing, std::string_view(incident.id), {},
                                  incident_of);
}

void write_incident(JsonWriter& out, const Incident& incident,
                    const model::IncidentSummary& summary, const alert::NotificationRouter& alerts,
                    WallTime now) {
  out.member("id", incident.id).member("cluster", incident.cluster);
  out.member("key", incident.key).member("cause", incident.cause).member("title", incident.title);
  out.member("severity", name_of(incident.severity));
  rest::write_headline(out, summary.headline);
  rest::write_time(out, "problem_began_at", summary.problem_began_at);
  rest::write_time(out, "problem_ended_at", summary.problem_ended_at);
  const auto& began = summary.problem_began_at;
  const auto& ended = summary.problem_ended_at;
  write_seconds(out, "problem_seconds",
                began && ended ? std::optional<Duration>(*ended - *began) : std::nullopt);
  out.member("has_active_problem", summary.has_active_problem);
  out.member("is_start_unobserved", summary.is_start_unobserved);
  out.member("is_end_unobserved", summary.is_end_unobserved);
  const auto times = insight::times_of(incident, now);
  rest::write_time(out, "began_at", times.began);
  rest::write_time(out, "started_at", incident.started_at);
  rest::write_time(out, "ended_at", incident.ended_at);
  write_seconds(out, "acknowledged_after_seconds", times.acknowledged);
  write_seconds(out, "impact_after_seconds", times.impact_began);
  write_seconds(out, "recovered_after_seconds", times.recovered);
  write_seconds(out, "resolved_after_seconds", times.resolved);
  write_acknowledgement(out, acknowledgement_of(incident, alerts, now));
  out.member("acknowledged_by", people_on(incident));
  write_cause(out, incident);
  const auto unavailable = times.without_writes;
  out.member("unavailable_seconds",
             unavailable ? std::optional(std::round(rest::seconds(*unavailable))) : std::nullopt);
  out.member("outage_count",
             unavailable ? std::optional(insight::outages_of(incident, {}).size()) : std::nullopt);
  out.member("alert_count", incident.alerts.size());
}

void write_notified(JsonWriter& out, const Incident& incident,
                    const std::vector<store::Attempt>& attempts, WallTime now) {
  const auto notices = insight::first_notices(incident, attempts);
  const auto first = notices.empty() ? std::nullopt : std::optional(notices.front().at);
  rest::write_time(out, "notified_at", first);
  write_seconds(out, "notified_after_seconds", insight::times_of(incident, now, first).notified);
  std::optional<WallTime> last;
  for (const auto& attempt : attempts) {
    if (attempt.outcome == "delivered") last = std::max(last, std::optional(attempt.at));
  }
  rest::write_time(out, "last_notified_at", last);
  std::vector<std::string> channels;
  for (const auto& notice : notices) channels.push_back(notice.channel);
  out.member("notified", channels);
}

void write_timeline(JsonWriter& out, const std::vector<insight::TimelineEntry>& timeline) {
  out.key("timeline").begin_array();
  for (const auto& entry : timeline) {
    out.begin_object();
    rest::write_time(out, "at", entry.at);
    out.member("kind", name_of(entry.kind)).member("severity", name_of(entry.severity));
    out.member("text", entry.text).member_or_null("by", entry.by);
    out.member("of_other_incident", entry.of_other_incident).end_object();
  }
  out.end_array();
}

void write_outages(JsonWriter& out, const std::vector<insight::ExplainedOutage>& outages) {
  out.key("outages").begin_array();
  for (const auto& [since, until, cause] : outages) {
    out.begin_object();
    rest::write_time(out, "since", since);
    rest::write_time(out, "until", until);
    write_seconds(out, "seconds", until ? std::optional<Duration>(*until - since) : std::nullopt);
    out.member_or_null("cause", cause.text);
    out.member_or_null("certainty", cause.is_known() ? name_of(cause.certainty) : "").end_object();
  }
  out.end_array();
}

void write_facts(JsonWriter& out, const std::vector<insight::IncidentFact>& facts) {
  out.key("facts").begin_array();
  for (const auto& fact : facts) {
    out.begin_object();
    rest::write_time(out, "since", fact.since);
    rest::write_time(out, "until", fact.until);
    out.member("end", name_of(fact.end)).member("is_to_the_minute", fact.is_to_the_minute);
    out.member("is_start_unobserved", fact.is_start_unobserved);
    out.member("kind", name_of(fact.kind)).member("severity", name_of(fact.severity));
    out.member("text", fact.text).member_or_null("by", fact.by).end_object();
  }
  out.end_array();
}

void write_charts(JsonWriter& out, const insight::IncidentCharts& shown) {
  out.key("charts").begin_array();
  for (const auto& chart : shown.charts) {
    out.begin_object().member("metric", name_of(chart.metric));
    out.member_or_null("member", chart.member).member("by_member", chart.by_member);
    rest::write_time(out, "from", shown.from);
    rest::write_time(out, "to", shown.to);
    out.end_object();
  }
  out.end_array().key("writes").begin_object();
  rest::write_time(out, "from", shown.writes_from);
  rest::write_time(out, "to", shown.writes_to);
  out.member_or_null("measure", shown.is_about_space ? "bytes" : "").end_object();
}

void write_budget(JsonWriter& out, const std::optional<model::ErrorBudget>& budget) {
  const auto value = [&budget](double model::ErrorBudget::* part) {
    return budget ? std::optional(std::round((*budget).*part)) : std::nullopt;
  };
  out.member("budget_left_seconds", value(&model::ErrorBudget::left_seconds));
  out.member("budget_seconds", value(&model::ErrorBudget::seconds));
  out.member("budget_period_seconds", value(&model::ErrorBudget::period_seconds));
}

bool mentions(const Incident& incident, const model::Headline& headline, std::string_view words) {
  const auto has = [words](std::string_view text) {
    return to_lower(text).find(words) != std::string::npos;
  };
  const auto has_note = [&has](const model::IncidentNote& note) {
    return has(note.by) || has(note.text);
  };
  return has(incident.id) || has(incident.cluster) || has(incident.title) || has(headline.text) ||
         has(headline.impact) || has(incident.effect.rule) ||
         (incident.analysis && has(incident.analysis->cause.text)) ||
         std::ranges::any_of(incident.notes, has_note);
}

}  // namespace etcdmon::api
