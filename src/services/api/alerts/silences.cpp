#include "api/alerts/silences.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "alert/rules/about_monitor.hpp"
#include "api/alerts/alert_routes.hpp"
#include "api/alerts/silence_clusters.hpp"
#include "api/alerts/silence_preview.hpp"
#include "api/detail/json_body.hpp"
#include "api/http/parameters.hpp"
#include "api/rest/common.hpp"
#include "base/json_writer.hpp"
#include "config/suggest.hpp"

namespace etcdmon::api {

namespace {

using alert::Silence;
using net::Request;
using net::Response;
using promql::LabelMatcher;

constexpr std::size_t kMaxSilencesPage = 1'000;
// Rendering more at once would delay other tasks of the loop.
constexpr std::size_t kSilencesSlice = 256;

void write_fields(JsonWriter& out, const Silence& silence, WallTime now) {
  out.member("id", silence.id);
  out.member("state", state_of(silence, now));
  out.key("matchers").begin_array();
  for (const auto& matcher : silence.matchers) out.value(matcher.text());
  out.end_array();
  rest::write_time(out, "starts_at", silence.starts_at);
  rest::write_time(out, "ends_at", silence.ends_at);
  out.member_or_null("created_by", silence.created_by).member_or_null("comment", silence.comment);
}

Result<Silence> read_silence(const Request& request, WallTime now) {
  ETCDMON_TRY(auto body, JsonBody::read(request));
  Silence silence;
  silence.matchers = body.matchers("matchers");
  silence.starts_at = body.time("starts_at").value_or(now);
  const auto ends_at = body.time("ends_at");
  const auto duration = body.duration("for");
  silence.created_by = body.text("created_by");
  silence.comment = body.text("comment");
  if (ends_at.has_value() == duration.has_value())
    body.fail("duration missing: set either \"for\": \"2h\", or \"ends_at\" to a time");
  if (auto error = body.error()) return *std::move(error);
  silence.ends_at = ends_at ? *ends_at : silence.starts_at + *duration;
  return silence;
}

ListPosition position_of(const Silence& silence) {
  return {std::chrono::nanoseconds(silence.starts_at.time_since_epoch()).count(), silence.id};
}

// "TIME.ID" of the last silence of the previous page, which may no longer exist.
Result<ListPosition> read_position(std::string_view cursor) {
  if (cursor.empty()) return ListPosition{std::numeric_limits<std::int64_t>::min(), {}};
  return parse_list_position(cursor);
}

bool names_one_of(const LabelMatcher& matcher, const std::vector<std::string>& names) {
  return std::ranges::any_of(names, [&matcher](const std::string& name) {
    return matcher.matches({{matcher.name(), name}});
  });
}

}  // namespace

std::string_view state_of(const Silence& silence, WallTime now) {
  // One that was ended before its start has the two times in reverse order.
  if (silence.ends_at <= now) return "expired";
  return now < silence.starts_at ? "pending" : "active";
}

void Silences::add_to(HttpRouter& router) {
  using auth::Action;
  router.add({"GET", "/api/v1/silences", Access::any_cluster(Action::kRead),
              "silences, including planned and recently ended ones"},
             this, &Silences::list);
  router.add({.method = "POST",
              .pattern = "/api/v1/silences",
              .access = Access::any_cluster(Action::kAlert),
              .about = "create a silence",
              .has_dry_run = true},
             this, &Silences::create);
  router.add(
      {"DELETE", "/api/v1/silences/{id}", Access::any_cluster(Action::kAlert), "end a silence"},
      this, &Silences::end);
}

std::vector<Silence> Silences::visible_to(const Caller& caller) const {
  std::vector<Silence> visible;
  for (auto& silence : service_.notification_router().silences()) {
    if (auto part = visible_part(caller, std::move(silence), views_.clusters()))
      visible.push_back(*std::move(part));
  }
  return visible;
}

std::optional<Response> Silences::refuse_change(const Request& request, const Caller& caller,
                                                std::string_view id) const {
  const auto* const known = service_.notification_router().find_silence(id);
  if (known != nullptr && visible_part(caller, *known, views_.clusters()))
    return refuse(request, caller, *known);
  return refusal(request, {ErrorCode::kNotFound, fmt::format("there is no silence \"{}\"", id)});
}

std::optional<Response> Silences::refuse(const Request& request, const Caller& caller,
                                         const Silence& silence) const {
  constexpr std::size_t kMaxExamples = 3;
  constexpr auto kAction = auth::Action::kAlert;
  if (may_on_all(caller, kAction, silence)) return std::nullopt;
  std::vector<std::string> allowed;
  for (const auto& cluster : views_.clusters()) {
    if (caller.may(kAction, cluster) && allowed.size() < kMaxExamples) allowed.push_back(cluster);
  }
  if (allowed.empty()) return forbidden(request, kAction);
  return forbidden(
      request, kAction,
      fmt::format(
          "on every cluster that the silence can mute: limit it to your clusters, for example {}",
          cluster_matcher(allowed).text()));
}

// Without a limit, all of them: clients of release 0.1.0 do not ask for a second page.
Task<Response> Silences::list(const Request& request, const Caller& caller) const {
  const auto limit =
      limit_parameter(request, std::numeric_limits<std::size_t>::max(), kMaxSilencesPage);
  if (!limit) co_return refusal(request, limit.error());
  const auto last = read_position(request.parameter("cursor").value_or(""));
  if (!last) co_return refusal(request, last.error());
  auto all = visible_to(caller);
  std::erase_if(all, [&last](const Silence& silence) { return position_of(silence) <= *last; });
  std::ranges::sort(all, {}, position_of);
  const auto shown = std::min(*limit, all.size());
  const auto now = clock_.now().wall;
  JsonWriter out;
  out.begin_object().key("silences").begin_array();
  for (std::size_t i = 0; i < shown; ++i) {
    out.begin_object();
    write_fields(out, all[i], now);
    out.end_object();
    if (i % kSilencesSlice == kSilencesSlice - 1) co_await async::yield();
  }
  std::string next;
  if (shown < all.size()) {
    const auto [time, id] = position_of(all[shown - 1]);
    next = fmt::format("{}.{}", time, id);
  }
  out.end_array().member_or_null("next_cursor", next).end_object();
  co_return json_response(200, out.take());
}

std::vector<std::string> Silences::warnings_of(const Silence& silence, const Caller& caller) const {
  const auto clusters = caller.visible(views_.clusters());
  // All clusters have the same rules.
  std::vector<std::string> rules;
  if (!clusters.empty()) {
    for (const auto& status : rules_.rules(clusters.front()))
      rules.emplace_back(status.rule->rule->name);
    for (const auto& rule : alert::rules_about_monitor()) rules.emplace_back(rule.name);
  }
  std::vector<std::string> warnings;
  for (const auto& matcher : silence.matchers) {
    if (matcher.name() == "cluster" && !names_one_of(matcher, clusters) &&
        !names_one_of(matcher, {std::string(alert::kThisMonitor)}))
      warnings.push_back(fmt::format("{} does not match any cluster; clusters: {}", matcher.text(),
                                     fmt::join(clusters, ", ")));
    if (matcher.name() != "alertname" || rules.empty() || names_one_of(matcher, rules)) continue;
    const auto near = config::closest(matcher.value(), rules);
    warnings.push_back(fmt::format(
        "{} does not match any rule; {}", matcher.text(),
        near.empty() ? "/api/v1/rules lists them" : fmt::format("did you mean {}?", near)));
  }
  return warnings;
}

// The caller has the permission on every cluster that the silence can mute.
void Silences::write_what_it_mutes(JsonWriter& out, const Silence& silence) const {
  std::vector<std::string> rules;
  for (const auto& alert : firing_alerts_matched(views_, {silence})) {
    if (std::ranges::find(rules, alert->rule) == rules.end()) rules.push_back(alert->rule);
  }
  std::vector<std::string> clusters;
  for (const auto& cluster : views_.clusters()) {
    if (mutes_quorum_loss(silence, cluster, service_.notification_router().options()))
      clusters.push_back(cluster);
  }
  out.member("firing_rules", rules).member("mutes_quorum_loss_of", clusters);
}

Task<Silences::Change> Silences::put(const Request& request, const Caller& caller,
                                     Silence silence) {
  if (!silence.id.empty()) {
    if (auto refused = refuse_change(request, caller, silence.id))
      co_return tl::unexpected(*std::move(refused));
  }
  if (auto refused = refuse(request, caller, silence))
    co_return tl::unexpected(*std::move(refused));
  silence.created_by = caller.author(std::move(silence.created_by));
  const auto made = service_.add_silence(std::move(silence));
  if (!made) co_return tl::unexpected(refusal(request, made.error()));
  if (const auto saved = co_await service_.saved(); !saved)
    co_return tl::unexpected(
        not_saved(request, fmt::format("silence {}", made->id), saved.error()));
  co_return *made;
}

Task<Silences::Change> Silences::expire(const Request& request, const Caller& caller,
                                        std::string id) {
  if (auto refused = refuse_change(request, caller, id))
    co_return tl::unexpected(*std::move(refused));
  const auto ended = service_.expire_silence(id);
  if (!ended) co_return tl::unexpected(refusal(request, ended.error()));
  if (const auto saved = co_await service_.saved(); !saved)
    co_return tl::unexpected(
        not_saved(request, fmt::format("the end of silence {}", id), saved.error()));
  co_return *ended;
}

Task<Response> Silences::create(const Request& request, const Caller& caller) {
  const auto now = clock_.now().wall;
  auto silence = read_silence(request, now);
  if (!silence) co_return refusal(request, silence.error());
  const auto is_dry_run = boolean_parameter(request, "dry_run");
  if (!is_dry_run) co_return refusal(request, is_dry_run.error());
  if (*is_dry_run) co_return co_await show_effect(request, caller, *std::move(silence));
  auto saving = put(request, caller, *std::move(silence));
  const auto made = co_await std::move(saving);
  if (!made) co_return made.error();
  JsonWriter out;
  out.begin_object();
  write_fields(out, *made, now);
  write_what_it_mutes(out, *made);
  out.member("warnings", warnings_of(*made, caller)).end_object();
  auto response = json_response(201, out.take());
  response.headers.push_back({"Location", "/api/v1/silences/" + made->id});
  co_return response;
}

Task<Response> Silences::show_effect(const Request& request, const Caller& caller,
                                     Silence silence) const {
  if (auto refused = refuse(request, caller, silence)) co_return *std::move(refused);
  const std::vector<Silence> silences{silence};
  const auto effect = co_await preview(service_, views_, silences, clock_.now().wall);
  if (!effect) co_return refusal(request, effect.error());
  JsonWriter out;
  out.begin_object().member("alerts", effect->alerts);
  out.member("notifications_7d", effect->notifications).member("critical_7d", effect->critical);
  write_routes(out, effect->routes);
  out.member("warnings", warnings_of(silence, caller)).end_object();
  co_return json_response(200, out.take());
}

Task<Response> Silences::end(const Request& request, const Caller& caller, std::string id) {
  auto ending = expire(request, caller, std::move(id));
  const auto ended = co_await std::move(ending);
  if (!ended) co_return ended.error();
  JsonWriter out;
  out.begin_object();
  write_fields(out, *ended, clock_.now().wall);
  out.end_object();
  co_return json_response(200, out.take());
}

}  // namespace etcdmon::api
