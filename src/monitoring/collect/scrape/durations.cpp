#include "collect/scrape/durations.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <limits>
#include <optional>
#include <vector>

#include "series/windows.hpp"

namespace etcdmon::collect {

namespace {

using model::Timed;

// What one histogram counted.
struct Increase {
  std::vector<double> bounds;
  std::vector<double> counts;
  std::optional<double> p99;  // nullopt: it counted nothing
};

std::optional<Timed> timed_by(const HistogramColumns& histogram) {
  switch (histogram.family) {
    case Family::kWalFsync:
      return Timed::kWalFsync;
    case Family::kBackendCommit:
      return Timed::kBackendCommit;
    case Family::kApply:
      return Timed::kApply;
    case Family::kPeerRtt:
      return Timed::kPeerRtt;
    case Family::kRequest:
    case Family::kGrpcHandling:
      return histogram.group == Group::kRead ? Timed::kServerRead : Timed::kServerWrite;
    default:
      return std::nullopt;
  }
}

// Appends the buckets that are not empty, and the one below them.
void append(Timed timed, const Increase& increase, model::Durations& out) {
  const auto counted = [](double count) { return count >= 1; };
  const auto& counts = increase.counts;
  const auto first = std::ranges::find_if(counts, counted);
  const auto last = std::find_if(counts.rbegin(), counts.rend(), counted).base();
  constexpr double kMost = std::numeric_limits<std::uint32_t>::max();
  for (auto at = first == counts.begin() ? first : first - 1; at < last; ++at) {
    out.push_back(
        {timed, static_cast<float>(increase.bounds[static_cast<std::size_t>(at - counts.begin())]),
         static_cast<std::uint32_t>(std::min(*at, kMost))});
  }
}

}  // namespace

model::Durations count_durations(const Digest& digest, const series::MemberSeries& series,
                                 SteadyTime from, SteadyTime to) {
  // Series store microseconds, and the window must include the page at `from`.
  const series::SeriesWindow window(series, std::chrono::floor<std::chrono::microseconds>(from),
                                    to);
  std::array<Increase, model::kTimedCount> increases;
  for (const auto& histogram : digest.histograms()) {
    const auto timed = timed_by(histogram);
    if (!timed) continue;
    Increase next;
    for (const auto bucket : histogram.buckets) {
      next.bounds.push_back(digest.bound_of(bucket));
      next.counts.push_back(std::max(0.0, window.counter(bucket).increase().value_or(0)));
    }
    next.p99 = series::histogram_quantile(0.99, next.bounds, next.counts);
    // Of several peers the slowest one; of several families the first that counted anything.
    auto& known = increases[static_cast<std::size_t>(*timed)];
    if (!known.p99 || (*timed == Timed::kPeerRtt && next.p99 > known.p99)) known = std::move(next);
  }
  model::Durations out;
  for (std::size_t i = 0; i < increases.size(); ++i) {
    if (increases[i].p99) append(static_cast<Timed>(i), increases[i], out);
  }
  return out;
}

}  // namespace etcdmon::collect
