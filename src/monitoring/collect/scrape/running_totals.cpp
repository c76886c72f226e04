#include "collect/scrape/running_totals.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <utility>

namespace etcdmon::collect {

namespace {

using model::Counted;
using model::DurationHistogram;
using model::TimedOperation;

struct CountedColumn {
  Counted counted;
  Family family;
  Group group = Group::kAll;
};

// The columns of one counter are added up.
constexpr auto kCountedColumns = std::to_array<CountedColumn>({
    {Counted::kRangeRequests, Family::kGrpcStarted, Group::kRead},
    {Counted::kPutRequests, Family::kGrpcStarted, Group::kPut},
    {Counted::kDeleteRequests, Family::kGrpcStarted, Group::kDelete},
    {Counted::kTxnRequests, Family::kGrpcStarted, Group::kTxn},
    {Counted::kLeaseRequests, Family::kGrpcStarted, Group::kLease},
    {Counted::kOtherRequests, Family::kGrpcStarted, Group::kLogin},
    {Counted::kOtherRequests, Family::kGrpcStarted, Group::kOther},
    {Counted::kReadRequests, Family::kGrpcStarted, Group::kRead},
    {Counted::kWriteRequests, Family::kGrpcStarted, Group::kPut},
    {Counted::kWriteRequests, Family::kGrpcStarted, Group::kDelete},
    {Counted::kWriteRequests, Family::kGrpcStarted, Group::kTxn},
    {Counted::kUnavailableErrors, Family::kGrpcHandled, Group::kUnavailable},
    {Counted::kDeadlineExceededErrors, Family::kGrpcHandled, Group::kDeadlineExceeded},
    {Counted::kCanceledErrors, Family::kGrpcHandled, Group::kCancelled},
    {Counted::kResourceExhaustedErrors, Family::kGrpcHandled, Group::kResourceExhausted},
    {Counted::kOtherErrors, Family::kGrpcHandled, Group::kOtherError},
    {Counted::kCpuSeconds, Family::kCpuSeconds},
    {Counted::kClientReceivedBytes, Family::kClientReceived},
    {Counted::kClientSentBytes, Family::kClientSent},
    {Counted::kPeerReceivedBytes, Family::kPeerReceived},  // of unidentified peers
    {Counted::kPuts, Family::kPuts},
    {Counted::kRanges, Family::kRanges},
    {Counted::kDeletes, Family::kDeletes},
    {Counted::kTxns, Family::kTxns},
    {Counted::kProposalsCommitted, Family::kProposalsCommitted},
    {Counted::kProposalsApplied, Family::kProposalsApplied},
    {Counted::kProposalsFailed, Family::kProposalsFailed},
    {Counted::kSlowApplies, Family::kSlowApply},
    {Counted::kSlowReadIndexes, Family::kSlowReadIndexes},
    {Counted::kReadIndexesFailed, Family::kReadIndexesFailed},
    {Counted::kHeartbeatFailures, Family::kHeartbeatSendFailures},
    {Counted::kEvents, Family::kEvents},
});

// Each table has only bounds that etcd's histogram has too, so all counts are exact.
constexpr std::array kDiskBounds{0.001, 0.002, 0.004, 0.008, 0.016, 0.032, 0.064,
                                 0.128, 0.256, 0.512, 1.024, 2.048, 4.096, 8.192};
constexpr std::array kFineBounds{0.0004, 0.0008, 0.0016, 0.0032, 0.0064, 0.0128, 0.0256,
                                 0.0512, 0.1024, 0.2048, 0.4096, 0.8192, 1.6384, 3.2768};
constexpr std::array kGrpcBounds{0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0};
static_assert(std::max({kDiskBounds.size(), kFineBounds.size(), kGrpcBounds.size()}) <=
              DurationHistogram::kMostBounds);

// A broken page may claim any number, and a total never recovers from it.
constexpr double kLargestIncrease = 1e15;

void add_to_total(model::MemberCounters& counters, Counted counted, double increase) {
  auto& total = counters.totals[static_cast<std::size_t>(counted)];
  total = std::isnan(total) ? increase : total + increase;
}

// The histogram begins anew if it had other bounds, as after an upgrade of etcd.
DurationHistogram& histogram_with(model::MemberCounters& counters, TimedOperation operation,
                                  std::span<const double> bounds) {
  auto& histogram = counters.histograms[static_cast<std::size_t>(operation)];
  if (histogram.bounds.data() != bounds.data()) histogram = {.bounds = bounds};
  return histogram;
}

void add_to_bucket(DurationHistogram& histogram, double seconds, std::uint64_t count) {
  const auto bound = std::ranges::lower_bound(histogram.bounds, seconds);
  histogram.counts[static_cast<std::size_t>(bound - histogram.bounds.begin())] += count;
}

// Adds the difference between a page and the one before it.
class PageIncrease {
 public:
  PageIncrease(const Digest& digest, const series::MemberSeries& earlier,
               std::span<const double> row, bool restarted)
      : digest_(digest), earlier_(earlier), row_(row), restarted_(restarted) {}

  void add_totals(model::MemberCounters& counters) const {
    const auto add = [&](const CountedColumn& source, std::uint64_t peer) {
      const auto column = digest_.column(source.family, source.group, peer);
      if (!column) return;
      const bool is_index = source.family == Family::kProposalsCommitted ||
                            source.family == Family::kProposalsApplied;
      add_to_total(counters, source.counted, is_index ? of_index(*column) : of_counter(*column));
    };
    for (const auto& source : kCountedColumns) add(source, 0);
    for (const auto peer : digest_.peers()) {
      add({Counted::kPeerReceivedBytes, Family::kPeerReceived}, peer);
      add({Counted::kPeerSentBytes, Family::kPeerSent}, peer);
    }
  }

  void add_histograms(model::MemberCounters& counters) const {
    const auto all = digest_.histograms();
    // With --metrics=extensive, etcd 3.7 has both families of requests.
    const bool times_requests =
        std::ranges::count(all, Family::kRequest, &HistogramColumns::family) > 0;
    for (const auto& source : all) {
      const auto add = [&](TimedOperation operation, std::span<const double> bounds) {
        add_buckets(source, histogram_with(counters, operation, bounds));
      };
      const auto request =
          source.group == Group::kRead ? TimedOperation::kServerRead : TimedOperation::kServerWrite;
      switch (source.family) {
        case Family::kWalFsync:
          add(TimedOperation::kWalFsync, kDiskBounds);
          break;
        case Family::kBackendCommit:
          add(TimedOperation::kBackendCommit, kDiskBounds);
          break;
        case Family::kApply:
          add(TimedOperation::kApply, kFineBounds);
          break;
        case Family::kPeerRtt:
          if (!is_disconnected(source.peer)) add(TimedOperation::kPeerRtt, kFineBounds);
          break;
        case Family::kRequest:
          add(request, kDiskBounds);
          break;
        case Family::kGrpcHandling:
          if (!times_requests) add(request, kGrpcBounds);
          break;
        default:
          break;
      }
    }
  }

 private:
  // NaN is not plausible either.
  static double if_plausible(double increase) {
    return increase > 0 && increase < kLargestIncrease ? increase : 0;
  }

  // A line that the page before did not have only sets the base.
  double of_counter(series::SeriesId column) const {
    const double before = earlier_.last(column);
    const double now = row_[column];
    return if_plausible(restarted_ || now < before ? now : now - before);
  }

  // A member that starts reports 0 until it has read its log, which may come from a backup.
  double of_index(series::SeriesId column) const {
    const double before = earlier_.last(column);
    return restarted_ || before == 0 ? 0 : if_plausible(row_[column] - before);
  }

  // The round trips that etcd records for such a peer are not current.
  bool is_disconnected(std::uint64_t peer) const {
    const auto active = digest_.column(Family::kPeerActive, Group::kAll, peer);
    return active && row_[*active] == 0;
  }

  void add_buckets(const HistogramColumns& source, DurationHistogram& histogram) const {
    constexpr double kRounding = 1 - 1e-9;  // etcd computes its bounds
    for (const auto bucket : source.buckets) {
      const double count = of_counter(bucket);
      if (count > 0)
        add_to_bucket(histogram, digest_.bound_of(bucket) * kRounding,
                      static_cast<std::uint64_t>(count));
    }
    if (source.sum) histogram.sum += of_counter(*source.sum);
  }

  const Digest& digest_;
  const series::MemberSeries& earlier_;
  std::span<const double> row_;
  bool restarted_;
};

}  // namespace

model::MemberCounters& RunningTotals::edit() {
  const auto copy = counters_ ? std::make_shared<model::MemberCounters>(*counters_)
                              : std::make_shared<model::MemberCounters>();
  counters_ = copy;
  return *copy;
}

void RunningTotals::on_page(const Digest& digest, const series::MemberSeries& earlier,
                            std::span<const double> row, bool restarted, SteadyTime current_until) {
  auto& counters = edit();
  const PageIncrease increase(digest, earlier, row, restarted);
  increase.add_totals(counters);
  increase.add_histograms(counters);
  counters.least_leases =
      digest.value(row, Family::kLeasesGranted) - digest.value(row, Family::kLeasesRevoked);
  counters.page_current_until = current_until;
}

void RunningTotals::on_node_page(const NodeMetrics& node, SteadyTime current_until) {
  const auto previous = std::exchange(node_page_at_, node.last_at());
  if (!previous || !node_page_at_) return;
  const double seconds = std::chrono::duration<double>(*node_page_at_ - *previous).count();
  auto& counters = edit();
  const auto add = [&](Counted counted, std::optional<double> rate) {
    if (!rate) return;
    add_to_total(counters, counted, std::round(*rate * seconds));
    counters.host_current_until = current_until;
  };
  // Without a window, these are the rates between the last two pages.
  add(Counted::kHostReceivedBytes, node.receive_rate(Duration::zero()));
  add(Counted::kHostSentBytes, node.send_rate(Duration::zero()));
}

void RunningTotals::on_probe(TimedOperation probe, Duration took) {
  const double seconds = std::chrono::duration<double>(took).count();
  auto& histogram = histogram_with(edit(), probe, kDiskBounds);
  add_to_bucket(histogram, seconds, 1);
  histogram.sum += seconds;
}

}  // namespace etcdmon::collect
