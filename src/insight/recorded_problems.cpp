#include "insight/recorded_problems.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <nlohmann/json.hpp>

#include "alert/engine_state.hpp"
#include "alert/headline/present_problems.hpp"
#include "base/rfc3339.hpp"

namespace etcdmon::insight {

namespace {

using alert::Problem;
using store::EventLogEntry;

/// The detail of an event about an alert. Releases up to 0.7.0 logged no times in it.
struct LoggedAlert {
  std::string id;
  std::string subject;
  std::optional<double> threshold;
  std::optional<WallTime> since;
  std::optional<WallTime> until;
  model::State member_state = model::State::kDown;
};

LoggedAlert logged_alert_of(const EventLogEntry& event) {
  const auto detail = nlohmann::json::parse(event.detail, nullptr, false);
  const auto text = [&detail](const char* name) {
    const auto found = detail.find(name);
    return found != detail.end() && found->is_string() ? found->get<std::string>() : std::string();
  };
  const auto time = [&text](const char* name) {
    const auto at = parse_rfc3339(text(name));
    return at ? std::optional<WallTime>(*at) : std::nullopt;
  };
  LoggedAlert logged{.id = text("alert_id"),
                     .subject = text("subject"),
                     .threshold = std::nullopt,
                     .since = time("since"),
                     .until = time("until")};
  if (const auto limit = detail.find("threshold"); limit != detail.end() && limit->is_number())
    logged.threshold = limit->get<double>();
  for (const auto state : alert::kSilentStates) {
    if (text("member_state") == name_of(state)) logged.member_state = state;
  }
  return logged;
}

bool overlap_in_time(const Problem& one, const Problem& other) {
  return one.since <= other.until.value_or(WallTime::max()) &&
         other.since <= one.until.value_or(WallTime::max());
}

/// Reads events in the order of time.
class ProblemLog {
 public:
  explicit ProblemLog(WallTime as_of) : as_of_(as_of) {}

  void read(const EventLogEntry& event) {
    if (event.type == "leader_changed")
      last_election_ = event.at;
    else if (event.type == "member_down" || event.type == "member_up")
      read_member(event);
    else if (event.type == "alert_pending")
      pending_since_[logged_alert_of(event).id] = event.at;
    else if (event.type == "alert_firing" || event.type == "alert_changed")
      read_firing(event);
    else if (event.type == "alert_resolved")
      read_end(event);
  }

  /// The view knows more about an alert that still fires than the log does.
  void add_current(Problem current, WallTime now) {
    if (!current.since) return;
    const auto open = firing_.find(current.alert_id);
    // The log may end before an earlier firing of the same alert does. Its times are rounded.
    if (open == firing_.end() || current.since > open->second.fired_at + std::chrono::seconds(1)) {
      problems_.push_back(std::move(current));
      return;
    }
    auto& logged = problems_[open->second.index];
    if (open->second.was_information) current.since = logged.since;
    if (now > as_of_) {
      current.summary = std::move(logged.summary);
      current.severity = logged.severity;
    }
    logged = std::move(current);
  }

  /// The log does not have the time at which an alert became mere information.
  void end_at_last_event(const std::string& alert_id) {
    if (const auto open = firing_.extract(alert_id); !open.empty())
      problems_[open.mapped().index].until = open.mapped().last_event_at;
  }

  std::vector<Problem> take() {
    std::vector<const Problem*> lost;
    for (const auto& problem : problems_) {
      const auto* const rule = alert::find_rule(problem.rule);
      if (rule != nullptr && rule->topic == alert::Topic::kLostMember) lost.push_back(&problem);
    }
    std::erase_if(absences_, [&lost](const Problem& absence) {
      return std::ranges::any_of(lost, [&absence](const Problem* problem) {
        return overlap_in_time(*problem, absence) && problem->subject == absence.subject;
      });
    });
    std::ranges::move(absences_, std::back_inserter(problems_));
    std::ranges::stable_sort(problems_, {}, &Problem::since);
    return std::move(problems_);
  }

 private:
  struct Firing {
    std::size_t index = 0;  ///< in `problems_`
    WallTime fired_at{};
    WallTime last_event_at{};
    bool was_information = false;  ///< its problem began only when the severity rose
  };

  // An absence without an end has an alert by now, or is in the current view.
  void read_member(const EventLogEntry& event) {
    if (event.type == "member_down") {
      down_.try_emplace(event.subject, &event);
      return;
    }
    const auto down = down_.extract(event.subject);
    if (down.empty()) return;
    const auto& start = *down.mapped();
    auto& problem = absences_.emplace_back(alert::problem_of(
        name_of(model::Check::kMemberUnreachable), start.subject, start.severity, start.at));
    problem.alert_id = alert::fingerprint(start.cluster, problem.rule, problem.subject);
    problem.until = event.at;
    problem.summary = start.text;
    problem.fires = false;
    problem.is_unproven = true;
  }

  Problem& add(const EventLogEntry& event, const LoggedAlert& logged) {
    const auto pending = pending_since_.extract(logged.id);
    const auto since = logged.since.value_or(pending.empty() ? event.at : pending.mapped());
    auto& problem = problems_.emplace_back(
        alert::problem_of(event.subject, logged.subject, event.severity, since));
    problem.alert_id = logged.id;
    problem.limit = logged.threshold;
    return problem;
  }

  void read_firing(const EventLogEntry& event) {
    const auto logged = logged_alert_of(event);
    if (event.severity == model::Severity::kInfo) {
      information_.insert(logged.id);
      return;
    }
    const bool was_information = information_.erase(logged.id) > 0;
    const auto [open, is_new] = firing_.try_emplace(logged.id, Firing{problems_.size(), event.at});
    auto& problem = is_new ? add(event, logged) : problems_[open->second.index];
    open->second.last_event_at = event.at;
    if (is_new && event.type == "alert_changed" && was_information) {
      open->second.was_information = true;
      problem.since = event.at;
    }
    if (!is_new && event.at > as_of_) return;
    problem.severity = std::max(problem.severity, event.severity);
    problem.summary = event.text;
  }

  void read_end(const EventLogEntry& event) {
    const auto logged = logged_alert_of(event);
    if (event.severity == model::Severity::kInfo) return end_at_last_event(logged.id);
    const auto open = firing_.extract(logged.id);
    if (open.empty() && !logged.since) return;
    auto& problem = open.empty() ? add(event, logged) : problems_[open.mapped().index];
    auto until = logged.until.value_or(alert::estimated_end(problem.rule, event.at));
    if (alert::counts_elections(problem) && last_election_)
      until = std::min<WallTime>(until, *last_election_ + alert::kElectionsLast);
    problem.until = std::max(until, *problem.since);
    alert::add_past_state(logged.member_state, problem);
  }

  WallTime as_of_;
  std::vector<Problem> problems_;
  std::vector<Problem> absences_;
  std::map<std::string, Firing> firing_;              ///< by alert id
  std::map<std::string, WallTime> pending_since_;     ///< by alert id
  std::map<std::string, const EventLogEntry*> down_;  ///< by member
  std::set<std::string> information_;  ///< ids of the alerts that fired with severity info
  std::optional<WallTime> last_election_;
};

}  // namespace

std::vector<std::string> problem_event_types() {
  return {"alert_pending",  "alert_firing", "alert_changed", "alert_resolved",
          "leader_changed", "member_down",  "member_up"};
}

std::vector<Problem> recorded_problems(std::span<const EventLogEntry> events,
                                       const model::ClusterView* now, WallTime as_of) {
  std::vector<const EventLogEntry*> in_order;
  for (const auto& event : events) in_order.push_back(&event);
  std::ranges::stable_sort(
      in_order, {}, [](const EventLogEntry* event) { return std::pair(event->at, event->id); });
  ProblemLog log(as_of);
  for (const auto* const event : in_order) log.read(*event);
  if (now != nullptr) {
    auto current = alert::problems_of(*now);
    const auto at = now->assessment.at.wall;
    for (auto& problem : current.present) log.add_current(std::move(problem), at);
    for (auto& problem : current.aftermaths) log.add_current(std::move(problem), at);
    for (const auto& alert : *now->alerts) {
      if (alert->severity == model::Severity::kInfo) log.end_at_last_event(alert->id);
    }
  }
  return log.take();
}

}  // namespace etcdmon::insight
