#include "repair/fact_collector.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "repair/disk_room.hpp"
#include "repair/facts.hpp"

namespace etcdmon::repair {

namespace {

// node_exporter may not have had the time to report the disks.
constexpr std::chrono::minutes kFirstReport{1};

}  // namespace

void FactCollector::configure(bool reads_disks, SteadyTime now) {
  if (!reads_disks)
    reads_disks_since_.reset();
  else if (!reads_disks_since_)
    reads_disks_since_ = now;
}

void FactCollector::add(const model::ClusterView& view, const Memory& memory,
                        const MoveLeaderSettings& settings, SteadyTime now) {
  slow_leader_.add(view, settings.window, now);
  if (reads_disks_since_)
    update_disks(disks_, memory.disks, view, now);
  else
    disks_.clear();
}

bool FactCollector::update(Memory& memory, const model::ClusterView& view,
                           const RemediationSettings& settings, WallTime now) const {
  const auto state = state_of(view);
  const bool has_disks = remember_disks(memory, disks_);
  const bool has_settled = forget_settled_failures(memory, state);
  const auto compacted = compacted_revision(view);
  if (!compacted || !settings.allows(Kind::kCompact)) return has_disks || has_settled;
  std::int64_t revision = 0;
  for (const auto& member : state.members) revision = std::max(revision, member.revision);
  const bool has_history = memory.history.add(revision, *compacted, settings.compact, now);
  return has_disks || has_settled || has_history;
}

ClusterFacts FactCollector::facts(const model::ClusterView& view, const Memory& memory,
                                  const RemediationSettings& settings, Now now) const {
  ClusterFacts facts{
      .state = state_of(view),
      .down = find_down_members(view),
      .compacted = compacted_revision(view).value_or(0),
      .faster_members = slow_leader_.faster_members(),
      .compares_members = !slow_leader_.is_complete(now.steady),
      .disks = disks_,
      .awaits_disks = reads_disks_since_ && now.steady - *reads_disks_since_ < kFirstReport};
  exclude_former_leaders(facts.faster_members, memory, now.wall);
  if (compacted_revision(view) && settings.allows(Kind::kCompact))
    facts.compactable = memory.history.compactable(settings.compact, now.wall);
  return facts;
}

}  // namespace etcdmon::repair
