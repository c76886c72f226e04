#include <algorithm>
#include <optional>
#include <set>
#include <string_view>

#include <fmt/format.h>

#include "api/rest/common.hpp"
#include "api/rest/pages.hpp"

namespace etcdmon::api::rest {

namespace {

using model::ClusterView;
using model::ClusterViewPtr;
using model::Severity;

// Info alerts also fire on healthy clusters.
void write_open_incidents(JsonWriter& json, const ClusterView& view) {
  const auto& entries = *view.conclusion.alerts;
  std::set<std::string_view> open;
  std::optional<Severity> worst;
  for (const auto& alert : *view.alerts) {
    const bool is_open = alert->state == model::AlertState::kFiring && !alert->incident.empty();
    if (!is_open || alert->severity == Severity::kInfo) continue;
    const auto entry = entries.find(alert->id);
    if (entry != entries.end() && entry->second.problem_ended_at) continue;
    open.insert(alert->incident);
    worst = std::max(worst.value_or(alert->severity), alert->severity);
  }
  json.key("open_incidents").begin_object().member("count", open.size());
  json.member_or_null("worst", worst ? name_of(*worst) : std::string_view()).end_object();
}

}  // namespace

void write_summary_times(JsonWriter& json, const ClusterView& view) {
  const auto& worst = view.conclusion.worst;
  write_time(json, "worst_since", worst ? worst->since : WallTime{});
  write_time(json, "timestamp", view.observation.at.wall);
  write_headline(json, view.conclusion.headline);
  json.member("urgency", view.conclusion.urgency);
}

void write_summary(JsonWriter& json, const std::string& name, const ClusterView& view) {
  const auto& judged = view.assessment;
  const auto& quorum = judged.quorum;
  json.member("name", name);
  json.member("state", state_of(view));
  json.member("healthy", judged.healthy.value_or(false));
  write_id(json, "cluster_id", view.observation.membership.cluster_id.value_or(ClusterId{}));
  json.member("member_count", quorum.if_known(quorum.voters + quorum.learners));
  json.member("available", quorum.if_known(quorum.available));
  json.member("quorum_size", quorum.if_known(quorum.quorum_size));
  json.member("has_quorum", quorum.has_quorum);
  write_id(json, "leader_id", judged.leader.leader.value_or(MemberId{}));
  json.member_or_null("leader", judged.leader.name);
  const auto [oldest, newest] = version_range(view.observation);
  json.member_or_null("version_min", oldest).member_or_null("version_max", newest);
  json.member("verdicts", judged.verdicts.size());
  json.member("alerts_firing",
              std::ranges::count(*view.alerts, model::AlertState::kFiring,
                                 [](const model::AlertPtr& alert) { return alert->state; }));
  write_open_incidents(json, view);
  json.member_or_null("worst",
                      judged.verdicts.empty() ? std::string() : judged.verdicts.front().summary);
  const auto& worst = view.conclusion.worst;
  json.member_or_null("worst_severity", worst ? name_of(worst->severity) : std::string_view());
  json.member("failures_tolerated", quorum.if_known(quorum.failures_tolerated));
  json.member("partition", name_of(judged.partition.kind));
}

std::string summary_state(const std::string& name, const ClusterView& view) {
  JsonWriter json;
  json.begin_object();
  write_summary(json, name, view);
  const auto& headline = view.conclusion.headline;
  json.member("text", headline.text).member("impact", headline.impact);
  // The row does not have these, but the pages that are read again after its change do.
  json.key("members").begin_array();
  for (const auto& member : view.conclusion.members) json.value(name_of(member.state));
  json.end_array();
  return json.take();
}

std::string clusters_page(std::span<const std::string> names,
                          std::span<const ClusterViewPtr> views) {
  static const ClusterView kNoneYet;
  JsonWriter json;
  json.begin_object().key("clusters").begin_array();
  for (std::size_t i = 0; i < names.size(); ++i) {
    const auto& view = views[i] ? *views[i] : kNoneYet;
    json.begin_object();
    write_summary(json, names[i], view);
    write_summary_times(json, view);
    json.end_object();
  }
  json.end_array().end_object();
  return json.take();
}

// A cluster stays ready after its first health check, even if its state becomes unknown: the
// monitor must stay reachable to report that.
bool is_ready(const ClusterViewPtr& view) {
  return view && (view->assessment.healthy || view->observation.last_health_check_wall);
}

std::string health_page(const interfaces::MonitorFacts& monitor, bool ready,
                        std::span<const std::string> names, std::span<const ClusterViewPtr> views) {
  static const ClusterView kNoneYet;
  JsonWriter json;
  json.begin_object();
  json.member("status", monitor.write_failure ? "degraded" : "ok");
  json.key("problems").begin_array();
  if (const auto& failure = monitor.write_failure)
    json.value(fmt::format(
        "writes to state.db have been failing since {}, so notifications are sent from memory: {}",
        to_rfc3339(failure->since), failure->why));
  json.end_array();
  json.member("ready", ready);
  json.member("version", monitor.version);
  json.member_or_null("build", monitor.build);
  write_time(json, "started_at", monitor.started_at);
  json.member("uptime_seconds", seconds(monitor.uptime));
  json.key("clusters").begin_array();
  for (std::size_t i = 0; i < names.size(); ++i) {
    json.begin_object();
    json.member("name", names[i]);
    json.member("ready", is_ready(views[i]));
    json.member("state", state_of(views[i] ? *views[i] : kNoneYet));
    json.end_object();
  }
  json.end_array().end_object();
  return json.take();
}

}  // namespace etcdmon::api::rest
