// etcdlog/log_reader.hpp: collects what matters from logs of any length.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/time_zone.hpp"
#include "etcdlog/episodes.hpp"
#include "etcdlog/explanation.hpp"
#include "etcdlog/line.hpp"
#include "etcdlog/origin.hpp"
#include "etcdlog/slow_requests.hpp"

namespace etcdmon::etcdlog {

/// Reads logs of one or more members, in any order, and merges them by time. Its memory does not
/// depend on their length.
class LogReader {
 public:
  struct Options {
    TimeZone zone = TimeZone::local();  ///< of times without a zone
    WallTime now;                       ///< completes times if no line has a year
    /// unknown(): as far as the lines show it.
    const distribution::Distribution* run_by = &distribution::unknown();
  };

  explicit LogReader(const Options& options);
  LogReader(const LogReader&) = delete;
  LogReader& operator=(const LogReader&) = delete;

  /// Begins the log of another member. `member`: its name, unless the lines have one.
  void begin(std::string member);
  void add(std::string_view bytes) { splitter_.add(bytes); }
  /// Must follow the last add() of a log.
  void end();

  /// The `limit` most important findings; 0: all.
  Explanation explain(std::size_t limit) const;

 private:
  void receive(std::string_view line);
  void read_waiting();
  void read(const LogLine& line);
  void add_to_start_log(const LogLine& line);
  void count_unknown(std::string_view line, SourceLevel level);
  void add_findings(Explanation& explanation, std::size_t limit) const;

  LineSplitter splitter_;
  LineParser parser_;
  std::string member_;
  std::optional<WallTime> last_time_;  ///< of lines without a time, such as stack traces
  std::string waiting_;                ///< lines that wait for a later one with a year
  std::vector<const KnownMessage*> found_;
  Episodes episodes_;
  std::map<std::string, StartLog, std::less<>> start_logs_;  ///< by member
  SlowRequests slow_requests_;
  DistributionEvidence evidence_;
  /// By level, so that many kinds of warnings cannot displace an error.
  std::map<SourceLevel, std::map<std::string, UnknownMessage>> unknown_;
  std::uint64_t cut_lines_ = 0;  ///< of earlier logs
  std::uint64_t lines_without_year_ = 0;
  Explanation totals_;
};

}  // namespace etcdmon::etcdlog
