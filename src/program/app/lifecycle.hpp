// app/lifecycle.hpp: stops the started parts in reverse order, with a time limit for each.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/log.hpp"

namespace etcdmon::app {

/// A list of {name, stop}. Each start adds an entry; stop() runs them in reverse order, also after
/// a start that failed half-way.
///
/// Threads: the loop only.
class Lifecycle {
 public:
  using Stop = std::function<Task<>()>;

  explicit Lifecycle(Logger logger) : logger_(std::move(logger)) {}

  void started(std::string name, Stop stop);
  /// Waits for each step up to its limit; a step that takes longer is logged by name and abandoned.
  /// True if all ended in time. May be called again.
  Task<bool> stop(std::chrono::milliseconds bound_per_step);

 private:
  struct Step {
    std::string name;
    Stop stop;
  };

  Logger logger_;
  std::vector<Step> steps_;
};

}  // namespace etcdmon::app
