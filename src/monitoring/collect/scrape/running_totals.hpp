// collect/scrape/running_totals.hpp: adds up what a member's pages and the monitor's probes count.
#pragma once

#include <memory>
#include <optional>
#include <span>

#include "base/clock.hpp"
#include "collect/scrape/digest.hpp"
#include "collect/scrape/node_metrics.hpp"
#include "model/counters.hpp"
#include "series/member_series.hpp"

namespace etcdmon::collect {

/// Computes model::MemberCounters from the increase between two pages. etcd's own values cannot be
/// passed on: Prometheus would miss a restart after which a counter is already above its old value,
/// and the counters of proposals are raft indexes, which a restart does not reset.
///
/// Threads: one owner.
class RunningTotals {
 public:
  /// `earlier` does not have `row` yet. `restarted`: etcd has restarted since its last row.
  void on_page(const Digest& digest, const series::MemberSeries& earlier,
               std::span<const double> row, bool restarted, SteadyTime current_until);
  /// `node` has just read a page.
  void on_node_page(const NodeMetrics& node, SteadyTime current_until);
  /// `probe`: kProbeRead or kProbeWrite.
  void on_probe(model::TimedOperation probe, Duration took);

  /// Immutable. nullptr: nothing was counted yet.
  const std::shared_ptr<const model::MemberCounters>& counters() const { return counters_; }

 private:
  /// Replaces the counters with a copy that no view has yet.
  model::MemberCounters& edit();

  std::optional<SteadyTime> node_page_at_;
  std::shared_ptr<const model::MemberCounters> counters_;
};

}  // namespace etcdmon::collect
