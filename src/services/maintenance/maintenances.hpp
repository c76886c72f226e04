// maintenance/maintenances.hpp: planned work on the clusters: saves it, silences what it causes,
// and ends it.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "alert/words/command/access.hpp"
#include "alert/words/maintenance/steps.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/result.hpp"
#include "interfaces/alert_service.hpp"
#include "interfaces/maintenance_service.hpp"
#include "interfaces/view_source.hpp"
#include "model/alert.hpp"
#include "model/cluster_view.hpp"
#include "model/event.hpp"
#include "model/maintenance.hpp"
#include "promql/label_matcher.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::maintenance {

/// The maintenances of a cluster do not overlap, so at most one of them is running.
///
/// Threads:  the loop only.
/// Lifetime: the parts outlive it.
class Maintenances final : public interfaces::MaintenanceService {
 public:
  struct Parts {
    const interfaces::ViewSource& views;
    interfaces::AlertService& alerts;
    store::StateStore& store;
    store::StateWriter& writer;
    const Clock& clock;
    /// How the configuration reaches a cluster, for the commands of the steps. Null: it was
    /// removed.
    std::function<const alert::EtcdAccess*(const std::string& cluster)> access;
    /// "A repair is running", during which no other member may be stopped. Empty: none is.
    std::function<std::string(const std::string& cluster)> repair_in_progress;
    std::function<void(const model::Event&)> publish;
    Logger logger;
  };

  explicit Maintenances(Parts parts) : parts_(std::move(parts)) {}

  /// Blocks while it loads what was saved before a restart. Errors: those of StateStore::load();
  /// kDataLoss.
  Result<void> load();

  /// For the input of an evaluation. Null: none runs.
  model::MaintenancePtr running(const std::string& cluster);
  std::string other_work(const std::string& cluster) const {
    return parts_.repair_in_progress(cluster);
  }
  /// Saves the progress that the evaluation has found, and silences what it expects.
  void update(const model::ClusterView& view);
  /// Notes changes of alerts that are not sent because of a maintenance.
  void add(const model::AlertEvent& event);

  std::vector<model::Maintenance> maintenance() const override;
  Result<model::Maintenance> plan(const interfaces::NewMaintenance& wanted) const override;
  Result<model::Maintenance> start(const interfaces::NewMaintenance& wanted) override;
  Result<model::Maintenance> extend(std::string_view id, WallTime until) override;
  Result<model::Maintenance> end(std::string_view id, std::string by) override;

 private:
  /// A silence for a part of what the maintenance causes.
  struct Mute {
    std::string id{};       ///< of the silence; empty: there was none yet
    std::string present{};  ///< what it mutes now, and until when; empty: nothing
  };
  struct Cluster {
    std::vector<model::Maintenance> all{};  ///< in the order of MaintenanceRecord::all
    Mute members{};
    Mute cluster{};
    std::string saved{};  ///< the record in state.db
    bool is_announced = false;
  };

  /// The one that is running or starts next; nullptr: none.
  static model::Maintenance* current_of(Cluster& cluster);
  /// Restores the order of `cluster.all` after one was added or has ended.
  static void arrange(Cluster& cluster);
  /// Errors: kNotFound; kFailedPrecondition: it has ended.
  Result<model::Maintenance*> find(std::string_view id);
  /// Returns the result, because `maintenance` is moved to another place in its cluster.
  model::Maintenance finish(model::Maintenance& maintenance, std::string by);
  void finish_expired(Cluster& cluster);
  /// Ends the silences and forgets the announcement, when another maintenance becomes the current.
  void reset_progress(Cluster& cluster);
  void set_mutes(const model::Maintenance& maintenance, Cluster& cluster);
  void set_mute(const model::Maintenance& maintenance, std::vector<promql::LabelMatcher> matchers,
                Mute& mute);
  void end_mute(Mute& mute);
  void save(const std::string& name, Cluster& cluster);
  void publish(model::EventKind kind, const model::Maintenance& maintenance, std::string text);

  Parts parts_;
  std::map<std::string, Cluster, std::less<>> clusters_{};
};

}  // namespace etcdmon::maintenance
