// collect/scrape/member_metrics.hpp: the metrics of a member: from its pages, those of its host,
// and the monitor's probes.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "collect/scrape/connection_estimate.hpp"
#include "collect/scrape/derive.hpp"
#include "collect/scrape/digest.hpp"
#include "collect/scrape/last_sync.hpp"
#include "collect/scrape/lease_count.hpp"
#include "collect/scrape/node_metrics.hpp"
#include "collect/scrape/own_requests.hpp"
#include "collect/scrape/page_reader.hpp"
#include "collect/scrape/probe_window.hpp"
#include "collect/scrape/rejection_counter.hpp"
#include "collect/scrape/running_totals.hpp"
#include "collect/scrape/short_periods.hpp"
#include "collect/scrape/size_trend.hpp"
#include "model/cluster_view.hpp"
#include "model/durations.hpp"
#include "model/member.hpp"
#include "series/member_series.hpp"

namespace etcdmon::collect {

struct MemberMetricsOptions {
  std::shared_ptr<LinePool> pool;  ///< shared by all members of the process; nullptr: its own
  Duration page_stale_after = std::chrono::seconds(35);    ///< after that its values are null
  Duration status_stale_after = std::chrono::seconds(35);  ///< likewise
  Duration rate_window = kRateWindow;
  std::string data_dir = "/var/lib/etcd";  ///< selects the disk in node_exporter
  Duration scrape_interval = std::chrono::seconds(10);
  Duration probe_window = ProbeWindow::kShortWindow;  ///< model::NowWindows::probes
};

/// Threads: one owner (the loop).
// lint: allow(members): one for each source of values
class MemberMetrics {
 public:
  explicit MemberMetrics(MemberMetricsOptions options = {});

  /// Takes the intervals and windows of `options`.
  void set_options(MemberMetricsOptions options);

  /// Where the connections to the member count their requests.
  const std::shared_ptr<OwnRequests>& own_requests() const { return clients_.own_requests; }
  LeaseCount& leases() { return clients_.leases; }
  /// To be called before a page is requested.
  void on_scrape_start() { clients_.own_requests->on_scrape_start(); }
  /// Reads a page of `/metrics`, which was complete at `at` and took `took`. False if it has none
  /// of etcd's lines, or is not the page of `owner`: see other_member().
  bool on_page(std::string_view body, SteadyTime at, WallTime wall, Duration took,
               MemberId owner = {});
  /// The member whose page on_page() refused last; else none().
  MemberId other_member() const { return other_member_; }
  /// Counts a scrape without a page.
  void on_failure() { ++counts_.failures; }
  /// Reads a page of node_exporter on the member's host.
  void on_node_page(std::string_view body, SteadyTime at);
  /// Adds the latency of a regular probe, for the rules and as a sample.
  void on_probe(ProbeKind kind, Duration took, SteadyTime ended);
  /// Adds a read or write to the percentiles that people see. Rules do not compare them with their
  /// limits, so that alerts do not depend on how many probes the budget allows.
  void on_sample(ProbeKind kind, Duration took, SteadyTime ended);
  void on_failed_probe(ProbeKind kind) { periods_.on_probe(kind, false); }
  /// Whether an additional linearizable read is due, if the last one ended at `last_read`. After a
  /// slow one, the five regular reads of a minute are too few for a reliable median.
  bool needs_another_read(SteadyTime last_read, SteadyTime now) const;
  /// Whether the percentiles should be those of the last minute: clients use the member, a probe
  /// was slow, or there are too few samples.
  bool needs_samples(SteadyTime now) const;

  /// The metrics at `now`. Rates and quantiles are computed once for each page, not here.
  model::MemberView view(Now now, const std::optional<model::StatusSample>& status) const;
  /// Whether it uses over half of its file descriptors, by a page that is not stale.
  bool may_lack_descriptors(SteadyTime now) const;

  /// Of the last page.
  const std::optional<model::MetricsFacts>& facts() const { return page_.facts; }
  /// The series of the rate window; digest() has the meaning of the columns.
  const series::MemberSeries& series() const { return series_; }
  const Digest& digest() const { return digest_; }
  std::uint64_t malformed() const { return counts_.malformed; }
  std::size_t memory_bytes() const;

 private:
  /// What follows from the last page.
  struct LastPage {
    std::optional<SteadyTime> at;  ///< nullopt: there was none
    WallTime wall;
    PageView view;
    std::optional<model::MetricsFacts> facts;
  };
  /// How long operations took, counted in periods of about a minute.
  struct CountedDurations {
    std::shared_ptr<const model::Durations> last;  ///< of the last period that had any
    SteadyTime period_start;
    std::optional<SteadyTime> first_page;  ///< of the period
  };
  /// What the diagnosis compares a page with.
  struct EarlierPages {
    LastSync last_sync;
    Baseline baseline;
  };
  /// What the rules read.
  struct RegularProbes {
    ProbeWindow reads;
    ProbeWindow writes;
    std::optional<SteadyTime> slow_read_at;
  };
  /// What a page does not say about the clients.
  struct Clients {
    std::shared_ptr<OwnRequests> own_requests = std::make_shared<OwnRequests>();
    ConnectionEstimate connections;
    LeaseCount leases;
    FailingMethod failures;

    void describe(const Digest& digest, std::span<const double> row, PageView& view);
  };
  struct Counts {
    std::uint64_t scrapes = 0;
    std::uint64_t failures = 0;
    std::uint64_t malformed = 0;  ///< lines
    RunningTotals totals;
  };

  bool is_restart(std::span<const double> row, WallTime wall) const;
  void on_restart();
  bool is_page_fresh(SteadyTime now) const;
  void end_period(SteadyTime now);
  const ProbeWindow& probes_for_rules(ProbeKind kind) const;
  void add_probes(SteadyTime now, model::MemberView& view) const;

  MemberMetricsOptions options_;
  PageReader reader_;
  Digest digest_;
  series::MemberSeries series_;
  NodeMetrics node_;
  SizeTrend size_trend_;
  EarlierPages earlier_;
  Clients clients_;
  ProbeWindows probes_;
  mutable ShortPeriods periods_;  ///< a cache
  RegularProbes regular_;
  ProbeWindow page_times_{ProbeWindow::kShortWindow};

  MemberId other_member_;
  LastPage page_;
  CountedDurations durations_;
  Counts counts_;
};

}  // namespace etcdmon::collect
