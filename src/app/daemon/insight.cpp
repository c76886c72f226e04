#include "app/daemon/insight.hpp"

#include "api/api_server.hpp"
#include "app/daemon/anomalies.hpp"
#include "app/daemon/forecasts.hpp"
#include "app/daemon/objectives.hpp"
#include "app/daemon/prefixes.hpp"
#include "app/daemon/reports.hpp"

namespace etcdmon::app {

Insight::Insight(const Parts& parts)
    : objectives_(std::make_unique<Objectives>(parts)),
      reports_(std::make_unique<Reports>(parts, *objectives_)),
      anomalies_(std::make_unique<Anomalies>(parts)),
      prefixes_(std::make_unique<Prefixes>(parts)),
      forecasts_(std::make_unique<Forecasts>(parts)) {}

Insight::~Insight() = default;

Result<void> Insight::start() {
  if (auto started = reload(); !started) return started;
  reports_->start();
  forecasts_->start();
  return {};
}

Task<> Insight::stop() {
  co_await reports_->stop();
  objectives_->save();
  co_await anomalies_->stop();
  co_await prefixes_->stop();
  co_await forecasts_->stop();
}

Result<void> Insight::reload() {
  if (auto done = objectives_->reload(); !done) return done;
  if (auto done = anomalies_->reload(); !done) return done;
  return prefixes_->reload();
}

Task<> Insight::remove(std::string cluster) {
  objectives_->remove(cluster);
  co_await anomalies_->remove(cluster);
  co_await prefixes_->remove(cluster);
}

void Insight::add(const model::ClusterView& view) {
  objectives_->add(view);
  anomalies_->add(view);
  prefixes_->add(view);
  forecasts_->add(view);
}

api::InsightServices Insight::services() {
  return {.objectives = *objectives_,
          .reports = *reports_,
          .anomalies = *anomalies_,
          .key_usage = *prefixes_};
}

}  // namespace etcdmon::app
