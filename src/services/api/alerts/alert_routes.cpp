#include "api/alerts/alert_routes.hpp"

#include <chrono>

#include <fmt/format.h>

#include "api/http/parameters.hpp"

namespace etcdmon::api {

namespace {

using promql::LabelMatcher;

Result<promql::Labels> labels_in(const std::string& text) {
  ETCDMON_TRY(const auto matchers, promql::parse_matcher_list(text));
  promql::Labels labels;
  for (const auto& matcher : matchers) {
    if (matcher.op() != LabelMatcher::Op::kEqual)
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("labels: {} is a matcher, not a label: use {}=VALUE", matcher.text(),
                               matcher.name())};
    labels[matcher.name()] = matcher.value();
  }
  return labels;
}

}  // namespace

void write_routes(JsonWriter& out, const std::vector<alert::RoutePreview>& routes) {
  out.member("channels", alert::notified_by(routes));
  out.key("routes").begin_array();
  for (const auto& route : routes) {
    out.begin_object().member("route", route.route);
    out.member("matchers", route.matchers);
    out.member("channels", route.channels);
    out.member("too_low_for", route.too_low_for);
    out.member("muted_by", route.muted_by);
    std::optional<double> escalate_after;
    if (route.escalate_after)
      escalate_after = std::chrono::duration<double>(*route.escalate_after).count();
    out.member("escalate_after_seconds", escalate_after);
    out.member("escalate_to", route.escalate_to);
    out.end_object();
  }
  out.end_array();
}

net::Response show_routes(const net::Request& request, const alert::NotificationRouter& alerts,
                          WallTime now) {
  const auto text = text_parameter(request, "labels");
  if (!text) return refusal(request, text.error());
  JsonWriter out;
  out.begin_object();
  std::vector<std::string> silences;
  if (text->empty()) {
    write_routes(out, alert::preview_routes(alerts.options(), now));
  } else {
    auto labels = labels_in(*text);
    if (!labels) return refusal(request, labels.error());
    if (const auto cluster = labels->find("cluster"); cluster != labels->end()) {
      const auto& configured = alerts.options().labels_of(cluster->second);
      labels->insert(configured.begin(), configured.end());
    }
    write_routes(out, alert::preview_routes(alerts.options(), *labels, now));
    for (const auto& silence : alerts.silences()) {
      if (silence.active(now) && promql::all_match(silence.matchers, *labels))
        silences.push_back(silence.id);
    }
  }
  out.member("silenced_by", silences);
  out.end_object();
  return json_response(200, out.take());
}

}  // namespace etcdmon::api
