#include "app/daemon/objectives.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include "alert/rules/reported.hpp"
#include "app/daemon/monitored_clusters.hpp"
#include "app/notifications.hpp"
#include "insight/objectives/error_budget.hpp"

namespace etcdmon::app {

using namespace std::chrono_literals;

namespace {

constexpr auto kEvaluateEvery = 10s;
constexpr auto kSaveEvery = 5min;
// /metrics omits it.
constexpr double kUnknown = std::numeric_limits<double>::quiet_NaN();

std::string level_key(const std::string& cluster) {
  return "service_level/" + cluster;
}

}  // namespace

Objectives::Objectives(const Insight::Parts& parts) : parts_(parts) {}

Result<void> Objectives::reload() {
  std::vector<store::Record> records;
  if (clusters_.size() < parts_.settings.clusters.size()) {
    ETCDMON_TRY(records, parts_.state.store().load(store::Kind::kMonitor));
  }
  for (const auto& configured : parts_.settings.clusters) {
    const auto& name = configured.name;
    const auto [cluster, is_new] = clusters_.try_emplace(name);
    cluster->second.settings =
        insight::objectives_of(parts_.settings.objectives, configured.objectives);
    if (!is_new) continue;
    register_metrics(name);
    const auto saved = std::ranges::find(records, level_key(name), &store::Record::key);
    if (saved == records.end()) continue;
    auto level = insight::ServiceLevel::parse(saved->body);
    if (level) {
      level->continue_outage(parts_.notifications.last_run_until().value_or(WallTime()));
      cluster->second.level = *std::move(level);
    } else {
      parts_.logger.error("cannot load the saved service level; starting from scratch",
                          {{"cluster", name}, {"why", level.error().message}});
    }
  }
  return {};
}

void Objectives::remove(const std::string& name) {
  const auto found = clusters_.find(name);
  if (found == clusters_.end()) return;
  save(name, found->second, SystemClock{}.now().steady);
  parts_.registry.remove("cluster", name);
  clusters_.erase(found);
}

void Objectives::register_metrics(const std::string& name) {
  const auto add = [&](std::string_view family, std::string_view help, std::string objective,
                       std::function<double(const insight::BudgetStatus&)> read) {
    const bool is_latency = objective == "read_latency";
    parts_.registry.gauge(family, help, {{"cluster", name}, {"objective", std::move(objective)}},
                          [this, name, is_latency, read = std::move(read)] {
                            const auto now = SystemClock{}.now().wall;
                            const auto& level = clusters_.at(name).level;
                            const auto settings = settings_of(name);
                            return read(is_latency
                                            ? insight::latency_budget(level, settings, now)
                                            : insight::availability_budget(level, settings, now));
                          });
  };
  for (const auto* const objective : {"availability", "read_latency"}) {
    add("etcdmon_objective_target_ratio", "Target ratio of the objective, 0 to 1.", objective,
        [](const insight::BudgetStatus& budget) { return budget.target_percent / 100; });
    add("etcdmon_objective_actual_ratio",
        "Fraction of seconds with quorum, or of reads that were fast, over the period.", objective,
        [](const insight::BudgetStatus& budget) {
          return budget.actual_percent.value_or(kUnknown) / 100;
        });
    add("etcdmon_objective_budget_left_ratio",
        "Fraction of the error budget remaining; negative if it is exceeded.", objective,
        [](const insight::BudgetStatus& budget) {
          return budget.left_percent().value_or(kUnknown) / 100;
        });
    add("etcdmon_objective_burn_rate_1h",
        "Error budget burn rate over the last hour; at 1, the budget lasts exactly one period.",
        objective, [](const insight::BudgetStatus& budget) {
          return budget.burn_rates.front().value_or(kUnknown);
        });
  }
  add("etcdmon_objective_writes_ratio",
      "Fraction of seconds in which writes were accepted, over the period; it decides the error "
      "budget.",
      "availability", [](const insight::BudgetStatus& budget) {
        return budget.writes_percent.value_or(kUnknown) / 100;
      });
}

void Objectives::add(const model::ClusterView& view) {
  const auto found = clusters_.find(view.cluster);
  if (found == clusters_.end()) return;
  auto& [name, cluster] = *found;
  const auto& settings = cluster.settings;
  const bool was_in_outage = cluster.level.is_in_outage();
  cluster.level.add(view, settings.read_latency);
  const auto now = view.assessment.at;
  if (now.steady - cluster.evaluated >= kEvaluateEvery) {
    cluster.evaluated = now.steady;
    parts_.clusters.find(name)->set_findings(
        alert::kErrorBudget,
        insight::find_burning_budgets(name, cluster.level, settings, now.wall));
  }
  if (cluster.saved == SteadyTime{}) cluster.saved = now.steady;
  if (now.steady - cluster.saved >= kSaveEvery || cluster.level.is_in_outage() != was_in_outage)
    save(name, cluster, now.steady);
}

void Objectives::save(const std::string& name, Cluster& cluster, SteadyTime now) {
  cluster.saved = now;
  parts_.state.writer().add(
      store::Change{.put = {{store::Kind::kMonitor, level_key(name), cluster.level.to_json()}}});
}

void Objectives::save() {
  const auto now = SystemClock{}.now().steady;
  for (auto& [name, cluster] : clusters_) save(name, cluster, now);
}

const insight::ServiceLevel* Objectives::level(std::string_view cluster) const {
  const auto found = clusters_.find(cluster);
  return found == clusters_.end() ? nullptr : &found->second.level;
}

insight::ObjectiveSettings Objectives::settings_of(std::string_view cluster) const {
  const auto found = clusters_.find(cluster);
  return found == clusters_.end() ? parts_.settings.objectives : found->second.settings;
}

std::string Objectives::objectives(std::string_view cluster) const {
  const auto* const known = level(cluster);
  if (known == nullptr) return {};
  return insight::objectives_json(cluster, *known, settings_of(cluster), SystemClock{}.now().wall);
}

std::optional<model::ErrorBudget> Objectives::error_budget(std::string_view cluster) const {
  const auto* const known = level(cluster);
  if (known == nullptr) return std::nullopt;
  const auto settings = settings_of(cluster);
  const auto status = insight::availability_budget(*known, settings, SystemClock{}.now().wall);
  if (!status.actual_percent) return std::nullopt;
  return model::ErrorBudget{
      .left_seconds = status.budget - status.used,
      .seconds = status.budget,
      .period_seconds = std::chrono::duration<double>(settings.period).count()};
}

}  // namespace etcdmon::app
