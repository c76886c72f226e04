#include "api/fleet/messages.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>

#include <nlohmann/json.hpp>

#include "api/fleet/monitors.hpp"
#include "base/ascii_case.hpp"

namespace etcdmon::api {

namespace {

using nlohmann::json;
using std::chrono::milliseconds;

// All that the API reads, except credentials.
constexpr std::array<std::string_view, 12> kForwardedHeaders{
    "accept",         "accept-encoding",   "content-type",     "host",
    "if-none-match",  "last-event-id",     "origin",           "sec-fetch-mode",
    "sec-fetch-site", "x-forwarded-proto", "x-requested-with", kStandbyHeader};

bool is_forwarded(const net::HttpField& field) {
  return std::ranges::any_of(kForwardedHeaders, [&](std::string_view name) {
    return equal_ignoring_case(field.name, name);
  });
}

std::int64_t to_milliseconds(WallTime time) {
  return std::chrono::floor<milliseconds>(time.time_since_epoch()).count();
}
WallTime wall_time(std::int64_t since_epoch) {
  return WallTime(milliseconds(since_epoch));
}

json fields_json(const std::vector<net::HttpField>& fields) {
  auto list = json::array();
  for (const auto& field : fields) list.push_back({field.name, field.value});
  return list;
}

std::vector<net::HttpField> read_fields(const json& list) {
  std::vector<net::HttpField> fields;
  for (const auto& field : list) fields.push_back({field.at(0), field.at(1)});
  return fields;
}

json identity_json(const auth::Identity& who) {
  json out{{"subject", who.subject}, {"roles", who.roles}, {"how", static_cast<int>(who.how)}};
  if (who.expires) out["expires"] = to_milliseconds(*who.expires);
  return out;
}

auth::Identity read_identity(const json& in) {
  auth::Identity who{.subject = in.at("subject"), .roles = in.at("roles"), .expires = {}};
  const int how = in.at("how");
  who.how = static_cast<auth::Proof>(std::clamp(how, 0, static_cast<int>(auth::Proof::kLink)));
  if (in.contains("expires")) who.expires = wall_time(in["expires"]);
  return who;
}

json session_json(const SessionRequest& request) {
  json out{{"action", static_cast<int>(request.action)},
           {"digests", request.digests},
           {"proof", request.proof}};
  if (request.who) out["who"] = identity_json(*request.who);
  return out;
}

SessionRequest read_session(const json& in) {
  using Action = SessionRequest::Action;
  const int action = in.at("action");
  const bool is_known = action >= 0 && action <= static_cast<int>(Action::kCloseAll);
  SessionRequest request{.action = is_known ? static_cast<Action>(action) : Action::kFind,
                         .digests = in.at("digests").get<std::vector<std::string>>(),
                         .proof = in.at("proof").get<std::string>()};
  if (in.contains("who")) request.who = read_identity(in["who"]);
  return request;
}

json audit_json(const store::AuditEntry& entry) {
  return {{"at", to_milliseconds(entry.at)}, {"who", entry.who},   {"how", entry.how},
          {"remote", entry.remote},          {"what", entry.what}, {"target", entry.target},
          {"status", entry.status},          {"why", entry.why}};
}

store::AuditEntry read_audit(const json& in) {
  return {.at = wall_time(in.at("at")),
          .who = in.at("who"),
          .how = in.at("how"),
          .remote = in.at("remote"),
          .what = in.at("what"),
          .target = in.at("target"),
          .status = in.at("status"),
          .why = in.at("why")};
}

// JSON in the first line, then the body as it is.
std::string with_body(const json& head, std::string_view body) {
  auto text = head.dump(-1, ' ', false, json::error_handler_t::replace);
  text += '\n';
  text += body;
  return text;
}

template <class Read>
auto parsed(std::string_view text, const Read& read)
    -> Result<std::invoke_result_t<Read, const json&, std::string_view>> {
  const auto end = std::min(text.find('\n'), text.size());
  try {
    return read(json::parse(text.substr(0, end)), text.substr(std::min(end + 1, text.size())));
  } catch (const json::exception& error) {
    return Error{ErrorCode::kInvalidArgument,
                 std::string("cannot read a message from another monitor: ") + error.what()};
  }
}

}  // namespace

std::string to_text(const FleetMessage& message) {
  const auto& request = message.request;
  auto headers = request.headers;
  std::erase_if(headers, [](const auto& field) { return !is_forwarded(field); });
  // Monitors up to 0.9.0 give all permissions to a loopback client without a credential.
  const bool is_local_credential = request.loopback && message.who.has_value();
  json head{
      {"method", request.method}, {"target", request.target}, {"headers", fields_json(headers)},
      {"id", request.id},         {"remote", request.remote}, {"loopback", is_local_credential},
      {"tls", request.tls}};
  const auto left = request.deadline - std::chrono::steady_clock::now();
  head["timeout_ms"] = std::chrono::floor<milliseconds>(left).count();
  if (message.who) head["who"] = identity_json(*message.who);
  for (const auto& entry : message.audit) head["audit"].push_back(audit_json(entry));
  if (message.session) head["session"] = session_json(*message.session);
  return with_body(head, request.body);
}

Result<FleetMessage> parse_fleet_message(std::string_view text) {
  return parsed(text, [](const json& head, std::string_view body) {
    FleetMessage message;
    auto& request = message.request;
    request.method = head.at("method");
    request.target = head.at("target");
    request.headers = read_fields(head.at("headers"));
    request.id = head.at("id");
    request.remote = head.at("remote");
    request.loopback = head.at("loopback");
    request.tls = head.at("tls");
    request.deadline =
        std::chrono::steady_clock::now() + milliseconds(head.at("timeout_ms").get<std::int64_t>());
    request.body = body;
    // The standby has parsed the same text before.
    static_cast<void>(net::parse_target(request.target, request.path, request.query));
    if (head.contains("who")) message.who = read_identity(head["who"]);
    for (const auto& entry : head.value("audit", json::array()))
      message.audit.push_back(read_audit(entry));
    if (head.contains("session")) message.session = read_session(head["session"]);
    return message;
  });
}

std::string to_text(const net::Response& response) {
  const json head{{"status", response.status},
                  {"content_type", response.content_type},
                  {"headers", fields_json(response.headers)},
                  {"events", response.events != nullptr}};
  return with_body(head, response.bytes());
}

Result<FleetResponse> parse_fleet_response(std::string_view text) {
  return parsed(text, [](const json& head, std::string_view body) {
    FleetResponse parsed;
    parsed.response.status = head.at("status");
    parsed.response.content_type = head.at("content_type");
    parsed.response.headers = read_fields(head.at("headers"));
    parsed.response.body = body;
    parsed.has_events = head.at("events");
    return parsed;
  });
}

std::string to_text(const SessionReply& reply) {
  json head{{"cookie_id", reply.cookie_id}, {"unsaved", reply.unsaved}};
  if (reply.who) head["who"] = identity_json(*reply.who);
  return with_body(head, {});
}

Result<SessionReply> parse_session_reply(std::string_view text) {
  return parsed(text, [](const json& head, std::string_view /*body*/) {
    SessionReply reply;
    reply.cookie_id = head.at("cookie_id");
    reply.unsaved = head.at("unsaved");
    if (head.contains("who")) reply.who = read_identity(head["who"]);
    return reply;
  });
}

}  // namespace etcdmon::api
