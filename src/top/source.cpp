#include "top/source.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "base/printable_text.hpp"
#include "top/detail/fields.hpp"
#include "top/selection.hpp"
#include "top/values.hpp"

namespace etcdmon::top {

namespace {

using nlohmann::json;

Tone tone_of(model::Tone tone) {
  constexpr std::array kTones{Tone::kGood, Tone::kWarning, Tone::kWarning, Tone::kCritical,
                              Tone::kUnknown};
  return kTones.at(static_cast<std::size_t>(tone));
}

Quorum quorum_of(const Pages& pages, const std::vector<MemberRow>& members) {
  const auto voters = number_in(pages.status, "voters");
  const auto up = number_in(pages.status, "available");
  if (!voters || !up || text_in(pages.status, "state") == "unknown") return {};
  const auto cut_off = std::ranges::count(members, "cut off", &MemberRow::state);
  const int cut = std::min(static_cast<int>(cut_off), static_cast<int>(*up));
  return {.voters = static_cast<int>(*voters), .up = static_cast<int>(*up) - cut, .cut_off = cut};
}

model::Advice advice_in(const json& next) {
  model::Advice advice{.text = sentence_in(next, "text"),
                       .host = text_in(next, "host"),
                       .touches = text_in(next, "touches")};
  // Its line breaks stay, since it is to be copied; the screen shows each line by itself.
  const auto& command = field_in(next, "command");
  if (command.is_string()) advice.command = command.get<std::string>();
  return advice;
}

// "The disk of m2 is slow (likely): fsync p90 of m2 is 480 ms, of the others at most 3 ms"
std::string cause_text(const json& cause) {
  auto text = text_in(cause, "text");
  if (text.empty() || !text_in(cause, "ended_at").empty()) return {};
  if (text.ends_with('.')) text.pop_back();
  const auto& evidence = list_in(cause, "evidence");
  const bool has_evidence = !evidence.empty() && evidence.front().is_string();
  return fmt::format("{} ({}){}{}", text, text_in(cause, "certainty"), has_evidence ? ": " : "",
                     has_evidence ? printable_line(evidence.front().get<std::string>()) : "");
}

double seconds_between(WallTime from, WallTime to) {
  return std::chrono::duration<double>(to - from).count();
}

std::string alarms_text(const Pages& pages) {
  const auto& alarms = field_in(pages.status, "alarms");
  const auto& alerts = list_in(pages.alerts, "alerts").get_ref<const json::array_t&>();
  const auto firing = static_cast<double>(std::ranges::count_if(
      alerts, [](const json& alert) { return text_in(alert, "state") == "firing"; }));
  const auto known = [](std::size_t count, const char* one) {
    return count == 0 ? fmt::format("no {}s", one) : count_text(static_cast<double>(count), one);
  };
  const auto pending = static_cast<double>(alerts.size()) - firing;
  return fmt::format("{}, {}{}",
                     alarms.is_array() ? known(alarms.size(), "alarm") : "alarms unknown",
                     pages.alerts.is_object() ? known(static_cast<std::size_t>(firing), "alert")
                                              : "alerts unknown",
                     pending > 0 ? fmt::format(", {} pending", pending) : "");
}

std::string certificates_text(const json& members) {
  std::optional<double> least;
  for (const auto& member : list_in(members, "members")) {
    for (const auto& certificate : list_in(member, "certificates")) {
      const auto days = number_in(certificate, "days_left");
      if (days && (!least || *days < *least)) least = days;
    }
  }
  return least ? fmt::format("TLS {:.0f} d left", *least) : std::string();
}

std::string read_text(const json& members, WallTime now) {
  std::optional<WallTime> newest;
  for (const auto& member : list_in(members, "members")) {
    const auto& read = field_in(field_in(member, "reads"), "linearizable");
    const auto at = time_in(read, "at");
    if (flag_in(read, "ok") == true && at && (!newest || *at > *newest)) newest = at;
  }
  if (!newest) return {};
  return fmt::format("last linearizable read {} ago", age_text(seconds_between(*newest, now)));
}

// Empty unless it is soon, because the line is short.
std::string time_to_full_text(const json& metrics, WallTime now) {
  constexpr auto kSoon = std::chrono::days(7);
  const auto& forecast = field_in(metrics, "db_full_at");
  const auto earliest = time_in(forecast, "earliest");
  return earliest && *earliest - now < kSoon ? ", " + text_in(forecast, "text") : "";
}

std::string monitors_text(const json& page) {
  const auto& monitors = list_in(page, "monitors");
  if (const auto problem = text_in(page, "problem"); !problem.empty()) return problem;
  if (monitors.size() < 2) return {};
  std::string out;
  for (const auto& monitor : monitors) {
    const auto state = text_in(monitor, "state");
    out += fmt::format("{}{} {}", out.empty() ? "" : ", ", text_in(monitor, "name"),
                       state == "active"      ? "active"
                       : state == "standby"   ? "standby"
                       : state == "not ready" ? "not ready"
                                              : "not responding");
  }
  return out;
}

ClusterFacts facts_of(const Pages& pages, WallTime now) {
  ClusterFacts out;
  out.monitors = monitors_text(pages.monitors);
  const auto leader = text_in(pages.status, "leader");
  const auto since = time_in(pages.leader, "since");
  if (!leader.empty())
    out.leader = since ? fmt::format("leader {} since {}", leader, since_text(*since, now))
                       : fmt::format("leader {}", leader);
  const auto oldest = text_in(pages.status, "version_min");
  const auto newest = text_in(pages.status, "version_max");
  out.version = oldest == newest ? oldest : fmt::format("{} to {}", oldest, newest);
  out.alarms = alarms_text(pages);
  const auto quota = number_in(pages.metrics, "db_quota");
  out.database = quota ? percent_text(number_in(pages.metrics, "db_size"), quota) + " of quota"
                       : "quota unknown";
  out.database += time_to_full_text(pages.metrics, now);
  const auto backup = time_in(field_in(pages.status, "backup"), "last");
  out.backup =
      backup ? "backup " + age_text(seconds_between(*backup, now)) + " ago" : "no known backup";
  out.certificates = certificates_text(pages.members);
  out.read = read_text(pages.members, now);
  return out;
}

CurrentValues current_values(const json& metrics) {
  const auto current = [&metrics](const char* metric, const char* window) {
    return CurrentValue{.value = number_in(field_in(metrics, "totals"), metric),
                        .window = number_in(field_in(metrics, "windows"), window)};
  };
  const char* const read_latency = read_latency_metric(metrics);
  CurrentValues out{.reads = current("read_requests_per_second", "rates_seconds"),
                    .writes = current("write_requests_per_second", "rates_seconds"),
                    .read_latency = current(read_latency, "probes_seconds"),
                    .fsync = current("wal_fsync_p99_seconds", "quantiles_seconds")};
  out.read_latency.is_median = std::string_view(read_latency) == "probe_read_p50_seconds";
  const auto& failing = field_in(metrics, "failing");
  out.reads.is_failing = flag_in(failing, "reads") == true;
  out.writes.is_failing = flag_in(failing, "writes") == true;
  return out;
}

std::set<std::string> down_ids(const json& members) {
  std::set<std::string> out;
  for (const auto& member : list_in(members, "members")) {
    if (is_down(member)) out.insert(text_in(member, "id_hex"));
  }
  return out;
}

PeerCell peer_cell(const json& peer, bool down) {
  const auto state = text_in(peer, "state");
  if (state == "self") return {.text = "·"};
  if (down) return {.text = "down", .tone = Tone::kUnknown};
  if (state == "cut") return {.text = "✗ cut", .tone = Tone::kCritical};
  if (state == "suspect") return {.text = "cut?", .tone = Tone::kWarning};
  if (const auto rtt = number_in(peer, "rtt_ms")) return {.text = digits(*rtt, 2), .up = true};
  if (state == "up") return {.text = "up", .up = true};
  return {.text = std::string(kUnknownValue), .tone = Tone::kUnknown};
}

std::vector<PeerRow> peer_rows(const Pages& pages) {
  const auto down = down_ids(pages.members);
  std::vector<const json*> order;
  for (const auto& row : list_in(pages.peers, "matrix")) order.push_back(&row);
  std::ranges::stable_sort(order, [](const json* a, const json* b) {
    return is_before_by_name(text_in(*a, "name"), text_in(*b, "name"));
  });
  std::vector<PeerRow> out;
  for (const auto* row : order) {
    PeerRow peers{.name = text_in(*row, "name")};
    const auto from = text_in(*row, "id_hex");
    for (const auto* other : order) {
      const auto to = text_in(*other, "id_hex");
      PeerCell cell{.text = std::string(kUnknownValue), .tone = Tone::kUnknown};
      for (const auto& peer : list_in(*row, "peers")) {
        if (text_in(peer, "id_hex") == to)
          cell = peer_cell(peer, down.contains(from) || down.contains(to));
      }
      peers.cells.push_back(std::move(cell));
    }
    out.push_back(std::move(peers));
  }
  return out;
}

std::vector<std::string> names_in(const json& object, const char* name) {
  std::vector<std::string> out;
  for (const auto& each : list_in(object, name)) {
    if (each.is_string()) out.push_back(printable_line(each.get_ref<const std::string&>()));
  }
  return out;
}

std::vector<AlertRow> alert_rows(const Pages& pages) {
  std::map<std::string, std::string> acknowledged;
  for (const auto& each : list_in(pages.acknowledgements, "acknowledgements"))
    acknowledged[text_in(each, "alert_id")] = text_in(each, "by");
  std::set<std::string> causes;
  for (const auto& incident : list_in(pages.incidents, "incidents"))
    causes.insert(text_in(incident, "cause"));
  std::vector<AlertRow> out;
  std::map<std::string, std::size_t> incidents;  // in the order of their first alert
  for (const auto& alert : list_in(pages.alerts, "alerts")) {
    AlertRow row{.id = text_in(alert, "id"),
                 .incident = text_in(alert, "incident_id"),
                 .tone = tone_of_severity(text_in(alert, "severity")),
                 .rule = text_in(alert, "rule"),
                 .summary = sentence_in(alert, "summary"),
                 .detail = sentence_in(alert, "detail"),
                 .comment = text_in(field_in(alert, "acknowledgement"), "comment"),
                 .notified = names_in(alert, "notified"),
                 .pending = text_in(alert, "state") != "firing",
                 .is_planned = !text_in(alert, "maintenance_id").empty(),
                 .since = time_in(alert, "pending_since"),
                 .next = advice_in(field_in(alert, "next"))};
    row.acknowledged_by = acknowledged[row.id];
    if (row.pending || row.is_planned) row.tone = Tone::kNone;
    incidents.emplace(row.incident.empty() ? row.id : row.incident, incidents.size());
    out.push_back(std::move(row));
  }
  std::ranges::stable_sort(out, {}, [&](const AlertRow& row) {
    const auto incident = incidents[row.incident.empty() ? row.id : row.incident];
    return std::tuple(row.pending, row.is_planned, incident, !causes.contains(row.id));
  });
  return out;
}

struct MarkedEvent {
  std::string_view type;
  std::string_view text;  ///< "{}" is the member
};
constexpr std::array<MarkedEvent, 5> kMarkedEvents = {{{"member_down", "{} unreachable"},
                                                       {"member_restarted", "{} restarted"},
                                                       {"leader_changed", "leader changed"},
                                                       {"leader_lost", "no leader"},
                                                       {"alarm_raised", "alarm {}"}}};
constexpr std::array<std::string_view, 3> kGoodEvents = {"alert_resolved", "member_up",
                                                         "alarm_cleared"};

std::vector<EventRow> event_rows(const json& events) {
  std::vector<EventRow> out;
  for (const auto& event : list_in(events, "events")) {
    const auto at = time_in(event, "at");
    if (!at) continue;
    const auto type = text_in(event, "type");
    const bool good = std::ranges::find(kGoodEvents, type) != kGoodEvents.end();
    EventRow row{.at = *at,
                 .tone = good ? Tone::kGood : tone_of_severity(text_in(event, "severity")),
                 .text = sentence_in(event, "text")};
    const auto mark = std::ranges::find(kMarkedEvents, type, &MarkedEvent::type);
    if (mark != kMarkedEvents.end()) {
      const auto member = text_in(event, "member");
      row.mark = fmt::format(fmt::runtime(mark->text),
                             member.empty() ? text_in(event, "subject") : member);
    }
    out.push_back(std::move(row));
  }
  return out;
}

// With the times in its texts.
model::Headline headline_at(const json& found, WallTime now) {
  model::Headline headline{.text = text_in(found, "text"),
                           .impact = text_in(found, "impact"),
                           .tone = model::parse_tone(text_in(found, "tone")),
                           .since = time_in(found, "since"),
                           .until = time_in(found, "until")};
  headline.text = with_times(headline.text, headline, now);
  headline.impact = with_times(headline.impact, headline, now);
  return headline;
}

std::string handling_of(const json& incident) {
  const auto& acknowledgement = field_in(incident, "acknowledgement");
  const auto by = text_in(acknowledgement, "by");
  if (by.empty()) return "Not acknowledged.";
  const auto comment = text_in(acknowledgement, "comment");
  return by + " is working on it" + (comment.empty() ? "." : fmt::format(": “{}”", comment));
}

std::vector<EventRow> timeline_of(const json& incident) {
  std::vector<EventRow> rows;
  for (const auto& entry : list_in(incident, "timeline")) {
    const auto by = text_in(entry, "by");
    auto text = text_in(entry, "text");
    if (text_in(entry, "kind") == "acknowledgement")
      text =
          fmt::format("{} acknowledged it{}", by, text.empty() ? "." : fmt::format(": “{}”", text));
    else if (!by.empty())
      text = fmt::format("{}: “{}”", by, text);
    rows.push_back({.at = time_in(entry, "at").value_or(WallTime{}), .text = std::move(text)});
  }
  std::ranges::reverse(rows);
  return rows;
}

IncidentStory incident_of(const Pages& pages, WallTime now) {
  const auto& incident = pages.incident;
  // Without alerts, incidents are not requested.
  const bool has_alerts = !list_in(pages.alerts, "alerts").empty();
  const bool is_known = has_alerts ? pages.incidents.is_object() : pages.alerts.is_object();
  if (!incident.is_object()) return {.is_known = is_known};
  const auto headline = headline_at(field_in(incident, "headline"), now);
  return {.is_known = true,
          .id = text_in(incident, "id"),
          .headline = fmt::format("{} {}", headline.text, headline.impact),
          .handling = handling_of(incident),
          .cause = cause_text(field_in(incident, "likely_cause")),
          .next = advice_in(field_in(incident, "next")),
          .timeline = timeline_of(incident)};
}

std::vector<MaintainedRow> maintained_rows(const json& maintenance, WallTime now) {
  std::vector<MaintainedRow> rows;
  const auto known = [](const std::string& text) {
    return text.empty() ? std::string(kUnknownValue) : text;
  };
  for (const auto& member : list_in(maintenance, "members")) {
    const auto stopped = time_in(member, "stopped_at");
    const auto down = number_in(member, "down_seconds");
    const auto behind = number_in(member, "behind");
    auto state = text_in(member, "state");
    if (state == "catches_up") state = "catching up";
    if (state == "waits") state = "waiting";
    rows.push_back({.name = text_in(member, "name"),
                    .role = text_in(member, "role"),
                    .state = std::move(state),
                    .stopped = known(stopped ? moment_text(*stopped, now) : ""),
                    .down = known(down ? age_text(*down) : ""),
                    .behind = known(behind ? digits(*behind, 1) : ""),
                    .version = known(text_in(member, "version"))});
  }
  return rows;
}

// The newest one that has not ended, or else the last one.
const json* find_maintenance(const json& page) {
  const json* found = nullptr;
  for (const auto& each : list_in(page, "maintenance")) {
    const bool is_open = text_in(each, "state") != "ended";
    if (found == nullptr || is_open) found = &each;
    if (is_open) break;
  }
  return found;
}

Maintenance maintenance_of(const json& page, WallTime now) {
  Maintenance out{.is_known = page.is_object()};
  const auto* const found = find_maintenance(page);
  if (found == nullptr) return out;
  out.headline = headline_at(field_in(*found, "headline"), now);
  const auto until = time_in(*found, "until");
  const auto reason = text_in(*found, "reason");
  out.members = maintained_rows(*found, now);
  out.about = fmt::format("by {} until {}{}. {:.0f} of {} members done.", text_in(*found, "by"),
                          until ? since_text(*until, now) : std::string(kUnknownValue),
                          reason.empty() ? "" : ": " + reason,
                          number_in(*found, "done").value_or(0), out.members.size());
  if (text_in(*found, "state") != "ended") {
    for (const auto& step : list_in(*found, "steps")) out.steps.push_back(advice_in(step));
  }
  for (const auto& alert : list_in(*found, "suppressed"))
    out.unsent.insert(out.unsent.begin(), text_in(alert, "text"));
  return out;
}

// Of the status, or of a row of /clusters. Monitors of release 0.2.0 send none.
model::Headline headline_in(const json& cluster) {
  const auto& found = field_in(cluster, "headline");
  const auto state = text_in(cluster, "state");
  if (found.is_null())
    return {.text = state.empty() ? "Status unknown." : fmt::format("The state is {}.", state),
            .impact = {}};
  return headline_at(found, time_in(cluster, "timestamp").value_or(WallTime{}));
}

// As in the dashboard: the worst first, then the clusters that can lose the fewest members, then
// the oldest problem.
std::tuple<int, double, WallTime> urgency_of(const json& cluster, const model::Headline& headline) {
  constexpr std::array kOrder{model::Tone::kCritical, model::Tone::kUnknown, model::Tone::kWarning,
                              model::Tone::kNotice, model::Tone::kOk};
  const auto place = std::ranges::find(kOrder, headline.tone) - kOrder.begin();
  if (headline.tone == model::Tone::kOk) return {static_cast<int>(place), 0, WallTime{}};
  constexpr double kUnknownSpare = std::numeric_limits<double>::infinity();
  const double spare = flag_in(cluster, "has_quorum") == false
                           ? -1
                           : number_in(cluster, "failures_tolerated").value_or(kUnknownSpare);
  return {static_cast<int>(place), spare, headline.since.value_or(WallTime{})};
}

}  // namespace

Tone tone_of_severity(const std::string& severity) {
  if (severity == "critical") return Tone::kCritical;
  return severity == "warning" ? Tone::kWarning : Tone::kNone;
}

ClusterData cluster_data(const Pages& pages) {
  ClusterData out;
  out.name = text_in(pages.status, "cluster");
  out.at = time_in(pages.status, "timestamp").value_or(WallTime{});
  out.members = member_rows(pages);
  out.quorum = quorum_of(pages, out.members);
  out.headline = headline_in(pages.status);
  out.facts = facts_of(pages, out.at);
  out.next = advice_in(field_in(pages.status, "next"));
  out.incident = incident_of(pages, out.at);
  out.maintenance = maintenance_of(pages.maintenance, out.at);
  out.cause = cause_text(field_in(pages.status, "cause"));
  out.peers = peer_rows(pages);
  out.alerts = alert_rows(pages);
  out.events = event_rows(pages.events);
  out.history = pages.history;
  out.current = current_values(pages.metrics);
  return out;
}

std::vector<ClusterRow> cluster_rows(const json& clusters) {
  struct Ranked {
    ClusterRow row;
    std::tuple<int, double, WallTime> urgency;
  };
  std::vector<Ranked> rows;
  for (const auto& cluster : list_in(clusters, "clusters")) {
    const auto up = number_in(cluster, "available");
    const auto voters = number_in(cluster, "member_count");
    const auto headline = headline_in(cluster);
    ClusterRow row{.name = text_in(cluster, "name"),
                   .tone = tone_of(headline.tone),
                   .text = fmt::format("{} {}", headline.text, headline.impact),
                   .version = text_in(cluster, "version_max")};
    if (up && voters && text_in(cluster, "state") != "unknown")
      row.quorum = {.voters = static_cast<int>(*voters), .up = static_cast<int>(*up)};
    rows.push_back({std::move(row), urgency_of(cluster, headline)});
  }
  std::ranges::stable_sort(rows, [](const Ranked& one, const Ranked& other) {
    if (one.urgency != other.urgency) return one.urgency < other.urgency;
    return is_before_by_name(one.row.name, other.row.name);
  });
  std::vector<ClusterRow> out;
  for (auto& one : rows) out.push_back(std::move(one.row));
  return out;
}

}  // namespace etcdmon::top
