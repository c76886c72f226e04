// recovery/notices/deletion_tracker.hpp: notices deletions in all clusters, and has their values
// saved.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "interfaces/connection_source.hpp"
#include "interfaces/deletion_source.hpp"
#include "interfaces/view_source.hpp"
#include "model/command.hpp"
#include "model/event.hpp"
#include "net/resolver.hpp"
#include "recovery/notices/recovery.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::recovery {

/// What the tracker needs from the rest of the monitor.
class DeletionHost {
 public:
  virtual ~DeletionHost() = default;

  /// The lowest limit of the rule KeysDeleted; nullopt: all are off.
  virtual std::optional<double> limit(const std::string& cluster) const = 0;
  virtual bool is_benchmarked(const std::string& cluster) const = 0;
  virtual std::string benchmark_prefix() const = 0;
  virtual BackupState backups(const std::string& cluster) const = 0;
  /// Closes the open segment of the change log, if there is one.
  virtual void store_changes(const std::string& cluster) = 0;
  /// False: not now.
  virtual bool start_backup(const std::string& cluster, backup::Reason reason) = 0;
  /// The host and the command to run `ctl` with these arguments.
  virtual model::Advice ctl(const std::string& cluster, model::Command command) const = 0;
  virtual void publish(const model::Event& event) = 0;
  virtual void set_findings(const std::string& cluster, std::string_view rule,
                            std::vector<alert::Finding> findings) = 0;
};

/// A cluster has neither a task nor a connection here, unless it serves Kubernetes or its number of
/// keys has just fallen, or risen after a mass deletion.
///
/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction; the parts outlive it.
class DeletionTracker final : public interfaces::DeletionSource {
 public:
  struct Parts {
    Executor executor;
    DeletionHost& host;
    const interfaces::ViewSource& views;
    const interfaces::ConnectionSource& connections;
    net::Resolver& resolver;
    store::StateStore& store;
    store::StateWriter& writer;
    Logger logger;
  };

  explicit DeletionTracker(Parts parts);
  ~DeletionTracker() override;

  /// Blocks while it loads the deletions of new clusters. Errors: those of StateStore::load().
  Result<void> reload();
  Task<> remove(std::string name);
  Task<> stop();
  void add(const model::ClusterView& view);

  std::vector<interfaces::ListedDeletion> deletions(const std::string& name) const override;
  std::string search_command(const std::string& name) const override {
    return parts_.host.ctl(name, {model::Verb::kCtlDeletions}).command;
  }

 private:
  struct Cluster;

  Result<std::unique_ptr<etcd::ClusterConnection>> connect(const std::string& name,
                                                           const std::string& endpoint) const;
  void follow_objects(Cluster& cluster, const model::ClusterView& view);
  void look_for_fall(Cluster& cluster, const model::ClusterView& view);
  Task<> inspect(Cluster& cluster, Fall fall, double limit);
  void look_for_refill(Cluster& cluster, const model::ClusterView& view);
  Task<> inspect_folder(Cluster& cluster, NoticedDeletion deletion);
  /// Needs the connection of an inspection.
  Task<> compare_names(Cluster& cluster, NoticedDeletion deletion);
  /// Sets the connection of an inspection, if a member is serving.
  void prepare_inspection(Cluster& cluster, const model::ClusterView& view);
  void record(Cluster& cluster, NoticedDeletion deletion);
  void back_up(Cluster& cluster);
  /// Notes which deletions were saved or compacted, and forgets old ones.
  void follow_recovery(Cluster& cluster);
  void publish(const Cluster& cluster, const NoticedDeletion& deletion, std::string text);
  void update_alerts(Cluster& cluster);
  std::vector<alert::Finding> find_mass_deletion(const Cluster& cluster) const;
  std::vector<alert::Finding> find_deleted_namespaces(const Cluster& cluster) const;
  void save(Cluster& cluster);
  Recovery recovery(const Cluster& cluster, const NoticedDeletion& deletion) const;

  Parts parts_;
  std::map<std::string, std::unique_ptr<Cluster>> clusters_;
};

}  // namespace etcdmon::recovery
