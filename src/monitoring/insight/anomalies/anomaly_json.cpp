#include "insight/anomalies/anomaly_json.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/rfc3339.hpp"

namespace etcdmon::insight {

using nlohmann::ordered_json;
using Kind = series::anomaly::Deviation::Kind;

namespace {

// In the order of the enumerators.
constexpr std::array<std::string_view, 5> kKindNames{"value", "recent_mean", "change", "half_hour",
                                                     "half_day"};

ordered_json document_of(const UnusualSeries& series) {
  ordered_json document{{"metric", series.metric->name()},
                        {"text", name_of(series)},
                        {"member", nullptr},
                        {"member_id_hex", nullptr},
                        {"began_at", to_rfc3339(series.began)},
                        {"last_at", to_rfc3339(series.last)},
                        {"value", series.value},
                        {"score", std::round(series.score * 100) / 100},
                        {"kind", kKindNames.at(static_cast<std::size_t>(series.deviation.kind))},
                        {"observed", series.deviation.observed},
                        {"expected_min", series.deviation.expected_low},
                        {"expected_max", series.deviation.expected_high},
                        {"why", describe(series)}};
  if (series.member_id.none()) return document;
  document["member"] = series.member;
  document["member_id_hex"] = to_hex(series.member_id);
  return document;
}

WallTime time_in(const ordered_json& document, const char* name) {
  return parse_rfc3339(document.at(name).get<std::string>()).value();
}

UnusualSeries parse_series(const ordered_json& document) {
  const auto name = document.at("metric").get<std::string>();
  const auto kind = std::ranges::find(kKindNames, document.at("kind").get<std::string>());
  UnusualSeries series{.metric = find_watched_metric(name),
                       .began = time_in(document, "began_at"),
                       .last = time_in(document, "last_at"),
                       .value = document.at("value"),
                       .score = document.at("score"),
                       .deviation = {.kind = static_cast<Kind>(kind - kKindNames.begin()),
                                     .observed = document.at("observed"),
                                     .expected_low = document.at("expected_min"),
                                     .expected_high = document.at("expected_max")}};
  if (series.metric == nullptr) throw std::runtime_error(name + " is no longer watched");
  if (kind == kKindNames.end()) throw std::runtime_error("unknown kind");
  if (document.at("member_id_hex").is_null()) return series;
  series.member = document.at("member");
  series.member_id = MemberId{parse_hex(document["member_id_hex"].get<std::string>()).value()};
  return series;
}

}  // namespace

std::string to_json(const Anomaly& anomaly) {
  auto series = ordered_json::array();
  for (const auto& one : anomaly.series) series.push_back(document_of(one));
  ordered_json document{{"id", anomaly.id},
                        {"cluster", anomaly.cluster},
                        {"began_at", to_rfc3339(anomaly.began())},
                        {"ended_at", nullptr},
                        {"score", std::round(anomaly.score() * 100) / 100},
                        {"is_alert", anomaly.is_alert},
                        {"headline", headline(anomaly)},
                        {"summary", summary(anomaly)},
                        {"member_count", anomaly.members},
                        {"series", std::move(series)}};
  if (anomaly.ended) document["ended_at"] = to_rfc3339(*anomaly.ended);
  return document.dump(-1, ' ', false, ordered_json::error_handler_t::replace);
}

Result<Anomaly> parse_anomaly(std::string_view json) {
  try {
    const auto document = ordered_json::parse(json);
    Anomaly anomaly{.id = document.at("id"),
                    .cluster = document.at("cluster"),
                    .members = document.at("member_count"),
                    .is_alert = document.at("is_alert")};
    if (!document.at("ended_at").is_null()) anomaly.ended = time_in(document, "ended_at");
    for (const auto& one : document.at("series")) anomaly.series.push_back(parse_series(one));
    if (anomaly.series.empty()) return Error{ErrorCode::kDataLoss, "a saved anomaly has no series"};
    return anomaly;
  } catch (const std::exception& error) {
    return Error{ErrorCode::kDataLoss, fmt::format("a saved anomaly: {}", error.what())};
  }
}

}  // namespace etcdmon::insight
