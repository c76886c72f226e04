// The state after a restart of the monitor. Verdicts whose evidence takes longer to collect again
// than alerts wait after a restart continue, until new evidence refutes them.
#include <algorithm>
#include <array>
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
  memory.state.since = memory.reach.since = now;
  return memory;
}

MemberId member_of_alert(const model::Alert& alert) {
  const auto label = alert.labels->find("member_id");
  return MemberId{label == alert.labels->end() ? 0 : parse_hex(label->second).value_or(0)};
}

/// An alert that was firing when the monitor stopped, and the memory that its check needs.
struct Restored {
  const model::Alert& alert;
  SteadyTime since;  ///< when it fired
  SteadyTime now;
  JudgeState& state;
  MemberMemory& member;  ///< of the member that it concerns
};

void restore_nothing(const Restored& /*firing*/) {}

void restore_divergence(const Restored& firing) {
  firing.member.divergence.different_hash = {firing.since, firing.alert.detail, firing.now};
}

void restore_revisions(const Restored& firing) {
  firing.member.divergence.different_revision = {firing.since, firing.alert.detail, firing.now};
}

void restore_starts(const Restored& firing) {
  firing.member.starts.recent.assign(kManyFailures, firing.since);
  firing.member.earlier_failures = {firing.since, firing.alert.summary};
}

void restore_outages(const Restored& firing) {
  firing.member.outages.assign(kManyFailures, ShortOutage{firing.since, firing.since});
  firing.member.earlier_failures = {firing.since, firing.alert.summary};
  firing.member.stalls.flaps_until = firing.now + kStallWindow;
}

void restore_lag(const Restored& firing) {
  firing.member.learner = {
      .caught_up_since = {}, .best_lag = 0, .progress_at = firing.since - kLongAgo};
}

void restore_catch_up(const Restored& firing) {
  firing.member.learner = {
      .caught_up_since = firing.since, .best_lag = 0, .progress_at = firing.now};
}

void restore_unstarted(const Restored& firing) {
  firing.member.reach.reach = model::Reach::kUnstarted;
  firing.member.reach.since = firing.since - kLongAgo;
}

void restore_versions(const Restored& firing) {
  firing.state.mixed_versions_since = firing.since - kLongAgo;
}

void restore_removal(const Restored& firing) {
  firing.state.cluster.majority_removed = {firing.since, firing.alert.summary, firing.alert.detail};
}

void restore_rollback(const Restored& firing) {
  restore_older_data(firing.alert, firing.since, firing.state);
}

void restore_watches(const Restored& firing) {
  firing.state.watches = {.usual = kManyWatches,
                          .usual_at = firing.since,
                          .gone_since = firing.since,
                          .summary = firing.alert.summary};
}

void restore_rejections(const Restored& firing) {
  firing.state.rejections = {.first_at = firing.since,
                             .last_at = firing.now,
                             .risen_since = firing.since,
                             .reported = model::Severity::kWarning};
}

constexpr std::array kRestores{
#define CHECK(name, subject, effect, report, restore) &restore_##restore,
#include "model/checks.def"
};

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
    // That check has two rules.
    const auto check =
        alert.rule == "DataLost" ? Check::kDataRolledBack : model::parse_check(alert.rule);
    if (!check) continue;
    const auto id = member_of_alert(alert);
    MemberMemory no_member;
    auto& member = id.none() ? no_member : memory_of(*state, id, now.steady);
    kRestores.at(static_cast<std::size_t>(*check))({alert, since, now.steady, *state, member});
  }
  // Without a majority, several members would have an alert.
  const auto differs = [](const MemberMemory& member) {
    return member.divergence.different_hash || member.divergence.different_revision;
  };
  if (std::ranges::count_if(state->members, differs) == 1) {
    auto& memory = std::ranges::find_if(state->members, differs)->divergence;
    memory.outvoted_in =
        memory.different_hash ? Check::kDataDivergence : Check::kRevisionDivergence;
  }
  return state;
}

void restore_reported(JudgeState& state, const model::Alert& alert, Now now) {
  const auto check = model::parse_check(alert.rule);
  if (!check || alert.cleared_at) return;
  const auto id = member_of_alert(alert);
  if ((check == Check::kMemberUnreachable || check == Check::kMemberHung) && !id.none()) {
    auto& reported = memory_of(state, id, now.steady).reported;
    reported.down = true;
    reported.peers_see_it = alert.member_state == model::State::kOutOfReach;
  }
  state.reported.leader_lost |= check == Check::kQuorumLost || check == Check::kNoLeader;
  state.reported.before_restart.push_back({.check = *check,
                                           .member = id,
                                           .subject = alert.subject,
                                           .summary = {},
                                           .detail = {},
                                           .since = now.steady});
}

void restore_known_cluster(JudgeState& state, const model::KnownCluster& known) {
  state.identity = ClusterIdentityMemory(known);
  state.reported.members = known.members;
  state.reported.position = LogPosition{.cluster = known.id, .revision = known.revision};
  state.cluster.revision = known.revision;
  state.cluster.before_restart =
      DataPosition{.cluster = known.id, .applied = known.applied, .revision = known.revision};
  state.cluster.voters_of = known.id;
  state.cluster.voters =
      static_cast<int>(std::ranges::count(known.members, false, &model::MemberEntry::learner));
  for (const auto& member : known.members)
    if (!member.name.empty()) state.labels[member.id] = member.name;
}

const std::vector<model::KnownCluster::Displaced>& displaced_clusters(const JudgeState& state) {
  return state.identity.displaced();
}

void restore_leader_changes(JudgeState& state, std::vector<model::LeaderChange> changes, Now now) {
  for (auto& change : changes)
    change.at_steady = now.steady - std::max(Duration(0), Duration(now.wall - change.at));
  state.leader.history = std::move(changes);
  state.leader.before_restart.clear();
}

}  // namespace etcdmon::collect
