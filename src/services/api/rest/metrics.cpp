#include <algorithm>
#include <span>

#include "api/rest/common.hpp"
#include "api/rest/pages.hpp"
#include "model/periods.hpp"
#include "model/rejections.hpp"

namespace etcdmon::api::rest {

namespace {

using model::ClusterView;

void write_values(JsonWriter& json, std::string_view name, const model::MetricValues& values) {
  json.key(name).begin_object();
  for (const auto& doc : model::metric_definitions()) json.member(doc.name, values.get(doc.metric));
  json.end_object();
}

void write_exceeded(JsonWriter& json, const model::ExceededLimits& exceeded) {
  json.key("exceeded_limits").begin_array();
  for (const auto& limit : exceeded) {
    json.begin_object().member("metric", name_of(limit.metric));
    json.member("severity", name_of(limit.severity)).member("threshold", limit.threshold);
    json.end_object();
  }
  json.end_array();
}

struct ProbeMetricSet {
  model::Metric samples, p95, p99;
};

void write_probe(JsonWriter& json, std::string_view name, const model::ProbeLatency& probe,
                 const ProbeMetricSet& metrics, std::span<const model::MemberView> members) {
  std::int64_t all = 0;
  std::int64_t most = 0;
  for (const auto& member : members) {
    const auto samples = static_cast<std::int64_t>(
        model::value_in(model::Period::kNow, member, metrics.samples).value_or(0));
    all += samples;
    most = std::max(most, samples);
  }
  const auto missing = [most](model::Metric percentile) {
    const auto quantile = model::quantile_of(percentile);
    return quantile ? std::max<std::int64_t>(0, quantile->least - most) : 0;
  };
  json.key(name).begin_object();
  json.member("samples", all);
  json.member("missing_for_p95", missing(metrics.p95));
  json.member("missing_for_p99", missing(metrics.p99));
  json.member_or_null("unavailable", probe.unavailable);
  json.end_object();
}

void write_failing(JsonWriter& json, std::span<const model::MemberView> members) {
  const auto on_all = [members](bool model::MemberView::* fail) {
    return !members.empty() && std::ranges::all_of(members, fail);
  };
  json.key("failing").begin_object();
  json.member("reads", on_all(&model::MemberView::reads_fail));
  json.member("writes", on_all(&model::MemberView::writes_fail));
  json.end_object();
}

void write_rejected(JsonWriter& json, const ClusterView& view) {
  json.member("rejected_ratio", view.metrics.rejected_ratio);
  model::Rejections all;
  const auto& members = view.observation.members;
  for (std::size_t i = 0; i < members.size() && i < view.members.size(); ++i) {
    const auto& page = members[i].metrics;
    if (page && page->rejections &&
        model::value_in(model::Period::kNow, view.members[i], model::Metric::kRejectedRatio))
      all.add(*page->rejections);
  }
  json.member("rejections_matter",
              all.count(seconds(view.metrics.windows.rates)) >= model::kFewRequests);
  json.key("rejected");
  if (!all.answers_per_second) {
    json.null();
    return;
  }
  json.begin_array();
  for (const auto& kind : all.kinds) {
    if (kind.per_second == 0) continue;
    json.begin_object().member("code", kind.code).member("method", kind.method);
    json.member("per_second", kind.per_second).end_object();
  }
  json.end_array();
}

void write_member(JsonWriter& json, const model::MemberFacts& facts,
                  const model::MemberView& member, const model::MemberDisplay& display) {
  json.begin_object();
  write_id(json, "id", facts.entry.id);
  json.member("name", display_name(facts));
  write_values(json, "metrics", model::values_in(model::Period::kNow, member));
  write_exceeded(json, display.exceeded);
  json.key("sources").begin_object();
  json.member_or_null("server_read", member.read_latency_source);
  json.member_or_null("server_write", member.write_latency_source);
  json.member_or_null("client_connections", member.client_connections_source);
  json.end_object();
  write_failing(json, {&member, 1});
  json.member("scrapes", member.scrapes);
  json.member("scrape_failures", member.scrape_failures);
  json.member("malformed_lines", member.malformed_lines);
  json.end_object();
}

}  // namespace

std::string current_metrics_page(const ClusterView& view) {
  const auto& metrics = view.metrics;
  JsonWriter json;
  json.begin_object();
  // The fields of the specification come first, in its order; latencies are in milliseconds.
  write_time(json, "timestamp", metrics.at);
  json.member("request_rate", metrics.request_rate);
  json.member("read_latency_p50", metrics.read_latency_p50_ms);
  json.member("read_latency_p95", metrics.read_latency_p95_ms);
  json.member("read_latency_p99", metrics.read_latency_p99_ms);
  json.member("write_latency_p50", metrics.write_latency_p50_ms);
  json.member("write_latency_p95", metrics.write_latency_p95_ms);
  json.member("write_latency_p99", metrics.write_latency_p99_ms);
  json.member("db_size", metrics.db_size);
  json.member("db_size_in_use", metrics.db_size_in_use);

  json.member("cluster", view.cluster).member("view_version", view.version);
  json.member("error_ratio", metrics.error_ratio);
  json.member_or_null("failing_method", metrics.failing_method);
  write_rejected(json, view);
  json.member("db_quota", metrics.db_quota);
  json.member("db_growth_bytes_per_second", metrics.db_growth_rate);
  write_forecasts(json, view);
  json.key("sources").begin_object();
  json.member_or_null("read_latency", metrics.read_latency_source);
  json.member_or_null("write_latency", metrics.write_latency_source);
  json.end_object();
  json.key("windows").begin_object();
  json.member("rates_seconds", seconds(metrics.windows.rates));
  json.member("quantiles_seconds", seconds(metrics.windows.quantiles));
  json.member("probes_seconds", seconds(metrics.windows.probes));
  json.end_object();
  write_failing(json, view.members);
  json.key("probes").begin_object();
  using enum model::Metric;
  write_probe(json, "read", view.observation.probes.read,
              {kProbeReadSamples, kProbeReadP95, kProbeReadP99}, view.members);
  write_probe(json, "write", view.observation.probes.write,
              {kProbeWriteSamples, kProbeWriteP95, kProbeWriteP99}, view.members);
  json.end_object();
  write_values(json, "totals", model::totals_in(model::Period::kNow, view));
  write_exceeded(json, view.conclusion.exceeded);
  json.key("members").begin_array();
  const auto& members = view.observation.members;
  for (std::size_t i = 0; i < members.size() && i < view.members.size(); ++i) {
    write_member(json, members[i], view.members[i], display_of(view, i));
  }
  json.end_array().end_object();
  return json.take();
}

}  // namespace etcdmon::api::rest
