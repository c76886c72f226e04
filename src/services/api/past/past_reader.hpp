// api/past/past_reader.hpp: reads what the history knows about the hours before a problem.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "insight/explain/explain.hpp"
#include "interfaces/view_source.hpp"
#include "store/history/history_store.hpp"

namespace etcdmon::api {

/// Threads:  the loop only.
/// Lifetime: the references outlive it.
class PastReader {
 public:
  /// Without `keeps_metrics`, `log` has only events.
  PastReader(store::HistoryStore& log, bool keeps_metrics, const interfaces::ViewSource& views,
             const Clock& clock)
      : log_(log), keeps_metrics_(keeps_metrics), views_(views), clock_(clock) {}

  /// The three hours before `at`, and some minutes after it, without problems and failures.
  Task<insight::RecordedPast> read(std::string cluster, WallTime at);
  /// The recorded causes that overlap this period, the oldest first. Of very many, the newest.
  Task<std::vector<model::RecordedCause>> causes(std::string cluster, WallTime from, WallTime to);
  /// The problems that overlap this period, the oldest first. Of very many, the newest.
  Task<std::vector<alert::Problem>> problems(std::string cluster, WallTime from, WallTime to);
  /// Empty also if the history has no metrics, or cannot be read.
  Task<std::vector<insight::FailedRequests>> failures(std::string cluster, WallTime from,
                                                      WallTime to,
                                                      std::vector<WallTime> outages = {});
  bool keeps_metrics() const { return keeps_metrics_; }

 private:
  /// The events of the query's period, and later ones that may end what began in it.
  Task<std::vector<store::EventLogEntry>> events_with_ends(store::EventQuery query);
  /// nullopt: there are no values, or they cannot be read.
  Task<std::optional<WallTime>> first_value(std::string cluster, WallTime from, WallTime to);

  store::HistoryStore& log_;
  bool keeps_metrics_;
  const interfaces::ViewSource& views_;
  const Clock& clock_;
};

}  // namespace etcdmon::api
