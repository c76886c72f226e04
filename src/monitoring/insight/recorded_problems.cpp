#include "insight/recorded_problems.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "alert/engine/engine_state.hpp"
#include "alert/rules/impact.hpp"
#include "base/rfc3339.hpp"
#include "base/units.hpp"

namespace etcdmon::insight {

namespace {

using alert::Problem;
using model::Severity;
using store::EventLogEntry;

// What a record, or an event about an alert, says. Releases up to 0.7.0 logged no times in it.
Problem problem_in(const EventLogEntry& event) {
  const auto detail = nlohmann::json::parse(event.detail, nullptr, false);
  const auto field = [&detail](const char* name) {
    return detail.contains(name) ? detail[name] : nlohmann::json();
  };
  const auto text = [&field](const char* name, const std::string& otherwise = {}) {
    return field(name).is_string() ? field(name).get<std::string>() : otherwise;
  };
  const auto time = [&text](const char* name) {
    const auto at = parse_rfc3339(text(name));
    return at ? std::optional<WallTime>(*at) : std::nullopt;
  };
  const auto severity =
      text("severity").empty() ? event.severity : store::parse_severity(text("severity"));
  auto problem = alert::problem_of(event.subject, text("subject"), severity, {});
  problem.alert_id = text("alert_id");
  problem.since = time("since");
  problem.until = time("until");
  problem.summary = text("summary", event.type == "alert_resolved" ? "" : event.text);
  problem.fires = field("fired") != false;
  problem.is_planned = field("planned") == true;
  problem.is_start_unobserved = field("is_start_unobserved") == true;
  problem.is_end_unobserved = field("is_end_unobserved") == true;
  if (const auto paused = field("paused_ms"); paused.is_number_integer())
    problem.paused = std::chrono::milliseconds(paused.get<std::int64_t>());
  if (field("threshold").is_number()) problem.limit = field("threshold").get<double>();
  for (const auto state : {model::State::kUnknown, model::State::kOutOfReach}) {
    if (text("member_state") == name_of(state)) alert::add_past_state(state, problem);
  }
  return problem;
}

// Adds those of `more` that `known` does not have yet, under any rule.
void add_missing(std::vector<Problem>& known, std::vector<Problem> more) {
  std::erase_if(more, [&known](const Problem& problem) {
    return std::ranges::any_of(known, [&problem](const Problem& other) {
      return problem.since <= other.until.value_or(WallTime::max()) &&
             other.since <= problem.until.value_or(WallTime::max()) &&
             is_same_problem(ref_of(problem), ref_of(other));
    });
  });
  std::ranges::move(more, std::back_inserter(known));
}

/// Infers problems from the events of alerts and members, which it reads in the order of time.
class Reconstruction {
 public:
  void read(const EventLogEntry& event) {
    if (event.type == "leader_changed")
      last_election_ = event.at;
    else if (event.type == "member_down")
      down_.try_emplace(event.subject, &event);
    else if (event.type == "member_up")
      read_return(event);
    else if (event.type == "alert_pending")
      pending_since_[problem_in(event).alert_id] = event.at;
    else if (event.type == "alert_resolved")
      read_end(event, problem_in(event));
    else
      read_firing(event, problem_in(event));
  }

  /// The log does not have the time at which an alert became mere information.
  void end_at_last_event(const std::string& alert_id) {
    if (const auto open = firing_.extract(alert_id); !open.empty())
      problems_[open.mapped().index].until = open.mapped().last_event_at;
  }

  std::vector<Problem> take() {
    std::erase_if(problems_, [](const Problem& one) { return alert::is_proposal(one.rule); });
    add_missing(problems_, std::move(absences_));
    return std::move(problems_);
  }

 private:
  struct Firing {
    std::size_t index = 0;  ///< in `problems_`
    WallTime last_event_at{};
  };

  void read_return(const EventLogEntry& event) {
    const auto down = down_.extract(event.subject);
    if (down.empty()) return;
    const auto& start = *down.mapped();
    auto& problem = absences_.emplace_back(alert::problem_of(
        rule_for(alert::ProblemKind::kMemberDown), start.subject, start.severity, start.at));
    problem.alert_id = alert::fingerprint(start.cluster, problem.rule, problem.subject);
    problem.until = event.at;
    problem.summary = start.text;
    problem.fires = false;
    problem.is_unproven = true;
  }

  void read_firing(const EventLogEntry& event, Problem logged) {
    const auto pending = pending_since_.extract(logged.alert_id);
    if (event.severity == Severity::kInfo) {
      information_.insert(logged.alert_id);
      return;
    }
    // Its problem began only when the severity rose.
    if (information_.erase(logged.alert_id) > 0 && event.type == "alert_changed")
      logged.since = event.at;
    const auto [open, is_new] = firing_.try_emplace(logged.alert_id, Firing{problems_.size()});
    open->second.last_event_at = event.at;
    logged.since = logged.since.value_or(pending.empty() ? event.at : pending.mapped());
    logged.until.reset();
    if (is_new) problems_.push_back(std::move(logged));
  }

  void read_end(const EventLogEntry& event, const Problem& logged) {
    if (event.severity == Severity::kInfo) return end_at_last_event(logged.alert_id);
    const auto open = firing_.extract(logged.alert_id);
    if (open.empty() && !logged.since) return;
    auto& problem = open.empty() ? problems_.emplace_back(logged) : problems_[open.mapped().index];
    auto until = logged.until.value_or(alert::estimated_end(problem.rule, event.at));
    if (ref_of(problem).kind == alert::ProblemKind::kElections && last_election_)
      until = std::min<WallTime>(until, *last_election_ + alert::kElectionsLast);
    problem.until = std::max(until, *problem.since);
    problem.kind = logged.kind;
    problem.is_unproven = logged.is_unproven;
  }

  std::vector<Problem> problems_;
  std::vector<Problem> absences_;                     ///< of members, also without an alert
  std::map<std::string, Firing> firing_;              ///< by alert id
  std::map<std::string, WallTime> pending_since_;     ///< by alert id
  std::map<std::string, const EventLogEntry*> down_;  ///< by member
  std::set<std::string> information_;  ///< ids of the alerts that fired with severity info
  std::optional<WallTime> last_election_;
};

// After a restart, the monitor dates a problem from its alert again. `records` are in the order of
// their ends.
std::vector<Problem> without_overlaps(std::vector<Problem> records) {
  std::map<std::string, WallTime> last_ends;  // by alert id
  std::vector<Problem> kept;
  for (auto& record : records) {
    const auto end = record.until.value_or(WallTime::max());
    const auto last = std::exchange(last_ends[record.alert_id], end);
    record.since = std::max(*record.since, last);
    if (end - std::chrono::seconds(1) > last) kept.push_back(std::move(record));
  }
  return kept;
}

}  // namespace

EventLogEntry to_log_entry(const Problem& record, const std::string& cluster) {
  nlohmann::json detail{{"alert_id", record.alert_id},
                        {"subject", record.subject},
                        {"severity", name_of(record.severity)},
                        {"summary", record.summary},
                        {"since", to_rfc3339(*record.since)},
                        {"until", to_rfc3339(*record.until)},
                        {"fired", record.fires}};
  if (record.is_planned) detail["planned"] = true;
  if (record.limit) detail["threshold"] = *record.limit;
  if (record.paused > Duration(0))
    detail["paused_ms"] = record.paused / std::chrono::milliseconds(1);
  if (record.is_start_unobserved) detail["is_start_unobserved"] = true;
  if (record.is_end_unobserved) detail["is_end_unobserved"] = true;
  if (record.is_unproven) detail["member_state"] = name_of(model::State::kUnknown);
  if (record.kind == alert::HeadlineKind::kMonitorCutOff)
    detail["member_state"] = name_of(model::State::kOutOfReach);
  const auto lasted = std::max<Duration>(*record.until - *record.since, std::chrono::seconds(1));
  return {.at = *record.until,
          .type = std::string(kProblemEnded),
          .cluster = cluster,
          .subject = record.rule,
          .text = fmt::format("This {} ended after {}{}: {}",
                              record.is_planned ? "effect of a maintenance" : "problem",
                              record.has_blind_spot() ? "at least " : "", human_duration(lasted),
                              record.summary),
          .detail = detail.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
}

EventLogEntry to_log_entry(const alert::BlindSpot& blind_spot, const std::string& cluster) {
  // The text of a time has whole seconds.
  const auto first_look_until =
      std::chrono::ceil<std::chrono::seconds>(blind_spot.first_look_until);
  const nlohmann::json detail{{"since", to_rfc3339(blind_spot.since)},
                              {"first_look_until", to_rfc3339(first_look_until)}};
  return {.at = blind_spot.until,
          .type = std::string(kMonitoringResumed),
          .cluster = cluster,
          .text = blind_spot.is_noticeable()
                      ? fmt::format("Monitoring resumed after a gap of {}.",
                                    exact_duration(blind_spot.until - blind_spot.since))
                      : "The monitor was restarted.",
          .detail = detail.dump()};
}

std::optional<alert::BlindSpot> blind_spot_in(const EventLogEntry& event) {
  if (event.type != kMonitoringResumed) return std::nullopt;
  const auto detail = nlohmann::json::parse(event.detail, nullptr, false);
  const auto time = [&detail](const char* name) {
    const bool has_text = detail.contains(name) && detail[name].is_string();
    return parse_rfc3339(has_text ? detail[name].get<std::string>() : std::string());
  };
  const auto since = time("since");
  const auto first_look_until = time("first_look_until");
  if (!since || !first_look_until) return std::nullopt;
  return alert::BlindSpot{*since, event.at, *first_look_until};
}

int count_in(const EventLogEntry& event) {
  if (event.type != "leader_changed") return 1;
  const auto detail = nlohmann::json::parse(event.detail, nullptr, false);
  const bool has_count = detail.contains("count") && detail["count"].is_number_integer();
  return has_count ? detail["count"].get<int>() : 1;
}

std::vector<std::string> problem_event_types() {
  return {std::string(kProblemEnded), "alert_pending",  "alert_firing", "alert_changed",
          "alert_resolved",           "leader_changed", "member_down",  "member_up"};
}

std::vector<Problem> recorded_problems(std::span<const EventLogEntry> events,
                                       const model::ClusterView* now, WallTime as_of) {
  std::vector<const EventLogEntry*> in_order;
  for (const auto& event : events) in_order.push_back(&event);
  std::ranges::stable_sort(
      in_order, {}, [](const EventLogEntry* event) { return std::pair(event->at, event->id); });
  std::vector<Problem> problems;
  Reconstruction reconstruction;
  std::multimap<std::string, const EventLogEntry*> changes;  // by alert id
  for (const auto* const event : in_order) {
    if (event->type != kProblemEnded)
      reconstruction.read(*event);
    else if (auto record = problem_in(*event); record.since && record.until)
      problems.push_back(std::move(record));
    if (event->type == "alert_changed" && event->at <= as_of)
      changes.emplace(problem_in(*event).alert_id, event);
  }
  if (now != nullptr && now->problems)
    problems.insert(problems.end(), now->problems->begin(), now->problems->end());
  problems = without_overlaps(std::move(problems));
  const auto alerts = now == nullptr ? model::AlertList() : now->alerts;
  for (const auto& alert : *alerts) {
    if (alert->severity == Severity::kInfo) reconstruction.end_at_last_event(alert->id);
  }
  add_missing(problems, reconstruction.take());
  for (auto& problem : problems) {
    const auto update = [&problem](Severity severity, const std::string& summary) {
      problem.severity = std::max(problem.severity, severity);
      problem.summary = summary;
    };
    for (auto [change, end] = changes.equal_range(problem.alert_id); change != end; ++change) {
      const auto& event = *change->second;
      if (event.at >= problem.since && event.at <= problem.until.value_or(event.at))
        update(event.severity, event.text);
    }
    if (problem.until || now == nullptr || now->assessment.at.wall > as_of) continue;
    const auto alert = std::ranges::find(*alerts, problem.alert_id, &model::Alert::id);
    if (alert != alerts->end()) update((*alert)->severity, (*alert)->summary);
  }
  std::ranges::stable_sort(problems, {}, &Problem::since);
  return problems;
}

}  // namespace etcdmon::insight
