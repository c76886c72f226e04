#include "notify/sending/alert_records.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "alert/headline/headline.hpp"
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

// What release 0.1.0 reads, after a downgrade: one state for all channels.
Json encode_for_0_1_0(const GroupEntry& entry) {
  auto severity = model::Severity::kInfo;
  auto highest = model::Severity::kInfo;
  WallTime at{};
  Names channels;
  for (const auto& [channel, sent] : entry.sent) {
    severity = std::max(severity, sent.severity);
    highest = std::max(highest, sent.highest);
    at = std::max(at, sent.at.wall);
    if (sent.needs_resolved_message()) channels.push_back(channel);
  }
  const auto firing = entry.critical_since ? entry.critical_since->wall : at;
  return {{"severity", model::name_of(severity)},
          {"worst", model::name_of(highest)},
          {"resolved", !entry.is_firing_somewhere()},
          {"at", count_of(at)},
          {"firing", channels.empty() ? Json(nullptr) : Json(count_of(firing))},
          {"awaited_by", std::move(channels)}};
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
    // Release 0.3.0 reads "joined". It also marked alerts so that a message had shown.
    if (state.is_implied) sent[channel]["joined"] = sent[channel]["implied"] = true;
    sent[channel]["slowness"] = state.slowness;
    if (state.returned) sent[channel]["returned"] = true;
    if (!state.bases.empty()) sent[channel]["bases"] = state.bases;
  }
  Json json{{"alert", encode(entry.alert)},
            {"acknowledged_news", entry.newly_acknowledged},
            {"critical_since", count_or_null(entry.critical_since)},
            {"sent", std::move(sent)}};
  if (!entry.handed_to.empty()) json["handed_to"] = entry.handed_to;
  if (!entry.sent.empty()) json[kSharedState] = encode_for_0_1_0(entry);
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
  entry.handed_to = json.value("handed_to", Names());
  if (const auto sent = json.find("sent"); sent != json.end()) {
    for (const auto& [channel, state] : sent->items()) {
      // Up to 0.4.0, this was not saved. An upgrade repeats nothing.
      const double slowness =
          state.value("slowness", alert::notified_problem_of(entry.alert).slowness);
      entry.sent.emplace(channel, SentAlert{.state = state_named(state.at("state")),
                                            .severity = severity_in(state, "severity"),
                                            .highest = severity_in(state, "highest"),
                                            .impact = impact_in(state, entry.alert),
                                            .slowness = slowness,
                                            .at = moment_of(state.at("at"), now),
                                            .is_implied = state.value("implied", false),
                                            .returned = state.value("returned", false),
                                            .end_shown = state.value("end_shown", false),
                                            .bases = bases_in(state)});
    }
  } else if (const auto shared = json.find(kSharedState); shared != json.end()) {
    decode_0_1_0(*shared, channels, now, options, entry);
  }
  return entry;
}

Json encode(const model::IncidentEffect& effect) {
  Json json{{"level", model::name_of(effect.level)},
            {"rule", effect.rule},
            {"subject", effect.subject},
            {"since", count_of(effect.since)},
            {"paused", effect.paused.count()}};
  if (const auto presence = store::presence_of(effect.member_state); !presence.empty())
    json["presence"] = presence;
  if (effect.threshold) json["threshold"] = *effect.threshold;
  if (effect.until) json["until"] = count_of(*effect.until);
  return json;
}

model::IncidentEffect decode_effect(const Json& json) {
  model::IncidentEffect effect{.level = model::parse_impact(json.value("level", "")),
                               .rule = json.value("rule", ""),
                               .subject = json.value("subject", ""),
                               .threshold = {},
                               .since = time_of(json.at("since")),
                               .until = {},
                               .paused = Duration(json.value("paused", Duration::rep{0}))};
  effect.member_state = store::state_of_presence(json.value("presence", ""));
  if (const auto found = json.find("threshold"); found != json.end())
    effect.threshold = found->get<double>();
  if (const auto found = json.find("until"); found != json.end()) effect.until = time_of(*found);
  return effect;
}

Json encode(const model::Outages& outages) {
  Json ended = Json::array();
  for (const auto& outage : outages.ended)
    ended.push_back(Json::array({count_of(outage.since), count_of(outage.until)}));
  Json json{{"ended", std::move(ended)}};
  if (outages.ongoing_since) json["ongoing_since"] = count_of(*outages.ongoing_since);
  return json;
}

model::Outages decode_outages(const Json& json) {
  model::Outages outages;
  for (const auto& outage : json.at("ended"))
    outages.add({time_of(outage.at(0)), time_of(outage.at(1))});
  if (const auto found = json.find("ongoing_since"); found != json.end())
    outages.ongoing_since = time_of(*found);
  return outages;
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

Json encode(const model::IncidentNote& note) {
  Json json{{"at", count_of(note.at)}, {"by", note.by}, {"text", note.text}};
  if (note.acknowledges) json["acknowledges"] = true;
  return json;
}

model::IncidentNote decode_note(const Json& json) {
  return {.at = time_of(json.at("at")),
          .by = json.value("by", ""),
          .text = json.value("text", ""),
          .acknowledges = json.value("acknowledges", false)};
}

template <class T>
void put(Json& json, const char* key, const std::optional<T>& value) {
  if (value) json[key] = *value;
}

std::optional<double> number_in(const Json& json, const char* key) {
  const auto found = json.find(key);
  return found == json.end() ? std::nullopt : std::optional(found->get<double>());
}

Json encode(const model::CauseEvidence& evidence) {
  Json json{{"text", evidence.text},
            {"metric", evidence.metric},
            {"member", evidence.member},
            {"unit", evidence.unit}};
  put(json, "before", evidence.before);
  put(json, "now", evidence.now);
  if (evidence.at) json["at"] = count_of(*evidence.at);
  return json;
}

model::CauseEvidence decode_evidence(const Json& json) {
  model::CauseEvidence evidence{.text = json.value("text", ""),
                                .metric = json.value("metric", ""),
                                .member = json.value("member", ""),
                                .before = number_in(json, "before"),
                                .now = number_in(json, "now"),
                                .unit = json.value("unit", ""),
                                .at = {}};
  if (const auto at = json.find("at"); at != json.end()) evidence.at = time_of(*at);
  return evidence;
}

Json encode(const model::IncidentAnalysis& analysis) {
  Json evidence = Json::array();
  for (const auto& each : analysis.cause.evidence) evidence.push_back(encode(each));
  Json json{{"cause",
             {{"kind", name_of(analysis.cause.kind)},
              {"text", analysis.cause.text},
              {"certainty", name_of(analysis.cause.certainty)},
              {"members", analysis.cause.members},
              {"culprit", analysis.cause.culprit},
              {"evidence", std::move(evidence)}}},
            {"ended_by", analysis.ended_by}};
  if (analysis.cause_since) json["cause_since"] = count_of(*analysis.cause_since);
  if (analysis.cause_until) json["cause_until"] = count_of(*analysis.cause_until);
  if (const auto& budget = analysis.budget)
    json["budget"] = {{"left_seconds", budget->left_seconds},
                      {"seconds", budget->seconds},
                      {"period_seconds", budget->period_seconds}};
  return json;
}

model::IncidentAnalysis decode_analysis(const Json& json) {
  const auto& cause = json.at("cause");
  model::IncidentAnalysis analysis{
      .cause = {.kind = model::parse_cause_kind(cause.value("kind", "")),
                .text = cause.value("text", ""),
                .certainty = model::parse_certainty(cause.value("certainty", "")),
                .evidence = {}},
      .ended_by = json.value("ended_by", ""),
      .budget = {}};
  analysis.cause.members = cause.value("members", Names());
  analysis.cause.culprit = cause.value("culprit", "");
  if (!cause.contains("members")) model::derive_key(analysis.cause);
  for (const auto& each : cause.at("evidence"))
    analysis.cause.evidence.push_back(decode_evidence(each));
  if (const auto at = json.find("cause_since"); at != json.end())
    analysis.cause_since = time_of(*at);
  if (const auto at = json.find("cause_until"); at != json.end())
    analysis.cause_until = time_of(*at);
  if (const auto budget = json.find("budget"); budget != json.end())
    analysis.budget = {.left_seconds = budget->value("left_seconds", 0.0),
                       .seconds = budget->value("seconds", 0.0),
                       .period_seconds = budget->value("period_seconds", 0.0)};
  return analysis;
}

Json texts_of(const std::vector<promql::LabelMatcher>& matchers) {
  Json texts = Json::array();
  for (const auto& matcher : matchers) texts.push_back(matcher.text());
  return texts;
}

template <class Decode>
auto parse(const store::Record& record, Decode decode)
    -> Result<std::invoke_result_t<Decode, const Json&>> {
  try {
    return decode(Json::parse(record.body));
  } catch (const Json::exception& error) {
    return Error{ErrorCode::kDataLoss,
                 std::string(name_of(record.kind)) + " " + record.key + ": " + error.what()};
  }
}

}  // namespace

store::Record record_of(const model::Alert& alert) {
  return {store::Kind::kAlert, alert.id, store::to_json(alert)};
}

store::Record record_of(const alert::NotificationGroup& group) {
  Json entries = Json::array();
  for (const auto& [id, entry] : group.entries) entries.push_back(encode(entry));
  Json last_sent = Json::object();
  std::optional<Now> last;
  for (const auto& [channel, at] : group.last_sent) {
    last_sent[channel] = count_of(at.wall);
    if (!last || at.wall > last->wall) last = at;
  }
  const Json json{{"route", group.route},
                  {"labels", group.labels},
                  {"each_alone", group.single_alert},
                  {"entries", std::move(entries)},
                  {"first_seen", count_of(group.created_at.wall)},
                  {"last_sent", count_or_null(last)},  // for release 0.1.0
                  {"last_sent_to", std::move(last_sent)},
                  {"escalated", group.escalated}};
  return {store::Kind::kGroup, group.key, detail::text_of(json)};
}

store::Record record_of(const alert::Silence& silence) {
  const Json json{{"matchers", texts_of(silence.matchers)},
                  {"starts_at", count_of(silence.starts_at)},
                  {"ends_at", count_of(silence.ends_at)},
                  {"created_by", silence.created_by},
                  {"comment", silence.comment}};
  return {store::Kind::kSilence, silence.id, detail::text_of(json)};
}

store::Record record_of(const alert::Acknowledgement& acknowledgement) {
  const auto& until = acknowledgement.until;
  Json json{{"by", acknowledgement.by},
            {"comment", acknowledgement.comment},
            {"at", count_of(acknowledgement.at)},
            {"until", until ? Json(count_of(*until)) : Json(nullptr)}};
  if (acknowledgement.impact) json["impact"] = model::name_of(*acknowledgement.impact);
  if (acknowledgement.severity) json["severity"] = model::name_of(*acknowledgement.severity);
  return {store::Kind::kAcknowledgement, acknowledgement.alert_id, detail::text_of(json)};
}

store::Record record_of(const alert::IncidentRecord& record) {
  const auto& incident = record.incident;
  const auto& ended = incident.ended_at;
  Json json{{"key", incident.key},
            {"cluster", incident.cluster},
            {"cause", incident.cause},
            {"title", incident.title},
            {"severity", model::name_of(incident.severity)},
            {"started_at", count_of(incident.started_at)},
            {"ended_at", ended ? Json(count_of(*ended)) : Json(nullptr)},
            {"alerts", incident.alerts},
            {"effect", encode(incident.effect)},
            {"opened_by", record.opened_by}};
  if (incident.began_at) json["began_at"] = count_of(*incident.began_at);
  if (incident.outages) json["outages"] = encode(*incident.outages);
  if (incident.expired_leases > 0) json["expired_leases"] = incident.expired_leases;
  if (!incident.notes.empty()) {
    auto& notes = json["notes"] = Json::array();
    for (const auto& note : incident.notes) notes.push_back(encode(note));
  }
  if (incident.analysis) json["analysis"] = encode(*incident.analysis);
  return {store::Kind::kIncident, incident.id, detail::text_of(json)};
}

Result<alert::NotificationGroup> parse_group(const store::Record& record, Now now,
                                             const alert::RoutingOptions& options) {
  return parse(record, [&](const Json& json) {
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
  });
}

Result<alert::Silence> parse_silence(const store::Record& record) {
  return parse(record, [&](const Json& json) {
    alert::Silence silence;
    silence.id = record.key;
    auto matchers = promql::parse_matchers(json.at("matchers").get<std::vector<std::string>>());
    if (matchers) silence.matchers = *std::move(matchers);
    silence.starts_at = time_of(json.at("starts_at"));
    silence.ends_at = time_of(json.at("ends_at"));
    silence.created_by = json.value("created_by", "");
    silence.comment = json.value("comment", "");
    return silence;
  });
}

Result<alert::Acknowledgement> parse_acknowledgement(const store::Record& record) {
  return parse(record, [&](const Json& json) {
    alert::Acknowledgement acknowledgement;
    acknowledgement.alert_id = record.key;
    acknowledgement.by = json.value("by", "");
    acknowledgement.comment = json.value("comment", "");
    acknowledgement.at = time_of(json.at("at"));
    if (const auto& until = json.at("until"); !until.is_null())
      acknowledgement.until = time_of(until);
    if (const auto impact = json.find("impact"); impact != json.end())
      acknowledgement.impact = model::parse_impact(impact->get<std::string>());
    if (json.contains("severity")) acknowledgement.severity = severity_in(json, "severity");
    return acknowledgement;
  });
}

Result<alert::IncidentRecord> parse_incident(const store::Record& record) {
  return parse(record, [&](const Json& json) {
    alert::IncidentRecord read;
    auto& incident = read.incident;
    incident.id = record.key;
    incident.key = json.at("key").get<std::string>();
    incident.cluster = json.at("cluster").get<std::string>();
    incident.cause = json.at("cause").get<std::string>();
    incident.title = json.value("title", "");
    incident.severity = severity_in(json, "severity");
    if (const auto found = json.find("began_at"); found != json.end())
      incident.began_at = time_of(*found);
    incident.started_at = time_of(json.at("started_at"));
    if (const auto& ended = json.at("ended_at"); !ended.is_null())
      incident.ended_at = time_of(ended);
    incident.alerts = json.at("alerts").get<Names>();
    // Release 0.2.0 did not save it.
    if (const auto found = json.find("effect"); found != json.end())
      incident.effect = decode_effect(*found);
    const auto outages = json.find("outages");
    incident.outages =
        outages == json.end() ? outages_by_effect(incident) : decode_outages(*outages);
    incident.expired_leases = json.value("expired_leases", std::int64_t{0});
    for (const auto& note : json.value("notes", Json::array()))
      incident.notes.push_back(decode_note(note));
    if (const auto found = json.find("analysis"); found != json.end())
      incident.analysis = decode_analysis(*found);
    read.opened_by = json.at("opened_by").get<promql::Labels>();
    return read;
  });
}

}  // namespace etcdmon::notify
