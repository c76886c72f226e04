// The state after a restart of the monitor. Verdicts whose evidence takes longer to collect again
// than alerts wait after a restart continue, until new evidence refutes them.
#include <algorithm>
#include <utility>

#include "collect/judge/state.hpp"
#include "model/check.hpp"

namespace etcdmon::collect {

using model::Check;

namespace {

constexpr std::size_t kManyFailures = 3;
constexpr double kManyWatches = 100;

MemberMemory& memory_of(JudgeState& state, MemberId id, SteadyTime now) {
  const auto known = std::ranges::find(state.members, id, &MemberMemory::id);
  if (known != state.members.end()) return *known;
  auto& memory = state.members.emplace_back();
  memory.id = id;
  memory.reach.since = now;
  return memory;
}

void restore_member_verdict(const model::Alert& alert, Check check, SteadyTime since,
                            SteadyTime now, MemberMemory& memory) {
  switch (check) {
    case Check::kDataDivergence:
      memory.divergence.earlier.emplace(since, alert.detail);
      break;
    case Check::kCrashLoop:
      memory.starts.recent.assign(kManyFailures, since);
      break;
    case Check::kMemberFlapping:
      memory.outages.assign(kManyFailures, ShortOutage{since, since});
      memory.stalls.flaps_until = now + kStallWindow;
      break;
    case Check::kLearnerLagging:
      memory.learner = {.caught_up_since = {}, .best_lag = 0, .progress_at = since - kLongAgo};
      break;
    case Check::kLearnerNotPromoted:
      memory.learner = {.caught_up_since = since, .best_lag = 0, .progress_at = now};
      break;
    case Check::kMemberUnstarted:
      memory.reach.reach = model::Reach::kUnstarted;
      memory.reach.since = since - kLongAgo;
      break;
    default:
      break;
  }
}

}  // namespace

JudgeStatePtr make_judge_state(const std::vector<model::Alert>& firing, Now now) {
  auto state = make_judge_state();
  for (const auto& alert : firing) {
    const auto found_at = alert.firing_since.value_or(alert.pending_since);
    const SteadyTime since = now.steady - std::max(Duration(0), Duration(now.wall - found_at));
    // Release 0.1.0 did not save the changes.
    if (alert.rule == "LeaderChanges") {
      const auto changes = static_cast<std::size_t>(std::clamp(alert.value.value_or(0), 0.0, 1e3));
      state->leader.before_restart.assign(changes, since);
    }
    if (alert.rule == "DataLost" || alert.rule == "DataRolledBack")
      restore_older_data(alert, since, *state);
    const auto check = model::parse_check(alert.rule);
    if (!check) continue;
    if (check == Check::kVersionSkew) state->mixed_versions_since = since - kLongAgo;
    if (check == Check::kMajorityRemoved)
      state->cluster.majority_removed = ReportedChange{since, alert.summary, alert.detail};
    if (check == Check::kWatchesLost)
      state->watches = {
          .usual = kManyWatches, .usual_at = since, .gone_since = since, .summary = alert.summary};
    if (check == Check::kRequestsRejected)
      state->rejections = {.first_at = since,
                           .last_at = now.steady,
                           .risen_since = since,
                           .reported = model::Severity::kWarning};
    const auto id = alert.labels->find("member_id");
    const auto member = id == alert.labels->end() ? std::nullopt : parse_hex(id->second);
    if (member)
      restore_member_verdict(alert, *check, since, now.steady,
                             memory_of(*state, MemberId{*member}, now.steady));
  }
  // Without a majority, several members would have an alert.
  const auto differs = [](const MemberMemory& member) {
    return member.divergence.earlier.has_value();
  };
  if (std::ranges::count_if(state->members, differs) == 1)
    std::ranges::find_if(state->members, differs)->divergence.outvoted_in = Check::kDataDivergence;
  return state;
}

void restore_known_cluster(JudgeState& state, const model::KnownCluster& known) {
  state.reported.members = known.members;
  state.reported.position = LogPosition{.cluster = known.id, .revision = known.revision};
  state.cluster.revision = known.revision;
  state.cluster.before_restart =
      DataPosition{.cluster = known.id, .applied = known.applied, .revision = known.revision};
  state.cluster.voters =
      static_cast<int>(std::ranges::count(known.members, false, &model::MemberEntry::learner));
  for (const auto& member : known.members)
    if (!member.name.empty()) state.labels[member.id] = member.name;
}

void restore_leader_changes(JudgeState& state, std::vector<model::LeaderChange> changes, Now now) {
  for (auto& change : changes)
    change.at_steady = now.steady - std::max(Duration(0), Duration(now.wall - change.at));
  state.leader.history = std::move(changes);
  state.leader.before_restart.clear();
}

}  // namespace etcdmon::collect
