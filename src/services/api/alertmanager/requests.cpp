#include "api/alertmanager/requests.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "api/detail/json_body.hpp"
#include "api/http/parameters.hpp"

namespace etcdmon::api::alertmanager {

namespace {

using promql::LabelMatcher;

Result<bool> includes(const net::Request& request, std::string_view name) {
  return request.parameter(name) ? boolean_parameter(request, name) : Result<bool>(true);
}

bool is_same(const LabelMatcher& a, const LabelMatcher& b) {
  return a.name() == b.name() && a.op() == b.op() && a.value() == b.value();
}

}  // namespace

Result<std::vector<LabelMatcher>> read_filter(const net::Request& request) {
  std::vector<std::string> texts;
  for (const auto& [name, value] : request.query) {
    if (name == "filter") texts.push_back(value);
  }
  auto filter = promql::parse_matchers(texts);
  if (filter) return filter;
  return Error{filter.error().code, fmt::format("filter: {}", filter.error().message)};
}

Result<AlertQuery> AlertQuery::read(const net::Request& request) {
  AlertQuery query;
  ETCDMON_TRY(query.filter, read_filter(request));
  ETCDMON_TRY(query.active, includes(request, "active"));
  ETCDMON_TRY(query.silenced, includes(request, "silenced"));
  ETCDMON_TRY(query.inhibited, includes(request, "inhibited"));
  ETCDMON_TRY(query.muted, includes(request, "muted"));
  const auto receiver = request.parameter("receiver").value_or("");
  if (receiver.empty()) return query;
  ETCDMON_TRY(query.receiver,
              LabelMatcher::make("receiver", LabelMatcher::Op::kMatches, std::string(receiver)));
  return query;
}

bool AlertQuery::selects_receiver(std::string_view name) const {
  return !receiver || receiver->matches({{"receiver", std::string(name)}});
}

bool AlertQuery::selects(const promql::Labels& labels, const alert::AlertRouting& routing) const {
  const bool is_silenced = !routing.silenced_by.empty();
  const bool is_inhibited = !routing.inhibited_by.empty();
  return (active || is_silenced || is_inhibited) && (silenced || !is_silenced) &&
         (inhibited || !is_inhibited) && promql::all_match(filter, labels) &&
         std::ranges::any_of(routing.targets, [this](const auto& target) {
           return selects_receiver(target.channel);
         });
}

Result<SilenceQuery> SilenceQuery::read(const net::Request& request) {
  SilenceQuery query;
  ETCDMON_TRY(query.filter, read_filter(request));
  for (const std::string_view state : {"active", "pending", "expired"}) {
    ETCDMON_TRY(const bool is_included, includes(request, state));
    if (is_included) query.states.push_back(state);
  }
  return query;
}

bool SilenceQuery::selects(const alert::Silence& silence, std::string_view state) const {
  return std::ranges::find(states, state) != states.end() &&
         std::ranges::all_of(filter, [&silence](const LabelMatcher& wanted) {
           return std::ranges::any_of(
               silence.matchers, [&](const auto& matcher) { return is_same(matcher, wanted); });
         });
}

Result<alert::Silence> read_silence(const net::Request& request) {
  ETCDMON_TRY(auto body, JsonBody::read(request));
  alert::Silence silence;
  silence.id = body.text("id");
  silence.matchers = body.matchers("matchers");
  silence.created_by = body.text("createdBy");
  silence.comment = body.text("comment");
  const auto starts_at = body.time("startsAt");
  const auto ends_at = body.time("endsAt");
  body.refuse_content("annotations", "not supported for silences: put the text in the comment");
  if (!starts_at || !ends_at)
    body.fail("time missing: set startsAt and endsAt, for example to 2026-03-02T15:00:00Z");
  if (auto error = body.error()) return *std::move(error);
  silence.starts_at = *starts_at;
  silence.ends_at = *ends_at;
  return silence;
}

}  // namespace etcdmon::api::alertmanager
