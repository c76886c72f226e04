#include "insight/distinct_events.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "alert/rules/problem_key.hpp"

namespace etcdmon::insight {

namespace {

using store::EventLogEntry;

bool is_alarm(const EventLogEntry& event) {
  return event.type == "alarm_raised" || event.type == "alarm_cleared";
}

bool is_alert(const EventLogEntry& event) {
  return event.type == "alert_firing" || event.type == "alert_changed" ||
         event.type == "alert_resolved";
}

/// The rule and the subject of an alert.
using AlertKey = std::pair<std::string, std::string>;

AlertKey alert_of(const EventLogEntry& event) {
  const auto detail = nlohmann::json::parse(event.detail, nullptr, false);
  const auto subject = detail.find("subject");
  return {event.subject,
          subject != detail.end() && subject->is_string() ? subject->get<std::string>() : ""};
}

alert::ProblemKey problem_of(const AlertKey& key) {
  return alert::key_of(key.first, key.second);
}

/// The alerts and alarms of one cluster that have been reported and have not ended.
class OpenReports {
 public:
  /// For the first event of an alert or alarm in a part of the log: an end has its start before it.
  void assume_start(const EventLogEntry& event) {
    if (event.type == "alert_resolved")
      problems_[problem_of(alert_of(event))].emplace(alert_of(event), event.severity);
    if (event.type == "alarm_cleared") alarms_.insert(event.subject);
  }

  /// Call it for each event, the oldest first. Returns whether the event says something new.
  bool add(const EventLogEntry& event) {
    if (is_alert(event)) return add_alert(event);
    return !is_alarm(event) || add_alarm(event);
  }

 private:
  using Alerts = std::map<AlertKey, model::Severity>;

  static bool reports_alarm(const std::pair<const alert::ProblemKey, Alerts>& open) {
    using enum alert::ProblemKind;
    return (kFullDatabase | kCorruptAlarm).has(open.first.family);
  }

  bool add_alert(const EventLogEntry& event) {
    const auto key = alert_of(event);
    const bool is_end = event.type == "alert_resolved";
    const auto problem = problems_.try_emplace(problem_of(key)).first;
    auto& alerts = problem->second;
    const bool was_open = alerts.erase(key) > 0;
    const bool is_repeated = std::ranges::any_of(
        alerts, [&](const auto& other) { return is_end || other.second >= event.severity; });
    if (!is_end) alerts.emplace(key, event.severity);
    if (alerts.empty()) problems_.erase(problem);
    return !is_repeated && (was_open || !is_end);
  }

  // The last alarm is cleared when the problem ends, but its alerts resolve minutes later.
  bool add_alarm(const EventLogEntry& event) {
    if (event.type == "alarm_raised") {
      const bool is_first = alarms_.empty() && std::ranges::none_of(problems_, reports_alarm);
      alarms_.insert(event.subject);
      return is_first;
    }
    if (const auto own = alarms_.find(event.subject); own != alarms_.end()) alarms_.erase(own);
    if (alarms_.empty()) std::erase_if(problems_, reports_alarm);
    return alarms_.empty();
  }

  std::map<alert::ProblemKey, Alerts> problems_;
  std::multiset<std::string> alarms_;  // the member of each
};

}  // namespace

std::vector<EventLogEntry> distinct_events(std::vector<EventLogEntry> events) {
  // Of an alarm and its alert, the alert is kept, because its event leads to the next step.
  std::ranges::reverse(events);
  std::ranges::stable_sort(events, {}, [](const EventLogEntry& event) {
    return std::pair(event.at, event.type == "alarm_raised");
  });
  std::map<std::string, OpenReports> by_cluster;
  std::set<std::pair<std::string, AlertKey>> seen;
  for (const auto& event : events) {
    if ((is_alert(event) || is_alarm(event)) && seen.emplace(event.cluster, alert_of(event)).second)
      by_cluster[event.cluster].assume_start(event);
  }
  std::vector<EventLogEntry> kept;
  for (auto& event : events) {
    if (by_cluster[event.cluster].add(event)) kept.push_back(std::move(event));
  }
  std::ranges::reverse(kept);
  return kept;
}

}  // namespace etcdmon::insight
