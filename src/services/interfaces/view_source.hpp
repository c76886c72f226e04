// interfaces/view_source.hpp: the interface through which services read the clusters' state.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "model/cluster_view.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::alert {
struct EtcdAccess;
}  // namespace etcdmon::alert

namespace etcdmon::interfaces {

/// Facts about the monitor itself.
struct MonitorFacts {
  std::string version;  ///< "0.1.0"
  std::string build;    ///< commit or build id; empty if unknown
  WallTime started_at;
  Duration uptime{0};
  std::optional<store::WriteFailure> write_failure{};  ///< of state.db
  model::AlertList
      alerts{};  ///< about the monitor itself: pending and firing, the most severe first
};

/// Threads: the loop only.
class ViewSource {
 public:
  virtual ~ViewSource() = default;

  /// The configured names, in the order of the configuration.
  virtual const std::vector<std::string>& clusters() const = 0;
  /// The latest view; null before the first one, and for unknown names. The versions of a cluster's
  /// views increase as long as this process runs, also across reloads.
  virtual model::ClusterViewPtr view(std::string_view cluster) const = 0;
  /// Those of all clusters(), in their order.
  virtual std::vector<model::ClusterViewPtr> views() const {
    std::vector<model::ClusterViewPtr> all;
    for (const auto& name : clusters()) all.push_back(view(name));
    return all;
  }
  /// How printed commands reach a cluster; null: unknown. Valid until the next reload.
  virtual const alert::EtcdAccess* access(std::string_view /*cluster*/) const { return nullptr; }
  virtual MonitorFacts monitor() const = 0;
};

}  // namespace etcdmon::interfaces
