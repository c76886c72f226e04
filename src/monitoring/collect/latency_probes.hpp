// collect/latency_probes.hpp: measures how long reads and writes of a cluster take.
#pragma once

#include <optional>
#include <random>
#include <span>
#include <string>
#include <vector>

#include "collect/member_watches.hpp"
#include "collect/probe_budget.hpp"
#include "collect/scrape/refusal.hpp"
#include "model/probe_latencies.hpp"

namespace etcdmon::collect {

/// Time between two latency probes of a cluster. Several pulses fit between two probes, because
/// the revisions of an idle cluster are compared while the raft index stands still, and each write
/// moves it.
std::chrono::milliseconds latency_probe_interval(const MonitoringOptions& options);

/// model::now_windows(), with room for three probes if they are rare.
model::NowWindows now_windows_of(const MonitoringOptions& options);

/// The same, with the longest window that the probes of one of the `members` cover.
model::NowWindows now_windows_of(const MonitoringOptions& options,
                                 std::span<const model::MemberView> members);

/// Why this write must not be sent to `cluster`; empty: it may. etcd raises the NOSPACE alarm when
/// a Put exceeds the quota, even if it never runs.
std::string reason_against(WriteProbe kind, const std::vector<const model::MemberFacts*>& cluster);

/// Sends reads and writes to one voter after the other. The judge and the rules use the regular
/// probes. Additional ones are only samples for the percentiles. A cluster gets as many as the
/// budget allows while a member needs samples, and otherwise just enough for a P99 of ten minutes.
///
/// Each probe waits for a random time. One that followed an answer would always find etcd awake,
/// and one at fixed times could miss regular pauses, such as those of a CPU limit.
///
/// Threads:  the loop only.
/// Lifetime: context and watches outlive it; its tasks have ended before destruction.
class LatencyProbes {
 public:
  LatencyProbes(const WatchContext& context, const MemberWatches& watches);

  /// Claims a share of the budget for the present members, and starts the additional probes if
  /// there is one.
  void claim_budget();
  void release_budget();

  Task<> probe_read(std::vector<WatchPtr> watches);
  /// Only if the voter's last read found a quorum.
  Task<> probe_write(std::vector<WatchPtr> watches);
  /// The additional read of a member that was slow: see MemberMetrics::needs_another_read().
  Task<> read_again(WatchPtr watch);
  /// For `--write-probe`: a Put that never runs, at each voter.
  Task<> write_puts(std::vector<WatchPtr> watches);

  /// When the next run is due. The first ones follow faster, so that P95 is known soon.
  SteadyTime next_run(SteadyTime now) const;
  /// Only the reasons why there are no new samples. The samples belong to the members.
  const model::ProbeLatencies& availability() const { return availability_; }

 private:
  struct AdditionalProbes {
    std::size_t claimed_members = 0;
    bool is_reading = false;  ///< send_additional() runs for reads
    bool is_writing = false;  ///< and for writes, only while `writes` is open
    WriteAllowance writes;
  };

  Duration random_below(Duration limit);
  Task<> write(WatchPtr watch, WriteProbe kind);
  void note_write(const MemberWatch& watch, WriteProbe kind, const model::ProbeOutcome& outcome);
  double additional_rate() const;
  bool& is_sending(ProbeKind kind);
  void start_additional(ProbeKind kind);
  Task<> send_additional(ProbeKind kind);
  Task<> additional_read(WatchPtr watch);
  Task<> additional_write(WatchPtr watch);

  const WatchContext& context_;
  const MemberWatches& watches_;
  ProbeBudget& budget_;
  std::chrono::milliseconds interval_;
  AdditionalProbes additional_;
  model::ProbeLatencies availability_;
  Refusal empty_refusal_;
  Refusal put_refusal_;
  std::string paused_;  ///< why Puts are not sent; empty: they are
  std::minstd_rand random_{std::random_device{}()};
  std::size_t read_turn_ = 0;
  std::size_t write_turn_ = 0;
  std::size_t runs_ = 0;
  bool writing_ = false;
};

}  // namespace etcdmon::collect
