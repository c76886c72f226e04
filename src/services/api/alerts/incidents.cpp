#include "api/alerts/incidents.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/about_monitor.hpp"
#include "api/alerts/incident_json.hpp"
#include "api/alerts/losses.hpp"
#include "api/alerts/notified.hpp"
#include "api/detail/json_body.hpp"
#include "api/http/cluster_parameter.hpp"
#include "api/past/past_reader.hpp"
#include "api/rest/alerts.hpp"
#include "api/rest/common.hpp"
#include "api/rest/pages.hpp"
#include "base/ascii_case.hpp"
#include "base/json_writer.hpp"
#include "insight/incident/neighbours.hpp"
#include "insight/incident/times.hpp"
#include "store/history/events.hpp"

namespace etcdmon::api {

namespace {

using model::Incident;
using net::Request;
using net::Response;

constexpr std::size_t kMaxIncidentsPage = 1'000;
// Each needs two queries.
constexpr std::size_t kMaxAlertsShown = 50;
constexpr std::size_t kMaxTransitionsRead = 100;
constexpr std::size_t kMaxEventsRead = 500;
// In bytes.
constexpr std::size_t kLongestNote = 4'000;
constexpr std::size_t kLongestName = 200;

const alert::IncidentList& incidents_of(const AlertService& service) {
  return service.notification_router().incidents();
}

Result<std::optional<bool>> open_parameter(const Request& request) {
  ETCDMON_TRY(const auto state, text_parameter(request, "state"));
  if (state.empty()) return std::optional<bool>();
  if (state == "open" || state == "ended") return std::optional(state == "open");
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("state: \"{}\" is not one of open, ended", state)};
}

Result<model::Severity> severity_parameter(const Request& request) {
  ETCDMON_TRY(const auto text, text_parameter(request, "severity"));
  using enum model::Severity;
  for (const auto severity : {kInfo, kWarning, kCritical}) {
    if (text.empty() || text == name_of(severity)) return severity;
  }
  return Error{ErrorCode::kInvalidArgument,
               fmt::format("severity: \"{}\" is not one of info, warning, critical", text)};
}

bool was_open_in(const TimeRange& range, const Incident& incident) {
  return (!range.to || incident.started_at < *range.to) &&
         (!range.from || !incident.ended_at || *incident.ended_at >= *range.from);
}

struct ListedIncident {
  const Incident* incident;
  model::IncidentSummary summary;
  std::optional<std::size_t> rank{};
};

// The list itself is ordered by time, so that its cursor stays valid. The open ones come first.
void rank_open_incidents(std::vector<ListedIncident>& listed) {
  std::vector<ListedIncident*> open;
  for (auto& each : listed) {
    if (!each.incident->ended_at) open.push_back(&each);
  }
  std::ranges::stable_sort(open, {}, [](const ListedIncident* one) { return one->summary.order; });
  for (std::size_t rank = 0; rank < open.size(); ++rank) open[rank]->rank = rank;
}

Response page_response(const Request& request, const std::shared_ptr<const std::string>& text) {
  auto response = response_with_etag(request, *text);
  if (response.status != 304) response.shared_body = text;
  return response;
}

}  // namespace

void check_note(const model::IncidentNote& note, std::string_view field, JsonBody& body) {
  if (note.text.size() > kLongestNote)
    body.fail(fmt::format("{}: {} bytes; the limit is {}", field, note.text.size(), kLongestNote));
  if (note.by.empty()) body.fail("author missing: set \"by\": \"your name\"");
  if (note.by.size() > kLongestName)
    body.fail(fmt::format("by: must be at most {} bytes", kLongestName));
}

void Incidents::add_to(HttpRouter& router) {
  using auth::Action;
  router.add({"GET", "/api/v1/incidents", Access::optional_cluster(Action::kRead),
              "alerts grouped by cause, open ones first"},
             this, &Incidents::list);
  router.add({"GET", "/api/v1/incidents/{id}", Access::any_cluster(Action::kRead),
              "one incident: cause, next step, timeline, alerts and notifications"},
             this, &Incidents::show);
  router.add({"POST", "/api/v1/incidents/{id}/ack", Access::any_cluster(Action::kAlert),
              "acknowledge all alerts of an incident"},
             this, &Incidents::acknowledge);
  router.add({"POST", "/api/v1/incidents/{id}/notes", Access::any_cluster(Action::kAlert),
              "add a note to the timeline of an incident"},
             this, &Incidents::add_note);
  add_losses(router, sources_);
}

Result<Incidents::Filter> Incidents::read_filter(const Request& request) const {
  Filter filter;
  ETCDMON_TRY(filter.cluster, text_parameter(request, "cluster"));
  ETCDMON_TRY(filter.is_open, open_parameter(request));
  ETCDMON_TRY(filter.severity, severity_parameter(request));
  ETCDMON_TRY(filter.range, range_parameters(request, sources_.clock.now().wall));
  filter.words = to_lower(request.parameter("q").value_or(""));
  filter.after = request.parameter("cursor").value_or("");
  if (!filter.after.empty() && incidents_of(sources_.alerts).find(filter.after) == nullptr)
    return Error{ErrorCode::kInvalidArgument,
                 "cursor: use the next_cursor of the previous page, or request the first page"};
  ETCDMON_TRY(filter.limit, limit_parameter(request, kMaxIncidentsPage, kMaxIncidentsPage));
  return filter;
}

Response Incidents::list(const Request& request, const Caller& caller) {
  const auto filter = read_filter(request);
  if (!filter) return refusal(request, filter.error());
  std::string name;
  if (!filter->cluster.empty()) {
    if (auto unknown = choose_cluster(request, sources_.views, caller, name))
      return *std::move(unknown);
  }
  // A time may be relative to now.
  const bool is_same = page_.text && !filter->range.from && !filter->range.to &&
                       page_.target == request.target &&
                       page_.version == incidents_of(sources_.alerts).version() &&
                       page_.views == versions_of(page_.open_clusters) &&
                       page_.visible == caller.visible(page_.clusters);
  if (!is_same) {
    page_ = render(*filter, caller);
    page_.target = request.target;
  }
  return page_response(request, page_.text);
}

std::vector<std::uint64_t> Incidents::versions_of(const std::vector<std::string>& clusters) const {
  std::vector<std::uint64_t> versions;
  for (const auto& cluster : clusters) {
    const auto view = sources_.views.view(cluster);
    versions.push_back(view ? view->version : 0);
  }
  return versions;
}

Incidents::Page Incidents::render(const Filter& filter, const Caller& caller) const {
  const auto& router = sources_.alerts.notification_router();
  const auto incidents = router.incidents().all();
  std::set<std::string_view> clusters;
  std::set<std::string_view> open_clusters;
  for (const auto* incident : incidents) {
    clusters.insert(incident->cluster);
    if (!incident->ended_at) open_clusters.insert(incident->cluster);
  }
  Page page{.version = router.incidents().version()};
  page.clusters.assign(clusters.begin(), clusters.end());
  page.visible = caller.visible(page.clusters);
  page.open_clusters.assign(open_clusters.begin(), open_clusters.end());
  page.views = versions_of(page.open_clusters);
  IncidentSummaries summaries(sources_.views, incidents);
  std::vector<ListedIncident> listed;
  bool is_full = false;
  bool is_after = filter.after.empty();
  for (const auto* incident : incidents) {
    const bool is_reached = std::exchange(is_after, is_after || incident->id == filter.after);
    const bool wanted = is_reached && incident->severity >= filter.severity &&
                        (filter.cluster.empty() || incident->cluster == filter.cluster) &&
                        (!filter.is_open || *filter.is_open == !incident->ended_at) &&
                        was_open_in(filter.range, *incident);
    if (!wanted || !std::ranges::binary_search(page.visible, incident->cluster)) continue;
    auto summary = summaries.of(*incident);
    if (!filter.words.empty() && !mentions(*incident, summary.headline, filter.words)) continue;
    if (is_full = listed.size() == filter.limit; is_full) break;
    listed.push_back({incident, std::move(summary)});
  }
  rank_open_incidents(listed);
  const auto now = sources_.clock.now().wall;
  JsonWriter out;
  out.begin_object().key("incidents").begin_array();
  for (const auto& [incident, summary, rank] : listed) {
    out.begin_object();
    write_incident(out, *incident, summary, router, now);
    out.member("rank", rank).member("alerts", incident->alerts).end_object();
  }
  const auto last = is_full && !listed.empty() ? listed.back().incident->id : std::string();
  out.end_array().member_or_null("next_cursor", last).end_object();
  page.text = std::make_shared<const std::string>(out.take() + "\n");
  return page;
}

Result<Incident> Incidents::find(const std::string& id, const Caller& caller) const {
  const auto all = incidents_of(sources_.alerts).all();
  // Receivers of notifications know the key only. The newest comes first.
  const auto found = std::ranges::find_if(
      all, [&id](const Incident* incident) { return incident->id == id || incident->key == id; });
  if (found == all.end() || !caller.may_see((*found)->cluster))
    return Error{ErrorCode::kNotFound, fmt::format("there is no incident \"{}\"", id)};
  return **found;
}

Task<Result<insight::IncidentLogs>> Incidents::read_logs(Incident incident) {
  insight::IncidentLogs logs;
  const auto end =
      incident.ended_at ? std::optional(*incident.ended_at + insight::kShownAfter) : std::nullopt;
  store::EventQuery query{.clusters = {incident.cluster},
                          .types = insight::timeline_events(),
                          .from = incident.started_at - insight::kShownBefore,
                          .to = end,
                          .limit = kMaxEventsRead};
  auto page = co_await sources_.log.events(std::move(query));
  logs.events = std::move(page.events);
  store::EventQuery delivered{.clusters = {incident.cluster},
                              .types = {"notification_delivered"},
                              .from = std::chrono::floor<std::chrono::seconds>(incident.started_at),
                              .to = end,
                              .limit = kMaxEventsRead};
  page = co_await sources_.log.events(std::move(delivered));
  logs.messages = std::move(page.events);
  std::map<std::int64_t, store::Attempt, std::greater<>> attempts;  // newest first
  const auto shown = std::min(incident.alerts.size(), kMaxAlertsShown);
  for (std::size_t i = 0; i < shown; ++i) {
    const auto& alert_id = incident.alerts[i];
    store::AlertHistoryQuery past{.alert_id = alert_id, .to = end, .limit = kMaxTransitionsRead};
    auto transitions = co_await sources_.alerts.history(std::move(past));
    if (!transitions) co_return transitions.error();
    std::ranges::move(transitions->events, std::back_inserter(logs.transitions));
    store::AttemptQuery about{.about = alert_id};
    auto sent = co_await sources_.alerts.attempts(std::move(about));
    if (!sent) co_return sent.error();
    for (auto& attempt : *sent) {
      // The alert may have been part of other incidents.
      if (attempt.at >= incident.started_at && (!end || attempt.at < *end))
        attempts.emplace(attempt.id, std::move(attempt));
    }
  }
  for (auto& [id, attempt] : attempts) logs.attempts.push_back(std::move(attempt));
  co_return logs;
}

Task<insight::IncidentRecords> Incidents::read_records(Incident incident) {
  PastReader past(sources_.log, sources_.keeps_metrics, sources_.views, sources_.clock);
  const auto now = sources_.clock.now().wall;
  const auto from = insight::times_of(incident, now).began - insight::kFactsBefore;
  const auto to = incident.ended_at.value_or(now) + insight::kShownAfter;
  insight::IncidentRecords records;
  records.problems = co_await past.problems(incident.cluster, from, to);
  records.causes = co_await past.causes(incident.cluster, from, to);
  records.failures = co_await past.failures(incident.cluster, from, to);
  co_return records;
}

Task<Response> Incidents::show(const Request& request, const Caller& caller, std::string id) {
  auto incident = find(id, caller);
  if (!incident) co_return refusal(request, incident.error());
  auto logs = co_await read_logs(*incident);
  if (!logs) co_return refusal(request, logs.error());
  const auto records = co_await read_records(*incident);
  // It may have changed meanwhile.
  if (const auto* const newest = incidents_of(sources_.alerts).find(incident->id))
    incident = *newest;
  const auto now = sources_.clock.now().wall;
  const auto all = incidents_of(sources_.alerts).all();
  IncidentSummaries summaries(sources_.views, all);
  const insight::Neighbours neighbours(*incident, all);
  logs->events_of_others = neighbours.take_their_events(logs->events);
  JsonWriter out;
  out.begin_object();
  write_incident(out, *incident, summaries.of(*incident), sources_.alerts.notification_router(),
                 now);
  const auto lead = summaries.lead_of(*incident);
  rest::write_next(out, lead ? &*lead : nullptr,
                   incident->analysis && incident->analysis->cause.is_known());
  write_notified(out, *incident, logs->attempts, now);
  out.member_or_null("not_notified", Notified(sources_.alerts, now)
                                         .why_nobody(summaries.firing(*incident),
                                                     sources_.views.view(incident->cluster).get()));
  const auto& analysis = incident->analysis;
  out.member_or_null("ended_by", analysis && incident->ended_at ? analysis->ended_by : "");
  const auto budget = incident->ended_at && analysis
                          ? analysis->budget
                          : sources_.objectives.error_budget(incident->cluster);
  write_budget(out, budget);
  write_timeline(out, insight::make_timeline(*incident, *logs));
  write_outages(out, insight::outages_of(*incident, records));
  write_facts(out, insight::facts_of(*incident, *logs, records));
  if (sources_.keeps_metrics && !alert::is_about_monitor(incident->effect.rule))
    write_charts(out, insight::charts_of(*incident, now, neighbours.last_end_before()));
  else
    out.key("charts").begin_array().end_array().key("writes").null();
  out.key("alerts").begin_array();
  std::set<std::string_view> written;
  for (const auto& transition : logs->transitions) {
    // The newest comes first.
    if (!written.insert(transition.alert.id).second) continue;
    auto alert = transition.alert;
    alert.incident = incident->id;
    rest::write_alert(out, alert);
  }
  out.end_array();
  write_deliveries(out, logs->attempts);
  out.end_object();
  co_return json_response(200, out.take());
}

Task<Response> Incidents::acknowledge(const Request& request, const Caller& caller,
                                      std::string id) {
  const auto incident = find(id, caller);
  if (!incident) co_return refusal(request, incident.error());
  if (!caller.may(auth::Action::kAlert, incident->cluster))
    co_return forbidden(request, auth::Action::kAlert);
  const auto wanted = read_acknowledgement(request, caller, sources_.clock.now().wall);
  if (!wanted) co_return refusal(request, wanted.error());
  std::size_t taken = 0;
  for (const auto& alert_id : incident->alerts) {
    if (sources_.alerts.notification_router().incident_of(alert_id) != incident->id) continue;
    auto acknowledgement = *wanted;
    acknowledgement.alert_id = alert_id;
    if (sources_.alerts.acknowledge(std::move(acknowledgement))) ++taken;
  }
  if (taken == 0) {
    const Error over{
        ErrorCode::kNotFound,
        fmt::format("incident {} has ended: none of its alerts are firing", incident->id)};
    co_return refusal(request, over);
  }
  if (const auto saved = co_await sources_.alerts.saved(); !saved)
    co_return not_saved(request, fmt::format("the acknowledgement of {}", id), saved.error());
  co_return json_response(200, R"({"acknowledged":true})");
}

Task<Response> Incidents::add_note(const Request& request, const Caller& caller, std::string id) {
  const auto incident = find(id, caller);
  if (!incident) co_return refusal(request, incident.error());
  if (!caller.may(auth::Action::kAlert, incident->cluster))
    co_return forbidden(request, auth::Action::kAlert);
  auto body = JsonBody::read(request);
  if (!body) co_return refusal(request, body.error());
  model::IncidentNote note{.at = sources_.clock.now().wall,
                           .by = caller.author(body->text("by")),
                           .text = body->text("text")};
  if (note.text.find_first_not_of(" \t\r\n") == std::string::npos)
    body->fail("text missing: set \"text\": \"what you found or did\"");
  check_note(note, "text", *body);
  if (const auto error = body->error()) co_return refusal(request, *error);
  JsonWriter out;
  out.begin_object();
  rest::write_time(out, "at", note.at);
  out.member("by", note.by).member("text", note.text).end_object();
  if (const auto added = sources_.alerts.add_note(incident->id, std::move(note)); !added) {
    const auto& error = added.error();
    if (error.code != ErrorCode::kResourceExhausted) co_return refusal(request, error);
    co_return net::problem(409, "Too many notes", error.message, request.path);
  }
  if (const auto saved = co_await sources_.alerts.saved(); !saved)
    co_return not_saved(request, fmt::format("the note on {}", id), saved.error());
  co_return json_response(200, out.take());
}

}  // namespace etcdmon::api
