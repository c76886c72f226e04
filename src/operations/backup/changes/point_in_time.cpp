#include "backup/changes/point_in_time.hpp"

#include <algorithm>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/shell_word.hpp"
#include "base/time_text.hpp"

namespace etcdmon::backup {

namespace {

std::int64_t first_restorable(const Stretch& stretch) {
  return stretch.backups.front().revision;
}

std::string why_not_covered(const Coverage& coverage, const PointInTime& point) {
  const auto is_after = [&point](WallTime time, std::int64_t revision) {
    return point.time ? *point.time > time : point.revision > revision;
  };
  if (const auto* const newest = coverage.newest();
      newest && is_after(newest->until, newest->last)) {
    return fmt::format("it ends at {}{}. For that state, use --rev={}", to_rfc3339(newest->until),
                       coverage.open_gap
                           ? ", because " + coverage.open_gap->why
                           : ", and a running monitor may not have stored its newest changes yet",
                       newest->last);
  }
  std::string why;
  for (const auto& gap : coverage.gaps) {
    if (is_after(gap.from, gap.after_revision)) why = "it has a gap there, because " + gap.why;
  }
  return why;
}

// Of those that follow `first` without a break.
std::int64_t last_late_revision(const snapshot::Segment& segment, std::int64_t first) {
  auto last = first;
  while (last < segment.last().revision && segment.find(last + 1)->stamp.is_late) ++last;
  return last;
}

}  // namespace

std::string describe_usable(const Coverage& coverage) {
  std::vector<std::string> spans;
  for (const auto& stretch : coverage.stretches) {
    if (!stretch.is_restorable()) continue;
    spans.push_back(fmt::format("{} to {} (revisions {} to {})", to_rfc3339(stretch.from()),
                                to_rfc3339(stretch.until), first_restorable(stretch),
                                stretch.last));
  }
  if (spans.empty())
    return "No stored changes continue a backup, so only the backups themselves can be restored.";
  return fmt::format("Usable times: {}.", fmt::join(spans, "; "));
}

Result<const Stretch*> find_stretch(const Coverage& coverage, const PointInTime& point) {
  if (point.is_latest) {
    if (const auto* const newest = coverage.newest()) return newest;
    return Error{ErrorCode::kOutOfRange, describe_usable(coverage), Cause::kLocal};
  }
  const Stretch* found = point.time ? coverage.at(*point.time) : nullptr;
  for (const auto& stretch : coverage.stretches) {
    if (!point.time && point.revision <= stretch.last && stretch.base_of(point.revision) != nullptr)
      found = &stretch;
  }
  if (found != nullptr) return found;
  const auto why = why_not_covered(coverage, point);
  return Error{
      ErrorCode::kOutOfRange,
      fmt::format("the change log does not cover {}{}{}. {}",
                  point.time ? exact_time(*point.time) : fmt::format("revision {}", point.revision),
                  why.empty() ? "" : ": ", why, describe_usable(coverage)),
      Cause::kLocal};
}

std::string revision_arguments(const Stretch& stretch, std::int64_t revision) {
  const auto* const base = stretch.base_of(revision);
  return fmt::format("{}--rev={}", base == nullptr ? "" : etcdmon::shell_word(base->name) + " ",
                     revision);
}

// No revision after the first segment that is complete up to `time` is older. A segment that
// overlaps it may have received the same revisions earlier.
TimeSearch::TimeSearch(const Stretch& stretch, WallTime time) : stretch_(stretch), time_(time) {
  const auto& all = stretch.segments;
  const auto complete =
      std::ranges::find_if(all, [time](const auto& each) { return each.name.until >= time; });
  const auto later = std::find_if(complete, all.end(), [complete](const auto& each) {
    return each.name.first > complete->name.last;
  });
  unread_ = static_cast<std::size_t>(later - all.begin());
}

const StoredSegment* TimeSearch::next() const {
  return unread_ == 0 ? nullptr : &stretch_.segments[unread_ - 1];
}

void TimeSearch::add(const snapshot::Segment& segment) {
  // The time that is printed as the end of a segment selects that end.
  const bool is_end = next()->name.until == time_;
  for (const auto& [stamp, records] : segment.revisions()) {
    if (is_end ? !is_after_log(stamp.time, time_) : stamp.time <= time_) {
      revision_ = std::max(revision_, stamp.revision);
    } else if (stamp.revision > revision_) {
      if (!following_ || following_->revision <= revision_ ||
          std::tie(stamp.revision, stamp.time) < std::tie(following_->revision, following_->time)) {
        following_ = stamp;
        last_late_ = last_late_revision(segment, stamp.revision);
      }
      break;
    }
  }
  // An earlier segment matters only if it has the next revision.
  const auto& all = stretch_.segments;
  for (--unread_; unread_ > 0 && all[unread_ - 1].name.last <= revision_;) --unread_;
}

ResolvedTime TimeSearch::result() const {
  // A snapshot may have some revisions that arrived at the capture a moment after its time.
  const bool has_base = stretch_.is_restorable() && time_ >= stretch_.from();
  ResolvedTime resolved{
      std::max(revision_, has_base ? first_restorable(stretch_) : stretch_.first - 1)};
  if (following_ && following_->is_late) {
    resolved.doubt = fmt::format(
        "The changes after revision {} were captured late, at {}, so their exact times are "
        "unknown. They are left out, although some may have been made before {}. Use --rev to "
        "include them.",
        resolved.revision, exact_time(following_->time), exact_time(time_));
    resolved.latest_revision = std::max(last_late_, resolved.revision);
    for (const auto& late : stretch_.late) {
      if (late.after_revision < last_late_ && last_late_ < late.last_revision)
        resolved.latest_revision = late.last_revision;
    }
  }
  return resolved;
}

std::vector<SegmentPart> parts_of(const Stretch& stretch, std::int64_t oldest,
                                  std::int64_t newest) {
  std::vector<SegmentPart> parts;
  if (oldest > newest) return parts;
  auto next = oldest;
  for (const auto& segment : stretch.segments_of(oldest, newest)) {
    parts.push_back({segment, next, std::min(segment.name.last, newest)});
    next = std::max(next, parts.back().last + 1);
  }
  return parts;
}

}  // namespace etcdmon::backup
