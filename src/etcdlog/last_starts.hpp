// etcdlog/last_starts.hpp: weighs the problems in a log by how each member last started.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "etcdlog/explanation.hpp"
#include "etcdlog/start/start_log.hpp"

namespace etcdmon::etcdlog {

/// A log lists every error, but only the last start shows what is wrong now, and only the diagnosis
/// of that start can tell the causes of one message apart. So its advice replaces that of the
/// lines.
class LastStarts {
 public:
  /// The lines of further members are ignored.
  static constexpr std::size_t kMostMembers = 32;

  void begin_file();
  /// `member`: empty if it is unknown.
  void add(std::string_view member, const LogLine& line, std::optional<WallTime> at);
  /// Sets `explanation.start`, and the standing and the next step of its problems.
  void apply_to(Explanation& explanation) const;

 private:
  std::map<std::string, StartLog, std::less<>> logs_;
};

}  // namespace etcdmon::etcdlog
