#include "collect/scrape/probe_window.hpp"

#include <algorithm>
#include <numeric>
#include <span>

#include "base/histogram.hpp"

namespace etcdmon::collect {

namespace {

using std::chrono::duration_cast;
using std::chrono::milliseconds;

double seconds_of(std::uint16_t bucket) {
  return static_cast<double>(LogLinearBuckets::middle(bucket)) / 1e9;
}

// Bisects the range of values. Unlike std::nth_element, this does not need a copy, and its loops
// are vectorised and free of unpredictable branches. `buckets` must not be empty.
double quantile(std::span<const std::uint16_t> buckets, double q) {
  static_assert(ProbeWindow::kMaxSamples <= UINT16_MAX);
  const double rank = std::max(q * static_cast<double>(buckets.size()), 1.0);
  auto low = buckets.front();
  auto high = low;
  for (const auto bucket : buckets) {
    low = std::min(low, bucket);
    high = std::max(high, bucket);
  }
  while (low < high) {
    const auto middle = std::midpoint(low, high);
    std::uint16_t count = 0;
    for (const auto bucket : buckets) {
      if (bucket <= middle) ++count;
    }
    if (count >= rank)
      high = middle;
    else
      low = static_cast<std::uint16_t>(middle + 1);
  }
  return seconds_of(low);
}

}  // namespace

std::uint32_t ProbeWindow::ms_of(SteadyTime at) const {
  if (at <= base_) return 0;
  return static_cast<std::uint32_t>(
      std::min<std::int64_t>(duration_cast<milliseconds>(at - base_).count(), UINT32_MAX));
}

std::size_t ProbeWindow::first_from(SteadyTime from) const {
  return static_cast<std::size_t>(std::ranges::lower_bound(times_, ms_of(from)) - times_.begin());
}

void ProbeWindow::add(Duration took, SteadyTime ended) {
  if (times_.empty()) base_ = ended;
  if (times_.size() == times_.capacity() || times_.size() >= kMaxSamples) drop_old(ended);
  // The number of samples levels off, so doubling would leave much of the memory unused.
  if (times_.size() == times_.capacity()) {
    times_.reserve(times_.size() * 9 / 8 + 8);
    buckets_.reserve(times_.capacity());
  }
  const auto nanoseconds = static_cast<std::uint64_t>(std::max<Duration::rep>(took.count(), 0));
  // Answers may arrive out of order, but the samples must be sorted.
  times_.push_back(std::max(ms_of(ended), times_.empty() ? 0U : times_.back()));
  buckets_.push_back(static_cast<std::uint16_t>(LogLinearBuckets::index_of(nanoseconds)));
  stale_ = true;
  short_ = {};
}

void ProbeWindow::drop_old(SteadyTime now) {
  std::size_t first = first_from(now - window_);
  if (times_.size() - first >= kMaxSamples) first = times_.size() - kMaxSamples / 2;
  if (first == 0) return;
  times_.erase(times_.begin(), times_.begin() + static_cast<std::ptrdiff_t>(first));
  buckets_.erase(buckets_.begin(), buckets_.begin() + static_cast<std::ptrdiff_t>(first));
  if (times_.empty()) {
    base_ = now;
    return;
  }
  const std::uint32_t shift = times_.front();
  base_ += milliseconds(shift);
  for (auto& time : times_) time -= shift;
}

const ProbeWindow::Quantiles& ProbeWindow::quantiles(SteadyTime now) const {
  const bool same = !stale_ && now >= computed_at_ && now < valid_until_;
  const bool recent = now >= computed_at_ && now - computed_at_ < kRefresh;
  if (same || (recent && quantiles_.count >= kCheap)) return quantiles_;
  const auto window = std::min(window_, kWindow);
  quantiles_ = quantiles_since(now - window);
  if (quantiles_.count < kSamplesForP95) quantiles_.p95.reset();
  if (quantiles_.count < kSamplesForP99) quantiles_.p99.reset();
  computed_at_ = now;
  valid_until_ = quantiles_.count == 0
                     ? SteadyTime::max()
                     : base_ + milliseconds(times_[times_.size() - quantiles_.count]) + window;
  stale_ = false;
  return quantiles_;
}

ProbeWindow::Quantiles ProbeWindow::quantiles_since(SteadyTime from) const {
  const auto probes = std::span(buckets_).subspan(first_from(from));
  if (probes.empty()) return {};
  return {probes.size(), quantile(probes, 0.50), quantile(probes, 0.95), quantile(probes, 0.99)};
}

std::optional<Duration> ProbeWindow::window_of_p99(SteadyTime now) const {
  if (times_.size() < kSamplesForP99) return std::nullopt;
  const auto oldest = base_ + milliseconds(times_[times_.size() - kSamplesForP99]);
  const Duration window = std::chrono::ceil<std::chrono::minutes>(now - oldest);
  return window <= kWindow ? std::optional(window) : std::nullopt;
}

bool ProbeWindow::has_slow(SteadyTime from, SteadyTime to) const {
  const auto slow = LogLinearBuckets::index_of(static_cast<std::uint64_t>(Duration(kSlow).count()));
  const auto probes = std::span(buckets_).first(first_from(to)).subspan(first_from(from));
  return std::ranges::any_of(probes, [slow](std::uint16_t bucket) { return bucket > slow; });
}

std::optional<SteadyTime> ProbeWindow::last_at() const {
  if (times_.empty()) return std::nullopt;
  return base_ + milliseconds(times_.back());
}

std::optional<double> ProbeWindow::short_quantile(SteadyTime now, double share) const {
  if (share == short_.share && now >= short_.from && now <= short_.until) return short_.seconds;
  const auto first = first_from(now - kShortWindow);
  short_ = {.share = share, .from = now, .until = SteadyTime::max()};
  if (first < times_.size()) {
    short_.seconds = quantile(std::span(buckets_).subspan(first), share);
    short_.until = base_ + milliseconds(times_[first]) + kShortWindow;
  }
  return short_.seconds;
}

void ProbeWindow::count(SteadyTime from, SteadyTime to, model::Timed timed,
                        model::Durations& out) const {
  constexpr std::size_t kMerged = LogLinearBuckets::kSub / 8;
  std::vector<std::size_t> buckets;
  const std::size_t end = first_from(to);
  for (std::size_t i = first_from(from); i < end; ++i) buckets.push_back(buckets_[i] / kMerged);
  std::ranges::sort(buckets);
  const auto seconds = [](std::size_t bucket) {
    return static_cast<float>(static_cast<double>(LogLinearBuckets::lower_bound(bucket * kMerged)) /
                              1e9);
  };
  for (std::size_t i = 0; i < buckets.size(); ++i) {
    if (i == 0 || buckets[i] != buckets[i - 1]) {
      if (i == 0 || buckets[i] != buckets[i - 1] + 1)
        out.push_back({timed, seconds(buckets[i]), 0});
      out.push_back({timed, seconds(buckets[i] + 1), 0});
    }
    ++out.back().count;
  }
}

}  // namespace etcdmon::collect
