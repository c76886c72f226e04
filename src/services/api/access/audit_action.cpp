#include "api/access/audit_action.hpp"

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "api/http/parameters.hpp"
#include "base/trim.hpp"
#include "base/units.hpp"

namespace etcdmon::api {

namespace {

constexpr std::size_t kLongestDetail = 512;
constexpr std::size_t kLargestBody = 64U << 10U;

struct Wording {
  std::string_view what;
  std::string_view path;  ///< `*` is the ID; empty: the target is a name
  std::string_view type;
  std::string_view past;
  std::string_view infinitive;
  std::string_view object;  ///< a part in brackets is left out if its detail is unknown
};

// clang-format off
constexpr auto kWordings = std::to_array<Wording>({
    {"login", "", "login", "logged in", "log in", "[with {credential}]"},
    {"POST", "/auth/login", "login", "sent", "send", "the login form"},
    {"POST", "/auth/link", "login", "created", "create", "a login link"},
    {"POST", "/auth/logout", "login", "logged out", "log out", "[{everywhere}]"},
    {"user add", "", "account", "added", "add", "the user {target}[ as {roles}]"},
    {"user remove", "", "account", "removed", "remove", "the user {target}"},
    {"user delete", "", "account", "removed", "remove", "the user {target}"},
    {"user passwd", "", "account", "changed", "change", "the password of {target}"},
    {"user roles", "", "account", "changed", "change", "the roles of {target}[ from {previous}] to {roles}"},
    {"token create", "", "account", "created", "create", "the token {target}[ as {roles}]"},
    {"token revoke", "", "account", "revoked", "revoke", "the token {target}"},
    {"token replace", "", "account", "replaced", "replace", "the token {target}"},
    {"token roles", "", "account", "changed", "change", "the roles of the token {target}[ from {previous}] to {roles}"},
    {"role add", "", "account", "added", "add", "the role {target}"},
    {"role change", "", "account", "changed", "change", "the permissions of the role {target}"},
    {"role remove", "", "account", "removed", "remove", "the role {target}"},
    {"POST", "/api/v1/alerts/test", "alert", "sent", "send", "a test message[ to {channel}]"},
    {"POST", "/api/v1/alerts/*/ack", "alert", "acknowledged", "acknowledge", "the alert {id}"},
    {"POST", "/api/v1/incidents/*/ack", "alert", "acknowledged", "acknowledge", "the incident {id}"},
    {"POST", "/api/v1/incidents/*/notes", "alert", "added", "add", "a note to the incident {id}"},
    {"POST", "/api/v1/losses/*/accept", "alert", "accepted", "accept", "the loss of data {id}[ on {cluster}]"},
    {"POST", "/api/v1/silences", "alert", "created", "create", "a silence[ for {for}]"},
    {"POST", "/api/v2/silences", "alert", "created or changed", "create or change", "a silence"},
    {"DELETE", "/api/v1/silences/*", "alert", "ended", "end", "the silence {id}"},
    {"DELETE", "/api/v2/silence/*", "alert", "ended", "end", "the silence {id}"},
    {"POST", "/api/v1/alerts/dead-letters/*/retry", "alert", "retried", "retry", "the undelivered notification {id}"},
    {"DELETE", "/api/v1/alerts/dead-letters/*", "alert", "dropped", "drop", "the undelivered notification {id}"},
    {"POST", "/api/v1/anomalies/mute", "alert", "muted", "mute", "anomalies[ of {metric}][ on {cluster}]"},
    {"POST", "/api/v1/anomalies/unmute", "alert", "unmuted", "unmute", "anomalies[ of {metric}][ on {cluster}]"},
    {"POST", "/api/v1/backups", "operation", "started", "start", "a backup[ of {cluster}]"},
    {"POST", "/api/v1/cluster/backup", "operation", "reported", "report", "a backup[ of {cluster}]"},
    {"POST", "/api/v1/performance/benchmark", "operation", "started", "start", "a [{type} ]benchmark[ on {cluster}]"},
    {"DELETE", "/api/v1/performance/benchmark/*", "operation", "cancelled", "cancel", "the benchmark {id}[ on {cluster}]"},
    {"POST", "/api/v1/maintenance", "operation", "announced", "announce", "maintenance[ of {members}][ on {cluster}][ for {for}]"},
    {"PATCH", "/api/v1/maintenance/*", "operation", "changed", "change", "the end of the maintenance[ on {cluster}]"},
    {"DELETE", "/api/v1/maintenance/*", "operation", "ended", "end", "the maintenance[ on {cluster}]"},
    {"POST", "/api/v1/repairs", "operation", "asked", "ask", "to move the leader[ off {member}][ on {cluster}]"},
    {"POST", "/api/v1/repairs/resume", "operation", "resumed", "resume", "repairs[ on {cluster}]"},
    {"POST", "/api/v1/repairs/stop-all", "operation", "stopped", "stop", "all repairs"},
    {"POST", "/api/v1/repairs/start-all", "operation", "allowed", "allow", "repairs again"},
    {"POST", "/api/v1/repairs/*/approve", "operation", "approved", "approve", "the repair {id}[ ({kind})][ on {cluster}]"},
    {"POST", "/api/v1/repairs/*/reject", "operation", "rejected", "reject", "the repair {id}[ ({kind})][ on {cluster}]"},
    {"POST", "/api/v1/kv/prefixes/count", "operation", "started", "start", "a count of the keys[ on {cluster}]"},
    {"compact", "", "operation", "compacted", "compact", "the history of {target}"},
    {"move_leader", "", "operation", "moved", "move", "the leader to {target}"},
    {"defragment", "", "operation", "defragmented", "defragment", "{target}"},
    {"disarm", "", "operation", "disarmed", "disarm", "the NOSPACE alarm of {target}"},
    {"promote", "", "operation", "promoted", "promote", "{target} to a voter"},
});
// clang-format on

AuditDetails fields_of(const std::string& body, std::initializer_list<const char*> names) {
  AuditDetails details;
  if (body.size() > kLargestBody) return details;
  const auto document = nlohmann::json::parse(body, nullptr, false);
  if (!document.is_object()) return details;
  for (const auto* const name : names) {
    const auto found = document.find(name);
    if (found == document.end()) continue;
    std::string text;
    // A single value iterates as a list of one.
    for (const auto& each : *found) {
      if (each.is_string()) text += (text.empty() ? "" : ", ") + each.get<std::string>();
    }
    if (!text.empty()) details[name] = std::move(text);
  }
  return details;
}

// The ID in `path`, which is empty if the pattern has none. nullopt: it does not match.
std::optional<std::string_view> id_in(std::string_view path, std::string_view pattern) {
  const auto star = pattern.find('*');
  if (star == std::string_view::npos) {
    if (pattern.empty() || path == pattern) return "";
    return std::nullopt;
  }
  const auto after = pattern.substr(star + 1);
  if (path.size() < pattern.size() || !path.starts_with(pattern.substr(0, star)) ||
      !path.ends_with(after))
    return std::nullopt;
  return path.substr(star, path.size() - star - after.size());
}

// Empty if a detail is unknown.
std::string with_details(std::string_view text, const AuditDetails& details) {
  std::string out;
  for (auto open = text.find('{'); open != std::string_view::npos; open = text.find('{')) {
    const auto close = text.find('}');
    const auto found = details.find(text.substr(open + 1, close - open - 1));
    if (found == details.end()) return {};
    out.append(text.substr(0, open)).append(found->second);
    text.remove_prefix(close + 1);
  }
  return out.append(text);
}

std::string object_of(std::string_view object, const AuditDetails& details) {
  std::string out;
  while (!object.empty()) {
    const auto part = object.substr(0, object.find_first_of("[]"));
    out += with_details(part, details);
    object.remove_prefix(std::min(object.size(), part.size() + 1));
  }
  return out;
}

// The details as they stand in a sentence.
AuditDetails words_of(const store::AuditEntry& entry) {
  auto words = details_of(entry);
  words["target"] = entry.target;
  if (words.contains("everywhere")) words["everywhere"] = "everywhere";
  if (const auto kind = words.find("kind"); kind != words.end())
    std::ranges::replace(kind->second, '_', ' ');
  if (const auto length = words.find("for"); length != words.end()) {
    if (const auto parsed = parse_duration(length->second))
      length->second = human_duration(*parsed);
  }
  if (entry.how == "password") words["credential"] = "a password";
  if (entry.how == "link") words["credential"] = "a link";
  if (entry.how == "jwt") words["credential"] = "single sign-on";
  return words;
}

// Releases up to 0.8.0 recorded dry runs. These routes answer them with 200, and a change with 201.
bool is_dry_run(const store::AuditEntry& entry) {
  return entry.what == "POST" && entry.status == 200 &&
         (entry.target == "/api/v1/silences" || entry.target == "/api/v1/maintenance");
}

}  // namespace

AuditDetails details_of(const net::Request& request) {
  auto details =
      fields_of(request.body, {"cluster", "channel", "type", "member", "members", "metric", "for",
                               "reason", "comment", "by", "created_by"});
  if (auto author = details.extract("created_by")) details["by"] = std::move(author.mapped());
  if (const auto cluster = request.parameter("cluster")) details["cluster"] = *cluster;
  if (boolean_parameter(request, "everywhere").value_or(false)) details["everywhere"] = "true";
  return details;
}

AuditDetails details_of(const net::Response& response) {
  if (response.status >= 400) return {};
  return fields_of(response.body, {"cluster", "kind", "matchers"});
}

void add_details(store::AuditEntry& entry, const AuditDetails& details) {
  if (details.empty()) return;
  auto all = nlohmann::json::object();
  for (const auto& [name, text] : details_of(entry)) all[name] = text;
  for (const auto& [name, text] : details) all[name] = text.substr(0, kLongestDetail);
  entry.what = fmt::format("{}\n{}", what_of(entry),
                           all.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
}

std::string_view what_of(const store::AuditEntry& entry) {
  return std::string_view(entry.what).substr(0, entry.what.find('\n'));
}

AuditDetails details_of(const store::AuditEntry& entry) {
  AuditDetails details;
  const auto line = entry.what.find('\n');
  if (line == std::string::npos) return details;
  const auto all = nlohmann::json::parse(entry.what.substr(line), nullptr, false);
  if (!all.is_object()) return details;
  for (auto each = all.begin(); each != all.end(); ++each) {
    if (each->is_string()) details[each.key()] = each->get<std::string>();
  }
  return details;
}

bool has_failed(const store::AuditEntry& entry) {
  return entry.status >= 400 || !entry.why.empty();
}

AuditAction action_of(const store::AuditEntry& entry) {
  const auto what = what_of(entry);
  auto words = words_of(entry);
  std::string_view path = entry.target;
  // As releases up to 0.11.0 recorded the channel.
  if (constexpr std::string_view kTest = "/api/v1/alerts/test ("; path.starts_with(kTest)) {
    words["channel"] = trim(path.substr(kTest.size()), ")");
    path = trim(kTest, " (");
  }
  for (const auto& wording : kWordings) {
    const auto id = wording.what == what ? id_in(path, wording.path) : std::nullopt;
    if (!id) continue;
    words["id"] = *id;
    auto verb = has_failed(entry) ? fmt::format("tried to {}", wording.infinitive)
                                  : std::string(wording.past);
    if (is_dry_run(entry)) verb = "previewed";
    const auto text = fmt::format("{} {}", verb, object_of(wording.object, words));
    return {.type = wording.type, .text = std::string(trim(text))};
  }
  // Reads are recorded only if they are denied.
  if (what == "GET" || what == "HEAD") return {"other", fmt::format("tried to read {}", path)};
  return {"other",
          fmt::format("{} {} {}", has_failed(entry) ? "tried to send" : "sent", what, path)};
}

}  // namespace etcdmon::api
