#include "insight/anomalies/series_watch.hpp"

#include <array>
#include <chrono>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/base64.hpp"
#include "base/rfc3339.hpp"

namespace etcdmon::insight {

namespace {

using nlohmann::json;
using series::anomaly::Detector;

// The level drifts away from a daily cycle of which several hours are missing.
constexpr std::chrono::hours kLongGap{3};
constexpr std::chrono::hours kSilentAfterGap{24};

series::anomaly::Options options_of(const WatchedMetric& metric, double alert_score) {
  return {.alert_threshold = alert_score, .absolute_floor = metric.absolute_floor};
}

json ticks_or_null(std::optional<WallTime> time) {
  if (!time) return nullptr;
  return time->time_since_epoch().count();
}

std::optional<WallTime> time_from(const json& number) {
  if (number.is_null()) return std::nullopt;
  return WallTime(Duration(number.get<std::int64_t>()));
}

}  // namespace

std::string_view name_of(SeriesWatch::State state) {
  constexpr std::array kNames{"learning", "after_gap", "watching"};
  return kNames.at(static_cast<std::size_t>(state));
}

SeriesWatch::SeriesWatch(const WatchedMetric& metric, std::string member, double alert_score)
    : metric_(&metric), member_(std::move(member)), detector_(options_of(metric, alert_score)) {}

std::optional<series::anomaly::Reading> SeriesWatch::add(WallTime at, double value) {
  const auto longest_silence = at + kSilentAfterGap;
  const bool was_clock_ahead = silent_until_ && *silent_until_ > longest_silence;
  if (was_clock_ahead || (last_at_ && at - *last_at_ >= kLongGap)) silent_until_ = longest_silence;
  last_at_ = at;
  const auto state_before = state(at);
  auto reading = detector_.add(at, value);
  if (state_before != State::kWatching || !reading.deviation) return std::nullopt;
  return reading;
}

SeriesWatch::State SeriesWatch::state(WallTime now) const {
  if (detector_.values() < kFirstValues) return State::kLearning;
  if (silent_until_ && now < *silent_until_) return State::kAfterGap;
  return State::kWatching;
}

void SeriesWatch::set_alert_score(double score) {
  detector_ = Detector::restore(detector_.save(), options_of(*metric_, score)).value();
}

std::string SeriesWatch::save() const {
  const auto learned = detector_.save();
  const std::string_view bytes(reinterpret_cast<const char*>(learned.data()), learned.size());
  return json{{"member", member_},
              {"last_at", ticks_or_null(last_at_)},
              {"silent_until", ticks_or_null(silent_until_)},
              {"learned", encode_base64(bytes, Base64::kPadded)}}
      .dump(-1, ' ', false, json::error_handler_t::replace);
}

Result<SeriesWatch> SeriesWatch::restore(const WatchedMetric& metric, double alert_score,
                                         std::string_view saved) {
  try {
    const auto document = json::parse(saved);
    SeriesWatch watch(metric, document.at("member"), alert_score);
    watch.last_at_ = time_from(document.at("last_at"));
    watch.silent_until_ = time_from(document.at("silent_until"));
    const auto bytes =
        decode_base64(document.at("learned").get<std::string>(), Base64::kPadded).value();
    ETCDMON_TRY(watch.detector_, Detector::restore(std::as_bytes(std::span(bytes)),
                                                   options_of(metric, alert_score)));
    return watch;
  } catch (const std::exception& error) {
    return Error{ErrorCode::kDataLoss, fmt::format("the saved values: {}", error.what())};
  }
}

}  // namespace etcdmon::insight
