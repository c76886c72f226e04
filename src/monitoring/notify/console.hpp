// notify/console.hpp: writes alerts and events to the terminal and to the log.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "alert/routing/notification_router.hpp"
#include "base/log.hpp"
#include "model/alert.hpp"
#include "model/cluster_view.hpp"
#include "model/event.hpp"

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

  /// Call it after each step of an engine, with the result of its alert::ProblemBook.
  void print(const std::vector<model::AlertEvent>& events,
             std::span<const alert::ProblemPtr> problems, Now now);
  /// `view`: of the step that has found the event; nullptr: there is none.
  void print(const model::Event& event, const model::ClusterView* view);

 private:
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
  void route(const alert::ProblemRecord& problem, Now now);
  void print(const model::Notification& message);
  void print(Line line);
  void write_to_log(const model::AlertEvent& event) const;

  Options options_;
  Logger logger_;
  alert::NotificationRouter router_;
  std::set<std::string> routed_;  ///< ids of the alerts that the router knows
  /// By cluster: the last one that was printed, until something recovers.
  std::map<std::string, std::string> advice_;
};

}  // namespace etcdmon::notify
