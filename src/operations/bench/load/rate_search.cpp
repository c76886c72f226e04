#include "bench/load/rate_search.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace etcdmon::bench {

std::optional<double> RateSearch::next() const {
  if (finished_) return std::nullopt;
  return rate_;
}

void RateSearch::report(bool sustained) {
  if (sustained) {
    best_ = rate_;
  } else {
    lowest_failed_ = rate_;
  }
  if (!lowest_failed_) {
    finished_ = rate_ >= search_.max;
    rate_ = std::min(rate_ * 2, search_.max);
  } else if (!best_) {
    finished_ = rate_ <= kLowest;
    rate_ = std::max(rate_ / 2, kLowest);
  } else {
    finished_ = *lowest_failed_ - *best_ <= search_.precision * *best_;
    rate_ = (*best_ + *lowest_failed_) / 2;
  }
}

SearchStep check_step(const RunResult& measured, double rate, const Search& search) {
  constexpr double kMinServedShare = 0.95;
  SearchStep step{.offered = rate,
                  .achieved = measured.throughput(),
                  .failed = measured.failed + measured.client.dropped,
                  .p50 = measured.latency.quantile(0.5).value_or(0),
                  .p99 = measured.latency.quantile(0.99).value_or(0)};
  const auto limit = static_cast<std::uint64_t>(std::chrono::nanoseconds(search.p99).count());
  if (step.failed > 0) {
    step.why_not = fmt::format("{} operations failed", step.failed);
  } else if (step.p99 >= limit) {
    step.why_not = fmt::format("P99 {:.1f} ms", static_cast<double>(step.p99) / 1e6);
  } else if (step.achieved < kMinServedShare * rate) {
    step.why_not = fmt::format("{:.0f} operations per second were served", step.achieved);
  }
  step.sustained = step.why_not.empty();
  if (step.sustained) return step;
  const auto limit_reason =
      client_limit_reason(measured.client, step.p99 - std::min(step.p99, limit));
  step.clients_limit = !limit_reason.empty();
  if (step.clients_limit) step.why_not = limit_reason;
  return step;
}

}  // namespace etcdmon::bench
