// app/daemon/objectives.hpp: measures the service levels of the clusters, and reports error budgets
// that are used up too fast.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "api/past/objectives.hpp"
#include "app/daemon/insight.hpp"
#include "insight/objectives/service_level.hpp"
#include "insight/objectives/settings.hpp"

namespace etcdmon::app {

/// Saves the counts in state.db every few minutes, when an outage begins or ends, and at the end.
/// After a crash, the time since then is unknown, unless it was part of an outage.
///
/// Threads:  the loop only.
/// Lifetime: outlives the registry's last visit; the references outlive it.
class Objectives final : public api::ObjectiveService {
 public:
  explicit Objectives(const Insight::Parts& parts);

  /// Applies the settings. Blocks while it loads the saved counts of clusters that are new.
  /// Errors: those of StateStore::load().
  Result<void> reload();
  void remove(const std::string& name);
  void save();
  void add(const model::ClusterView& view);

  std::string objectives(std::string_view cluster) const override;
  std::optional<model::ErrorBudget> error_budget(std::string_view cluster) const override;
  /// nullptr: there is no such cluster.
  const insight::ServiceLevel* level(std::string_view cluster) const;
  insight::ObjectiveSettings settings_of(std::string_view cluster) const;

 private:
  struct Cluster {
    insight::ObjectiveSettings settings{};
    insight::ServiceLevel level{};
    SteadyTime evaluated{};
    SteadyTime saved{};
  };

  void save(const std::string& name, Cluster& cluster, SteadyTime now);
  void register_metrics(const std::string& name);

  Insight::Parts parts_;
  std::map<std::string, Cluster, std::less<>> clusters_;
};

}  // namespace etcdmon::app
