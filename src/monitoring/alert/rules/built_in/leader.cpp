// Rules on a leader that is missing, is disputed, sends heartbeats late, or changes often.
#include <algorithm>

#include <fmt/format.h>

#include "alert/rules/built_in/declare.hpp"
#include "alert/rules/leader_changes.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;
using model::Metric;

namespace {

// 1 if a member knows a leader, by its Status or its metrics, whichever is newer.
void knows_leader(const RuleInput& input, RuleMemory& /*memory*/, std::vector<Reading>& readings) {
  for (std::size_t i = 0; i < input.members.size(); ++i) {
    const auto value = input.members[i].values.get(model::Metric::kHasLeader);
    if (value && input.assessment.members[i].state.responds())
      readings.push_back({.member = i, .value = *value});
  }
}

void say_no_leader(const Breach& breach, Finding& out) {
  out.summary = fmt::format("{} has no leader, so writes through it fail.", full_name(breach));
  out.detail = "Its linearizable reads fail too.";
}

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
  const auto all = std::ranges::count_if(
      breach.input.assessment.leader.history, [&changes](const model::LeaderChange& one) {
        return one.at_steady >= changes.front() && one.is_requested == false;
      });
  if (all > std::ssize(changes)) {
    out.detail += fmt::format("{}With the changes after restarts and outages, there were {}.",
                              out.detail.empty() ? "" : " ", all);
  }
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
          .next = {Procedure::kFindWhySlow},
          .relations = {.muted_by = Muted::kWithoutQuorum,
                        .caused_by_repairs = true,
                        .caused_by_maintenance = true,
                        .cause = CauseKind::kLeader},
          .gap = Gap::kHistory};
}

}  // namespace

std::vector<Rule> leader_rules() {
  return {
      {.check = model::Check::kNoLeader,
       .help = "No leader for longer than an election takes.",
       .tuning = after(3s, 10s),
       .problem = ProblemKind::kNoQuorum,
       .meaning = {.kind = HeadlineKind::kNoLeader},
       .ended = {Condition::kClusterWorks,
                 "The cluster {cluster} has a leader again. It had none for {duration}."},
       .next = {Procedure::kStartMissingVoters},  // as for QuorumLost, which is the same outage
       .chart = only(model::Metric::kHasLeader),
       .relations = {.muted_by = Muted::kWithoutQuorum, .cause = CauseKind::kLeader}},
      {.check = model::Check::kSplitBrain,
       .help = "There are two leaders, and both serve linearizable reads.",
       .tuning = after(0s, 30s),
       .problem = ProblemKind::kTwoLeaders,
       .meaning = {.kind = HeadlineKind::kTwoLeaders},
       .ended = {Condition::kClusterWorks,
                 "The cluster {cluster} has a single leader again. It had two for {duration}."},
       .next = {Procedure::kSaveBothLeaders},
       .relations = {.cause = CauseKind::kLeader}},
      {.check = model::Check::kLeaderDisputed,
       .help = "Two members claim leadership, without proof that both serve.",
       .tuning = after(45s, 10s),  // longer than ReadFailing, which names the member
       .problem = ProblemKind::kDisputedLeader,
       .meaning = {.headline = "Two members claim to be the leader.",
                   .impact = "Some requests may fail.",
                   .past = {"Two members claimed to be the leader.",
                            "Some requests may have failed for {lasted}."}},
       .ended = {Condition::kClusterWorks,
                 "The members of {cluster} agree on their leader again. They disagreed for "
                 "{duration}."},
       .next = with_command(
           "Find the member with the older raft term, and check its disk and its network. It "
           "steps down as soon as it hears from the others. Do not restart anything.",
           as_table(Verb::kCtlEndpointStatus)),
       .relations = {.cause = CauseKind::kLeader}},
      {.check = model::Check::kLeaderViewDisagreement,
       .aliases = {"ViewDivergence"},
       .help = "Members report different leaders for 30 s.",
       .tuning = after(30s, 30s),
       .problem = ProblemKind::kCutOffMember,
       .meaning = {.headline = "Members follow different leaders.",
                   .level = model::Impact::kSomeFail,
                   .impact = "Requests to some members may have failed since {since}.",
                   .past = {"Members followed different leaders.",
                            "Requests to some members may have failed for {lasted}."}},
       .ended = {Condition::kMemberHasLoad,
                 "{subject} of {cluster} follows the same leader as the others again. It followed "
                 "a different one for {duration}."},
       .next = with_command(
           "Keep clients away from {member}, and compare its term and leader with the others.",
           as_table(Verb::kCtlEndpointStatus))},
      {.name = "etcdNoLeader",
       .help = "A member has no leader.",
       .tuning = beyond({kOff, kOff, 1.0}, 1min),
       .measure = &knows_leader,
       .say = &say_no_leader,
       .beyond = Rule::Beyond::kBelow,
       .values = {.limit_follows = true},
       .problem = ProblemKind::kCutOffMember,
       .meaning = {.headline = "A member has no leader.",
                   .level = model::Impact::kSomeFail,
                   .impact = "Writes through it have failed since {since}.",
                   .past = {"A member had no leader.", "Writes through it failed for {lasted}."}},
       .ended = {Condition::kMemberWorks,
                 "{subject} of {cluster} has a leader again. It was without one for {duration}."},
       .next = {Procedure::kTestPathToLeader},
       .chart = Chart{model::Metric::kHasLeader},
       .relations = {.yields_to = {"NoLeader", "QuorumLost", "Partition"},
                     .muted_by = Muted::kWithoutQuorum,
                     .cause = CauseKind::kLeader}},
  };
}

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
      .next = {Procedure::kFindWhySlow},
      .chart = Chart{Metric::kHeartbeatFailureRate}};

  auto hourly = leader_changes<60>(
      "LeaderChanges",
      "More leader changes within an hour than `monitoring.thresholds.max_leader_changes`.",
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
