#include "collect/scrape/probe_window.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include <boost/container/small_vector.hpp>

#include "base/histogram.hpp"

namespace etcdmon::collect {

namespace {

using std::chrono::duration_cast;
using std::chrono::milliseconds;

double seconds_of(std::uint16_t bucket) {
  return static_cast<double>(LogLinearBuckets::middle(bucket)) / 1e9;
}

// Holds the pulses of a minute without an allocation.
using ProbeBuckets = boost::container::small_vector<std::uint16_t, 96>;

// Reorders `buckets`. Those before `lower` are known to be below the result; it moves to the
// result, so that a higher quantile has less to search.
double quantile(ProbeBuckets& buckets, std::ptrdiff_t& lower, double q) {
  const auto rank = std::ceil(q * static_cast<double>(buckets.size()));
  const auto from = std::exchange(lower, static_cast<std::ptrdiff_t>(std::max(rank, 1.0)) - 1);
  std::nth_element(buckets.begin() + from, buckets.begin() + lower, buckets.end());
  return seconds_of(*(buckets.begin() + lower));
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
  ProbeBuckets copy(buckets_.begin() + static_cast<std::ptrdiff_t>(first_from(from)),
                    buckets_.end());
  if (copy.empty()) return {};
  std::ptrdiff_t lower = 0;
  return {copy.size(), quantile(copy, lower, 0.50), quantile(copy, lower, 0.95),
          quantile(copy, lower, 0.99)};
}

std::optional<SteadyTime> ProbeWindow::last_at() const {
  if (times_.empty()) return std::nullopt;
  return base_ + milliseconds(times_.back());
}

std::optional<double> ProbeWindow::short_quantile(SteadyTime now, double share) const {
  ProbeBuckets copy(buckets_.begin() + static_cast<std::ptrdiff_t>(first_from(now - kShortWindow)),
                    buckets_.end());
  if (copy.empty()) return std::nullopt;
  std::ptrdiff_t lower = 0;
  return quantile(copy, lower, share);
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
