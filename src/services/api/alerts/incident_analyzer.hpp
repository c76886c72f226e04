// api/alerts/incident_analyzer.hpp: saves with each incident its recorded cause and what ended
// it, since the history is deleted earlier.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "api/alerts/alerting.hpp"
#include "api/past/objectives.hpp"
#include "api/past/past_reader.hpp"
#include "api/view_source.hpp"
#include "async/task.hpp"
#include "base/clock.hpp"
#include "model/incident.hpp"

namespace etcdmon::api {

/// What incidents are read from. Everything outlives its users.
struct IncidentSources {
  AlertService& alerts;
  const ObjectiveService& objectives;
  store::HistoryStore& log;
  bool keeps_metrics;  ///< `log` has metrics, and not only events
  const ViewSource& views;
  const Clock& clock;
};

/// Reads the history when an incident begins, some times in its first minutes, whenever the
/// recorded causes of its cluster change, and after its end.
///
/// Threads:  the loop only.
/// Lifetime: outlives the loop's last run(); the references outlive it.
class IncidentAnalyzer {
 public:
  explicit IncidentAnalyzer(const IncidentSources& sources);

  /// Until it is cancelled.
  Task<> run();
  /// Analyses all incidents for which it is time.
  Task<> step();

 private:
  /// What was analysed since the start of this process.
  struct Progress {
    std::string rule;       ///< of the problem: another one has another cause
    std::size_t times = 0;  ///< since the problem began
    std::optional<WallTime> ended;
    bool has_new_problem = false;  ///< `rule` has changed since the last analysis
    bool is_scheduled = false;     ///< the analysis is not only due to other recorded causes
  };

  bool have_causes_changed() const;
  bool is_due(const model::Incident& incident, WallTime now);
  Task<> analyze(model::Incident incident);
  Task<> update_cause(const model::Incident& incident, model::IncidentAnalysis& analysis,
                      bool is_scheduled);
  Task<std::optional<model::Alert>> first_alert(const model::Incident& incident);

  IncidentSources sources_;
  PastReader past_;
  std::map<std::string, Progress> progress_;  ///< by the id of the incident
  std::uint64_t seen_version_ = 0;            ///< of the incidents, at the last look at all
  WallTime next_due_ = WallTime::min();       ///< of those incidents, if they do not change
  /// Of the clusters with open incidents, at the last look at all.
  std::map<std::string, model::RecordedCausesPtr> seen_causes_;
};

}  // namespace etcdmon::api
