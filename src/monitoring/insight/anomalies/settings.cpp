#include "insight/anomalies/settings.hpp"

#include "insight/anomalies/watched_metric.hpp"

namespace etcdmon::insight {

namespace {

config::ValueError metric_error(const std::string& name) {
  if (find_watched_metric(name) != nullptr) return std::nullopt;
  return unknown_metric(name).message;
}

}  // namespace

AnomalySettings::AnomalySettings() {
  for (const auto& metric : watched_metrics())
    if (metric.is_default) metrics.emplace_back(metric.name());
}

const config::Schema& AnomalySettings::schema() {
  using T = AnomalySettings;
  constexpr double kLeastScore = 6.2;
  constexpr double kMostScore = 100;
  static const auto kSchema = config::Schema::of<T>(
      "Anomalies", {config::field("metrics", &T::metrics,
                                  "Metrics whose unusual values are reported. Each needs "
                                  "5 KB of memory per series. Empty: none.")
                        .rule(metric_error)
                        .applies_live(),
                    config::field("alert_score", &T::alert_score,
                                  "Score at which the Anomaly alert fires. 9 gives few false "
                                  "alerts; 8 finds more anomalies.")
                        .min(kLeastScore)
                        .max(kMostScore)
                        .applies_live()});
  return kSchema;
}

}  // namespace etcdmon::insight
