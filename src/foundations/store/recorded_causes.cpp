#include "store/recorded_causes.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/rfc3339.hpp"
#include "model/event.hpp"
#include "model/keyless_causes.hpp"
#include "store/history/shared_events.hpp"

namespace etcdmon::store {

namespace {

using model::RecordedCause;
using nlohmann::json;

constexpr std::string_view kOpenCausesFolder = "open_causes/";
// In the order of RisenLoad.
constexpr auto kRisenLoads =
    std::to_array<std::string_view>({"writes", "reads", "sent_bytes", "other"});

json time_or_null(const std::optional<WallTime>& at) {
  return at ? json(to_rfc3339(*at)) : json();
}

std::optional<WallTime> optional_time(const json& object, const char* key) {
  const auto text = object.value(key, json());
  const auto at = parse_rfc3339(text.is_string() ? text.get<std::string>() : std::string());
  return at ? std::optional(*at) : std::nullopt;
}

json cause_to_json(const RecordedCause& cause) {
  const auto& diagnosis = cause.diagnosis;
  auto evidence = json::array();
  for (const auto& each : diagnosis.evidence) {
    evidence.push_back({{"text", each.text},
                        {"metric", each.metric},
                        {"member", each.member},
                        {"at", time_or_null(each.at)}});
  }
  json out{{"kind", name_of(diagnosis.kind)},
           {"text", diagnosis.text},
           {"certainty", name_of(diagnosis.certainty)},
           {"member", diagnosis.member},
           {"members", diagnosis.members},
           {"culprit", diagnosis.culprit},
           {"evidence", std::move(evidence)},
           {"since", to_rfc3339(cause.since)},
           {"until", time_or_null(cause.until)},
           {"end_known", cause.is_end_known},
           {"alert_ids", cause.alerts},
           {"severity", name_of(cause.severity)}};
  if (cause.load != model::RisenLoad::kWrites)
    out["load"] = kRisenLoads.at(static_cast<std::size_t>(cause.load));
  return out;
}

// nullopt: it is damaged, or not a record.
std::optional<RecordedCause> cause_from_json(const json& object) {
  try {
    const auto since = optional_time(object, "since");
    if (!since) return std::nullopt;
    RecordedCause cause{
        .diagnosis = {.kind = model::parse_cause_kind(object.value("kind", "")),
                      .text = object.value("text", ""),
                      .certainty = model::parse_certainty(object.value("certainty", "")),
                      .member = object.value("member", "")},
        .since = *since,
        .until = optional_time(object, "until"),
        .is_end_known = object.value("end_known", true),
        .alerts = object.value("alert_ids", std::vector<std::string>()),
        .severity = parse_severity(object.value("severity", ""))};
    cause.diagnosis.members = object.value("members", std::vector<std::string>());
    cause.diagnosis.culprit = object.value("culprit", "");
    if (!object.contains("members")) model::derive_key(cause.diagnosis);
    const auto* const load = std::ranges::find(kRisenLoads, object.value("load", ""));
    if (load != kRisenLoads.end())
      cause.load = static_cast<model::RisenLoad>(load - kRisenLoads.begin());
    for (const auto& each : object.at("evidence")) {
      cause.diagnosis.evidence.push_back({.text = each.value("text", ""),
                                          .metric = each.value("metric", ""),
                                          .member = each.value("member", ""),
                                          .at = optional_time(each, "at")});
    }
    return cause;
  } catch (const json::exception&) {
    return std::nullopt;
  }
}

// Names may contain invalid UTF-8.
std::string dump_causes(const json& value) {
  return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

}  // namespace

std::optional<RecordedCause> cause_of_event(const EventLogEntry& event) {
  const auto detail = json::parse(event.detail, nullptr, false);
  if (auto cause = cause_from_json(detail)) return cause;
  if (event.type != name_of(model::EventKind::kCauseFound)) return std::nullopt;
  // Release 0.5.0 recorded likely causes with their member, and no end.
  const auto member = detail.is_object() ? detail.value("member", json()) : json();
  RecordedCause cause{.diagnosis = {.kind = model::parse_cause_kind(event.subject),
                                    .text = event.text,
                                    .certainty = model::Certainty::kLikely,
                                    .member = member.is_string() ? member.get<std::string>() : ""},
                      .since = event.at};
  model::derive_key(cause.diagnosis);
  return cause;
}

std::string to_event_detail(const RecordedCause& cause) {
  return dump_causes(cause_to_json(cause));
}

std::vector<std::string> cause_event_types() {
  using enum model::EventKind;
  std::vector<std::string> types;
  for (const auto kind : {kCauseFound, kCauseEnded, kWritesRose, kWritesFell, kReadsRose,
                          kReadsFell, kValueRose, kValueFell})
    types.emplace_back(name_of(kind));
  return types;
}

std::vector<RecordedCause> causes_in(std::span<const EventLogEntry> events,
                                     std::span<const RecordedCause> current, WallTime from,
                                     WallTime to) {
  std::vector<RecordedCause> all;
  std::vector<RecordedCause> starts;
  const auto add = [&](RecordedCause cause) {
    if (!cause.overlaps(from, to)) return;
    const bool is_known = std::ranges::any_of(all, [&cause](const RecordedCause& other) {
      // Monitors that share a database find a cause at different times.
      return std::chrono::abs(other.since - cause.since) < SharedEvents::kApart &&
             other.start_event() == cause.start_event() &&
             other.diagnosis.members == cause.diagnosis.members &&
             other.diagnosis.key().agrees_with(cause.diagnosis.key());
    });
    if (!is_known) all.push_back(std::move(cause));
  };
  for (const auto& cause : current) add(cause);
  for (const auto& event : events) {
    auto cause = cause_of_event(event);
    if (cause && cause->until)
      add(*std::move(cause));
    else if (cause)
      starts.push_back(*std::move(cause));
  }
  for (auto& start : starts) {
    start.until = start.since;
    start.is_end_known = false;
    add(std::move(start));
  }
  std::ranges::stable_sort(all, {}, &RecordedCause::since);
  return all;
}

Change save_open_causes(const std::string& cluster, std::span<const RecordedCause> causes) {
  auto key = std::string(kOpenCausesFolder) + cluster;
  Change change;
  if (causes.empty()) {
    change.remove.push_back({Kind::kMonitor, std::move(key)});
    return change;
  }
  auto list = json::array();
  for (const auto& cause : causes) list.push_back(cause_to_json(cause));
  change.put.push_back({Kind::kMonitor, std::move(key), dump_causes(list)});
  return change;
}

Result<std::map<std::string, std::vector<RecordedCause>>> load_open_causes(StateStore& store) {
  ETCDMON_TRY(const auto records, store.load(Kind::kMonitor));
  std::map<std::string, std::vector<RecordedCause>> all;
  for (const auto& record : records) {
    if (!record.key.starts_with(kOpenCausesFolder)) continue;
    // A damaged record costs the end of a cause, which is no reason not to start.
    for (const auto& each : json::parse(record.body, nullptr, false)) {
      if (auto cause = cause_from_json(each))
        all[record.key.substr(kOpenCausesFolder.size())].push_back(*std::move(cause));
    }
  }
  return all;
}

}  // namespace etcdmon::store
