#include "cli/target/monitor_client.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "async/run_on.hpp"
#include "base/printable_text.hpp"
#include "base/url.hpp"
#include "net/endpoint.hpp"
#include "net/percent_encoding.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::cli {

namespace {

using nlohmann::json;

constexpr std::size_t kLargestAnswer = 64 << 20;
constexpr std::string_view kClustersPath = "/api/v1/clusters";

// Where the ids that may follow `route` are listed.
struct IdList {
  std::string_view route;
  std::string_view path;
  std::vector<std::string> (*read_ids)(const json& answer);
};

template <class Page, auto List, auto IdOf>
std::vector<std::string> ids_in(const json& answer) {
  const auto page = openapi::read<Page>(answer);
  std::vector<std::string> ids;
  for (const auto& each : page.*List) ids.push_back(std::invoke(IdOf, each));
  return ids;
}

std::string alert_id_of(const openapi::AlertEvent& event) {
  return event.alert.id;
}

// The API takes the key of an incident, with which its id begins, for the newest one with that key.
constexpr std::array kIdLists{
    IdList{"/api/v1/alerts/", "/api/v1/alerts",
           ids_in<openapi::Alerts, &openapi::Alerts::alerts, &openapi::ListedAlert::id>},
    IdList{"/api/v1/alerts/", "/api/v1/alerts/history?limit=1000",
           ids_in<openapi::AlertHistory, &openapi::AlertHistory::history, alert_id_of>},
    IdList{"/api/v1/incidents/", "/api/v1/incidents?limit=1000",
           ids_in<openapi::Incidents, &openapi::Incidents::incidents, &openapi::Incident::key>},
    IdList{"/api/v1/silences/", "/api/v1/silences",
           ids_in<openapi::Silences, &openapi::Silences::silences, &openapi::Silence::id>},
    IdList{"/api/v1/repairs/", "/api/v1/repairs",
           ids_in<openapi::Repairs, &openapi::Repairs::repairs, &openapi::Repair::id>}};

ErrorCode code_of(int status) {
  switch (status) {
    case 400:
      return ErrorCode::kInvalidArgument;
    case 401:
    case 403:
      return ErrorCode::kPermissionDenied;
    case 404:
      return ErrorCode::kNotFound;
    default:
      return ErrorCode::kInternal;
  }
}

}  // namespace

Result<MonitorClient> MonitorClient::from(const MonitorChoice& choice, const app::Loaded& loaded,
                                          const config::Environment& environment) {
  ETCDMON_TRY(auto target, resolve_target(choice, loaded, environment));
  MonitorClient client(std::move(target.address), choice);
  if (!choice.cluster) return client;
  const auto names = client.clusters();
  // A role may allow the command's own request without allowing this one.
  if (!names && names.error().cause == Cause::kNone) return client;
  if (!names) return names.error();
  if (const auto index = select_cluster(*names, &*choice.cluster); !index) return index.error();
  return client;
}

std::string MonitorClient::shown_url() const {
  return net::redacted_url(Secret(address_.url));
}

Result<net::HttpReply> MonitorClient::send(std::string method, std::string_view path,
                                           std::string body) const {
  net::HttpRequest request{.method = std::move(method),
                           .url = {},
                           .body = std::move(body),
                           .max_response_body = kLargestAnswer};
  if (!request.body.empty()) request.headers.emplace_back("Content-Type", "application/json");
  const auto local =
      address_.token.empty() ? api::read_local_token(address_.token_places) : std::nullopt;
  if (local && local->is_for(address_.url)) {
    MonitorAddress own{.url = local->url, .tls = address_.tls, .token = local->token};
    if (own.url != address_.url && own.url.starts_with("https://") && own.tls.server_name.empty())
      own.tls.server_name = net::parse_endpoint(address_.url).value_or(net::Endpoint()).host;
    auto direct = request;
    direct.bypasses_proxy = true;
    auto reply = send_to(own, std::move(direct), path);
    // A monitor that was killed has left its file, and another one may have its port now.
    if (!reply || reply->status != 401) return reply;
  }
  return send_to(address_, std::move(request), path);
}

Result<net::HttpReply> MonitorClient::send_to(const MonitorAddress& address,
                                              net::HttpRequest request,
                                              std::string_view path) const {
  Loop loop(1);
  net::OutboundTransport outbound(loop.get_executor());
  net::HttpClient http(outbound);
  request.url = Secret(fmt::format("{}{}", address.url, path));
  request.tls = address.tls;
  // `api.anonymous_role` applies in full under an IP address, but not under the name in the
  // monitor's certificate.
  if (!address.tls.server_name.empty())
    request.headers.emplace_back("Host", std::string(split_url(address.url).address));
  if (!address.token.empty())
    request.headers.emplace_back("Authorization", Secret("Bearer " + address.token.reveal()));
  return run_on(loop,
                http.send(std::move(request), std::chrono::steady_clock::now() + choice_.timeout));
}

std::string MonitorClient::local_command_advice() const {
  if (!address_.token.empty()) return {};
  const auto reply = send("GET", "/auth/me", {});
  if (!reply) return {};
  const auto me = openapi::read<openapi::Me>(json::parse(reply->body, nullptr, false));
  const auto& program = me.local_command.program;
  if (program.empty()) return {};
  // Any other program begins with sudo, or enters a container.
  const auto* const as_whom = program == "etcd-monitor" ? ", as the monitor's user" : "";
  const auto* const where = program.starts_with("kubectl ") ? "" : " on the monitor's host";
  if (choice_.words.empty())
    return fmt::format("run this command{}{}, with `{}`", where, as_whom, program);
  return fmt::format("run{}{}: {} {}{}", where, as_whom, program, printable_line(choice_.words),
                     me.local_command.flags);
}

Result<net::HttpReply> MonitorClient::exchange(std::string method, std::string_view path,
                                               std::string body) const {
  auto reply = send(std::move(method), path, std::move(body));
  if (!reply) {
    const auto* const hint =
        reply.error().cause == Cause::kTls
            ? "Use --cacert=FILE if its certificate is signed by a private CA"
            : "Is it running? For another address, use --server=URL or `etcd-monitor login URL`";
    return Error{ErrorCode::kUnavailable,
                 fmt::format("cannot reach the monitor at {}: {}. {}", shown_url(),
                             reply.error().message, hint),
                 Cause::kLocal};
  }
  return reply;
}

Error MonitorClient::other_program(int status) const {
  return {ErrorCode::kInternal,
          fmt::format("the response from {} (HTTP status {}) is not from etcd-monitor; specify the "
                      "monitor with --server=URL",
                      shown_url(), status),
          Cause::kLocal};
}

Error MonitorClient::refusal(std::string_view path, const net::HttpReply& reply) const {
  const auto problem = openapi::read<openapi::Problem>(json::parse(reply.body, nullptr, false));
  const auto& title = problem.title;
  if ((title == "Unknown cluster" || title == "Cluster required") && path != kClustersPath) {
    if (const auto names = clusters()) {
      const auto index = select_cluster(*names, choice_.cluster ? &*choice_.cluster : nullptr);
      if (!index) return index.error();
    }
  }
  auto detail = problem.detail;
  if (detail.empty()) detail = title.empty() ? fmt::format("HTTP status {}", reply.status) : title;
  if (const auto advice = reply.status == 401 ? local_command_advice() : ""; !advice.empty()) {
    // No other token can create a link.
    const auto* const other =
        path == "/auth/link"
            ? ":"
            : ". Set ETCD_MONITOR_TOKEN to a token from `etcd-monitor token create`, or";
    return {ErrorCode::kPermissionDenied,
            fmt::format("this command needs a credential{} {}", other, advice), Cause::kNone,
            ErrorReason::kNeedsCredential};
  }
  if (reply.status == 401 && address_.token.empty())
    detail = fmt::format(
        "the monitor requires a token: run `etcd-monitor login {}`, or set ETCD_MONITOR_TOKEN. To "
        "create a token, run `etcd-monitor token create NAME --role=operator` on the monitor's "
        "machine",
        shown_url());
  else if (reply.status == 401)
    detail += ": the token may have expired or been revoked";
  const bool needs_credential = title == "Read-only access";
  return {code_of(reply.status), in_command_line_terms(std::move(detail), choice_.flags),
          Cause::kNone, needs_credential ? ErrorReason::kNeedsCredential : ErrorReason::kNone};
}

Result<std::string> MonitorClient::with_whole_id(std::string_view path) const {
  for (const auto& [route, list_path, read_ids] : kIdLists) {
    if (!path.starts_with(route)) continue;
    const auto rest = path.substr(route.size());
    const auto given = rest.substr(0, rest.find_first_of("/?"));
    if (given.find_first_not_of("0123456789abcdef-") != std::string_view::npos) break;
    const auto answer = get(list_path);
    if (!answer) continue;
    ETCDMON_TRY(const auto id, find_abbreviated_id(read_ids(*answer), given));
    if (id == given) break;
    if (!id.empty()) return fmt::format("{}{}{}", route, url_escape(id), rest.substr(given.size()));
  }
  return std::string();
}

Result<json> MonitorClient::ask(const std::string& method, std::string_view path,
                                const std::string& body) const {
  ETCDMON_TRY(auto reply, exchange(method, path, body));
  if (reply.status == 404) {
    ETCDMON_TRY(const auto whole, with_whole_id(path));
    if (!whole.empty()) {
      ETCDMON_TRY(reply, exchange(method, whole, body));
    }
  }
  auto document = json::parse(reply.body, nullptr, false);
  if (!document.is_object()) return other_program(reply.status);
  if (reply.status >= 400) return refusal(path, reply);
  return document;
}

Result<std::string> MonitorClient::text(std::string_view path) const {
  ETCDMON_TRY(auto reply, exchange("GET", path, {}));
  if (reply.status >= 400) return refusal(path, reply);
  return std::move(reply.body);
}

Result<std::vector<std::string>> MonitorClient::clusters() const {
  ETCDMON_TRY(const auto answer, get<openapi::Clusters>(kClustersPath));
  if (!answer.document().contains("clusters")) return other_program(200);
  std::vector<std::string> names;
  for (const auto& cluster : answer.clusters) names.push_back(cluster.name);
  return names;
}

std::string in_command_line_terms(std::string message, const config::ParsedFlags& flags) {
  using Term = std::pair<std::string_view, std::string_view>;
  constexpr std::array kTerms{
      Term{"/api/v1/rules lists", "`etcd-monitor rules list` lists"},
      Term{"/api/v1/repairs lists", "`etcd-monitor repair list` lists"},
      Term{"/api/v1/maintenance lists them", "see `etcd-monitor maintenance status`"},
      Term{"be before \"to\"", "be before --to"}, Term{"be after \"to\"", "be after --to"}};
  for (const auto& [api, command_line] : kTerms) {
    if (const auto at = message.find(api); at != std::string::npos)
      message.replace(at, api.size(), command_line);
  }
  // The API begins a message with the name of the parameter or field, which is that of the flag.
  constexpr std::array kOtherNames{Term{"duration", "for"}, Term{"members", "member"},
                                   Term{"text", "comment"}, Term{"created_by", "by"}};
  const auto end = message.find(": ");
  if (end == std::string::npos) return message;
  auto name = message.substr(0, end);
  if (const auto* const other = std::ranges::find(kOtherNames, name, &Term::first);
      other != kOtherNames.end())
    name = other->second;
  if (flags.last(name) == nullptr && name != "from") return message;
  return fmt::format("--{}{}", name == "reason" ? "comment" : name, message.substr(end));
}

Result<std::string> find_abbreviated_id(std::vector<std::string> ids, std::string_view prefix) {
  constexpr std::size_t kShortestPrefix = 4;
  constexpr std::size_t kMostShown = 5;
  if (prefix.size() < kShortestPrefix) return std::string();
  std::erase_if(ids, [prefix](const std::string& id) { return !id.starts_with(prefix); });
  std::ranges::sort(ids);
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  if (ids.empty()) return std::string();
  if (ids.size() == 1 || ids.front() == prefix) return ids.front();
  if (ids.size() > kMostShown) {
    ids.resize(kMostShown);
    ids.emplace_back("…");
  }
  return Error{
      ErrorCode::kInvalidArgument,
      printable_line(fmt::format("the id \"{}\" is ambiguous: {}", prefix, fmt::join(ids, ", ")))};
}

std::string url_escape(std::string_view text) {
  return net::percent_encoded(text);
}

}  // namespace etcdmon::cli
