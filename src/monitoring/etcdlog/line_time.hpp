// etcdlog/line_time.hpp: finds the time in a log line.
#pragma once

#include <optional>
#include <string_view>

#include "base/clock.hpp"
#include "base/time_zone.hpp"

namespace etcdmon::etcdlog {

/// A time that was found in a line.
struct LineTime {
  WallTime at;
  bool has_zone = false;
  std::size_t end = 0;  ///< behind its last character
  bool has_year = true;
};

/// Reads the times that etcd, journald, Kubernetes, container runtimes and Go programs write.
class TimeReader {
 public:
  /// `zone`: of times without one. A time without a year gets that of the times before it; if
  /// none of them had one, it is the latest such date before `now`.
  TimeReader(TimeZone zone, WallTime now) : zone_(std::move(zone)), now_(now) {}

  /// The time at the beginning of `line`. If it has no zone, that of the program behind the prefix
  /// is preferred.
  std::optional<LineTime> find(std::string_view line);
  /// Whether any time so far had a year.
  bool knows_year() const { return previous_.has_value(); }

 private:
  std::optional<LineTime> search(std::string_view line);
  std::optional<LineTime> parse_at(std::string_view line, std::size_t position);
  std::optional<LineTime> parse_date(std::string_view line, std::size_t position);
  std::optional<LineTime> parse_month_name(std::string_view line, std::size_t position);
  std::optional<LineTime> parse_klog(std::string_view line, std::size_t position);
  std::optional<LineTime> without_year(std::chrono::month_day day, Duration time, std::size_t end);
  WallTime from_local(std::chrono::sys_seconds local);

  TimeZone zone_;
  WallTime now_;
  std::optional<WallTime> previous_;  ///< the last time whose year is known
  std::chrono::sys_seconds local_hour_{std::chrono::seconds::min()};  ///< of the last conversion
  std::chrono::seconds offset_{};
};

}  // namespace etcdmon::etcdlog
