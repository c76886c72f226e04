// prefixes/history.hpp: the usage of the largest prefixes during the last 100 days.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "prefixes/usage.hpp"

namespace etcdmon::prefixes {

struct Growth {
  std::int64_t keys = 0;
  std::int64_t bytes = 0;
  std::optional<double> bytes_per_day{};  ///< nullopt: the counts are less than an hour apart
};

/// Keeps at most two measurements in ten minutes for two days, then the last one of each day.
class UsageHistory {
 public:
  /// The smallest of the others are forgotten, since each count may have other prefixes.
  static constexpr std::size_t kMaxKept = 2 * UsageCounter::kMaxPrefixes;

  /// One value for each of times(). A prefix that was not among the largest has zeros.
  using Series = std::vector<Usage>;

  void add(const Measurement& measurement);

  bool empty() const { return times_.empty(); }
  /// Oldest first.
  const std::vector<WallTime>& times() const { return times_; }
  const Series& total() const { return total_; }
  const std::map<std::string, Series, std::less<>>& prefixes() const { return prefixes_; }
  /// For the next UsageCounter.
  const PrefixSet& merged() const { return merged_; }
  /// At the newest measurement.
  const DatabaseSize& database() const { return database_; }
  /// At the newest measurement.
  const PrefixParts& parts() const { return parts_; }
  /// Position of the newest measurement that is not after `time`, or else of the oldest one.
  std::size_t at(WallTime time) const;

  /// The sum of all prefixes that begin with `prefix`; nullopt: there are none.
  std::optional<Series> sum_below(std::string_view prefix) const;

  /// What `series` has grown by since times()[from]; nullopt: there is no later measurement.
  std::optional<Growth> growth(const Series& series, std::size_t from) const;

  std::string to_json() const;
  /// Errors: kDataLoss.
  static Result<UsageHistory> parse(std::string_view json);

 private:
  void merge(const PrefixSet& parents);
  void thin_out();
  void forget_smallest();
  void erase(std::size_t position);

  std::vector<WallTime> times_{};
  Series total_{};
  std::map<std::string, Series, std::less<>> prefixes_{};
  PrefixSet merged_{};
  DatabaseSize database_{};
  PrefixParts parts_{};
};

}  // namespace etcdmon::prefixes
