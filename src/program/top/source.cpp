#include "top/source.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include <fmt/format.h>

#include "openapi/rejected_requests.hpp"
#include "top/values.hpp"

namespace etcdmon::top {

namespace {

Quorum quorum_of(const Pages& pages) {
  const auto& voters = pages.status.voters;
  const auto& up = pages.status.available;
  if (!voters || !up || pages.status.state == "unknown") return {};
  const auto& names = pages.status.partition.cut_off;
  const auto cut_off = std::ranges::count_if(pages.members.members, [&names](const auto& member) {
    return member.voter == true && std::ranges::count(names, member.name) > 0;
  });
  const int cut = std::min(static_cast<int>(cut_off), static_cast<int>(*up));
  return {.voters = static_cast<int>(*voters), .up = static_cast<int>(*up) - cut, .cut_off = cut};
}

// For sentences of the monitor: quotes replace the backticks around commands and keys.
std::string with_quotes(std::string text) {
  std::ranges::replace(text, '`', '"');
  return text;
}

// `step`: the next step, or a step of a maintenance.
model::Advice advice_in(const auto& step) {
  model::Advice advice{.text = with_quotes(step.text), .host = step.host, .touches = step.touches};
  // Its line breaks stay, since it is to be copied; the screen shows each line by itself.
  advice.command = step.command;
  advice.where = step.where;
  advice.then = with_quotes(step.then);
  advice.then_command = step.then_command;
  return advice;
}

// "The disk of m2 is slow (likely)"
std::string cause_sentence(std::string text, const std::string& certainty) {
  if (text.ends_with('.')) text.pop_back();
  return text.empty() ? "" : fmt::format("{} ({})", text, certainty);
}

// "The disk of m2 is slow (likely): fsync p90 of m2 is 480 ms, of the others at most 3 ms"
std::string cause_text(const openapi::SlowdownCause& cause) {
  const auto text = cause_sentence(cause.text, cause.certainty);
  return text.empty() || cause.evidence.empty() ? text : text + ": " + cause.evidence.front();
}

double seconds_between(WallTime from, WallTime to) {
  return std::chrono::duration<double>(to - from).count();
}

std::string alarms_text(const Pages& pages) {
  const auto& alarms = pages.status.alarms;
  const auto text = !alarms           ? std::string("alarms unknown")
                    : alarms->empty() ? std::string("no alarms")
                                      : count_text(static_cast<double>(alarms->size()), "alarm");
  return pages.alerts ? text : text + ", alerts unknown";
}

std::string certificates_text(const openapi::Members& members) {
  std::optional<double> least;
  for (const auto& member : members.members) {
    for (const auto& certificate : member.certificates) {
      const auto& days = certificate.days_left;
      if (days && (!least || *days < *least)) least = days;
    }
  }
  return least ? fmt::format("TLS {:.0f} d left", *least) : std::string();
}

std::string read_text(const openapi::Members& members, WallTime now) {
  std::optional<WallTime> newest;
  for (const auto& member : members.members) {
    const auto& read = member.reads.linearizable;
    const auto& at = read.at;
    if (read.ok == true && at && (!newest || *at > *newest)) newest = at;
  }
  if (!newest) return {};
  return fmt::format("last linearizable read {} ago", age_text(seconds_between(*newest, now)));
}

// Empty unless it is soon, because the line is short.
std::string time_to_full_text(const openapi::CurrentMetrics& metrics, WallTime now) {
  constexpr auto kSoon = std::chrono::days(7);
  const auto& forecast = metrics.db_full_at;
  const auto& earliest = forecast.earliest;
  return earliest && *earliest - now < kSoon ? ", " + forecast.text : "";
}

std::string monitors_text(const openapi::Monitors& page) {
  const auto& monitors = page.monitors;
  if (!page.problem.empty()) return page.problem;
  if (monitors.size() < 2) return {};
  std::string out;
  for (const auto& monitor : monitors) {
    const auto& state = monitor.state;
    out += fmt::format("{}{} {}", out.empty() ? "" : ", ", monitor.name,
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
  const auto& leader = pages.status.leader;
  const auto& since = pages.leader.since;
  if (!leader.empty())
    out.leader = since ? fmt::format("leader {} since {}", leader, since_text(*since, now))
                       : fmt::format("leader {}", leader);
  const auto& oldest = pages.status.version_min;
  const auto& newest = pages.status.version_max;
  out.version = oldest == newest ? oldest : fmt::format("{} to {}", oldest, newest);
  out.alarms = alarms_text(pages);
  const auto& quota = pages.metrics.db_quota;
  out.database = quota ? percent_text(pages.metrics.db_size, quota) + " of quota" : "quota unknown";
  out.database += time_to_full_text(pages.metrics, now);
  const auto& backup = pages.status.backup.last;
  out.backup =
      backup ? "backup " + age_text(seconds_between(*backup, now)) + " ago" : "no known backup";
  out.certificates = certificates_text(pages.members);
  out.read = read_text(pages.members, now);
  out.rejected = openapi::rejected_requests_text(pages.metrics);
  return out;
}

CurrentValues current_values(const openapi::CurrentMetrics& metrics) {
  const auto current = [&metrics](const char* metric, openapi::Number window) {
    return CurrentValue{.value = metrics.totals[metric], .window = window};
  };
  const char* const read_latency = read_latency_metric(metrics);
  CurrentValues out{.reads = current("read_requests_per_second", metrics.windows.rates_seconds),
                    .writes = current("write_requests_per_second", metrics.windows.rates_seconds),
                    .read_latency = current(read_latency, metrics.windows.probes_seconds),
                    .fsync = current("wal_fsync_p99_seconds", metrics.windows.quantiles_seconds)};
  out.read_latency.is_median = std::string_view(read_latency) == "probe_read_p50_seconds";
  const auto& failing = metrics.failing;
  out.reads.is_failing = failing.reads == true;
  out.writes.is_failing = failing.writes == true;
  return out;
}

std::set<std::string> down_ids(const openapi::Members& members) {
  std::set<std::string> out;
  for (const auto& member : members.members) {
    if (is_down(member)) out.insert(member.id_hex);
  }
  return out;
}

PeerCell peer_cell(const openapi::Peer& peer, bool down) {
  const auto& state = peer.state;
  if (state == "self") return {.text = "·"};
  if (down) return {.text = "down", .tone = Tone::kUnknown};
  if (state == "cut") return {.text = "✗ cut", .tone = Tone::kCritical};
  if (state == "suspect") return {.text = "cut?", .tone = Tone::kWarning};
  if (const auto rtt = peer.rtt_ms) return {.text = digits(*rtt, 2), .up = true};
  if (state == "up") return {.text = "up", .up = true};
  return {.text = std::string(kUnknownValue), .tone = Tone::kUnknown};
}

std::vector<PeerRow> peer_rows(const Pages& pages) {
  const auto down = down_ids(pages.members);
  std::vector<const openapi::PeerRow*> order;
  for (const auto& row : pages.peers.matrix) order.push_back(&row);
  std::ranges::stable_sort(
      order, [](const auto* a, const auto* b) { return is_before_by_name(a->name, b->name); });
  std::vector<PeerRow> out;
  for (const auto* row : order) {
    PeerRow peers{.name = row->name};
    const auto& from = row->id_hex;
    for (const auto* other : order) {
      const auto& to = other->id_hex;
      PeerCell cell{.text = std::string(kUnknownValue), .tone = Tone::kUnknown};
      for (const auto& peer : row->peers) {
        if (peer.id_hex == to) cell = peer_cell(peer, down.contains(from) || down.contains(to));
      }
      peers.cells.push_back(std::move(cell));
    }
    out.push_back(std::move(peers));
  }
  return out;
}

std::vector<AlertRow> alert_rows(const Pages& pages) {
  std::map<std::string, std::string> acknowledged;
  for (const auto& each : pages.acknowledgements.acknowledgements)
    acknowledged[each.alert_id] = each.by;
  std::vector<const openapi::ListedAlert*> ranked;
  for (const auto& alert : pages.alerts.alerts) ranked.push_back(&alert);
  std::ranges::stable_sort(ranked, {}, &openapi::ListedAlert::rank);
  std::vector<AlertRow> out;
  for (const auto* const listed : ranked) {
    const auto& alert = *listed;
    AlertRow row{
        .id = alert.id,
        .incident = alert.incident_id,
        .tone = tone_of_severity(alert.severity),
        .rule = alert.rule,
        .summary = with_quotes(alert.problem_ended_at ? alert.headline.text : alert.summary),
        .detail = with_quotes(alert.detail),
        .comment = alert.acknowledgement.comment,
        .notified = alert.notified,
        .not_notified = alert.not_notified,
        .pending = alert.state != "firing",
        .is_folded = !alert.folded_into.empty() || alert.problem_ended_at.has_value(),
        .is_planned = !alert.maintenance_id.empty(),
        .since = alert.pending_since,
        .next = advice_in(alert.next)};
    row.acknowledged_by = acknowledged[row.id];
    if (row.pending || row.is_planned || alert.problem_ended_at) row.tone = Tone::kNone;
    out.push_back(std::move(row));
  }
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

std::vector<EventRow> event_rows(const openapi::Events& events) {
  std::vector<EventRow> out;
  for (const auto& event : events.events) {
    const auto& at = event.at;
    if (!at) continue;
    const auto& type = event.type;
    const bool good = std::ranges::find(kGoodEvents, type) != kGoodEvents.end();
    EventRow row{.at = *at,
                 .tone = good ? Tone::kGood : tone_of_severity(event.severity),
                 .text = with_quotes(event.text)};
    const auto mark = std::ranges::find(kMarkedEvents, type, &MarkedEvent::type);
    if (mark != kMarkedEvents.end()) {
      const auto& member = event.member;
      row.mark = fmt::format(fmt::runtime(mark->text), member.empty() ? event.subject : member);
    }
    out.push_back(std::move(row));
  }
  return out;
}

std::string handling_of(const openapi::IncidentStory& incident) {
  const auto& acknowledgement = incident.acknowledgement;
  const auto& by = acknowledgement.by;
  const auto& unsent = incident.not_notified;
  if (by.empty()) return unsent.empty() ? "Not acknowledged." : "Not acknowledged. " + unsent;
  const auto& comment = acknowledgement.comment;
  return by + " is working on it" + (comment.empty() ? "." : fmt::format(": “{}”", comment));
}

std::vector<EventRow> timeline_of(const openapi::IncidentStory& incident) {
  std::vector<EventRow> rows;
  for (const auto& entry : incident.facts) {
    const auto& by = entry.by;
    auto text = entry.text;
    if (entry.kind == "acknowledgement")
      text =
          fmt::format("{} acknowledged it{}", by, text.empty() ? "." : fmt::format(": “{}”", text));
    else if (!by.empty())
      text = fmt::format("{}: “{}”", by, text);
    if (entry.until) text += fmt::format(" Ended at {}.", hour_minute_text(*entry.until));
    rows.push_back({.at = entry.since.value_or(WallTime{}), .text = std::move(text)});
  }
  std::ranges::reverse(rows);
  return rows;
}

IncidentStory incident_of(const Pages& pages, WallTime now) {
  const auto& incident = pages.incident;
  // Without alerts, incidents are not requested.
  const bool has_alerts = !pages.alerts.alerts.empty();
  const bool is_known =
      has_alerts ? static_cast<bool>(pages.incidents) : static_cast<bool>(pages.alerts);
  if (!incident) return {.is_known = is_known};
  const auto headline = headline_at(incident.headline, now);
  const auto& cause = incident.likely_cause;
  return {.is_known = true,
          .id = incident.id,
          .headline = fmt::format("{} {}", headline.text, headline.impact),
          .handling = handling_of(incident),
          .cause = cause.ended_at ? "" : cause_sentence(cause.text, cause.certainty),
          .next = advice_in(incident.next),
          .timeline = timeline_of(incident)};
}

std::vector<MaintainedRow> maintained_rows(const openapi::Maintenance& maintenance, WallTime now) {
  std::vector<MaintainedRow> rows;
  const auto known = [](const std::string& text) {
    return text.empty() ? std::string(kUnknownValue) : text;
  };
  for (const auto& member : maintenance.members) {
    const auto& stopped = member.stopped_at;
    const auto& down = member.down_seconds;
    const auto& behind = member.behind;
    auto state = member.state;
    if (state == "catches_up") state = "catching up";
    if (state == "waits") state = "waiting";
    rows.push_back({.name = member.name,
                    .role = member.role,
                    .state = std::move(state),
                    .stopped = known(stopped ? moment_text(*stopped, now) : ""),
                    .down = known(down ? age_text(*down) : ""),
                    .behind = known(behind ? digits(static_cast<double>(*behind), 1) : ""),
                    .version = known(member.version)});
  }
  return rows;
}

// The newest one that has not ended, or else the last one.
const openapi::Maintenance* find_maintenance(const openapi::MaintenanceList& page) {
  const openapi::Maintenance* found = nullptr;
  for (const auto& each : page.maintenance) {
    const bool is_open = each.state != "ended";
    if (found == nullptr || is_open) found = &each;
    if (is_open) break;
  }
  return found;
}

Maintenance maintenance_of(const openapi::MaintenanceList& page, WallTime now) {
  Maintenance out{.is_known = static_cast<bool>(page)};
  const auto* const found = find_maintenance(page);
  if (found == nullptr) return out;
  out.headline = headline_at(found->headline, now);
  const auto& until = found->until;
  const auto& reason = found->reason;
  out.members = maintained_rows(*found, now);
  out.about = fmt::format("by {} until {}{}. {} of {} members done.", found->by,
                          until ? since_text(*until, now) : std::string(kUnknownValue),
                          reason.empty() ? "" : ": " + reason,
                          found->done ? std::to_string(*found->done) : std::string(kUnknownValue),
                          out.members.size());
  if (found->state != "ended") {
    for (const auto& step : found->steps) out.steps.push_back(advice_in(step));
  }
  for (const auto& alert : found->suppressed) out.unsent.insert(out.unsent.begin(), alert.text);
  return out;
}

// Of the status, or of a row of /clusters.
model::Headline headline_in(const auto& cluster) {
  const auto& found = cluster.headline;
  if (!found) return {.text = "Status unknown.", .impact = {}};
  return headline_at(found, cluster.timestamp.value_or(WallTime{}));
}

}  // namespace

Tone tone_of(model::Tone tone) {
  constexpr std::array kTones{Tone::kGood, Tone::kWarning, Tone::kWarning, Tone::kCritical,
                              Tone::kUnknown};
  return kTones.at(static_cast<std::size_t>(tone));
}

model::Headline headline_at(const openapi::Headline& found, WallTime now) {
  model::Headline headline{.text = found.text,
                           .impact = found.impact,
                           .tone = model::parse_tone(found.tone),
                           .since = found.since,
                           .until = found.until};
  headline.text = with_times(headline.text, headline, now);
  headline.impact = with_times(headline.impact, headline, now);
  return headline;
}

Tone tone_of_severity(const std::string& severity) {
  if (severity == "critical") return Tone::kCritical;
  return severity == "warning" ? Tone::kWarning : Tone::kNone;
}

ClusterData cluster_data(const Pages& pages) {
  ClusterData out;
  out.name = pages.status.cluster;
  out.at = pages.status.timestamp.value_or(WallTime{});
  out.members = member_rows(pages);
  out.quorum = quorum_of(pages);
  out.headline = headline_in(pages.status);
  if (const auto& ended = pages.status.ended; ended.at)
    out.ended = fmt::format("Ended at {}{}: {}", since_text(*ended.at, out.at),
                            ended.is_end_unobserved == true ? " or later" : "", ended.text);
  out.facts = facts_of(pages, out.at);
  out.next = advice_in(pages.status.next);
  out.incident = incident_of(pages, out.at);
  out.maintenance = maintenance_of(pages.maintenance, out.at);
  out.cause = cause_text(pages.status.cause);
  out.peers = peer_rows(pages);
  out.alerts = alert_rows(pages);
  out.events = event_rows(pages.events);
  out.history = pages.history;
  out.current = current_values(pages.metrics);
  return out;
}

std::vector<ClusterRow> cluster_rows(const openapi::Clusters& clusters) {
  std::vector<const openapi::ClusterSummary*> ranked;
  for (const auto& cluster : clusters.clusters) ranked.push_back(&cluster);
  std::ranges::stable_sort(ranked, [](const auto* one, const auto* other) {
    if (one->urgency != other->urgency) return one->urgency > other->urgency;
    return is_before_by_name(one->name, other->name);
  });
  std::vector<ClusterRow> out;
  for (const auto* const summary : ranked) {
    const auto& cluster = *summary;
    const auto& up = cluster.available;
    const auto& voters = cluster.member_count;
    const auto headline = headline_in(cluster);
    ClusterRow row{.name = cluster.name,
                   .tone = tone_of(headline.tone),
                   .text = fmt::format("{} {}", headline.text, headline.impact),
                   .version = cluster.version_max};
    if (up && voters && cluster.state != "unknown")
      row.quorum = {.voters = static_cast<int>(*voters), .up = static_cast<int>(*up)};
    out.push_back(std::move(row));
  }
  return out;
}

}  // namespace etcdmon::top
