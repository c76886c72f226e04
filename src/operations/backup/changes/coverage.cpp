#include "backup/changes/coverage.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <tuple>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::backup {

namespace {

// Between the clocks of two monitors. No cluster is restored and backed up in less time.
constexpr std::chrono::seconds kClockTolerance{2};
// That of a cluster that was never written to.
constexpr std::int64_t kEmptyRevision = 1;

// Before `name` is added to the stretch.
void add_lateness(Stretch& stretch, const SegmentName& name) {
  auto& late = stretch.late;
  if (!name.is_late()) {
    // Another monitor has received these revisions in time.
    std::erase_if(late, [&name](const LateSpan& span) {
      return name.first <= span.after_revision + 1 && name.last >= span.last_revision;
    });
  } else if (name.last > stretch.last && !stretch.segments.empty()) {
    if (late.empty() || late.back().last_revision != stretch.last)
      late.push_back({.from = stretch.until, .after_revision = stretch.last});
    late.back().until = std::max(stretch.until, name.until);
    late.back().last_revision = name.last;
  }
}

std::vector<Stretch> stretches_of(std::vector<StoredSegment> segments) {
  std::ranges::sort(segments);
  std::vector<Stretch> stretches;
  for (auto& segment : segments) {
    const auto& name = segment.name;
    if (stretches.empty() || stretches.back().chain != name.chain ||
        name.first - 1 > stretches.back().last)
      stretches.push_back({.chain = name.chain, .first = name.first});
    auto& stretch = stretches.back();
    add_lateness(stretch, name);
    stretch.last = std::max(stretch.last, name.last);
    stretch.until = std::max(stretch.until, name.until);
    stretch.segments.push_back(std::move(segment));
  }
  return stretches;
}

// `next`: the chain that follows; null: none.
bool continues(const Stretch& stretch, const BackupRecord& backup, const Chain* next) {
  if (backup.is_bad() || backup.cluster_id != stretch.chain.cluster ||
      backup.revision < stretch.first - 1 || backup.revision > stretch.last)
    return false;
  if (backup.revision == kEmptyRevision) return true;
  if (backup.taken_at < stretch.chain.began) return false;
  // If the clock was set back, only the revision shows that a backup precedes the next chain.
  if (next != nullptr && backup.taken_at >= next->began &&
      (next->cause != ChainCause::kClock || backup.revision == stretch.last))
    return false;
  // The backup of an idle cluster is newer than its last segment.
  return backup.revision == stretch.last || backup.taken_at <= stretch.until + kClockTolerance;
}

void add_backups(Stretch& stretch, std::span<const BackupRecord> backups, const Chain* next) {
  std::ranges::copy_if(backups, std::back_inserter(stretch.backups),
                       [&](const auto& backup) { return continues(stretch, backup, next); });
  std::ranges::sort(stretch.backups, {}, [](const BackupRecord& backup) {
    return std::tuple(backup.revision, backup.taken_at);
  });
  if (!stretch.is_restorable()) return;
  // Nothing was written until such a backup, unless the cluster was restored in between.
  if (next == nullptr || next->cause != ChainCause::kRestored)
    stretch.until = std::max(stretch.until, stretch.backups.back().taken_at);
  // Later times occurred twice, and name the states of the next chain.
  if (next != nullptr && next->cause == ChainCause::kClock)
    stretch.until = std::min(stretch.until, next->began);
  stretch.until = std::max(stretch.until, stretch.from());
}

// `next` follows `before` directly, but may not be restorable.
std::string why_interrupted(const Stretch& before, const Stretch& next) {
  if (next.chain == before.chain)
    return fmt::format("the files with revisions {} to {} are missing", before.last + 1,
                       next.first - 1);
  return std::string(explanation_of(next.chain.cause));
}

}  // namespace

bool is_after_log(WallTime time, WallTime until) {
  return std::chrono::floor<std::chrono::milliseconds>(time) > until;
}

WallTime Stretch::from() const {
  return std::max(chain.began, backups.front().taken_at);
}

const BackupRecord* Stretch::base_of(std::int64_t revision) const {
  const auto after = std::ranges::upper_bound(backups, revision, {}, &BackupRecord::revision);
  return after == backups.begin() ? nullptr : &*std::prev(after);
}

const BackupRecord* Stretch::base_of(std::int64_t revision, WallTime time) const {
  const auto* base = base_of(revision);
  while (base != nullptr && base != &backups.front() && base->taken_at > time) --base;
  return base;
}

std::vector<StoredSegment> Stretch::segments_of(std::int64_t oldest, std::int64_t newest) const {
  std::vector<StoredSegment> found;
  if (oldest > newest) return found;
  std::ranges::copy_if(segments, std::back_inserter(found), [&](const StoredSegment& segment) {
    return segment.name.last >= oldest && segment.name.first <= newest;
  });
  return found;
}

const Stretch* Coverage::at(WallTime time) const {
  const auto found = std::find_if(stretches.rbegin(), stretches.rend(), [time](const auto& each) {
    return each.is_restorable() && each.from() <= time && !is_after_log(time, each.until);
  });
  return found == stretches.rend() ? nullptr : &*found;
}

const Stretch* Coverage::newest() const {
  const auto found = std::find_if(stretches.rbegin(), stretches.rend(),
                                  [](const auto& each) { return each.is_restorable(); });
  return found == stretches.rend() ? nullptr : &*found;
}

Coverage coverage_of(std::vector<StoredSegment> segments, std::span<const BackupRecord> backups) {
  Coverage coverage;
  for (const auto& segment : segments) coverage.bytes += segment.bytes;
  auto& stretches = coverage.stretches = stretches_of(std::move(segments));
  const Stretch* before = nullptr;
  for (auto stretch = stretches.begin(); stretch != stretches.end(); ++stretch) {
    const auto next = std::find_if(stretch, stretches.end(),
                                   [&](const auto& each) { return each.chain != stretch->chain; });
    add_backups(*stretch, backups, next == stretches.end() ? nullptr : &next->chain);
    if (!stretch->is_restorable()) continue;
    // Two monitors may have written their chains at the same time.
    if (before != nullptr && (stretch->from() >= before->until ||
                              std::next(before)->chain.cause == ChainCause::kClock)) {
      coverage.gaps.push_back({.from = before->until,
                               .until = stretch->from(),
                               .after_revision = before->last,
                               .why = why_interrupted(*before, *std::next(before))});
    }
    before = &*stretch;
  }
  if (before != nullptr && before != &stretches.back()) {
    coverage.open_gap = {.from = before->until,
                         .after_revision = before->last,
                         .why = why_interrupted(*before, *std::next(before))};
  }
  return coverage;
}

std::optional<SegmentName> last_segment(std::span<const StoredSegment> segments) {
  const auto last = std::ranges::max_element(segments, {}, [](const StoredSegment& segment) {
    return std::tie(segment.name.chain, segment.name.last, segment.name.until);
  });
  return last == segments.end() ? std::nullopt : std::optional(last->name);
}

std::string_view explanation_of(ChainCause cause) {
  switch (cause) {
    case ChainCause::kCompacted:
      return "etcd no longer had these changes, after a compaction or a restore";
    case ChainCause::kBehind:
      return "catching up would have slowed etcd down, or had failed";
    case ChainCause::kRestored:
      return "the cluster was restored or replaced";
    case ChainCause::kStorage:
      return "the changes could not be stored";
    case ChainCause::kSkipped:
      return "a revision was missing from the watch, or was too large to store";
    case ChainCause::kClock:
      return "the monitor's clock was set back";
    case ChainCause::kStart:
      break;
  }
  return "the change log was started again";
}

}  // namespace etcdmon::backup
