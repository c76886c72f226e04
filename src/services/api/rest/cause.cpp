#include "api/rest/common.hpp"
#include "api/rest/pages.hpp"

namespace etcdmon::api::rest {

void write_next(JsonWriter& json, const model::Lead* lead, bool states_cause) {
  json.key("next");
  if (lead == nullptr) {
    json.null();
    return;
  }
  json.begin_object();
  write_advice(json, states_cause ? lead->advice.without_cause() : lead->advice);
  json.member_or_null("runbook", lead->runbook).member("rule", lead->rule);
  json.member("subject", lead->subject).member("severity", name_of(lead->severity)).end_object();
}

std::string cause_json(const model::Diagnosis& cause) {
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

std::string observations_json(const model::SideObservations& observations) {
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
