// cli/detail/check_doubts.hpp: when `check` has seen enough, and which view is its result.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "model/cluster_view.hpp"

namespace etcdmon::cli {

/// Every endpoint refuses connections or is not etcd, so waiting would not help.
bool has_no_member(const model::ClusterView& view);
/// A first verdict may be withdrawn, or say nothing about writes.
bool is_in_doubt(const model::ClusterView& view);
/// The first page has only totals since the start of etcd, which hide what makes it slow now.
bool is_slowness_unexplained(const model::ClusterView& view);
/// The members that run, but have answered no new connection. Only an older connection would show
/// whether they still serve their clients.
std::vector<std::string> members_without_connection(const model::ClusterView& view);

/// An overloaded member answers now and then. If it failed during the check, it must show that it
/// works: the time may otherwise run out between two of its failures.
class CheckResult {
 public:
  void add(std::shared_ptr<const model::ClusterView> view);
  /// Adds a view from after the check, unless it only raises a doubt that nobody will wait for.
  void refresh(std::shared_ptr<const model::ClusterView> view);
  /// The time is over. A cluster that is still in doubt is not known to be healthy.
  void time_out() { has_timed_out_ = true; }
  /// Null before the first add().
  std::shared_ptr<const model::ClusterView> view() const;

 private:
  std::shared_ptr<const model::ClusterView> last_;
  std::shared_ptr<const model::ClusterView> failed_;  ///< no later view has shown a recovery
  bool has_timed_out_ = false;
};

}  // namespace etcdmon::cli
