#include "api/past/events.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "api/access/audit_action.hpp"
#include "api/http/cluster_parameter.hpp"
#include "api/http/parameters.hpp"
#include "api/rest/common.hpp"
#include "base/json_writer.hpp"
#include "config/suggest.hpp"
#include "insight/distinct_events.hpp"
#include "insight/recorded_problems.hpp"
#include "model/event.hpp"

namespace etcdmon::api {

namespace {

using net::Request;
using net::Response;

constexpr std::size_t kDefaultEvents = 100;
constexpr std::size_t kMaxEvents = 1'000;
// More than there are; each type is searched in each cluster.
constexpr std::size_t kMaxTypes = 64;
constexpr std::string_view kLogin = "login";
constexpr std::string_view kAction = "action";

std::string events_as_csv(const store::EventPage& page) {
  std::string out = "at,type,severity,cluster,member_id,subject,text\r\n";
  for (const auto& event : page.events) {
    fmt::format_to(std::back_inserter(out), "{},{},{},{},{},{},{}\r\n", to_rfc3339(event.at),
                   event.type, name_of(event.severity), csv_field(event.cluster),
                   event.member.none() ? std::string() : to_hex(event.member),
                   csv_field(event.subject), csv_field(event.text));
  }
  return out;
}

store::EventLogEntry event_of(const store::AuditEntry& entry) {
  const bool login = entry.what == kLogin;
  const bool refused = entry.status >= 400;
  JsonWriter detail;
  detail.begin_object().member_or_null("how", entry.how).member("remote", entry.remote);
  detail.member("what", what_of(entry)).member("target", entry.target);
  detail.member("status", entry.status != 0 ? std::optional(entry.status) : std::nullopt);
  detail.member_or_null("why", entry.why).end_object();
  auto text =
      fmt::format("{} {}", entry.who.empty() ? "Someone" : entry.who, action_of(entry).text);
  if (login) text += " from " + entry.remote;
  if (refused) text += entry.why.empty() ? ": refused" : fmt::format(": refused, {}", entry.why);
  const bool failed = !refused && !entry.why.empty();
  if (failed) text += fmt::format(": failed, {}", entry.why);
  // The ids of events are their times, too.
  return {.id = entry.at.time_since_epoch().count(),
          .at = entry.at,
          .type = std::string(login ? kLogin : kAction),
          .severity = refused || failed ? model::Severity::kWarning : model::Severity::kInfo,
          .cluster = {},
          .member = {},
          .subject = entry.who,
          .text = std::move(text),
          .detail = detail.take()};
}

std::vector<std::string> event_types() {
  std::vector<std::string> types{
      std::string(kLogin), std::string(kAction), std::string(store::kBenchmarkEnded),
      std::string(insight::kProblemEnded), std::string(insight::kMonitoringResumed)};
  for (const auto name : model::event_names()) types.emplace_back(name);
  for (const auto* what : {"pending", "firing", "changed", "resolved"})
    types.push_back(fmt::format("alert_{}", what));
  for (const auto* outcome : {"delivered", "retry", "rejected"})
    types.push_back(fmt::format("notification_{}", outcome));
  return types;
}

Result<void> check_types(const std::vector<std::string>& wanted) {
  static const auto kTypes = event_types();
  for (const auto& type : wanted) {
    if (std::ranges::find(kTypes, type) != kTypes.end()) continue;
    const auto near = config::closest(type, kTypes);
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("type: there is no event type \"{}\"; {}", type,
                             near.empty() ? fmt::format("valid types: {}", fmt::join(kTypes, ", "))
                                          : fmt::format("did you mean {}?", near))};
  }
  return {};
}

bool is_wanted(const store::EventQuery& query, std::string_view type) {
  return query.types.empty() || std::ranges::find(query.types, type) != query.types.end();
}

}  // namespace

void Events::add_to(HttpRouter& router) {
  router.add({"GET", "/api/v1/events", Access::optional_cluster(auth::Action::kRead),
              "event log: elections, restarts, alarms, alerts, benchmarks, logins"},
             this, &Events::answer);
}

Result<store::EventQuery> Events::read(const Request& request) const {
  store::EventQuery query;
  ETCDMON_TRY(const auto range, range_parameters(request, clock_.now().wall));
  query.from = range.from;
  query.to = range.to;
  ETCDMON_TRY(query.types, list_parameter(request, "type"));
  if (query.types.size() > kMaxTypes)
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("type: at most {} are allowed", kMaxTypes)};
  if (auto known = check_types(query.types); !known) return std::move(known).error();
  ETCDMON_TRY(query.limit, limit_parameter(request, kDefaultEvents, kMaxEvents));
  ETCDMON_TRY(query.before, cursor_parameter(request, query.before));
  // Even a benchmark of 30 s has a result above the usual limit. A page does not get larger.
  if (query.types.size() == 1 && query.types.front() == store::kBenchmarkEnded)
    query.max_detail = query.max_detail * kMaxEvents / query.limit;
  return query;
}

std::string Events::as_json(const store::EventPage& page) const {
  JsonWriter out;
  out.begin_object().key("events").begin_array();
  for (const auto& event : page.events) {
    const auto view = views_.view(event.cluster);
    out.begin_object();
    rest::write_time(out, "at", event.at);
    out.member("type", event.type).member("severity", name_of(event.severity));
    out.member_or_null("cluster", event.cluster);
    rest::write_id(out, "member_id", event.member);
    out.member_or_null("member", view ? rest::name_in(*view, event.member) : std::string());
    out.member("subject", event.subject).member("text", event.text).key("detail");
    out.json(event.detail.empty() ? "null" : std::string_view(event.detail)).end_object();
  }
  out.end_array();
  out.member_or_null("next_cursor", page.next == 0 ? std::string() : fmt::to_string(page.next));
  out.member_or_null("missing", page.missing).end_object();
  return out.take() + '\n';
}

Task<> Events::add_audit_entries(const store::EventQuery& query, store::EventPage& page) const {
  const bool logins = is_wanted(query, kLogin);
  const bool others = is_wanted(query, kAction);
  if (!logins && !others) co_return;
  const auto [first, end] = store::id_range(query);
  store::AuditQuery wanted{.from = WallTime(Duration(first)),
                           .to = WallTime(Duration(end)),
                           .by_time = true,
                           .limit = query.limit + 1};
  if (logins != others) wanted.logins = logins;
  const auto entries = co_await read_audit_(std::move(wanted));
  if (!entries) {
    page.missing = entries.error().message;
    co_return;
  }
  auto missing = std::move(page.missing);
  const auto next = page.next;
  std::ranges::transform(*entries, std::back_inserter(page.events), event_of);
  page = store::to_page(std::move(page.events), query.limit);
  if (page.next == 0) page.next = next;
  page.missing = std::move(missing);
}

Task<> Events::remove_repeats(store::EventQuery query, store::EventPage& page) const {
  if (page.next != 0) {
    query.before = page.next;
    query.limit = kDefaultEvents;
    auto older = co_await log_.events(std::move(query));
    std::ranges::move(older.events, std::back_inserter(page.events));
  }
  page.events = insight::distinct_events(std::move(page.events));
  std::erase_if(page.events, [&page](const auto& event) { return event.id < page.next; });
}

Task<Response> Events::answer(const Request& request, const Caller& caller) {
  auto query = read(request);
  if (!query) co_return refusal(request, query.error());
  const auto csv = csv_parameter(request);
  if (!csv) co_return refusal(request, csv.error());
  const auto distinct = boolean_parameter(request, "distinct");
  if (!distinct) co_return refusal(request, distinct.error());
  if (request.parameter("cluster")) {
    if (auto refused = choose_cluster(request, views_, caller, query->clusters.emplace_back()))
      co_return *std::move(refused);
  } else if (!caller.may_see("")) {
    query->clusters = caller.visible(views_.clusters());
    // An empty list would select all clusters.
    if (query->clusters.empty()) query->limit = 0;
  }
  // Entries of the audit log belong to no cluster.
  const bool with_audit =
      query->clusters.empty() && query->limit > 0 && caller.may(auth::Action::kAdmin, "");
  auto page = co_await log_.events(*query);
  if (with_audit) co_await add_audit_entries(*query, page);
  if (*distinct) co_await remove_repeats(*query, page);
  Response response;
  response.headers.push_back({"Cache-Control", "no-cache"});
  if (*csv) {
    response.content_type = "text/csv; charset=utf-8";
    response.body = events_as_csv(page);
  } else {
    response.body = as_json(page);
  }
  co_return response;
}

}  // namespace etcdmon::api
