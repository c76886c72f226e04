#include "api/rest/maintenance.hpp"

#include <algorithm>

#include "alert/problem/maintenance/expected_alerts.hpp"
#include "alert/words/maintenance/texts.hpp"
#include "api/rest/common.hpp"

namespace etcdmon::api::rest {

namespace {

using model::ClusterView;
using model::MaintainedMember;
using model::Maintenance;

std::string_view state_of(const Maintenance& maintenance, WallTime now) {
  if (maintenance.is_running(now)) return "running";
  return !maintenance.ended_at && now < maintenance.starts_at ? "planned" : "ended";
}

std::int64_t count_done(const Maintenance& maintenance) {
  return std::ranges::count(maintenance.members, MaintainedMember::State::kDone,
                            &MaintainedMember::state);
}

void write_next_stop(JsonWriter& json, const model::NextStop& next) {
  json.key("safe").begin_object();
  json.member("now", next.is_safe());
  json.member_or_null("next", next.member);
  json.member("obstacle", name_of(next.obstacle));
  json.member("reason", next.reason);
  json.member("wait_seconds", next.wait ? std::optional(seconds(*next.wait)) : std::nullopt);
  json.end_object();
}

// The present state, which an ended maintenance does not have.
void write_present(JsonWriter& json, const ClusterView* view, MemberId id) {
  std::string_view role = "unknown";
  std::optional<std::uint64_t> lag;
  std::string version;
  if (view != nullptr) {
    const auto& judged = view->assessment.members;
    const auto found = std::ranges::find(judged, id, &model::MemberAssessment::id);
    if (found != judged.end()) {
      const auto& facts =
          view->observation.members[static_cast<std::size_t>(found - judged.begin())];
      role = role_of(facts, *found);
      if (found->state.responds()) lag = found->lag;
      if (facts.status) version = facts.status->version;
    }
  }
  json.member("role", role).member("behind", lag).member_or_null("version", version);
}

void write_member(JsonWriter& json, const Maintenance& maintenance, std::size_t index,
                  const ClusterView* view, WallTime now) {
  const auto& member = maintenance.members[index];
  const bool is_next = member.state == MaintainedMember::State::kWaits &&
                       maintenance.is_running(now) && maintenance.next.is_safe() &&
                       maintenance.next.member == member.name;
  std::optional<double> down;
  if (member.stopped_at) {
    const auto until = member.back_at.value_or(maintenance.ended_at.value_or(now));
    down = std::max(0.0, seconds(until - *member.stopped_at));
  }
  json.begin_object();
  json.member("order", index + 1).member("name", member.name);
  write_id(json, "id", member.id);
  json.member("state", is_next ? "next" : name_of(member.state));
  write_time(json, "stopped_at", member.stopped_at);
  json.member("down_seconds", down);
  json.member_or_null("version_before", member.version_before);
  write_present(json, view, member.id);
  json.end_object();
}

void write_alerts(JsonWriter& json, const Maintenance& maintenance, const ClusterView* view) {
  json.key("suppressed").begin_array();
  for (const auto& alert : maintenance.unsent) {
    json.begin_object();
    write_time(json, "at", alert.at);
    json.member("alert_id", alert.alert_id).member("rule", alert.rule);
    json.member("subject", alert.subject).member("severity", name_of(alert.severity));
    json.member("resolved", alert.is_resolved).member("text", alert.text);
    json.end_object();
  }
  json.end_array().key("not_sent").begin_array();
  for (const auto* const rule : alert::expected_rules())
    json.begin_object().member("rule", rule->name).member("text", rule->help).end_object();
  json.end_array();
  std::vector<std::string> all;
  if (view != nullptr) {
    for (const auto& member : view->assessment.members) all.push_back(member.name);
  }
  json.member("still_sent", alert::describe_still_sent(maintenance, all));
}

}  // namespace

void write_maintenance(JsonWriter& json, const Maintenance& maintenance, const ClusterView* view,
                       WallTime now) {
  json.member_or_null("id", maintenance.id).member("cluster", maintenance.cluster);
  json.member("state", state_of(maintenance, now));
  json.member("by", maintenance.by).member_or_null("reason", maintenance.reason);
  write_time(json, "starts_at", maintenance.starts_at);
  write_time(json, "until", maintenance.until);
  write_time(json, "ended_at", maintenance.ended_at);
  json.member_or_null("ended_by", maintenance.ended_by);
  write_headline(json, alert::headline_of(maintenance, now));
  json.key("members").begin_array();
  for (std::size_t i = 0; i < maintenance.members.size(); ++i)
    write_member(json, maintenance, i, view, now);
  json.end_array().member("done", count_done(maintenance));
  write_next_stop(json, maintenance.next);
  json.key("steps").begin_array();
  for (const auto& step : maintenance.steps) {
    json.begin_object();
    write_advice(json, step);
    json.end_object();
  }
  json.end_array();
  write_alerts(json, maintenance, view);
  const auto& pause = maintenance.longest_pause;
  json.member("longest_write_pause_seconds",
              pause ? std::optional(seconds(pause->length)) : std::nullopt);
  write_time(json, "longest_write_pause_at", pause ? std::optional(pause->at) : std::nullopt);
}

void write_planned_work(JsonWriter& json, const ClusterView& view) {
  json.key("maintenance");
  if (!view.maintenance) {
    json.null();
    return;
  }
  const auto& maintenance = *view.maintenance;
  json.begin_object().member("id", maintenance.id).member("by", maintenance.by);
  json.member_or_null("reason", maintenance.reason);
  write_time(json, "starts_at", maintenance.starts_at);
  write_time(json, "until", maintenance.until);
  json.member("done", count_done(maintenance)).member("members", maintenance.members.size());
  write_next_stop(json, maintenance.next);
  json.end_object();
}

}  // namespace etcdmon::api::rest
