#include "api/rest/what_if.hpp"

#include "api/rest/common.hpp"

namespace etcdmon::api::rest {

std::string what_if_page(const model::ClusterView& view, const membership::Outlook& outlook) {
  JsonWriter json;
  json.begin_object();
  write_heading(json, view);
  json.member("down", outlook.down);
  json.member("already_down", outlook.already_down);
  json.member("writes", outlook.writes);
  json.member("linearizable_reads", outlook.linearizable_reads);
  json.member("serializable_reads", outlook.serializable_reads);
  json.member("has_quorum", !outlook.can_lead.empty());
  json.member("voters", outlook.voters);
  json.member("quorum_size", outlook.quorum_size);
  json.member("available", outlook.available);
  json.member("failures_tolerated", outlook.failures_tolerated);
  json.member("can_lead", outlook.can_lead);
  json.member("needs_election", outlook.needs_election);
  json.member("summary", outlook.summary);
  json.end_object();
  return json.take();
}

}  // namespace etcdmon::api::rest
