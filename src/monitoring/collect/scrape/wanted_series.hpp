// collect/scrape/wanted_series.hpp: the series of a member's pages that users' rules need, with
// their original names and labels.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "collect/scrape/page_reader.hpp"
#include "model/metric.hpp"
#include "series/labelled_series.hpp"

namespace etcdmon::collect {

/// The metrics that the rules of a cluster need.
struct Wanted {
  /// Besides etcd's own: "up", the result of the scrape, and etcdmon_member_*, the values of
  /// Metric.
  MetricNames metrics;
  Duration retention{0};  ///< of the longest window
  /// Shared by the members of a cluster.
  std::shared_ptr<LinePool> pool;

  static std::shared_ptr<const Wanted> of(MetricNames metrics, Duration retention);
};
using WantedPtr = std::shared_ptr<const Wanted>;

/// Unlike MemberMetrics it does not interpret the lines. Each scrape adds a row. A failed scrape
/// only has `up`, so that all other series end at once.
///
/// Threads: one owner.
class WantedSeries {
 public:
  static constexpr std::size_t kMostSeries = 4'096;

  WantedSeries();

  /// nullptr: no series are kept from now on.
  void want(WantedPtr wanted);
  bool wants_any() const { return wanted_ != nullptr; }
  void set_own_labels(series::LabelledSeries::Labels labels);

  /// A scrape that ended at `at`; `page` is empty where it failed.
  void on_scrape(std::string_view page, Now at, const model::MetricValues& own);

  /// Shared, so that users of its columns can tell whether it is still the same object.
  const std::shared_ptr<const series::LabelledSeries>& series() const { return shown_; }
  /// Series of the last page that were dropped because there are too many.
  std::size_t dropped() const { return dropped_; }
  std::size_t memory_bytes() const;

 private:
  struct Own {
    model::Metric metric;
    series::SeriesId column;
  };
  struct Known {
    series::SeriesId column;
    SteadyTime seen;  ///< when a page last had it
  };

  void learn(SteadyTime now);
  void add_own_columns();

  WantedPtr wanted_;
  std::unique_ptr<PageReader> reader_;
  std::shared_ptr<series::LabelledSeries> series_;
  std::shared_ptr<const series::LabelledSeries> shown_;
  std::map<std::string, Known, std::less<>> known_;  ///< by the text of a line before its value
  std::vector<series::SeriesId> slots_;              ///< column of each slot
  std::vector<Own> own_;
  std::optional<series::SeriesId> up_;
  std::vector<double> row_;
  std::size_t dropped_ = 0;
  SteadyTime last_page_{};
};

}  // namespace etcdmon::collect
