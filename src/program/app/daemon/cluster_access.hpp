// app/daemon/cluster_access.hpp: how the parts of the monitor connect to the clusters, and which of
// them are working there.
#pragma once

#include <string>

#include "app/settings.hpp"
#include "base/result.hpp"
#include "etcd/cluster_connection.hpp"
#include "interfaces/connection_source.hpp"
#include "interfaces/view_source.hpp"

namespace etcdmon::api {
class RepairService;
}  // namespace etcdmon::api
namespace etcdmon::benchmarks {
class BenchmarkRunner;
}  // namespace etcdmon::benchmarks

namespace etcdmon::app {

class Backups;

/// Threads:  the loop only.
/// Lifetime: the references, and the parts of set_workers(), outlive it.
class ClusterAccess final : public interfaces::ConnectionSource {
 public:
  ClusterAccess(const Settings& settings, const interfaces::ViewSource& views)
      : settings_(settings), views_(views) {}

  Result<etcd::ClusterConnectionOptions> connection_options(
      const std::string& cluster) const override;
  /// With the login that has the root role, if one is configured. Errors: the same.
  Result<etcd::ClusterConnectionOptions> privileged_connection_options(
      const std::string& cluster) const;

  /// The parts that work on the clusters. Null: not started.
  struct Workers {
    const Backups* backups = nullptr;
    const benchmarks::BenchmarkRunner* benchmarks = nullptr;
    const api::RepairService* repairs = nullptr;
  };
  void set_workers(const Workers& workers) { workers_ = workers; }

  bool is_benchmarked(const std::string& cluster) const;
  /// Work during which no step of a repair may begin: "a benchmark is running". Empty: none.
  std::string work_besides_repairs(const std::string& cluster) const;
  /// The same, or "a repair is running".
  std::string work_in_progress(const std::string& cluster) const;
  /// "A repair is running", during which no other member may be stopped. Empty: none is.
  std::string repair_in_progress(const std::string& cluster) const;

 private:
  bool is_repaired(const std::string& cluster) const;

  const Settings& settings_;
  const interfaces::ViewSource& views_;
  Workers workers_{};
};

}  // namespace etcdmon::app
