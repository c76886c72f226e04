// collect/scrape/short_periods.hpp: a member's rates and quantiles of now, and of the last
// interval.
#pragma once

#include <array>
#include <memory>
#include <vector>

#include "collect/scrape/derive.hpp"

namespace etcdmon::collect {

using ProbeWindows = std::array<ProbeWindow, kProbeKinds>;

/// Computes model::ShortValues. Views share them until a page or a probe changes them.
///
/// Threads: one owner.
class ShortPeriods {
 public:
  ShortPeriods(Duration scrape_interval, Duration probe_window, Duration page_stale_after);

  void set_intervals(Duration scrape_interval, Duration probe_window, Duration page_stale_after);
  void on_restart() { pages_.clear(); }
  /// `series` has the page as its last row.
  void on_page(const Digest& digest, const series::MemberSeries& series, SteadyTime at);
  void on_node_page() { valid_until_ = SteadyTime::min(); }
  /// While the last probe of a kind has no latency, the earlier ones are not shown either.
  void on_probe(ProbeKind kind, bool has_latency);

  void describe(SteadyTime now, const ProbeWindows& probes, const NodeMetrics& node,
                model::MemberView& view);

  std::size_t memory_bytes() const;

 private:
  SteadyTime page_nearest_to(SteadyTime time) const;
  Duration window_of_samples(SteadyTime now, const ProbeWindows& probes) const;
  void update(SteadyTime now, const ProbeWindows& probes, const NodeMetrics& node);
  bool is_current(std::optional<SteadyTime> page, Duration lifetime, SteadyTime now);

  Duration interval_;
  Duration probe_window_;
  Duration stale_after_;
  std::vector<SteadyTime> pages_;  ///< since the member's start, oldest first
  std::array<bool, kProbeKinds> has_latency_{};

  std::shared_ptr<const model::ShortValues> values_;
  SharedList<model::LatencySummary> latencies_;
  SteadyTime valid_until_ = SteadyTime::min();
};

}  // namespace etcdmon::collect
