#include "collect/scrape/short_periods.hpp"

#include <algorithm>
#include <utility>

#include "model/periods.hpp"

namespace etcdmon::collect {

namespace {

// A row of the history waits for the next step. Its probes reach this much further back than an
// interval, so that no stall falls between two rows.
constexpr std::chrono::seconds kLatestRow{2};

model::LatencySummary summary_of_probes(const char* operation, Duration window,
                                        const ProbeWindow::Quantiles& quantiles) {
  const auto in_ms = [](std::optional<double> seconds) {
    return seconds ? std::optional(*seconds * 1e3) : std::nullopt;
  };
  return {.operation = operation,
          .source = model::LatencySummary::Source::kProbe,
          .origin = "probe",
          .count = quantiles.count,
          .window = window,
          .p50_ms = in_ms(quantiles.p50),
          .p95_ms = in_ms(quantiles.p95),
          .p99_ms = in_ms(quantiles.p99)};
}

// With too few samples in the window, a percentile is just the slowest probe. That is worth showing
// only if the probe met a stall.
void drop_unfounded(std::size_t samples, ProbeWindow::Quantiles& quantiles) {
  constexpr double kStallSeconds = std::chrono::duration<double>(ProbeWindow::kStall).count();
  if (samples < ProbeWindow::kSamplesForP95 && quantiles.p95 < kStallSeconds) quantiles.p95.reset();
  if (samples < ProbeWindow::kSamplesForP99 && quantiles.p99 < kStallSeconds) quantiles.p99.reset();
}

void assign_host_traffic(const NodeMetrics& node, bool is_known, Duration window,
                         model::MetricValues& values) {
  values.assign(model::Metric::kHostReceiveRate,
                is_known ? node.receive_rate(window) : std::nullopt);
  values.assign(model::Metric::kHostSendRate, is_known ? node.send_rate(window) : std::nullopt);
}

}  // namespace

ShortPeriods::ShortPeriods(Duration scrape_interval, Duration probe_window,
                           Duration page_stale_after)
    : interval_(scrape_interval), probe_window_(probe_window), stale_after_(page_stale_after) {}

void ShortPeriods::set_intervals(Duration scrape_interval, Duration probe_window,
                                 Duration page_stale_after) {
  interval_ = scrape_interval;
  probe_window_ = probe_window;
  stale_after_ = page_stale_after;
  valid_until_ = SteadyTime::min();
}

// Scrapes are late, fail, or are repeated during an incident, so pages cannot be counted.
SteadyTime ShortPeriods::page_nearest_to(SteadyTime time) const {
  return *std::ranges::min_element(
      pages_, {}, [time](SteadyTime page) { return std::chrono::abs(page - time); });
}

void ShortPeriods::on_page(const Digest& digest, const series::MemberSeries& series,
                           SteadyTime at) {
  PageView now;
  PageView last;
  if (!pages_.empty()) {
    const auto windows = model::now_windows(interval_);
    const auto first = page_nearest_to(at - windows.rates);
    const auto oldest = page_nearest_to(at - windows.quantiles);
    derive_client_rates(digest, series, {first, at}, now);
    derive_client_quantiles(digest, series, {oldest, at}, probe_window_, now);

    const auto previous = page_nearest_to(at - interval_);
    derive_client_rates(digest, series, {previous, at}, last);
    derive_client_quantiles(digest, series, {previous, at}, std::nullopt, last);
    // etcd probes a peer every 30 s, so most intervals have no round trip of their own.
    last.values.assign(model::Metric::kPeerRttP99, now.values.get(model::Metric::kPeerRttP99));
    std::erase_if(pages_, [oldest](SteadyTime page) { return page < oldest; });
  }
  pages_.push_back(at);
  values_ = std::make_shared<const model::ShortValues>(model::ShortValues{now.values, last.values});
  latencies_ = std::move(now.latencies);
  valid_until_ = SteadyTime::min();
}

void ShortPeriods::on_probe(ProbeKind kind, bool has_latency) {
  const bool had = std::exchange(has_latency_.at(static_cast<std::size_t>(kind)), has_latency);
  // One pulse among sixty is not worth an update.
  if (had != has_latency || (has_latency && kind != ProbeKind::kStatus))
    valid_until_ = SteadyTime::min();
}

// Also plans an update for the moment at which that changes.
bool ShortPeriods::is_current(std::optional<SteadyTime> page, Duration lifetime, SteadyTime now) {
  if (!page || now > *page + lifetime) return false;
  valid_until_ = std::min(valid_until_, *page + lifetime);
  return true;
}

// A quiet cluster gets few probes, so its window grows until it has enough for a P99. It never
// grows into a slow time that is over.
Duration ShortPeriods::window_of_samples(SteadyTime now, const ProbeWindows& probes) const {
  const auto& reads = probes.at(static_cast<std::size_t>(ProbeKind::kLinearizableRead));
  const auto& writes = probes.at(static_cast<std::size_t>(ProbeKind::kWrite));
  const auto window = std::max(probe_window_, reads.window_of_p99(now).value_or(probe_window_));
  const auto from = now - window;
  const auto to = now - probe_window_;
  return reads.has_slow(from, to) || writes.has_slow(from, to) ? probe_window_ : window;
}

void ShortPeriods::update(SteadyTime now, const ProbeWindows& probes, const NodeMetrics& node) {
  const auto windows = model::now_windows(interval_);
  const auto slack = interval_ / 2;  // for scrapes that are late
  valid_until_ = now + interval_ + slack;

  auto values = std::make_shared<model::ShortValues>();
  std::vector<model::LatencySummary> latencies;
  const auto page = pages_.empty() ? std::nullopt : std::optional(pages_.back());
  if (is_current(page, stale_after_, now)) {
    values->now = values_->now;
    const auto end = std::ranges::find(latencies_, model::LatencySummary::Source::kProbe,
                                       &model::LatencySummary::source);
    latencies.reserve(static_cast<std::size_t>(end - latencies_.begin()) + kProbeKinds);
    latencies.assign(latencies_.begin(), end);
  }
  if (is_current(page, interval_ + slack, now)) values->last_interval = values_->last_interval;
  assign_host_traffic(node, is_current(node.last_at(), stale_after_, now), windows.rates + slack,
                      values->now);
  assign_host_traffic(node, is_current(node.last_at(), interval_ + slack, now), interval_ + slack,
                      values->last_interval);

  const auto of_samples = window_of_samples(now, probes);
  for (std::size_t i = 0; i < kProbeKinds; ++i) {
    const auto& kind = probe_metrics()[i];
    const auto window = kind.samples ? of_samples : probe_window_;
    ProbeWindow::Quantiles all;
    ProbeWindow::Quantiles last;
    if (has_latency_[i]) all = probes[i].quantiles_since(now - window);
    if (all.count != 0) {
      // A probe stands for the intervals until the next one.
      last = probes[i].quantiles_since(
          std::min(now - interval_ - kLatestRow, probes[i].last_at().value_or(now)));
      if (kind.samples) {
        drop_unfounded(all.count, all);
        drop_unfounded(all.count, last);
      }
      latencies.push_back(summary_of_probes(kind.operation, window, all));
    }
    kind.assign(all, values->now);
    kind.assign(last, values->last_interval);
  }
  values_ = std::move(values);
  latencies_ = std::move(latencies);
}

void ShortPeriods::describe(SteadyTime now, const ProbeWindows& probes, const NodeMetrics& node,
                            model::MemberView& view) {
  if (now > valid_until_) update(now, probes, node);
  view.short_values = values_;
  view.latencies = latencies_;
}

std::size_t ShortPeriods::memory_bytes() const {
  return sizeof(model::ShortValues) + pages_.capacity() * sizeof(SteadyTime) +
         latencies_.size() * sizeof(model::LatencySummary);
}

}  // namespace etcdmon::collect
