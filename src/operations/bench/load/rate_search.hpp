// bench/load/rate_search.hpp: searches for the highest rate that a cluster sustains.
#pragma once

#include <optional>

#include "bench/result.hpp"
#include "bench/spec.hpp"

namespace etcdmon::bench {

/// Doubles the rate until it is no longer sustained (or halves it until it is), then bisects.
class RateSearch {
 public:
  explicit RateSearch(const Search& search) : search_(search), rate_(search.from) {}

  /// The next rate to try; nullopt: the search is finished.
  std::optional<double> next() const;
  /// The result of the rate that next() returned.
  void report(bool sustained);
  /// The highest rate that was sustained.
  std::optional<double> best() const { return best_; }

 private:
  static constexpr double kLowest = 1;

  Search search_;
  double rate_;
  std::optional<double> best_;
  std::optional<double> lowest_failed_;
  bool finished_ = false;
};

/// Whether `measured` sustained `rate`: all operations succeeded, and in time. If not, whether the
/// cluster or this client was the limit.
SearchStep check_step(const RunResult& measured, double rate, const Search& search);

}  // namespace etcdmon::bench
