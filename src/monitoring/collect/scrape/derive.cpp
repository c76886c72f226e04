#include "collect/scrape/derive.hpp"

#include <algorithm>
#include <cmath>

#include "series/windows.hpp"

namespace etcdmon::collect {

namespace {

using enum model::Metric;
using model::LatencySummary;
using model::Metric;
using model::MetricValues;
using series::SeriesId;
using series::SeriesWindow;

struct Source {
  Metric metric;
  Family family;
};

constexpr std::array kGauges = std::to_array<Source>({
    {kHasLeader, Family::kHasLeader},
    {kIsLeader, Family::kIsLeader},
    {kIsLearner, Family::kIsLearner},
    {kResidentMemory, Family::kResidentMemory},
    {kVirtualMemory, Family::kVirtualMemory},
    {kGoroutines, Family::kGoroutines},
    {kHeapInUse, Family::kHeapInUse},
    {kOpenFds, Family::kOpenFds},
    {kMaxFds, Family::kMaxFds},
    {kDbSize, Family::kDbSize},
    {kDbSizeInUse, Family::kDbSizeInUse},
    {kDbQuota, Family::kQuota},
    {kProposalsPending, Family::kProposalsPending},
    {kRevision, Family::kRevision},
    {kLeaderChangesSeen, Family::kLeaderChanges},
    {kWatchers, Family::kWatchers},
    {kWatchStreams, Family::kWatchStreams},
    {kSlowWatchers, Family::kSlowWatchers},
    {kPendingEvents, Family::kPendingEvents},
    {kKeys, Family::kKeys},
    {kDefragInflight, Family::kDefragInflight},
    {kProcessStartTime, Family::kStartTime},
});

constexpr std::array kRates = std::to_array<Source>({
    {kCpuCores, Family::kCpuSeconds},
    {kClientReceiveRate, Family::kClientReceived},
    {kClientSendRate, Family::kClientSent},
    {kPutRate, Family::kPuts},
    {kRangeRate, Family::kRanges},
    {kDeleteRate, Family::kDeletes},
    {kTxnRate, Family::kTxns},
    {kProposalsCommittedRate, Family::kProposalsCommitted},
    {kProposalsAppliedRate, Family::kProposalsApplied},
    {kProposalsFailedRate, Family::kProposalsFailed},
    {kSlowApplyRate, Family::kSlowApply},
    {kSlowReadIndexRate, Family::kSlowReadIndexes},
    {kReadIndexFailedRate, Family::kReadIndexesFailed},
    {kHeartbeatFailureRate, Family::kHeartbeatSendFailures},
    {kEventRate, Family::kEvents},
});

std::optional<double> add(std::optional<double> a, std::optional<double> b) {
  if (!a) return b;
  return b ? *a + *b : a;
}

void set(MetricValues& values, Metric metric, std::optional<double> value) {
  if (value) values.set(metric, *value);
}

std::optional<double> in_ms(std::optional<double> seconds) {
  return seconds ? std::optional(*seconds * 1e3) : std::nullopt;
}

// Seconds. A request that failed later counts with the time that its client waited.
constexpr double kQuickFailure = 1;

// A broken page may claim any number of requests.
constexpr double kMostCounted = 1e18;

// How the requests of a window ended. A request that its client has canceled has failed: that is
// how etcd sees a client's timeout.
struct Outcomes {
  double all = 0;
  double failed = 0;
  double rejected = 0;
  std::array<double, kErrorGroups.size()> by_code{};

  double share_of(double count) const { return all > 0 ? std::clamp(count / all, 0.0, 1.0) : 0; }
};

// What one histogram counted in the window.
struct LatencyQuantiles {
  double count = 0;
  Duration covered{0};
  std::optional<double> p50, p95, p99;  ///< seconds
};

// nullptr: only its quantiles over five minutes are needed.
std::optional<model::RecentTimes>* times_in(model::RecentRates& recent,
                                            const HistogramColumns& histogram) {
  switch (histogram.family) {
    case Family::kWalFsync:
      return &recent.syncs;
    case Family::kBackendCommit:
      return &recent.commits;
    case Family::kRequest:
    case Family::kGrpcHandling:
      return histogram.group == Group::kRead ? &recent.reads : &recent.writes;
    default:
      return nullptr;
  }
}

class Derivation {
 public:
  enum class Peers : std::uint8_t { kAll, kActive };

  // Series store microseconds, and the window must include a page at `from`.
  Derivation(const Digest& digest, const series::MemberSeries& series, SteadyTime from,
             SteadyTime to, PageView& out)
      : digest_(digest),
        series_(series),
        window_(series, window_start(series, std::chrono::floor<std::chrono::microseconds>(from)),
                to),
        out_(out) {}

  model::RecentRates recent() {
    const auto reads = rate(Family::kGrpcStarted, Group::kRead);
    const auto ended = outcomes();
    model::RecentRates out{
        .error_ratio = ended ? std::optional(ended->share_of(ended->failed)) : std::nullopt,
        .failed_proposals = rate(Family::kProposalsFailed),
        .failed_heartbeats = rate(Family::kHeartbeatSendFailures),
        .cpu_cores = rate(Family::kCpuSeconds),
        .client_sent_bytes = rate(Family::kClientSent),
        .client_received_bytes = rate(Family::kClientReceived),
        .read_requests = reads,
        .requests = add(reads, write_rate()),
        .events = rate(Family::kEvents)};
    for (const auto& histogram : digest_.histograms()) {
      // Of several families, the first that counted anything.
      auto* const times = times_in(out, histogram);
      if (times != nullptr && !*times) *times = times_of(histogram);
    }
    return out;
  }

  IndicatorValues indicators(const model::RecentRates& recent) const {
    return {
        rate(Family::kGrpcStarted, Group::kLogin),
        add(add(rate(Family::kLeasesGranted), rate(Family::kLeasesRevoked)),
            rate(Family::kLeasesRenewed)),
        recent.requests ? std::optional(*recent.requests - recent.read_requests.value_or(0))
                        : std::nullopt,
        recent.read_requests,
        add(rate(Family::kGrpcStarted, Group::kLease), rate(Family::kGrpcStarted, Group::kOther)),
        rate(Family::kGrpcStarted, Group::kStream),
        recent.events,
        recent.client_received_bytes,
        recent.client_sent_bytes,
        last(Family::kWatchers),
        add(open_calls(Group::kDownload), increase(Family::kGrpcHandled, Group::kDownload)),
        last(Family::kOpenFds),
        recent.cpu_cores,
        last(Family::kResidentMemory)};
  }

  void for_rules() {
    for (const auto& [metric, family] : kGauges) set(out_.values, metric, last(family));
    rates();
    if (auto ended = outcomes()) {
      // Without a new request, a failure may be an earlier one of the monitor.
      if (out_.values.get(kRequestRate) == 0.0) ended = Outcomes{};
      set_error_ratios(*ended);
    }
    if (const auto streams = open_calls(Group::kStream))
      set(out_.values, kOpenStreams, add(streams, open_calls(Group::kDownload)));
    differences();
    latencies();
    peer_round_trip(Peers::kAll);
  }

  void client_rates() {
    rates();
    const auto ended = outcomes();
    const auto started = out_.values.get(kRequestRate);
    if (!ended || !started) return;
    // Without a new request, a failure may be an earlier one of the monitor: the ratio is unknown.
    if (*started > 0 ? ended->all > 0 : ended->failed == 0) set_error_ratios(*ended);
  }

  void client_quantiles() {
    failed_reads_ = increase(Family::kGrpcHandled, Group::kFailedRead).value_or(0);
    failed_writes_ = increase(Family::kGrpcHandled, Group::kFailedWrite).value_or(0);
    latencies();
  }

  void peer_round_trip(Peers peers) {
    LatencyQuantiles slowest;
    for (const auto& histogram : digest_.histograms()) {
      if (histogram.family != Family::kPeerRtt) continue;
      if (peers == Peers::kActive && last(Family::kPeerActive, Group::kAll, histogram.peer) == 0.0)
        continue;
      const auto quantiles = quantiles_of(histogram);
      if (quantiles.p99 > slowest.p99) slowest = quantiles;
    }
    if (!slowest.p99) return;
    set(out_.values, kPeerRttP99, slowest.p99);
    publish("peer_round_trip", Family::kPeerRtt, slowest);
  }

 private:
  static SteadyTime window_start(const series::MemberSeries& series, SteadyTime from) {
    return std::max(from, series.last_restart().value_or(SteadyTime::min()));
  }

  std::optional<double> last(Family family, Group group = Group::kAll,
                             std::uint64_t peer = 0) const {
    const auto column = digest_.column(family, group, peer);
    if (!column) return std::nullopt;
    const double value = series_.last(*column);
    return std::isnan(value) ? std::nullopt : std::optional(value);
  }
  std::optional<double> rate(Family family, Group group = Group::kAll,
                             std::uint64_t peer = 0) const {
    const auto column = digest_.column(family, group, peer);
    return column ? window_.counter(*column).rate() : std::nullopt;
  }
  std::optional<double> increase(Family family, Group group) const {
    const auto column = digest_.column(family, group);
    return column ? window_.counter(*column).increase() : std::nullopt;
  }

  std::optional<Outcomes> outcomes() const {
    Outcomes ended;
    auto all = increase(Family::kGrpcHandled, Group::kSucceeded);
    for (std::size_t i = 0; i < kErrorGroups.size(); ++i) {
      const auto group = kErrorGroups.at(i).group;
      const auto count = increase(Family::kGrpcHandled, group);
      all = add(all, count);
      if (!count) continue;
      ended.by_code.at(i) = *count;
      ended.failed += *count;
    }
    if (!all) return std::nullopt;
    ended.all = *all;
    ended.rejected = increase(Family::kGrpcHandled, Group::kRejected).value_or(0);
    return ended;
  }

  void set_error_ratios(const Outcomes& ended) {
    out_.values.set(kErrorRatio, ended.share_of(ended.failed));
    out_.values.set(kRejectedRatio, ended.share_of(ended.rejected));
    for (std::size_t i = 0; i < kErrorGroups.size(); ++i)
      out_.values.set(kErrorGroups.at(i).metric, ended.share_of(ended.by_code.at(i)));
  }

  std::optional<double> write_rate() const {
    std::optional<double> sum;
    for (const auto group : {Group::kPut, Group::kDelete, Group::kTxn})
      sum = add(sum, rate(Family::kGrpcStarted, group));
    return sum;
  }

  void rates() {
    auto& values = out_.values;
    for (const auto& [metric, family] : kRates) set(values, metric, rate(family));
    std::optional<double> all;
    for (const auto& [group, metric] : kMethodGroups) {
      const auto started = rate(Family::kGrpcStarted, group);
      set(values, metric, add(values.get(metric), started));
      all = add(all, started);
    }
    set(values, kRequestRate, all);
    set(values, kReadRequestRate, values.get(kRangeRequestRate));
    set(values, kWriteRequestRate,
        add(add(values.get(kPutRequestRate), values.get(kDeleteRequestRate)),
            values.get(kTxnRequestRate)));
    peer_traffic();
  }

  std::optional<double> open_calls(Group group) const {
    const auto opened = last(Family::kGrpcStarted, group);
    const double closed = last(Family::kGrpcHandled, group).value_or(0);
    return opened && *opened >= closed ? std::optional(*opened - closed) : std::nullopt;
  }

  void peer_traffic() {
    // etcd counts the bytes of unidentified peers under the id 0.
    auto received = rate(Family::kPeerReceived);
    std::optional<double> sent;
    for (const auto peer : digest_.peers()) {
      received = add(received, rate(Family::kPeerReceived, Group::kAll, peer));
      sent = add(sent, rate(Family::kPeerSent, Group::kAll, peer));
    }
    set(out_.values, kPeerReceiveRate, received);
    set(out_.values, kPeerSendRate, sent);
  }

  void differences() {
    const auto committed = last(Family::kProposalsCommitted);
    const auto applied = last(Family::kProposalsApplied);
    if (committed && applied) out_.values.set(kApplyLag, std::max(0.0, *committed - *applied));
    const auto compacted = last(Family::kCompactRevision);
    // etcd reports -1 before the first compaction.
    if (compacted) out_.values.set(kCompactRevision, std::max(0.0, *compacted));
  }

  LatencyQuantiles quantiles_of(const HistogramColumns& histogram) {
    LatencyQuantiles quantiles;
    bounds_.clear();
    counts_.clear();
    bounds_.reserve(histogram.buckets.size());
    counts_.reserve(histogram.buckets.size());
    // A histogram does not say which requests failed. Removing the fastest ones ensures that
    // refusals never look like good service.
    double failures = histogram.group == Group::kRead ? failed_reads_ : 0;
    if (histogram.group == Group::kWrite) failures = failed_writes_;
    for (const auto bucket : histogram.buckets) {
      const auto window = window_.counter(bucket);
      quantiles.covered = std::max(quantiles.covered, window.covered());
      bounds_.push_back(digest_.bound_of(bucket));
      const double count = std::max(0.0, window.increase().value_or(0));
      const double removed = bounds_.back() < kQuickFailure ? std::min(count, failures) : 0;
      failures -= removed;
      counts_.push_back(count - removed);
      quantiles.count += counts_.back();
    }
    quantiles.p50 = series::histogram_quantile(0.50, bounds_, counts_);
    quantiles.p95 = series::histogram_quantile(0.95, bounds_, counts_);
    quantiles.p99 = series::histogram_quantile(0.99, bounds_, counts_);
    return quantiles;
  }

  std::optional<model::RecentTimes> times_of(const HistogramColumns& histogram) {
    const auto all = quantiles_of(histogram);
    const auto p90 = series::histogram_quantile(0.90, bounds_, counts_);
    if (!all.p50 || !p90 || !all.p95 || !all.p99) return std::nullopt;
    return model::RecentTimes{all.count, *all.p50, *p90, *all.p95, *all.p99};
  }

  void publish(const char* operation, Family family, const LatencyQuantiles& quantiles) {
    out_.latencies.push_back(
        LatencySummary{.operation = operation,
                       .source = LatencySummary::Source::kServer,
                       .origin = name_of(family),
                       .count = static_cast<std::uint64_t>(std::min(quantiles.count, kMostCounted)),
                       .window = quantiles.covered,
                       .p50_ms = in_ms(quantiles.p50),
                       .p95_ms = in_ms(quantiles.p95),
                       .p99_ms = in_ms(quantiles.p99)});
  }

  void set_quantiles(const LatencyQuantiles& quantiles, Metric p50, Metric p95, Metric p99) {
    set(out_.values, p50, quantiles.p50);
    set(out_.values, p95, quantiles.p95);
    set(out_.values, p99, quantiles.p99);
  }

  // Whole requests, from the first family that counted any.
  void request(const LatencyQuantiles& quantiles, const HistogramColumns& histogram) {
    const bool read = histogram.group == Group::kRead;
    std::string_view& source = read ? out_.read_source : out_.write_source;
    if (!quantiles.p50 || !source.empty()) return;
    source = name_of(histogram.family);
    if (read)
      set_quantiles(quantiles, kServerReadP50, kServerReadP95, kServerReadP99);
    else
      set_quantiles(quantiles, kServerWriteP50, kServerWriteP95, kServerWriteP99);
    publish(read ? "read" : "write", histogram.family, quantiles);
  }

  void latencies() {
    out_.latencies.reserve(digest_.histograms().size());
    for (const auto& histogram : digest_.histograms()) {
      if (histogram.family == Family::kPeerRtt) continue;
      const LatencyQuantiles quantiles = quantiles_of(histogram);
      switch (histogram.family) {
        case Family::kWalFsync:
          set_quantiles(quantiles, kWalFsyncP50, kWalFsyncP95, kWalFsyncP99);
          publish("wal_fsync", histogram.family, quantiles);
          break;
        case Family::kBackendCommit:
          set_quantiles(quantiles, kBackendCommitP50, kBackendCommitP95, kBackendCommitP99);
          publish("backend_commit", histogram.family, quantiles);
          break;
        case Family::kApply:
          set_quantiles(quantiles, kApplyP50, kApplyP95, kApplyP99);
          publish("apply", histogram.family, quantiles);
          break;
        case Family::kRange:
          publish("range", histogram.family, quantiles);
          break;
        case Family::kRequest:
        case Family::kGrpcHandling:
          request(quantiles, histogram);
          break;
        default:
          break;
      }
    }
  }

  const Digest& digest_;
  const series::MemberSeries& series_;
  SeriesWindow window_;
  std::vector<double> bounds_;  // of one histogram at a time
  std::vector<double> counts_;
  double failed_reads_ = 0;
  double failed_writes_ = 0;
  PageView& out_;
};

}  // namespace

PageView derive_page(const Digest& digest, const series::MemberSeries& series, SteadyTime at,
                     Duration window) {
  PageView out;
  Derivation(digest, series, at - window, at, out).for_rules();
  out.latencies = std::vector<LatencySummary>();  // rules do not read them
  return out;
}

void derive_client_rates(const Digest& digest, const series::MemberSeries& series,
                         std::pair<SteadyTime, SteadyTime> pages, PageView& out) {
  Derivation(digest, series, pages.first, pages.second, out).client_rates();
}

void derive_client_quantiles(const Digest& digest, const series::MemberSeries& series,
                             std::pair<SteadyTime, SteadyTime> pages,
                             std::optional<Duration> peer_window, PageView& out) {
  const auto [from, to] = pages;
  Derivation(digest, series, from, to, out).client_quantiles();
  if (peer_window)
    Derivation(digest, series, std::min(from, to - *peer_window), to, out)
        .peer_round_trip(Derivation::Peers::kActive);
}

model::RecentRates derive_recent(const Digest& digest, const series::MemberSeries& series,
                                 std::optional<SteadyTime> previous, SteadyTime at,
                                 Baseline& baseline) {
  PageView unused;
  const auto since = std::min(previous.value_or(at), at - kRecentWindow);
  Derivation derivation(digest, series, since, at, unused);
  auto recent = derivation.recent();
  baseline.add(at, derivation.indicators(recent));
  return recent;
}

void apply_status(const model::StatusSample& status, MetricValues& values) {
  values.set(kHasLeader, status.leader.none() ? 0 : 1);
  values.set(kIsLeader, status.is_leader() ? 1 : 0);
  values.set(kIsLearner, status.learner ? 1 : 0);
  values.set(kRaftTerm, static_cast<double>(status.raft_term));
  values.set(kRaftIndex, static_cast<double>(status.raft_index));
  values.set(kRaftAppliedIndex, static_cast<double>(status.raft_applied_index));
  values.set(kRevision, static_cast<double>(status.revision));
  values.set(kDbSize, static_cast<double>(status.db_size));
  if (status.db_size_in_use) {
    values.set(kDbSizeInUse, static_cast<double>(*status.db_size_in_use));
  }
  if (status.db_size_quota) values.set(kDbQuota, static_cast<double>(*status.db_size_quota));
}

void apply_node(const NodeMetrics& node, MetricValues& values) {
  set(values, kDiskTotal, node.disk_total());
  set(values, kDiskFree, node.disk_free());
  set(values, kHostReceiveRate, node.receive_rate());
  set(values, kHostSendRate, node.send_rate());
}

void ProbeMetrics::assign(const ProbeWindow::Quantiles& quantiles, MetricValues& values) const {
  values.assign(p50, quantiles.p50);
  values.assign(p95, quantiles.p95);
  values.assign(p99, quantiles.p99);
  if (!samples) return;
  const auto count = static_cast<double>(quantiles.count);
  values.assign(*samples, count > 0 ? std::optional(count) : std::nullopt);
}

const std::array<ProbeMetrics, kProbeKinds>& probe_metrics() {
  static constexpr std::array<ProbeMetrics, kProbeKinds> kProbes = {{
      {"linearizable_read", kProbeReadP50, kProbeReadP95, kProbeReadP99, kProbeReadSamples},
      {"serializable_read", kProbeSerializableP50, kProbeSerializableP95, kProbeSerializableP99},
      {"status", kProbeStatusP50, kProbeStatusP95, kProbeStatusP99},
      {"write", kProbeWriteP50, kProbeWriteP95, kProbeWriteP99, kProbeWriteSamples},
  }};
  return kProbes;
}

}  // namespace etcdmon::collect
