#include "recovery/undo/database_room.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "base/units.hpp"

namespace etcdmon::recovery {

namespace {

constexpr std::int64_t kDefaultQuotaBytes = std::int64_t{2} << 30U;
constexpr std::int64_t kBoltPageBytes = 4096;
// The header of an element, its revision, and the other fields of a KeyValue.
constexpr std::int64_t kBytesPerEntry = 64;
// bbolt fills a leaf to 90 % of a page, but with at least two entries.
constexpr std::int64_t kLeafBytes = kBoltPageBytes * 9 / 10;
// A commit copies the last leaf, and the old copies are not free at once.
constexpr std::int64_t kCopiedLeaves = 16;

std::string size_text(std::int64_t bytes) {
  return human_bytes(static_cast<std::uint64_t>(bytes));
}

// With a reserve for other clients. It is small for a small write, which must remain possible in a
// database that is nearly full.
std::int64_t room_needed(std::int64_t growth, std::int64_t quota) {
  return growth + std::min(growth, quota / 20);
}

}  // namespace

std::int64_t database_growth(std::span<const PlannedWrite> writes) {
  std::int64_t total = 0;
  std::int64_t largest = 0;
  for (std::size_t next = 0; next < writes.size();) {
    std::int64_t leaf = 0;
    for (int entries = 0; next < writes.size(); ++entries, ++next) {
      const auto& entry = writes[next].entry;
      const auto bytes = std::ssize(entry.key) + std::ssize(entry.value) + kBytesPerEntry;
      if (entries >= 2 && leaf + bytes > kLeafBytes) break;
      leaf += bytes;
    }
    leaf = (leaf / kBoltPageBytes + 1) * kBoltPageBytes;
    total += leaf;
    largest = std::max(largest, leaf);
  }
  const auto copies = std::min(kCopiedLeaves * largest, 2 * total + kCopiedLeaves * kBoltPageBytes);
  const auto branches = total / 20;
  return total + copies + branches;
}

DatabaseRoom judge_room(const etcd::ClusterState& state, std::int64_t growth) {
  DatabaseRoom room;
  if (state.has_alarm(model::AlarmType::kNospace))
    room.shortage = "the cluster refuses writes because of a NOSPACE alarm";
  for (const auto& member : state.members) {
    // A negative quota turns the limit off.
    if (member.db_size_quota < 0) continue;
    const bool is_known = member.up && member.db_size_quota > 0;
    const auto name = member.name.empty() ? member.title() : member.name;
    if (!is_known) {
      room.unknown.push_back(
          fmt::format("It is unknown whether {} has room for {} more: its {} could not be read.",
                      name, size_text(growth), member.up ? "quota" : "database size"));
    }
    const auto quota = is_known ? member.db_size_quota : kDefaultQuotaBytes;
    const auto needed = room_needed(growth, quota);
    // With a margin, so that the cluster is not full again at once.
    room.needs_compaction |= !is_known || member.db_size_in_use == 0 ||
                             member.db_size_in_use + needed > quota - quota / 5;
    if (!member.up || member.db_size + needed < quota) continue;
    (is_known ? room.shortage : room.danger) = fmt::format(
        "the keys need up to {}, but the database of {} already uses {} of {} quota of {}",
        size_text(needed), name, size_text(member.db_size), is_known ? "its" : "etcd's default",
        size_text(quota));
  }
  return room;
}

std::vector<std::string> steps_to_make_room(const etcd::ClusterState& state,
                                            const DatabaseRoom& room,
                                            const PrintedCommands& commands,
                                            std::int64_t revision) {
  const auto& ctl = commands.ctl;
  std::vector<std::string> lines{
      "To make room, run these with the root role, then repeat this command:"};
  const bool compacts = revision > 0 && room.needs_compaction;
  if (compacts) {
    lines.push_back(
        fmt::format("  {} compaction {} --physical{}", ctl, revision, commands.cluster_flag));
  }
  lines.push_back(fmt::format("  {} defrag --cluster", ctl));
  if (state.has_alarm(model::AlarmType::kNospace))
    lines.push_back(fmt::format("  {} alarm disarm", ctl));
  if (compacts)
    lines.emplace_back("The compaction also discards the old values of all other keys.");
  lines.emplace_back(
      "If that is not enough, select fewer keys or raise etcd's --quota-backend-bytes.");
  return lines;
}

}  // namespace etcdmon::recovery
