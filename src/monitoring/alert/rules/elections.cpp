// Rules on late heartbeats, and on a leader that changes often.
#include <algorithm>

#include <fmt/format.h>

#include "alert/rules/declare.hpp"
#include "alert/rules/leader_changes.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;
using model::Metric;

namespace {

void say_late_heartbeats(const Breach& breach, Finding& out) {
  const auto stated = stated_value(breach, Metric::kHeartbeatFailureRate);
  const auto& leader = breach.input.assessment.leader.leader;
  const bool has_stepped_down =
      leader && *leader != breach.input.seen.members[breach.member].entry.id;
  out.summary = fmt::format(
      fmt::runtime(has_stepped_down ? "{} sent heartbeats late while it was the leader ({})."
                                    : "The leader {} is sending heartbeats late ({}), so the "
                                      "members may elect a new leader."),
      full_name(breach), human_rate(stated.value).append(stated.period));
}

// Why the leader last changed; empty: unknown.
std::string describe_last_change(const RuleInput& input) {
  const auto& history = input.assessment.leader.history;
  if (history.empty() || history.back().reason.empty()) return {};
  return fmt::format("Reason for the last change: {}.", history.back().reason);
}

// How often the leader changed within `Minutes`, while it is not stable.
template <int Minutes>
void count_changes(const RuleInput& input, RuleMemory& /*memory*/, std::vector<Reading>& readings) {
  const auto changes = current_changes(input, std::chrono::minutes(Minutes));
  readings.push_back({.value = static_cast<double>(changes.size())});
}

template <int Minutes>
void say_changes(const Breach& breach, Finding& out) {
  const auto changes = current_changes(breach.input, std::chrono::minutes(Minutes));
  if (changes.empty()) return;
  out.summary =
      fmt::format("The leader of {} has changed {}.", breach.cluster(), describe_changes(changes));
  out.detail = describe_last_change(breach.input);
  out.since = changes.front();
}

// What both rules on changes have in common.
template <int Minutes>
Rule leader_changes(std::string_view name, std::string_view help, Tuning tuning) {
  tuning.keep = 0s;  // current_changes() waits until the leader is stable
  return {.name = name,
          .help = help,
          .tuning = tuning,
          .measure = &count_changes<Minutes>,
          .say = &say_changes<Minutes>,
          .problem = ProblemKind::kElections,
          .meaning = {.headline = "The leader is changing frequently.",
                      .level = model::Impact::kSlow,
                      .impact = "Writes have waited for each election since {since}.",
                      .past = {"The leader changed frequently.",
                               "Writes waited during each election."}},
          .ended = {Condition::kClusterWorks,
                    "The leader of {cluster} is stable again. It changed {changes}."},
          .next = {&find_why_slow},
          .relations = {.muted_by = Muted::kWithoutQuorum,
                        .caused_by_repairs = true,
                        .caused_by_maintenance = true,
                        .cause = CauseKind::kLeader},
          .gap = Gap::kHistory};
}

}  // namespace

std::vector<Rule> election_rules() {
  const Rule heartbeats{
      .name = "HeartbeatFailures",
      .help = "The leader is sending heartbeats late.",
      .tuning = beyond({kOff, 0.1, kOff}, 120s),
      .measure = &rate_of<Metric::kHeartbeatFailureRate, &model::RecentRates::failed_heartbeats>,
      .say = &say_late_heartbeats,
      .unit = Unit::kPerSecond,
      .values = {.look_back = 5min, .pause = 0s},
      .problem = ProblemKind::kEarlySign,
      .meaning = {.headline = "The leader is sending heartbeats late.",
                  .impact = "Writes may be slow.",
                  .past = {"The leader was sending heartbeats late.",
                           "Writes may have been slow for {lasted}."}},
      .ended = {Condition::kMemberHasLoad,
                "{subject} of {cluster} is no longer sending heartbeats late. They were late for "
                "{duration}."},
      .next = {&find_why_slow},
      .chart = Chart{Metric::kHeartbeatFailureRate}};

  auto hourly = leader_changes<60>("LeaderChanges",
                                   "More leader changes within an hour than --max-leader-changes.",
                                   beyond({kOff, 3.0, kOff}, 0s));
  // Needs no time to look back after a restart: the monitor saves the changes.
  hourly.values.flag = [](const Thresholds& thresholds) {
    return static_cast<double>(std::max(0, thresholds.max_leader_changes));
  };

  auto recent = leader_changes<15>("etcdHighNumberOfLeaderChanges",
                                   "Four or more leader changes within 15 minutes.",
                                   beyond({kOff, 3.0, kOff}, 5min));
  recent.relations.yields_to = {hourly.name};
  return {heartbeats, hourly, recent};
}

}  // namespace etcdmon::alert
