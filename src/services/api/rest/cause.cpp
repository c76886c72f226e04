#include "alert/cause/diagnosis.hpp"
#include "alert/cause/explains.hpp"
#include "alert/headline/headline.hpp"
#include "alert/headline/problem.hpp"
#include "api/rest/common.hpp"
#include "api/rest/pages.hpp"

namespace etcdmon::api::rest {

namespace {

// The words for the content of a database change while it fills up. `explain` and the incident
// show the recorded ones, so the status does too.
model::Diagnosis cause_as_recorded(const model::ClusterView& view) {
  auto cause = alert::cause_of_status(view);
  if (cause.kind != model::CauseKind::kDatabase || !view.causes) return cause;
  const auto problem = alert::headline_problem(view, {});
  const auto* const record =
      problem ? alert::cause_of(ref_of(*problem), *view.causes, view.assessment.at.wall) : nullptr;
  const bool holds = record != nullptr && !record->until && record->diagnosis.kind == cause.kind;
  return holds ? record->diagnosis : cause;
}

}  // namespace

std::string cause_json(const model::ClusterView& view) {
  const auto cause = cause_as_recorded(view);
  JsonWriter json;
  if (!cause.is_known()) return json.null().take();
  json.begin_object().member("kind", name_of(cause.kind));
  json.member_or_null("member", cause.member).member("text", cause.text);
  json.key("evidence").begin_array();
  for (const auto& evidence : cause.evidence) json.value(evidence.text);
  json.end_array().member("certainty", name_of(cause.certainty));
  json.end_object();
  return json.take();
}

std::string observations_json(const alert::SideObservations& observations) {
  JsonWriter json;
  json.begin_array();
  for (const auto& one : observations) {
    json.begin_object().member("text", one.text).member_or_null("member", one.member);
    write_time(json, "since", one.since);
    json.end_object();
  }
  return json.end_array().take();
}

}  // namespace etcdmon::api::rest
