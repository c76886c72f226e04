#include "repair/slow_leader.hpp"

#include <algorithm>
#include <chrono>

#include "alert/rules/readings.hpp"

namespace etcdmon::repair {

namespace {

using namespace std::chrono_literals;
using model::Timed;

// The leader should send a heartbeat every 100 ms, and a sync delays it.
constexpr double kSlowSync = 0.1;
// All members of a busy host or storage system are slow at times. A new leader must be worth it.
constexpr double kMuchSlower = 4;
// Fewer syncs a minute prove nothing, and a cluster with so few writes needs no faster leader.
constexpr std::uint32_t kFewSyncs = 10;
// A longer time between two measurements is not known.
constexpr Duration kMaxGap = 15s;
constexpr auto kNoReturnWithin = 24h;

std::optional<double> sync_time(const model::MemberView& member) {
  std::uint32_t syncs = 0;
  if (member.durations) {
    for (const auto& bucket : *member.durations)
      if (bucket.timed == Timed::kWalFsync) syncs += bucket.count;
  }
  if (syncs < kFewSyncs) return std::nullopt;
  return alert::last_minute(member, Timed::kWalFsync, 0.9);
}

bool is_much_slower(double sync, double other) {
  return sync >= kSlowSync && sync >= kMuchSlower * other;
}

}  // namespace

void SlowLeaderWatch::add(const model::ClusterView& view, Duration window, SteadyTime now) {
  window_ = window;
  if (!began_) began_ = now;
  while (!measurements_.empty() && now - measurements_.front().at > window)
    measurements_.pop_front();
  auto& measurement = measurements_.emplace_back(Measurement{.at = now});
  const auto& judged = view.assessment;
  if (!judged.leader.leader || judged.leader.disputed) return;
  measurement.leader = *judged.leader.leader;
  const auto size = std::min(judged.members.size(), view.members.size());
  const auto leader =
      std::ranges::find(judged.members, measurement.leader, &model::MemberAssessment::id);
  const auto leader_at = static_cast<std::size_t>(leader - judged.members.begin());
  const auto leader_sync = leader_at < size ? sync_time(view.members[leader_at]) : std::nullopt;
  if (!leader_sync) return;
  for (std::size_t i = 0; i < size; ++i) {
    const auto sync = sync_time(view.members[i]);
    if (i != leader_at && judged.members[i].voter && sync)
      measurement.others.push_back(
          {.member = judged.members[i].id, .leader_sync = *leader_sync, .sync = *sync});
  }
}

std::vector<FasterMember> SlowLeaderWatch::faster_members() const {
  std::vector<FasterMember> found;
  if (measurements_.empty() || window_ <= Duration(0)) return found;
  const auto leader = measurements_.back().leader;
  for (const auto& newest : measurements_.back().others) {
    Duration faster{0};
    bool was_slow = false;
    FasterMember member{.id = newest.member};
    for (std::size_t i = 0; i < measurements_.size(); ++i) {
      const auto& measurement = measurements_[i];
      const auto same = std::ranges::find(measurement.others, newest.member, &Comparison::member);
      if (same == measurement.others.end()) continue;
      was_slow = was_slow || is_much_slower(same->sync, same->leader_sync);
      if (measurement.leader != leader || !is_much_slower(same->leader_sync, same->sync)) continue;
      if (i + 1 < measurements_.size())
        faster += std::min(kMaxGap, measurements_[i + 1].at - measurement.at);
      member.leader_sync = same->leader_sync;
      member.sync = same->sync;
    }
    member.percent = static_cast<std::uint32_t>(100 * faster / window_);
    if (!was_slow && member.percent > 0) found.push_back(member);
  }
  return found;
}

void exclude_former_leaders(std::vector<FasterMember>& members, const Memory& memory,
                            WallTime now) {
  std::erase_if(members, [&](const FasterMember& member) {
    return std::ranges::any_of(memory.ended, [&](const Plan& past) {
      return past.kind == Kind::kMoveLeader && !past.requested && !past.steps.empty() &&
             past.members.front() == member.id && past.ended && now - *past.ended < kNoReturnWithin;
    });
  });
}

}  // namespace etcdmon::repair
