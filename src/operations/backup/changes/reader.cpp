#include "backup/changes/reader.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

namespace etcdmon::backup {

namespace {

// Compares the revisions that several segments have, as after a take-over.
class OverlapCheck {
 public:
  // `parts`: in the order in which they are added.
  explicit OverlapCheck(const std::vector<const SegmentPart*>& parts) : later_(parts.size()) {
    for (auto i = parts.size(); i > 1; --i) {
      const auto& name = parts[i - 1]->segment.name;
      later_[i - 2] = {std::min(later_[i - 1].first, name.first),
                       std::max(later_[i - 1].last, name.last)};
    }
  }

  // Errors: kDataLoss, with both names and the first revision that differs.
  Result<void> add(std::size_t index, const SegmentName& name, const snapshot::Segment& segment) {
    const auto hash_of = [&segment](std::int64_t revision) {
      return std::hash<std::string_view>{}(segment.find(revision)->records);
    };
    const auto first = segment.first().revision;
    const auto last = segment.last().revision;
    for (auto seen = seen_.lower_bound(first); seen != seen_.end() && seen->first <= last; ++seen) {
      if (seen->second.hash == hash_of(seen->first)) continue;
      return Error{ErrorCode::kDataLoss,
                   fmt::format("{} and {} have different changes for revision {}", to_string(name),
                               to_string(*seen->second.name), seen->first),
                   Cause::kLocal};
    }
    // Only what a later segment may repeat is kept.
    const auto& later = later_[index];
    seen_.erase(seen_.begin(), seen_.lower_bound(later.first));
    seen_.erase(seen_.upper_bound(later.last), seen_.end());
    for (auto each = std::max(first, later.first); each <= std::min(last, later.last); ++each)
      seen_.try_emplace(each, Seen{hash_of(each), &name});
    return {};
  }

 private:
  struct Revisions {
    std::int64_t first = INT64_MAX;
    std::int64_t last = 0;
  };
  struct Seen {
    std::size_t hash = 0;
    const SegmentName* name = nullptr;
  };

  std::vector<Revisions> later_;       // for each part, those of the parts after it
  std::map<std::int64_t, Seen> seen_;  // by revision
};

Result<std::vector<SegmentFault>> visit_in_order(HistoryFiles& files,
                                                 const std::vector<const SegmentPart*>& parts,
                                                 const Walk& walk, const SegmentVisitor& visitor) {
  std::uint64_t done = 0;
  std::uint64_t total = 0;
  for (const auto* const part : parts) total += part->segment.bytes;
  OverlapCheck overlaps(parts);
  std::vector<SegmentFault> faults;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const auto& part = *parts[i];
    const auto segment = files.read(part.segment);
    if (!segment && !is_fault_of_file(segment.error())) return segment.error();
    if (walk.on_progress) walk.on_progress(done += part.segment.bytes, total);
    auto usable = segment ? Result<void>() : Result<void>(segment.error());
    if (usable && walk.check) usable = walk.check(part.segment, *segment);
    const bool is_valid = usable.has_value();
    if (usable) usable = overlaps.add(i, part.segment.name, *segment);
    if (!usable) {
      faults.push_back({part.segment, usable.error(), is_valid});
      if (walk.after_fault == Walk::AfterFault::kStop) break;
      continue;
    }
    const bool only_checks = !faults.empty() && walk.after_fault == Walk::AfterFault::kCheckRest;
    if (only_checks || part.first > part.last) continue;
    ETCDMON_TRY(const auto next, visitor(part, *segment));
    if (next == Next::kStop) break;
  }
  return faults;
}

// After a fault, it also checks the older segments that the same times need.
Result<std::vector<SegmentFault>> search_time(const Stretch& stretch, HistoryFiles& files,
                                              const Walk& walk, TimeSearch& search) {
  const auto add = [&search](const SegmentPart&, const snapshot::Segment& segment) -> Result<Next> {
    search.add(segment);
    return Next::kContinue;
  };
  while (const auto* const next = search.next()) {
    const auto& name = next->name;
    ETCDMON_TRY(auto faults, walk_segments(files, {{*next, name.first, name.last}}, walk, add));
    if (faults.empty()) continue;
    const auto* const base = stretch.base_of(name.first - 1);
    if (base == nullptr) return faults;
    const auto skip = [](const SegmentPart&, const snapshot::Segment&) -> Result<Next> {
      return Next::kContinue;
    };
    auto older =
        walk_segments(files, parts_of(stretch, base->revision + 1, name.first - 1), walk, skip);
    if (older) faults.insert(faults.begin(), older->begin(), older->end());
    return faults;
  }
  return std::vector<SegmentFault>();
}

}  // namespace

bool is_fault_of_file(const Error& error) {
  return error.code == ErrorCode::kDataLoss || error.code == ErrorCode::kNotFound ||
         error.code == ErrorCode::kUnimplemented;
}

Result<std::vector<SegmentFault>> walk_segments(HistoryFiles& files,
                                                const std::vector<SegmentPart>& parts,
                                                const Walk& walk, const SegmentVisitor& visitor) {
  std::vector<const SegmentPart*> ordered;
  for (const auto& part : parts) ordered.push_back(&part);
  if (walk.order == Walk::Order::kNewestFirst) std::ranges::reverse(ordered);
  std::vector<StoredSegment> segments;
  for (const auto* const part : ordered) segments.push_back(part->segment);
  files.expect(segments);
  auto faults = visit_in_order(files, ordered, walk, visitor);
  files.expect({});
  return faults;
}

Result<Recoverability> resolve(Catalogue& catalogue, HistoryFiles& files, const PointInTime& point,
                               const decltype(Walk::check)& check) {
  while (true) {
    auto verdict = catalogue.judge(point);
    if (!verdict.is_readable() || !point.time) return verdict;
    const auto& stretch = *verdict.stretch;
    TimeSearch search(stretch, *point.time);
    ETCDMON_TRY(const auto faults, search_time(stretch, files, {.check = check}, search));
    if (faults.empty()) return catalogue.judge(stretch, search.result());
    catalogue.discard(faults);
  }
}

}  // namespace etcdmon::backup
