// notify/console.hpp: writes alerts and events to the terminal and to the log.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "alert/engine_state.hpp"
#include "alert/routing/notification_router.hpp"
#include "base/log.hpp"
#include "model/alert.hpp"
#include "model/cluster_view.hpp"
#include "model/event.hpp"
#include "notify/evidence_watch.hpp"

namespace etcdmon::notify {

/// Prints events at once, and of the alerts what a chat channel would receive without its delays.
/// The lines have the format of the log:
///
///     2026-03-02T15:04:05Z warn  s3 is down. Start s3. cluster=shop severity=warning
///
/// Routes and silences do not apply.
///
/// Threads: the loop only.
class Console {
 public:
  struct Options {
    std::function<void(std::string line)> write;  ///< must not block
    bool colours = false;                         ///< only on a terminal
    /// Instead, write each event and each change of an alert to the log, with its values as fields.
    bool structured = false;
  };
  Console(Options options, Logger logger);

  /// Call it after each step of the cluster's engine, as AlertNotifier::handle_step().
  void print(const std::string& cluster, const std::vector<model::AlertEvent>& events,
             std::span<const alert::IncidentRecord> incidents, const alert::EngineState& state,
             Now now);
  /// Call it for each new view. It prints nothing, but an end is printed only while it is true.
  void note(const model::ClusterView& view);
  /// `view`: of the step that has found the event; nullptr: there is none.
  void print(const model::Event& event, const model::ClusterView* view);

 private:
  struct Cluster {
    std::set<std::string> routed;  ///< ids of the alerts that the router knows
    std::string advice;            ///< the last one that was printed, until something recovers
    EvidenceWatch evidence;
    SteadyTime values_updated_at{};  ///< in the router
  };
  struct Line {
    WallTime at;
    model::Severity severity = model::Severity::kInfo;
    std::string cluster;
    std::string text;
    std::string advice{};
    std::string rule{};
    std::string runbook{};
    bool recovered = false;
  };

  static Line line_of(std::string_view word, const model::NotifiedAlert& alert, WallTime at);
  void print(const model::Notification& message);
  void print(Line line);
  void write_to_log(const model::AlertEvent& event) const;

  Options options_;
  Logger logger_;
  alert::NotificationRouter router_;
  std::map<std::string, Cluster> clusters_;
};

}  // namespace etcdmon::notify
