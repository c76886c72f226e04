#include "api/alerts/rules.hpp"

#include <array>
#include <chrono>

#include "alert/rules/user/user_rule.hpp"
#include "api/http/cluster_parameter.hpp"
#include "api/http/parameters.hpp"
#include "api/rest/alerts.hpp"
#include "api/rest/common.hpp"
#include "base/json_writer.hpp"

namespace etcdmon::api {

namespace {

using alert::RuleStatus;
using net::Request;
using net::Response;

constexpr std::array kSeverities{model::Severity::kInfo, model::Severity::kWarning,
                                 model::Severity::kCritical};

std::string_view rule_state_of(const RuleStatus& status) {
  if (!status.rule->tuning.enabled) return "off";
  if (status.firing != 0) return "firing";
  return status.pending != 0 ? "pending" : "inactive";
}

void write_seconds(JsonWriter& out, std::string_view name, std::chrono::seconds span) {
  out.member(name, static_cast<std::int64_t>(span.count()));
}

// For a built-in rule with several limits, the one with the lowest severity.
std::optional<double> threshold_of(const RuleStatus& status) {
  if (status.threshold) return status.threshold;
  for (const auto& limit : status.rule->tuning.limits) {
    if (limit && status.rule->rule->measures()) return limit;
  }
  return std::nullopt;
}

// That of a warning, unless the rule has thresholds only for other severities.
std::chrono::seconds usual_wait(const alert::Tuning& tuning) {
  const auto warning = static_cast<std::size_t>(model::Severity::kWarning);
  if (tuning.limits[warning]) return tuning.wait[warning];
  for (std::size_t severity = 0; severity < tuning.limits.size(); ++severity) {
    if (tuning.limits[severity]) return tuning.wait[severity];
  }
  return tuning.wait[warning];
}

void write_tuning(JsonWriter& out, const RuleStatus& status, const alert::Tuning& tuning) {
  const auto& rule = *status.rule->rule;
  write_seconds(out, "for_seconds", usual_wait(tuning));
  const auto critical = static_cast<std::size_t>(model::Severity::kCritical);
  if (status.rule->user || (rule.measures() && !tuning.limits[critical]))
    out.key("for_critical_seconds").null();
  else
    write_seconds(out, "for_critical_seconds", tuning.wait[critical]);
  write_seconds(out, "keep_firing_for_seconds", tuning.keep);
  if (!rule.measures()) return;
  out.key("limits").begin_object();
  for (const auto severity : kSeverities) {
    // A limit that follows from the cluster, such as its quorum, replaces the configured one.
    const auto& limit = tuning.limits[static_cast<std::size_t>(severity)];
    out.member(model::name_of(severity), limit && status.threshold ? status.threshold : limit);
  }
  out.end_object();
}

void write_rule(JsonWriter& out, const std::string& cluster, const RuleStatus& status) {
  const auto& [rule, tuning, user, tag] = *status.rule;
  out.begin_object().member("cluster", cluster).member("name", rule->name);
  out.member("kind", user ? "own" : "built_in").member("state", rule_state_of(status));
  if (user) {
    out.member_or_null("origin", user->text().origin).member("expr", user->text().expr);
    out.member("severity", model::name_of(user->severity()));
  } else {
    out.member("help", rule->help);
    if (tuning.severity) out.member("severity", model::name_of(*tuning.severity));
  }
  write_tuning(out, status, tuning);
  if (!user && tuning != rule->tuning) {
    out.key("defaults").begin_object();
    write_tuning(out, status, rule->tuning);
    out.end_object();
  }
  out.member("value", status.value).member("threshold", threshold_of(status));
  if (rule->measures())
    out.member("direction", rule->beyond == alert::Rule::Beyond::kAbove ? "above" : "below");
  out.member_or_null("unit", rest::unit_name(rule->unit));
  out.member_or_null("metric", user ? std::string_view() : rest::metric_of(rule->name));
  out.member_or_null("subject", status.subject);
  out.member("pending", std::uint64_t{status.pending});
  out.member("firing", std::uint64_t{status.firing});
  out.member("has_data", status.has_data).member("missing", status.missing_series);
  out.member_or_null("no_data_because", status.has_data ? "" : rule->values.missing_because);
  out.member_or_null("fault", status.fault).end_object();
}

Task<Response> list_rules(const net::Request& request, const Caller& caller,
                          const RuleSource& rules, const interfaces::ViewSource& views) {
  std::vector<std::string> clusters;
  if (auto unknown = requested_clusters(request, views, caller, clusters))
    co_return *std::move(unknown);
  JsonWriter out;
  out.begin_object().key("rules").begin_array();
  for (const auto& cluster : clusters) {
    for (const auto& status : rules.rules(cluster)) write_rule(out, cluster, status);
    // There may be a thousand clusters, with dozens of rules each.
    if (clusters.size() > 1) co_await async::yield();
  }
  out.end_array().end_object();
  co_return json_response(200, out.take());
}

}  // namespace

void add_rules(HttpRouter& router, const RuleSource& rules, const interfaces::ViewSource& views) {
  router.add({"GET", "/api/v1/rules", Access::optional_cluster(auth::Action::kRead),
              "alert rules with their values, thresholds and state"},
             [&rules, &views](const net::Request& request, const Caller& caller) {
               return list_rules(request, caller, rules, views);
             });
}

}  // namespace etcdmon::api
