// Rules on a leader that is missing, or about which members disagree.
#include <fmt/format.h>

#include "alert/rules/declare.hpp"

namespace etcdmon::alert {

using namespace std::chrono_literals;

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
       .next = {&start_missing_voters},  // as for QuorumLost, which is the same outage
       .chart = only(model::Metric::kHasLeader),
       .relations = {.muted_by = Muted::kWithoutQuorum, .cause = CauseKind::kLeader}},
      {.check = model::Check::kSplitBrain,
       .help = "There are two leaders, and both serve linearizable reads.",
       .tuning = after(0s, 30s),
       .problem = ProblemKind::kTwoLeaders,
       .meaning = {.kind = HeadlineKind::kTwoLeaders},
       .ended = {Condition::kClusterWorks,
                 "The cluster {cluster} has a single leader again. It had two for {duration}."},
       .next = {&save_both_leaders},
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
       .next = on_cluster(
           "Find the member with the older raft term, and check its disk and its network. It "
           "steps down as soon as it hears from the others. Do not restart anything.",
           kStatusCommand),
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
       .next = on_cluster(
           "Keep clients away from {member}, and compare its term and leader with the others.",
           kStatusCommand)},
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
       .next = {&test_path_to_leader},
       .chart = Chart{model::Metric::kHasLeader},
       .relations = {.yields_to = {"NoLeader", "QuorumLost", "Partition"},
                     .muted_by = Muted::kWithoutQuorum,
                     .cause = CauseKind::kLeader}},
  };
}

}  // namespace etcdmon::alert
