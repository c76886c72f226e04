#include "repair/disk_room.hpp"

#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/units.hpp"
#include "etcd/defragmentation.hpp"

namespace etcdmon::repair {

namespace {

using etcd::MemberState;

// nullptr: it was never reported.
const DiskSpace* find_disk(const ClusterFacts& facts, MemberId id) {
  const auto disk = std::ranges::find(facts.disks, id, &DiskSpace::member);
  return disk == facts.disks.end() ? nullptr : &*disk;
}

bool is_room_known(const ClusterFacts& facts, MemberId id) {
  const auto* const disk = find_disk(facts, id);
  return disk != nullptr && disk->is_current;
}

std::string bytes_text(std::int64_t bytes) {
  return human_bytes(static_cast<std::uint64_t>(std::max<std::int64_t>(bytes, 0)));
}

// Saving each change would write to state.db all the time.
bool differs_much(std::int64_t value, std::int64_t saved) {
  constexpr std::int64_t kSmall = 16LL << 20U;
  return std::abs(value - saved) > std::max(saved / 8, kSmall);
}

}  // namespace

void remember_outcome(Memory& memory, const StepRecord& record) {
  // etcd did not begin without the permission.
  if (record.step.kind != Step::Kind::kDefragment || record.error.ends_with(kNeedsPrivileges))
    return;
  auto& failed = memory.failed_defragmentations;
  std::erase_if(failed, [&record](const FailedDefragmentation& each) {
    return each.member == record.step.member;
  });
  if (!record.error.empty())
    failed.push_back(
        {.member = record.step.member, .db_size = record.db_size, .error = record.error});
}

bool forget_settled_failures(Memory& memory, const etcd::ClusterState& state) {
  bool has_grown = false;
  for (auto& failed : memory.failed_defragmentations) {
    const auto* const member = state.find(failed.member);
    if (member == nullptr || member->db_size <= failed.db_size + failed.db_size / 8) continue;
    failed.db_size = member->db_size;
    has_grown = true;
  }
  const auto is_settled = [&state](const FailedDefragmentation& failed) {
    const auto* const member = state.find(failed.member);
    // `state` may be a little older than the failure.
    return member != nullptr && member->up && member->db_size > 0 &&
           member->db_size < failed.db_size - failed.db_size / 8;
  };
  return std::erase_if(memory.failed_defragmentations, is_settled) > 0 || has_grown;
}

bool remember_disks(Memory& memory, const std::vector<DiskSpace>& disks) {
  const bool is_known = std::ranges::all_of(disks, [&memory](const DiskSpace& disk) {
    const auto saved = std::ranges::find(memory.disks, disk.member, &DiskSpace::member);
    return saved != memory.disks.end() && !differs_much(disk.free, saved->free);
  });
  if (is_known && disks.size() == memory.disks.size()) return false;
  memory.disks.clear();
  for (const auto& disk : disks)
    memory.disks.push_back({.member = disk.member, .free = disk.free, .is_current = false});
  return true;
}

std::optional<Obstacle> find_missing_room(const ClusterFacts& facts, const MemberState& member,
                                          bool is_compacted_first) {
  const auto* const disk = find_disk(facts, member.id);
  const auto needed =
      is_compacted_first ? etcd::kDefragmentationMargin : etcd::room_to_defragment(facts.state);
  if (disk == nullptr && facts.awaits_disks)
    return Obstacle{Wait::kSettling,
                    fmt::format("node_exporter has not reported the free disk space of {} yet",
                                name_or_id(member))};
  if (disk == nullptr || disk->free >= needed) return std::nullopt;
  // An old value must not keep a full database read-only for ever.
  if (disk->is_outdated && facts.state.has_alarm(model::AlarmType::kNospace)) return std::nullopt;
  return Obstacle{
      Wait::kNoRoom,
      fmt::format("the disk of {} {} {} of free space{}, but defragmentation needs {}{}",
                  name_or_id(member), disk->is_current ? "has" : "had", bytes_text(disk->free),
                  disk->is_current ? "" : " when node_exporter last responded",
                  is_compacted_first ? "at least " : "", bytes_text(needed))};
}

std::string find_doubtful_room(const Memory& memory, const ClusterFacts& facts,
                               const MemberState& member) {
  const auto& failed = memory.failed_defragmentations;
  const auto last = std::ranges::find(failed, member.id, &FailedDefragmentation::member);
  if (last == failed.end() || is_room_known(facts, member.id)) return {};
  return fmt::format(
      "the last defragmentation of {} failed ({}), and the free space of its disk is not known",
      name_or_id(member), last->error);
}

std::string describe_unknown_room(const ClusterFacts& facts, const std::vector<MemberId>& members) {
  std::vector<std::string> names;
  for (const auto& member : facts.state.members) {
    const bool is_planned = std::ranges::find(members, member.id) != members.end();
    if (is_planned && !is_room_known(facts, member.id)) names.push_back(name_or_id(member));
  }
  if (names.empty()) return {};
  return fmt::format("Free disk space for a copy of the data is unknown on {}.",
                     fmt::join(names, ", "));
}

}  // namespace etcdmon::repair
