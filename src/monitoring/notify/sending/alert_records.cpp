#include "notify/sending/alert_records.hpp"

#include <utility>

#include "alert/rules/impact.hpp"
#include "base/stored_codecs.hpp"
#include "model/keyless_causes.hpp"
#include "model/verdict.hpp"
#include "notify/detail/json_text.hpp"
#include "notify/sending/stored_times.hpp"
#include "store/alert_json.hpp"
#include "store/history/events.hpp"
#include "store/presence.hpp"

namespace etcdmon::notify {

namespace {

using stored::kParsedBy;
using stored::kUnixNanos;
using Names = std::vector<std::string>;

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
