#include "api/alertmanager/pages.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "alert/routing/notification_router.hpp"
#include "api/alerts/silences.hpp"
#include "notify/text.hpp"

namespace etcdmon::api::alertmanager {

namespace {

using alert::Silence;
using promql::LabelMatcher;

// A firing alert has no end, but the API requires one: Alertmanager's default `resolve_timeout`.
constexpr std::chrono::minutes kResolveTimeout{5};

// amtool warns if the first two numbers differ from its own: those of the release in Debian 12.
constexpr std::string_view kApiVersion = "0.25.0";

// Grafana and `amtool config` parse it.
constexpr std::string_view kConfiguration =
    "# The routes and channels of etcd-monitor are in its own configuration: /api/v1/config\n"
    "route:\n  receiver: none\nreceivers:\n  - name: none\n";

void write_time(JsonWriter& out, std::string_view name, WallTime time) {
  out.member(name, to_rfc3339(time));
}

// Prometheus and Alertmanager have no labels without a value.
void write_labels(JsonWriter& out, std::string_view name, const promql::Labels& labels) {
  out.key(name).begin_object();
  for (const auto& [label, value] : labels) {
    if (!value.empty()) out.member(label, value);
  }
  out.end_object();
}

void write_receiver(JsonWriter& out, std::string_view name) {
  out.begin_object().member("name", name).end_object();
}

void write_status(JsonWriter& out, const alert::AlertRouting& routing,
                  const std::vector<std::string>& muted_by) {
  const bool is_suppressed =
      !routing.silenced_by.empty() || !routing.inhibited_by.empty() || !muted_by.empty();
  out.key("status").begin_object().member("state", is_suppressed ? "suppressed" : "active");
  out.member("silencedBy", routing.silenced_by);
  out.member("inhibitedBy", routing.inhibited_by);
  out.member("mutedBy", muted_by);
  out.end_object();
}

void write_matcher(JsonWriter& out, const LabelMatcher& matcher) {
  using Op = LabelMatcher::Op;
  const auto op = matcher.op();
  out.begin_object().member("name", matcher.name()).member("value", matcher.value());
  out.member("isRegex", op == Op::kMatches || op == Op::kMatchesNot);
  out.member("isEqual", op == Op::kEqual || op == Op::kMatches).end_object();
}

}  // namespace

std::vector<AlertGroup> groups_of(std::span<const ListedAlert> alerts, const AlertQuery& query) {
  std::map<std::pair<promql::Labels, std::string>, AlertGroup> groups;
  for (const auto& listed : alerts) {
    for (const auto& target : listed.routing.targets) {
      if (!query.selects_receiver(target.channel) || (!query.muted && !target.muted_by.empty()))
        continue;
      auto& group = groups[{target.group, target.channel}];
      group.target = target;
      // Two routes may have the same channel.
      if (group.alerts.empty() || group.alerts.back() != &listed) group.alerts.push_back(&listed);
    }
  }
  std::vector<AlertGroup> sorted;
  for (auto& [key, group] : groups) sorted.push_back(std::move(group));
  return sorted;
}

void write_alert(JsonWriter& out, const ListedAlert& listed, std::string_view url,
                 const std::vector<std::string>& muted_by) {
  const auto notified = alert::to_notified(*listed.alert);
  std::set<std::string_view> receivers;
  for (const auto& target : listed.routing.targets) receivers.insert(target.channel);
  out.begin_object();
  write_labels(out, "labels", notified.labels);
  write_labels(out, "annotations", notify::annotations_of(notified, url));
  out.member("generatorURL", fmt::format("{}/ui/alerts/{}", url, notified.id));
  out.member("fingerprint", notified.id);
  write_time(out, "startsAt", notified.starts_at);
  write_time(out, "updatedAt", listed.updated_at);
  write_time(out, "endsAt", listed.updated_at + kResolveTimeout);
  out.key("receivers").begin_array();
  for (const auto name : receivers) write_receiver(out, name);
  out.end_array();
  write_status(out, listed.routing, muted_by);
  out.end_object();
}

void write_group(JsonWriter& out, const AlertGroup& group, std::string_view url) {
  out.begin_object();
  write_labels(out, "labels", group.target.group);
  write_labels(out, "routeLabels", {});
  out.key("receiver");
  write_receiver(out, group.target.channel);
  out.key("alerts").begin_array();
  for (const auto* listed : group.alerts) write_alert(out, *listed, url, group.target.muted_by);
  out.end_array().end_object();
}

void write_silence(JsonWriter& out, const Silence& silence, WallTime now) {
  const auto state = state_of(silence, now);
  out.begin_object().member("id", silence.id);
  out.key("status").begin_object().member("state", state).end_object();
  // The time of other changes is not stored.
  write_time(out, "updatedAt",
             std::min(now, state == "expired" ? silence.ends_at : silence.starts_at));
  out.key("matchers").begin_array();
  for (const auto& matcher : silence.matchers) write_matcher(out, matcher);
  out.end_array();
  write_time(out, "startsAt", silence.starts_at);
  write_time(out, "endsAt", silence.ends_at);
  out.member("createdBy", silence.created_by).member("comment", silence.comment);
  write_labels(out, "annotations", {});
  out.end_object();
}

void sort_silences(std::vector<Silence>& silences, WallTime now) {
  std::ranges::sort(silences, {}, [now](const Silence& silence) {
    const auto state = state_of(silence, now);
    if (state == "active") return std::tuple(0, silence.ends_at.time_since_epoch());
    if (state == "pending") return std::tuple(1, silence.starts_at.time_since_epoch());
    return std::tuple(2, -silence.ends_at.time_since_epoch());
  });
}

std::string status_page(const MonitorFacts& monitor) {
  JsonWriter out;
  out.begin_object().key("cluster").begin_object().member("status", "disabled");
  out.key("peers").begin_array().end_array().end_object();
  out.key("versionInfo").begin_object();
  out.member("version", fmt::format("{}+etcd-monitor.{}", kApiVersion, monitor.version));
  out.member("revision", monitor.build);
  for (const auto* unknown : {"branch", "buildUser", "buildDate", "goVersion"})
    out.member(unknown, "");
  out.end_object();
  out.key("config").begin_object().member("original", kConfiguration).end_object();
  write_time(out, "uptime", monitor.started_at);
  out.end_object();
  return out.take();
}

std::string receivers_page(std::span<const std::string> channels) {
  JsonWriter out;
  out.begin_array();
  for (const auto& channel : channels) write_receiver(out, channel);
  write_receiver(out, kNoReceiver);
  out.end_array();
  return out.take();
}

}  // namespace etcdmon::api::alertmanager
