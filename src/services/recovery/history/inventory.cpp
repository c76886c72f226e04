#include "recovery/history/inventory.hpp"

#include <algorithm>

namespace etcdmon::recovery {

RevisionRange StoredInventory::around(const backup::PointInTime& point, Duration span) const {
  auto range = kAllRevisions;
  if (segments.empty()) return range;
  const auto found = std::ranges::find_if(segments, [&point](const Segment& each) {
    return point.time ? each.until >= *point.time : each.last >= point.revision;
  });
  const auto time = point.time.value_or((found == segments.end() ? segments.back() : *found).until);
  for (auto each = segments.begin(); each != segments.end(); ++each) {
    if (each < found && each->until < time - span) range.first = std::max(range.first, each->last);
    if (each > found && each->until > time + span) range.last = std::min(range.last, each->last);
  }
  return range;
}

bool Inventory::contains(std::int64_t first, std::int64_t last) const {
  return std::ranges::any_of(parts, [&](const Part& part) {
    return !part.is_partial && part.compact_revision <= first && last <= part.revision;
  });
}

const Inventory::Part& Inventory::part_at(std::int64_t wanted) const {
  for (const auto& part : parts)
    if (wanted != 0 && part.revision >= wanted) return part;
  return parts.back();
}

std::optional<RevisionRange> Inventory::unstored() const {
  if (!is_live() || !stored.end) return std::nullopt;
  // A later backup does not count: it lacks the changes that were compacted before it was taken.
  const auto last = stored.segments.empty() ? stored.end->revision : stored.segments.back().last;
  if (last >= compact_revision) return std::nullopt;
  return RevisionRange{last + 1, compact_revision};
}

std::int64_t Inventory::first_state_from(std::int64_t wanted) const {
  auto first = kAllRevisions.last;
  const auto consider = [&](const auto& source) {
    if (source.revision >= wanted)
      first = std::min(first, std::max(source.compact_revision, wanted));
  };
  std::ranges::for_each(parts, consider);
  std::ranges::for_each(stored.backups, consider);
  return first == kAllRevisions.last ? 0 : first;
}

}  // namespace etcdmon::recovery
