#include "store/recorded_causes.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/stored_codecs.hpp"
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

struct CauseFormat {
  using Json = json;

  // A damaged time is unknown.
  static constexpr stored::Codec<std::optional<WallTime>, Json> kTimeIfValid{
      [](const std::optional<WallTime>& at) { return at ? Json(to_rfc3339(*at)) : Json(); },
      [](const Json& text) {
        const auto at = parse_rfc3339(text.is_string() ? text.get<std::string>() : std::string());
        return at ? std::optional(*at) : std::nullopt;
      }};

  static void fields(model::CauseEvidence& evidence, auto& field) {
    field.optional("text", evidence.text);
    field.optional("metric", evidence.metric);
    field.optional("member", evidence.member);
    field.optional("at", evidence.at, kTimeIfValid);
  }

  static void fields(RecordedCause& cause, auto& field) {
    using model::RisenLoad;
    auto& diagnosis = cause.diagnosis;
    field.optional("kind", diagnosis.kind, stored::kParsedBy<model::parse_cause_kind>);
    field.optional("text", diagnosis.text);
    field.optional("certainty", diagnosis.certainty, stored::kParsedBy<model::parse_certainty>);
    field.optional("member", diagnosis.member);
    field.optional("members", diagnosis.members);
    field.optional("culprit", diagnosis.culprit);
    field.when_read([&](const Json& saved) {
      if (!saved.contains("members")) model::derive_key(diagnosis);
      if (!saved.contains("severity")) cause.severity = model::Severity::kWarning;
    });
    field("evidence", diagnosis.evidence);
    field("since", cause.since, stored::kRfc3339);
    field.optional("until", cause.until, kTimeIfValid);
    field.optional("end_known", cause.is_end_known);
    field.optional("alert_ids", cause.alerts);
    field.optional("severity", cause.severity, stored::kParsedBy<parse_severity>);
    field.sparse("load", cause.load,
                 stored::Names<RisenLoad>{.names = kRisenLoads, .unknown = RisenLoad::kWrites});
  }
};

// nullopt: it is damaged, or not a record.
std::optional<RecordedCause> cause_from_json(const json& object) {
  try {
    RecordedCause cause;
    stored::Reader<CauseFormat>::read(object, cause);
    return cause;
  } catch (const std::exception&) {
    return std::nullopt;
  }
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
  return stored::to_text<CauseFormat>(cause);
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
  const std::vector list(causes.begin(), causes.end());
  change.put.push_back({Kind::kMonitor, std::move(key), stored::to_text<CauseFormat>(list)});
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
