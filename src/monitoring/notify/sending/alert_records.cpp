#include "notify/sending/alert_records.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "alert/headline/headline.hpp"
#include "base/stored_codecs.hpp"
#include "model/keyless_causes.hpp"
#include "model/verdict.hpp"
#include "notify/detail/json_text.hpp"
#include "store/alert_json.hpp"
#include "store/history/events.hpp"
#include "store/presence.hpp"

namespace etcdmon::notify {

namespace {

using alert::GroupEntry;
using alert::SentAlert;
using detail::Json;
using stored::kParsedBy;
using stored::kUnixNanos;
using SentState = SentAlert::State;
using Names = std::vector<std::string>;

// Release 0.1.0 kept one state for all channels of a group.
constexpr const char* kSharedState = "told";
constexpr const char* kSharedChannels = "told_to";

std::int64_t count_of(WallTime time) {
  return time.time_since_epoch().count();
}

WallTime time_of(const Json& json) {
  return WallTime(Duration(json.get<std::int64_t>()));
}

Now moment_of(const Json& json, Now now) {
  const auto wall = time_of(json);
  return {now.steady - std::max(Duration(0), now.wall - wall), wall};
}

std::optional<Now> moment_in(const Json& json, const char* key, Now now) {
  const auto found = json.find(key);
  return found == json.end() || found->is_null() ? std::nullopt
                                                 : std::optional(moment_of(*found, now));
}

Json count_or_null(const std::optional<Now>& moment) {
  return moment ? Json(count_of(moment->wall)) : Json(nullptr);
}

model::Severity severity_in(const Json& json, const char* key) {
  return store::parse_severity(json.at(key).get<std::string>());
}

// Release 0.2.0 did not save it: the channel was notified of the alert, so it knows the impact.
model::Impact impact_in(const Json& json, const model::NotifiedAlert& alert) {
  const auto found = json.find("impact");
  return found == json.end() ? alert::impact_of(alert.rule, alert.subject)
                             : model::parse_impact(found->get<std::string>());
}

constexpr std::array<std::pair<SentState, const char*>, 3> kStates{
    {{SentState::kFiring, "firing"},
     {SentState::kClosed, "closed"},
     {SentState::kResolved, "resolved"}}};

const char* state_name(SentState state) {
  return std::ranges::find(kStates, state, &std::pair<SentState, const char*>::first)->second;
}

SentState state_named(const std::string& name) {
  for (const auto& [state, known] : kStates) {
    if (name == known) return state;
  }
  return SentState::kFiring;
}

// The store writes whole notifications, so the alert is put into one.
std::string encode(const model::NotifiedAlert& alert) {
  model::Notification notification;
  notification.alerts.push_back(alert);
  return store::to_json(notification);
}

model::NotifiedAlert decode_alert(const Json& text) {
  auto notification = store::parse_notification(text.get<std::string>());
  if (!notification || notification->alerts.empty()) return {};
  return std::move(notification->alerts.front());
}

Json encode(const alert::SentPage& page) {
  return {{"key", page.key},
          {"destination", page.destination},
          {"opened_at", count_of(page.opened_at)},
          {"outage_ended", page.outage_ended},
          {"is_return", page.is_return}};
}

alert::SentPage page_in(const Json& state) {
  const auto page = state.find("page");
  if (page == state.end()) return {};
  return {.key = page->at("key").get<std::string>(),
          .destination = page->at("destination").get<std::string>(),
          .opened_at = time_of(page->at("opened_at")),
          .outage_ended = page->value("outage_ended", false),
          .is_return = page->value("is_return", false)};
}

Json encode(const GroupEntry& entry) {
  Json sent = Json::object();
  for (const auto& [channel, state] : entry.sent) {
    sent[channel] = {{"state", state_name(state.state)},
                     {"severity", model::name_of(state.severity)},
                     {"highest", model::name_of(state.highest)},
                     {"impact", model::name_of(state.impact)},
                     {"at", count_of(state.at.wall)}};
    if (state.end_shown) sent[channel]["end_shown"] = true;
    if (state.is_implied) sent[channel]["implied"] = true;
    if (state.acknowledgement_shown) sent[channel]["acknowledgement_shown"] = true;
    if (state.page != alert::SentPage{}) sent[channel]["page"] = encode(state.page);
    sent[channel]["slowness"] = state.slowness;
    if (state.returned) sent[channel]["returned"] = true;
    if (!state.bases.empty()) sent[channel]["bases"] = state.bases;
  }
  Json json{{"alert", encode(entry.alert)},
            {"acknowledged_news", entry.newly_acknowledged},
            {"critical_since", count_or_null(entry.critical_since)},
            {"sent", std::move(sent)}};
  if (!entry.handed_to.empty()) json["handed_to"] = entry.handed_to;
  if (!entry.first_labels.empty()) json["first_labels"] = entry.first_labels;
  return json;
}

// `channels` are those of the group. Release 0.1.0 applied `min_severity` later.
void decode_0_1_0(const Json& state, Names channels, Now now, const alert::RoutingOptions& options,
                  GroupEntry& entry) {
  const auto firing = moment_in(state, "firing", now);
  const bool resolved = state.at("resolved").get<bool>();
  if (resolved && !firing) return;
  SentAlert sent{.state = resolved ? SentState::kClosed : SentState::kFiring,
                 .severity = severity_in(state, "severity"),
                 .impact = alert::impact_of(entry.alert.rule, entry.alert.subject),
                 .at = moment_of(state.at("at"), now)};
  sent.highest = std::max(sent.severity, store::parse_severity(state.value("worst", "info")));
  if (resolved) channels.clear();
  for (auto& channel : state.value("awaited_by", Names())) channels.push_back(std::move(channel));
  for (const auto& channel : channels) {
    if (options.filter_of(channel).accepts_firing(sent.highest)) entry.sent.emplace(channel, sent);
  }
  if (!resolved && sent.severity == model::Severity::kCritical) entry.critical_since = firing;
}

Names bases_in(const Json& state) {
  auto bases = state.value("bases", Names());
  for (auto& basis : bases) basis = model::basis_with_key(std::move(basis));
  return bases;
}

GroupEntry decode_entry(const Json& json, const Names& channels, Now now,
                        const alert::RoutingOptions& options) {
  GroupEntry entry;
  entry.alert = decode_alert(json.at("alert"));
  entry.newly_acknowledged = json.value("acknowledged_news", false);
  entry.critical_since = moment_in(json, "critical_since", now);
  entry.first_labels = json.value("first_labels", promql::Labels());
  entry.handed_to = json.value("handed_to", Names());
  if (const auto sent = json.find("sent"); sent != json.end()) {
    for (const auto& [channel, state] : sent->items()) {
      // Up to 0.4.0, this was not saved. An upgrade repeats nothing.
      const double slowness =
          state.value("slowness", alert::notified_problem_of(entry.alert).slowness);
      entry.sent.emplace(
          channel, SentAlert{.state = state_named(state.at("state")),
                             .severity = severity_in(state, "severity"),
                             .highest = severity_in(state, "highest"),
                             .impact = impact_in(state, entry.alert),
                             .slowness = slowness,
                             .at = moment_of(state.at("at"), now),
                             .is_implied = state.value("implied", false),
                             .returned = state.value("returned", false),
                             .end_shown = state.value("end_shown", false),
                             .acknowledgement_shown = state.value("acknowledgement_shown", false),
                             .bases = bases_in(state),
                             .page = page_in(state)});
    }
  } else if (const auto shared = json.find(kSharedState); shared != json.end()) {
    decode_0_1_0(*shared, channels, now, options, entry);
  }
  return entry;
}

// Release 0.3.0 saved only the times of the problem that decides the headline, and 0.2.0 none.
std::optional<model::Outages> outages_by_effect(const model::Incident& incident) {
  const auto& effect = incident.effect;
  model::Outages outages;
  if (!alert::stops_writes(effect.rule)) {
    const bool is_known = !effect.rule.empty() && effect.level != model::Impact::kWritesFail;
    return is_known ? std::optional(outages) : std::nullopt;
  }
  const auto since = effect.since + effect.paused;
  if (const auto until = effect.until ? effect.until : incident.ended_at)
    outages.add({since, *until});
  else
    outages.ongoing_since = since;
  return outages;
}

// Incidents, silences and acknowledgements. Their IDs are the keys of their records.
struct AlertingFormat {
  using Json = detail::Json;

  static constexpr stored::Codec<model::Outage, Json> kOutage{
      [](const model::Outage& outage) {
        return Json::array({count_of(outage.since), count_of(outage.until)});
      },
      [](const Json& pair) { return model::Outage{time_of(pair.at(0)), time_of(pair.at(1))}; }};
  using Matchers = std::vector<promql::LabelMatcher>;
  static constexpr stored::Codec<Matchers, Names> kMatchers{
      [](const Matchers& matchers) {
        Names texts;
        for (const auto& matcher : matchers) texts.push_back(matcher.text());
        return texts;
      },
      [](const Names& texts) { return promql::parse_matchers(texts).value_or(Matchers()); }};

  static void fields(model::IncidentEffect& effect, auto& field) {
    field.optional("level", effect.level, kParsedBy<model::parse_impact>);
    field.optional("rule", effect.rule);
    field.optional("subject", effect.subject);
    field("since", effect.since, kUnixNanos);
    field.optional("paused", effect.paused, stored::kNanos);
    store::presence_field(effect.member_state, field);
    field.sparse("threshold", effect.threshold);
    field.sparse("until", effect.until, kUnixNanos);
    field.sparse("is_start_unobserved", effect.is_start_unobserved);
  }

  static void fields(model::Outages& outages, auto& field) {
    field("ended", outages.ended, kOutage);
    field.when_read([&](const Json& /*saved*/) {
      for (const auto& outage : std::exchange(outages.ended, {})) outages.add(outage);
    });
    field.sparse("ongoing_since", outages.ongoing_since, kUnixNanos);
  }

  static void fields(model::IncidentNote& note, auto& field) {
    field("at", note.at, kUnixNanos);
    field.optional("by", note.by);
    field.optional("text", note.text);
    field.sparse("acknowledges", note.acknowledges);
    field.sparse("accepted_loss", note.accepted_loss);
  }

  static void fields(model::CauseEvidence& evidence, auto& field) {
    field.optional("text", evidence.text);
    field.optional("metric", evidence.metric);
    field.optional("member", evidence.member);
    field.optional("unit", evidence.unit);
    field.sparse("before", evidence.before);
    field.sparse("now", evidence.now);
    field.sparse("at", evidence.at, kUnixNanos);
  }

  static void fields(model::Diagnosis& cause, auto& field) {
    field.optional("kind", cause.kind, kParsedBy<model::parse_cause_kind>);
    field.optional("text", cause.text);
    field.optional("certainty", cause.certainty, kParsedBy<model::parse_certainty>);
    field.optional("members", cause.members);
    field.optional("culprit", cause.culprit);
    field.when_read([&](const Json& saved) {
      if (!saved.contains("members")) model::derive_key(cause);
    });
    field("evidence", cause.evidence);
  }

  static void fields(model::ErrorBudget& budget, auto& field) {
    field.optional("left_seconds", budget.left_seconds);
    field.optional("seconds", budget.seconds);
    field.optional("period_seconds", budget.period_seconds);
  }

  static void fields(model::IncidentAnalysis& analysis, auto& field) {
    field("cause", analysis.cause);
    field.optional("ended_by", analysis.ended_by);
    field.sparse("cause_since", analysis.cause_since, kUnixNanos);
    field.sparse("cause_until", analysis.cause_until, kUnixNanos);
    field.sparse("budget", analysis.budget);
  }

  static void fields(alert::IncidentRecord& record, auto& field) {
    auto& incident = record.incident;
    field("key", incident.key);
    field("cluster", incident.cluster);
    field("cause", incident.cause);
    field.optional("title", incident.title);
    field("severity", incident.severity, kParsedBy<store::parse_severity>);
    field("started_at", incident.started_at, kUnixNanos);
    field("ended_at", incident.ended_at, kUnixNanos);
    field("alerts", incident.alerts);
    field.optional("effect", incident.effect);  // release 0.2.0 did not save it
    field("opened_by", record.opened_by);
    field.sparse("began_at", incident.began_at, kUnixNanos);
    field.sparse("outages", incident.outages);
    field.when_read([&](const Json& saved) {
      if (!saved.contains("outages")) incident.outages = outages_by_effect(incident);
    });
    field.only_if(incident.expired_leases > 0, "expired_leases", incident.expired_leases);
    field.sparse("is_end_unobserved", incident.is_end_unobserved);
    field.sparse("notes", incident.notes);
    field.sparse("analysis", incident.analysis);
  }

  static void fields(alert::Silence& silence, auto& field) {
    field("matchers", silence.matchers, kMatchers);
    field("starts_at", silence.starts_at, kUnixNanos);
    field("ends_at", silence.ends_at, kUnixNanos);
    field.optional("created_by", silence.created_by);
    field.optional("comment", silence.comment);
  }

  static void fields(alert::Acknowledgement& acknowledgement, auto& field) {
    field.optional("by", acknowledgement.by);
    field.optional("comment", acknowledgement.comment);
    field("at", acknowledgement.at, kUnixNanos);
    field("until", acknowledgement.until, kUnixNanos);
    field.sparse("impact", acknowledgement.impact, kParsedBy<model::parse_impact>);
    field.sparse("severity", acknowledgement.severity, kParsedBy<store::parse_severity>);
  }
};

std::string damage_prefix(const store::Record& record) {
  return std::string(name_of(record.kind)) + " " + record.key + ": ";
}

template <class T>
Result<T> parse_stored(const store::Record& record) {
  return stored::parse<AlertingFormat, T>(record.body,
                                          {ErrorCode::kDataLoss, damage_prefix(record)});
}

}  // namespace

store::Record record_of(const model::Alert& alert) {
  return {store::Kind::kAlert, alert.id, store::to_json(alert)};
}

store::Record record_of(const alert::NotificationGroup& group) {
  Json entries = Json::array();
  for (const auto& [id, entry] : group.entries) entries.push_back(encode(entry));
  Json last_sent = Json::object();
  for (const auto& [channel, at] : group.last_sent) last_sent[channel] = count_of(at.wall);
  const Json json{{"route", group.route},
                  {"labels", group.labels},
                  {"each_alone", group.single_alert},
                  {"entries", std::move(entries)},
                  {"first_seen", count_of(group.created_at.wall)},
                  {"last_sent_to", std::move(last_sent)},
                  {"escalated", group.escalated}};
  return {store::Kind::kGroup, group.key, detail::text_of(json)};
}

store::Record record_of(const alert::Silence& silence) {
  return {store::Kind::kSilence, silence.id, stored::to_text<AlertingFormat>(silence)};
}

store::Record record_of(const alert::Acknowledgement& acknowledgement) {
  return {store::Kind::kAcknowledgement, acknowledgement.alert_id,
          stored::to_text<AlertingFormat>(acknowledgement)};
}

store::Record record_of(const alert::IncidentRecord& record) {
  return {store::Kind::kIncident, record.incident.id, stored::to_text<AlertingFormat>(record)};
}

Result<alert::NotificationGroup> parse_group(const store::Record& record, Now now,
                                             const alert::RoutingOptions& options) {
  try {
    const auto json = Json::parse(record.body);
    alert::NotificationGroup group;
    group.key = record.key;
    group.route = json.at("route").get<std::string>();
    group.labels = json.at("labels").get<std::map<std::string, std::string>>();
    group.single_alert = json.value("each_alone", false);
    const auto channels = json.value(kSharedChannels, Names());
    for (const auto& item : json.at("entries")) {
      auto entry = decode_entry(item, channels, now, options);
      const auto id = entry.alert.id;
      if (!id.empty()) group.entries.emplace(id, std::move(entry));
    }
    group.created_at = moment_of(json.at("first_seen"), now);
    group.escalated = json.value("escalated", false);
    if (const auto sent = json.find("last_sent_to"); sent != json.end()) {
      for (const auto& [channel, at] : sent->items())
        group.last_sent.emplace(channel, moment_of(at, now));
    } else if (const auto last = moment_in(json, "last_sent", now)) {
      for (const auto& channel : channels) group.last_sent.emplace(channel, *last);
    }
    return group;
  } catch (const Json::exception& error) {
    return Error{ErrorCode::kDataLoss, damage_prefix(record) + error.what()};
  }
}

Result<alert::Silence> parse_silence(const store::Record& record) {
  ETCDMON_TRY(auto silence, parse_stored<alert::Silence>(record));
  silence.id = record.key;
  return silence;
}

Result<alert::Acknowledgement> parse_acknowledgement(const store::Record& record) {
  ETCDMON_TRY(auto acknowledgement, parse_stored<alert::Acknowledgement>(record));
  acknowledgement.alert_id = record.key;
  return acknowledgement;
}

Result<alert::IncidentRecord> parse_incident(const store::Record& record) {
  ETCDMON_TRY(auto read, parse_stored<alert::IncidentRecord>(record));
  read.incident.id = record.key;
  return read;
}

}  // namespace etcdmon::notify
