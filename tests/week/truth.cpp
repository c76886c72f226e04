#include "week/truth.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace etcdmon::week {

using collect::test::Mode;

namespace {

int percent(double share) {
  return static_cast<int>(std::lround(100 * share));
}

std::vector<MemberState> member_states(Cluster& cluster) {
  std::vector<MemberState> states;
  const auto names = cluster.members();
  states.reserve(names.size());
  for (const auto& name : names) {
    const auto mode = cluster.mode_of(name);
    states.push_back({.name = name,
                      .runs = mode == Mode::kUp,
                      .hangs = mode == Mode::kStopped || mode == Mode::kBusy,
                      .defragments = mode == Mode::kBusy,
                      .has_started = mode != Mode::kUnstarted,
                      .serves = cluster.serves(name),
                      .is_slow = mode == Mode::kUp && cluster.is_slow(name),
                      .has_slow_disk = cluster.is_slow(name),
                      .has_wrong_data = cluster.has_wrong_data(name),
                      .percent_failing = percent(cluster.share_failing(name)),
                      .starts = cluster.recent_starts(name, 15min),
                      .percent_full = percent(cluster.share_of_file(name))});
    for (const auto& other : names) {
      if (!cluster.is_linked(other, name)) states.back().cut_from.push_back(other);
    }
  }
  return states;
}

}  // namespace

std::string_view name_of(Level level) {
  constexpr std::array<std::string_view, 5> kNames{"nothing is wrong", "applications work",
                                                   "requests are slow", "some requests fail",
                                                   "all writes fail"};
  return kNames.at(static_cast<std::size_t>(level));
}

const MemberState* ClusterState::find(std::string_view member) const {
  const auto found = std::ranges::find(members, member, &MemberState::name);
  return found == members.end() ? nullptr : &*found;
}

bool ClusterState::is_cut(std::string_view one, std::string_view other) const {
  const auto* const member = find(one);
  return member != nullptr && std::ranges::count(member->cut_from, other) > 0;
}

void Truth::acknowledge(const std::string& cluster, const std::string& user, WallTime at) {
  auto& history = clusters_.at(cluster).history;
  auto state = history.back().state;
  state.acknowledged_by = user;
  state.acknowledged_at = at;
  history.push_back({at, std::move(state)});
}

std::vector<std::string> Truth::clusters() const {
  std::vector<std::string> names;
  for (const auto& [name, known] : clusters_) names.push_back(name);
  return names;
}

namespace {

// As the runbook of LeaderChanges defines a stable leader.
Duration calm_after(const std::vector<WallTime>& changes) {
  Duration calm = 2min;
  for (std::size_t i = 1; i < changes.size(); ++i) {
    if (changes.back() - changes[i - 1] <= 1h)
      calm = std::max<Duration>(calm, 2 * (changes[i] - changes[i - 1]));
  }
  return std::min<Duration>(calm, 10min);
}

}  // namespace

void Truth::observe(Cluster& cluster, WallTime at) {
  auto& known = clusters_[cluster.name()];
  if (cluster.term() != known.term && !cluster.leader().empty() && !known.history.empty()) {
    known.leader_changes.push_back(at);
    // A member that was stopped had to be replaced as the leader.
    const auto& from = known.history.back().state.leader;
    if (cluster.runs(from)) known.own_changes.push_back({at, from});
  }
  known.term = cluster.term();
  const auto within_hour = [at](const std::vector<WallTime>& changes, Duration calm) {
    const bool is_stable = changes.empty() || at - changes.back() >= calm;
    const auto count =
        std::ranges::count_if(changes, [at](WallTime one) { return at - one <= 1h; });
    return is_stable ? 0 : static_cast<int>(count);
  };
  std::vector<WallTime> own_changes;
  for (const auto& change : known.own_changes) {
    if (cluster.runs(change.from)) own_changes.push_back(change.at);
  }
  // The monitor may not know whether the old leader still ran.
  const auto [least, most] =
      std::minmax({calm_after(known.leader_changes), calm_after(own_changes)});
  ClusterState state{
      .members = member_states(cluster),
      .leader = cluster.leader(),
      .leader_changes = within_hour(known.leader_changes, most),
      .own_leader_changes = within_hour(own_changes, least),
      .elections = static_cast<int>(known.leader_changes.size()),
      .has_quorum = cluster.has_quorum(),
      .is_full = cluster.is_full(),
      .has_corrupt_alarm = cluster.has_corrupt_alarm(),
      .is_compacted = cluster.database.is_compacted,
      .percent_in_use = percent(cluster.database.in_use / kQuota),
      .has_load = cluster.accepts_writes() && cluster.requests.rate > 0,
      .percent_full = percent(cluster.share_in_use()),
      .percent_failing = percent(cluster.share_failing()),
      .has_expired_certificate = cluster.certificate_expires_at() <= at,
      .has_old_certificate = cluster.certificate_expires_at() - at <= std::chrono::days(31),
      .certificate_expires_at = cluster.certificate_expires_at()};
  if (!known.history.empty()) {
    state.acknowledged_by = known.history.back().state.acknowledged_by;
    state.acknowledged_at = known.history.back().state.acknowledged_at;
  }
  if (known.history.empty() || known.history.back().state != state)
    known.history.push_back({at, std::move(state)});
}

}  // namespace etcdmon::week
