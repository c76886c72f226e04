#include "insight/anomalies/page.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace etcdmon::insight {

namespace {

using nlohmann::ordered_json;

ordered_json time_text(std::optional<WallTime> time) {
  return time ? ordered_json(to_rfc3339(*time)) : ordered_json();
}

ordered_json document_of(const ClusterAnomalies& anomalies, const WatchedMetric& metric,
                         MemberId member, const SeriesWatch& series, WallTime now) {
  const auto* const mute = anomalies.find_mute(metric, series.member(), now);
  const auto missing = SeriesWatch::kFirstValues -
                       std::min<std::uint64_t>(series.values(), SeriesWatch::kFirstValues);
  ordered_json document{{"metric", metric.name()},
                        {"text", metric.text},
                        {"member", nullptr},
                        {"member_id_hex", nullptr},
                        {"state", name_of(series.state(now))},
                        {"muted", mute != nullptr},
                        {"muted_until", mute == nullptr ? ordered_json() : time_text(mute->until)},
                        {"values", series.values()},
                        {"missing_values", missing},
                        {"last_at", time_text(series.last_at())}};
  if (member.none()) return document;
  document["member"] = series.member();
  document["member_id_hex"] = to_hex(member);
  return document;
}

ordered_json mark_of(const Anomaly& anomaly, const ordered_json& series) {
  ordered_json mark{{"anomaly_id", anomaly.id}};
  for (const auto* const name : {"metric", "member", "member_id_hex", "began_at", "last_at",
                                 "value", "expected_min", "expected_max", "score", "why"})
    mark[name] = series.at(name);
  return mark;
}

}  // namespace

std::string make_page(const ClusterAnomalies& anomalies, std::optional<WallTime> from,
                      std::optional<WallTime> to, WallTime now) {
  auto findings = ordered_json::array();
  auto marks = ordered_json::array();
  for (const auto& anomaly : anomalies.anomalies() | std::views::reverse) {
    if ((from && anomaly.ended && *anomaly.ended < *from) || (to && anomaly.began() > *to))
      continue;
    auto document = ordered_json::parse(to_json(anomaly));
    for (const auto& series : document["series"]) marks.push_back(mark_of(anomaly, series));
    if (anomaly.is_alert) findings.push_back(std::move(document));
  }
  auto series = ordered_json::array();
  for (const auto& [key, watch] : anomalies.series())
    series.push_back(document_of(anomalies, *key.first, key.second, watch, now));
  const ordered_json page{{"cluster", anomalies.cluster()},
                          {"findings", std::move(findings)},
                          {"marks", std::move(marks)},
                          {"series", std::move(series)}};
  return page.dump(-1, ' ', false, ordered_json::error_handler_t::replace);
}

}  // namespace etcdmon::insight
