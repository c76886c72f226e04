#include "api/rest/alerts.hpp"

#include <algorithm>

#include "alert/problem/maintenance/expected_alerts.hpp"
#include "alert/words/headline/headline.hpp"
#include "api/rest/common.hpp"
#include "api/rest/pages.hpp"

namespace etcdmon::api::rest {

namespace {

// Of the alert's member, else of the cluster.
const model::MetricValues& values_of(const model::Alert& alert, const model::ClusterView& view) {
  const auto& members = view.observation.members;
  const auto member = std::ranges::find_if(members, [&alert](const model::MemberFacts& facts) {
    return alert::subject_of(facts) == alert.subject;
  });
  const auto index = static_cast<std::size_t>(member - members.begin());
  return index < view.members.size() ? view.members[index].values : view.metrics.totals;
}

void write_chart(JsonWriter& json, const model::Alert& alert, const model::ClusterView* view) {
  static const model::MetricValues kUnknown;
  const auto chart = alert::chart_of(alert.rule);
  json.member_or_null("metric", metric_of(alert.rule));
  std::optional<double> threshold;
  if (chart && alert.threshold) {
    const auto& values = view != nullptr ? values_of(alert, *view) : kUnknown;
    threshold = chart->threshold(*alert.threshold, values);
  }
  json.member("metric_threshold", threshold);
}

}  // namespace

std::string_view unit_name(alert::Unit unit) {
  switch (unit) {
    case alert::Unit::kNone:
      return {};
    case alert::Unit::kSeconds:
      return "seconds";
    case alert::Unit::kPercent:
      return "percent";
    case alert::Unit::kPerSecond:
      return "per_second";
  }
  return {};
}

std::string_view metric_of(std::string_view rule) {
  const auto chart = alert::chart_of(rule);
  return chart ? name_of(chart->metric) : std::string_view();
}

void write_entry(JsonWriter& json, const model::ClusterView* view, std::size_t position) {
  model::AlertEntry entry;
  std::optional<std::size_t> rank;
  if (view != nullptr) {
    const auto& conclusion = view->conclusion;
    const auto found = conclusion.alerts->find(view->alerts->at(position)->id);
    if (found != conclusion.alerts->end()) entry = found->second;
    if (position < conclusion.alert_ranks->size()) rank = conclusion.alert_ranks->at(position);
  }
  json.member("rank", rank);
  json.member_or_null("folded_into", entry.leader).member("related", entry.related);
  write_time(json, "problem_ended_at", entry.problem_ended_at);
}

void write_alert(JsonWriter& json, const model::Alert& alert, const model::ClusterView* view,
                 const MoreMembers& more) {
  json.begin_object();
  json.member("id", alert.id);
  json.member("cluster", alert.cluster);
  json.member("rule", alert.rule);
  json.member("subject", alert.subject);
  json.member("severity", name_of(alert.severity));
  json.member("state", name_of(alert.state));
  write_headline(json, alert::headline_of(alert, view));
  json.member("summary", alert.summary);
  json.member("detail", alert.detail);
  json.member("value", alert.value);
  json.member("threshold", alert.threshold);
  const auto* const rule = alert::find_rule(alert.rule);
  json.member_or_null("unit", rule != nullptr ? unit_name(rule->unit) : std::string_view());
  write_chart(json, alert, view);
  json.key("labels").begin_object();
  for (const auto& [name, value] : *alert.labels) json.member(name, value);
  json.end_object();
  json.member_or_null("runbook", alert.runbook);
  json.member_or_null("incident_id", alert.incident);
  const auto maintenance = view == nullptr ? nullptr : view->maintenance;
  const bool is_planned =
      maintenance && !alert.resolved_at &&
      alert::is_expected(*maintenance, alert.rule, alert.subject, view->assessment.at.wall);
  json.member_or_null("maintenance_id", is_planned ? maintenance->id : std::string());
  json.key("next");
  if (alert.next->text.empty()) {
    json.null();
  } else {
    json.begin_object();
    write_advice(json, *alert.next);
    json.member_or_null("runbook", alert.runbook).end_object();
  }
  write_time(json, "pending_since", alert.pending_since);
  write_time(json, "firing_since", alert.firing_since);
  write_time(json, "resolved_at", alert.resolved_at);
  if (more) more(json, alert);
  json.end_object();
}

std::string alerts_page(const model::ClusterView& view) {
  JsonWriter json;
  json.begin_object();
  write_heading(json, view);
  json.key("alerts").begin_array();
  for (std::size_t i = 0; i < view.alerts->size(); ++i) {
    write_alert(json, *view.alerts->at(i), &view,
                [&view, i](JsonWriter& out, const model::Alert&) { write_entry(out, &view, i); });
  }
  json.end_array().end_object();
  return json.take();
}

}  // namespace etcdmon::api::rest
