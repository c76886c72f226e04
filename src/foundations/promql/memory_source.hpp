// promql/memory_source.hpp: series from a test file, with equal steps from 0 on.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "promql/series_notation.hpp"
#include "promql/value.hpp"

namespace etcdmon::promql {

class MemorySource final : public Source {
 public:
  explicit MemorySource(Millis interval) : interval_(interval) {}

  /// `series` is `metric{…}`, `values` has the format of parse_steps(). Errors: kInvalidArgument.
  Result<void> add(std::string_view series, std::string_view values);

  /// Adds a value to the series with exactly these labels, later than all others of the metric.
  void append(const std::string& metric, const Labels& labels, Point point);
  /// Ends a series that append() made.
  void end(const std::string& metric, const Labels& labels, Millis at);

  void newest(const Selector& selector, Millis at, const TakeNewest& take) const override;
  void between(const Selector& selector, Millis from, Millis to,
               const TakeRange& take) const override;

 private:
  struct Series {
    LabelsPtr labels;
    std::vector<Point> points;
    std::vector<Millis> ends;  ///< times at which it ended; it may start again later
  };

  Series& series_with(const std::string& metric, const Labels& labels);

  Millis interval_;
  std::map<std::string, std::vector<Series>, std::less<>> series_;  ///< by metric
  std::map<std::pair<std::string, Labels>, std::size_t> places_;  ///< in series_, made by append()
};

}  // namespace etcdmon::promql
