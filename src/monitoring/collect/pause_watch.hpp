// collect/pause_watch.hpp: measures how long a cluster serves no request that needs its leader.
#pragma once

#include <chrono>
#include <optional>
#include <vector>

#include "base/clock.hpp"
#include "collect/member_watches.hpp"
#include "model/maintenance.hpp"

namespace etcdmon::collect {

/// The longest time between two successful requests. Pure.
class PauseMeter {
 public:
  /// Time between two requests: a shorter pause is not noticed.
  static constexpr std::chrono::milliseconds kInterval{200};

  void add_success(Now at);
  /// This process was late, so that missing answers prove nothing.
  void skip() { last_success_.reset(); }
  const std::optional<model::WritePause>& longest() const { return longest_; }

 private:
  std::optional<Now> last_success_{};
  std::optional<model::WritePause> longest_{};
};

/// Sends a linearizable read to each voter every 200 ms while planned work runs. Like a write, it
/// needs the leader and a quorum, but it adds no entry to the log.
///
/// Threads:  the loop only.
/// Lifetime: its tasks have ended before destruction.
class PauseWatch {
 public:
  bool is_on() const { return is_on_; }
  /// Begins a new measurement, or ends it.
  void set(bool is_on);
  /// `lag`: how late the caller is.
  std::vector<Task<>> requests(const std::vector<WatchPtr>& watches, Duration lag);
  const std::optional<model::WritePause>& longest() const { return meter_.longest(); }

 private:
  Task<> read(WatchPtr watch);

  PauseMeter meter_{};
  bool is_on_ = false;
};

}  // namespace etcdmon::collect
