#include "recovery/history/change_log_reader.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "base/units.hpp"
#include "recovery/history/change_spool.hpp"

namespace etcdmon::recovery {

namespace {

constexpr std::size_t kSegmentsWithoutNote = 200;
// Finding deletions takes about 150 bytes of memory for each change.
constexpr std::size_t kMaxJoinedChanges = 2'000'000;
constexpr std::uint64_t kMaxJoinedBytes = 4'000'000'000;

std::vector<snapshot::KeyEntry> changes_of(const snapshot::SegmentRevision& revision) {
  std::vector<snapshot::KeyEntry> changes;
  revision.visit([&changes](const snapshot::KeyEntry& entry) { changes.push_back(entry); });
  return changes;
}

backup::SegmentPart whole(const backup::StoredSegment& segment) {
  return {segment, segment.name.first, segment.name.last};
}

// Returns the revisions of which it kept a change, oldest first.
std::vector<std::int64_t> spool_needed(const snapshot::Segment& segment, RevisionRange range,
                                       ChangeFilter& filter, ChangeSpoolWriter& spool) {
  std::vector<std::int64_t> kept;
  for (auto revision = range.last; revision >= range.first; --revision) {
    const auto before = spool.entries();
    const auto changes = changes_of(*segment.find(revision));
    for (auto change = changes.rbegin(); change != changes.rend(); ++change)
      if (filter.keeps(*change)) spool.prepend(*change);
    if (spool.entries() > before) kept.push_back(revision);
  }
  std::ranges::reverse(kept);
  return kept;
}

// The backups of a stretch from which its changes up to `last` are read, the newest first. The last
// one is the base of `first`; the others are where the reading can stop early.
std::vector<const backup::BackupRecord*> bases_for(const backup::Stretch& stretch,
                                                   RevisionRange revisions) {
  std::vector<const backup::BackupRecord*> bases;
  for (auto each = stretch.backups.rbegin(); each != stretch.backups.rend(); ++each) {
    if (each->revision > revisions.last) continue;
    bases.push_back(&*each);
    if (each->revision <= revisions.first) break;
  }
  return bases;
}

// The messages about times are written for `backup extract`. In `ctl`, --rev asks the cluster.
std::string without_rev_flag(std::string text) {
  for (const auto& [flag, own] :
       {std::pair<std::string_view, std::string_view>{"--rev=", "r"},
        {"--rev", "a revision from `ctl history`, with r before its number,"}}) {
    if (const auto at = text.find(flag); at != std::string::npos)
      text.replace(at, flag.size(), own);
  }
  return text;
}

// A restore lowers the revision, or the capture has begun a chain because of it.
bool precedes_restore(const backup::Stretch& stretch, const StoredFiles& files) {
  return std::ranges::any_of(files.segments,
                             [&](const backup::StoredSegment& each) {
                               return each.name.chain.number > stretch.chain.number &&
                                      each.name.chain.cause == backup::ChainCause::kRestored;
                             }) ||
         std::ranges::any_of(files.backups, [&](const backup::BackupRecord& each) {
           // Its member may have lagged behind the one that was watched.
           return each.taken_at > stretch.until + std::chrono::minutes(1) &&
                  each.revision < stretch.last;
         });
}

}  // namespace

ChangeLogReader::ChangeLogReader(const MonitorData& monitor, StoredFiles files,
                                 RevisionTimes& times, Reports reports)
    : monitor_(monitor), files_(std::move(files)), times_(times), reports_(std::move(reports)) {
  update_coverage();
}

void ChangeLogReader::update_coverage() {
  std::erase_if(files_.segments, [this](const backup::StoredSegment& each) {
    return unusable_.contains(each.name);
  });
  coverage_ = backup::coverage_of(files_.segments, files_.backups);
}

void ChangeLogReader::keep_present_history(std::optional<std::uint64_t> cluster_id,
                                           KnownChanges known) {
  known_ = std::move(known);
  if (!cluster_id && !files_.backups.empty() && files_.backups[0].cluster_id)
    cluster_id = files_.backups[0].cluster_id->value;
  const auto is_other = [&](ClusterId id) { return cluster_id && id.value != *cluster_id; };
  std::erase_if(files_.backups, [&](const backup::BackupRecord& each) {
    return each.cluster_id && is_other(*each.cluster_id);
  });
  std::set<backup::Chain> others;
  WallTime until{};
  for (const auto& stretch : coverage_.stretches) {
    if (!is_other(stretch.chain.cluster) && !precedes_restore(stretch, files_)) continue;
    others.insert(stretch.chain);
    until = std::max(until, stretch.until);
  }
  std::erase_if(files_.segments, [&others](const backup::StoredSegment& each) {
    return others.contains(each.name.chain);
  });
  update_coverage();
  if (!coverage_.stretches.empty())
    times_.set_log_end(coverage_.stretches.back().last, coverage_.stretches.back().until);
  if (others.empty()) return;
  reports_.note(fmt::format(
      "The change log up to {} is not searched: it is from before a restore, or from another "
      "cluster. --at=TIME reads it.",
      to_rfc3339(until)));
}

Result<void> ChangeLogReader::check_history(const backup::StoredSegment& stored,
                                            const snapshot::Segment& segment) const {
  for (const auto& revision : segment.revisions()) {
    if (!known_.contradict(changes_of(revision))) continue;
    return Error{ErrorCode::kDataLoss,
                 fmt::format("{}: its revision {} is not the cluster's, so it is from before a "
                             "restore, or from another cluster with the same ID",
                             to_string(stored.name), revision.stamp.revision)};
  }
  return {};
}

Result<std::vector<ChangeLogReader::Failure>> ChangeLogReader::visit(
    const std::vector<backup::SegmentPart>& parts, const backup::SegmentVisitor& visitor) const {
  std::vector<Failure> failures;
  if (parts.empty()) return failures;
  bool has_visitor_failed = false;
  const auto faults = backup::walk_segments(
      monitor_.files(), parts, {.check = std::bind_front(&ChangeLogReader::check_history, this)},
      [&](const backup::SegmentPart& part, const snapshot::Segment& segment) {
        auto next = visitor(part, segment);
        has_visitor_failed = !next;
        return next;
      });
  if (!faults) {
    if (has_visitor_failed || faults.error().code == ErrorCode::kCancelled) return faults.error();
    // Such as a missing key, or a bucket that is down.
    failures.push_back(
        {files_.segments, "the change log cannot be read: " + faults.error().message});
    return failures;
  }
  for (const auto& fault : *faults) {
    failures.push_back(
        {{fault.segment}, "a segment of the change log is not used: " + fault.error.message});
  }
  return failures;
}

// False: some were unusable, so the caller must call update_coverage() and start again.
Result<bool> ChangeLogReader::visit_needed(const std::vector<backup::SegmentPart>& parts,
                                           const backup::SegmentVisitor& visitor) {
  ETCDMON_TRY(const auto failures, visit(parts, visitor));
  for (const auto& failure : failures) {
    reports_.problem(failure.clause);
    for (const auto& each : failure.segments) unusable_.insert(each.name);
  }
  return failures.empty();
}

void ChangeLogReader::add_times(const backup::Stretch& stretch, const snapshot::Segment& segment,
                                std::span<const std::int64_t> revisions) {
  // `history` asks for one revision at a time, so a call must not visit the whole segment.
  const auto first = segment.first().revision;
  const auto begin = std::ranges::lower_bound(revisions, first);
  const auto end = std::ranges::upper_bound(revisions, segment.last().revision);
  if (begin == end) return;
  const auto all = segment.revisions().begin();
  const std::span wanted(all + (*begin - first), all + (*std::prev(end) - first + 1));

  // A change that arrived late was made after the last time up to which the log was complete.
  auto on_time = all + (*begin - first);
  while (on_time != all && on_time->stamp.is_late) --on_time;
  auto complete = on_time->stamp.is_late ? WallTime() : on_time->stamp.time;
  if (on_time->stamp.is_late) {
    for (const auto& each : stretch.segments)
      if (each.name.last < first) complete = std::max(complete, each.name.until);
  }
  for (const auto& each : wanted) {
    if (!each.stamp.is_late) complete = each.stamp.time;
    if (std::ranges::binary_search(revisions, each.stamp.revision))
      times_.add_logged(each.stamp.revision, {complete, each.stamp.time});
  }
}

// nullopt: a file was unusable.
Result<std::optional<KeyHistory::Part>> ChangeLogReader::join(const backup::Stretch& stretch,
                                                              const ChangeQuery& query,
                                                              const KeyHistory& later) {
  const auto last = std::min(query.revisions.last, stretch.last);
  ChangeFilter filter(query.needed, query.keys);
  const auto seeded = later.visit(query.keys, [&](const snapshot::KeyEntry& entry) {
    if (entry.is_deletion && entry.revision > last) filter.add_later_deletion(entry.key);
  });
  if (!seeded) return seeded.error();
  const auto bases = bases_for(stretch, {query.revisions.first, last});
  if (const auto count = stretch.segments_of(bases.back()->revision + 1, last).size();
      count > kSegmentsWithoutNote)
    reports_.note(fmt::format("Reading {} segments of the change log.", count));
  ChangeSpoolWriter spool(files_.scratch_directory);
  const backup::BackupRecord* base = nullptr;
  for (const auto* const next : bases) {
    if (base != nullptr &&
        (spool.entries() > kMaxJoinedChanges || spool.bytes() > kMaxJoinedBytes)) {
      is_too_large_ = true;
      reports_.problem(fmt::format(
          "the change log before {} was not read, because it has too many matching changes. "
          "Specify a longer prefix, or use --at=TIME",
          to_rfc3339(base->taken_at)));
      break;
    }
    const auto parts = backup::parts_of(stretch, next->revision + 1, base ? base->revision : last);
    const auto add = [&](const backup::SegmentPart& part,
                         const snapshot::Segment& segment) -> Result<backup::Next> {
      add_times(stretch, segment, spool_needed(segment, {part.first, part.last}, filter, spool));
      if (const auto limited = spool.limit_memory(); !limited) return limited.error();
      return backup::Next::kContinue;
    };
    ETCDMON_TRY(const bool is_whole, visit_needed(parts, add));
    if (!is_whole) return std::nullopt;
    base = next;
  }
  const auto file = open_database(monitor_, base->name);
  if (!file && file.error().code == ErrorCode::kCancelled) return file.error();
  if (!file || (*file)->log.revision() != base->revision) {
    reports_.problem(
        "not all backups were searched: " +
        (file ? base->name + " does not have the revision in its record" : file.error().message));
    std::erase_if(files_.backups,
                  [base](const backup::BackupRecord& each) { return each.name == base->name; });
    return std::nullopt;
  }
  ETCDMON_TRY(auto changes, std::move(spool).finish());
  auto joined = **file;
  joined.log = JoinedLog(joined.log.base(), std::move(changes), last);
  return KeyHistory::Part{.file = std::make_shared<const DatabaseFile>(std::move(joined)),
                          .path = base->name,
                          .is_backup = true,
                          .is_excerpt = last < stretch.last};
}

// Retention deletes only the oldest segments of a chain, so a hole in it is a loss.
void ChangeLogReader::report_missing(RevisionRange revisions) {
  const auto& all = coverage_.stretches;
  for (std::size_t i = 1; i < all.size(); ++i) {
    const RevisionRange hole{all[i - 1].last + 1, all[i].first - 1};
    const auto usable_again = all[i].is_restorable() ? all[i].backups[0].revision : all[i].last;
    const bool was_reported = std::ranges::any_of(unusable_, [&](const backup::SegmentName& each) {
      return each.chain == all[i].chain && each.first <= hole.last && each.last >= hole.first;
    });
    if (all[i].chain != all[i - 1].chain || was_reported || hole.first > revisions.last ||
        usable_again <= revisions.first || !reported_holes_.insert(hole.first).second)
      continue;
    reports_.problem(fmt::format(
        "the segment with the revisions {} to {} is missing from the change log, after {}",
        hole.first, hole.last, to_string(all[i - 1].segments.back().name)));
  }
}

Result<std::vector<KeyHistory::Part>> ChangeLogReader::read(const ChangeQuery& query,
                                                            const KeyHistory& later) {
  report_missing(query.revisions);
  is_too_large_ = false;
  std::vector<KeyHistory::Part> parts;
  auto rest = query;
  while (!is_too_large_ && rest.revisions.first <= rest.revisions.last) {
    const auto& all = coverage_.stretches;
    const auto stretch = std::find_if(all.rbegin(), all.rend(), [&](const backup::Stretch& each) {
      return each.last >= rest.revisions.first && each.base_of(rest.revisions.last) != nullptr;
    });
    if (stretch == all.rend()) break;
    ETCDMON_TRY(auto part, join(*stretch, rest, later));
    if (!part) {
      update_coverage();
      continue;
    }
    const auto begin = part->file->log.base().revision();
    parts.push_back(*std::move(part));
    if (begin <= rest.revisions.first) break;
    rest.revisions.last = begin - 1;
  }
  return parts;
}

Result<void> ChangeLogReader::read_times(std::span<const std::int64_t> revisions) {
  if (revisions.empty()) return {};
  for (const auto& stretch : coverage_.stretches) {
    std::vector<backup::SegmentPart> needed;
    for (const auto& each : stretch.segments_of(revisions.front(), revisions.back())) {
      const auto next = std::ranges::lower_bound(revisions, each.name.first);
      if (next == revisions.end() || *next > each.name.last || untimed_.contains(each.name))
        continue;
      if (last_timed_ && last_timed_->first == each.name) {
        add_times(stretch, last_timed_->second, revisions);
      } else {
        needed.push_back(whole(each));
      }
    }
    const auto add = [&](const backup::SegmentPart& part, const snapshot::Segment& segment) {
      add_times(stretch, segment, revisions);
      last_timed_.emplace(part.segment.name, segment);
      return Result<backup::Next>(backup::Next::kContinue);
    };
    ETCDMON_TRY(const auto failures, visit(needed, add));
    for (const auto& failure : failures) {
      reports_.note("Warning: exact times are missing, because " + failure.clause);
      for (const auto& each : failure.segments) untimed_.insert(each.name);
    }
    if (!failures.empty()) return read_times(revisions);
  }
  return {};
}

Result<SharedDatabase> ChangeLogReader::state_at(WallTime time) {
  for (;; update_coverage()) {
    if (files_.segments.empty() && !unusable_.empty())
      return Error{ErrorCode::kUnavailable, "the state at that time needs the change log"};
    const auto stretch = backup::find_stretch(coverage_, {.time = time});
    if (!stretch) {
      report_missing({0, std::numeric_limits<std::int64_t>::max()});
      return Error{stretch.error().code, without_rev_flag(stretch.error().message)};
    }
    backup::TimeSearch search(**stretch, time);
    const auto add = [&search](const backup::SegmentPart&, const snapshot::Segment& segment) {
      search.add(segment);
      return Result<backup::Next>(backup::Next::kContinue);
    };
    bool is_whole = true;
    while (is_whole && search.next() != nullptr) {
      ETCDMON_TRY(is_whole, visit_needed({whole(*search.next())}, add));
    }
    if (!is_whole) continue;
    const auto [revision, doubt, latest] = search.result();
    ETCDMON_TRY(const auto part, join(**stretch, {{revision, revision}, NeededChanges::kLast}, {}));
    if (!part) continue;
    if (!doubt.empty()) reports_.note("Warning: " + without_rev_flag(doubt));
    return part->file;
  }
}

bool ChangeLogReader::is_before_restore(WallTime time) const {
  const auto* const stretch = coverage_.at(time);
  return stretch != nullptr && precedes_restore(*stretch, files_);
}

RevisionRange ChangeLogReader::around(std::int64_t revision, Duration span) const {
  RevisionRange range{0, std::numeric_limits<std::int64_t>::max()};
  const auto& all = files_.segments;
  const auto own = std::ranges::find_if(
      all, [revision](const backup::StoredSegment& each) { return each.name.last >= revision; });
  if (all.empty()) return range;
  const auto time = (own == all.end() ? all.back() : *own).name.until;
  for (const auto& each : all) {
    if (each.name.until < time - span && each.name.last < revision)
      range.first = std::max(range.first, each.name.last);
    if (each.name.until > time + span && each.name.first > revision)
      range.last = std::min(range.last, each.name.last);
  }
  return range;
}

std::vector<std::int64_t> ChangeLogReader::base_revisions() const {
  std::set<std::int64_t> sorted;
  for (const auto& stretch : coverage_.stretches)
    for (const auto& each : stretch.backups) sorted.insert(each.revision);
  return {sorted.rbegin(), sorted.rend()};
}

}  // namespace etcdmon::recovery
