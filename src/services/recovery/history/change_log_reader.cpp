#include "recovery/history/change_log_reader.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "recovery/history/change_spool.hpp"

namespace etcdmon::recovery {

namespace {

std::size_t hash_of_bytes(std::string_view bytes) {
  return std::hash<std::string_view>{}(bytes);
}

constexpr std::size_t kSegmentsWithoutNote = 200;
// Finding deletions takes about 150 bytes of memory for each change.
constexpr std::size_t kMaxJoinedChanges = 2'000'000;
constexpr std::uint64_t kMaxJoinedBytes = 4'000'000'000;

// `changes` is reused, since a week has millions of revisions.
void read_changes(const snapshot::SegmentRevision& revision,
                  std::vector<snapshot::KeyEntry>& changes) {
  changes.clear();
  for (auto rest = revision.records; !rest.empty();) changes.push_back(revision.take_change(rest));
}

backup::SegmentPart whole(const backup::StoredSegment& segment) {
  return {segment, segment.name.first, segment.name.last};
}

// Returns the revisions of which it kept a change, oldest first.
std::vector<std::int64_t> spool_needed(const snapshot::Segment& segment, RevisionRange range,
                                       ChangeFilter& filter, ChangeSpoolWriter& spool) {
  std::vector<std::int64_t> kept;
  std::vector<snapshot::KeyEntry> changes;
  for (auto revision = range.last; revision >= range.first; --revision) {
    const auto before = spool.entries();
    read_changes(*segment.find(revision), changes);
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

// A change that arrived late was made after the last time up to which the log was complete. Returns
// that time for `revision`, which `segment` has.
WallTime complete_until(const backup::Stretch& stretch, const snapshot::Segment& segment,
                        std::int64_t revision) {
  const auto first = segment.first().revision;
  while (revision > first && segment.find(revision)->stamp.is_late) --revision;
  if (const auto& stamp = segment.find(revision)->stamp; !stamp.is_late) return stamp.time;
  WallTime complete{};
  for (const auto& each : stretch.segments)
    if (each.name.last < first) complete = std::max(complete, each.name.until);
  return complete;
}

// Calls `visit` for each of the revisions, oldest first, with its time.
template <class Visit>
void visit_with_times(const backup::Stretch& stretch, const snapshot::Segment& segment,
                      RevisionRange revisions, const Visit& visit) {
  auto complete = complete_until(stretch, segment, revisions.first);
  for (auto number = revisions.first; number <= revisions.last; ++number) {
    const auto& revision = *segment.find(number);
    if (!revision.stamp.is_late) complete = revision.stamp.time;
    visit(revision, ChangeTime{complete, revision.stamp.time});
  }
}

Error unreadable_log(const Error& error) {
  return {ErrorCode::kUnavailable, "the change log cannot be read: " + error.message};
}

}  // namespace

std::size_t KnownChanges::hash_of(const snapshot::KeyEntry& entry) const {
  return hash_of_bytes(entry.key) * 31 + (has_values_ ? hash_of_bytes(entry.value) : 0);
}

Result<KnownChanges> KnownChanges::of(const snapshot::KeyLog& log) {
  KnownChanges known;
  known.has_values_ = true;
  known.unchanged_until_ = log.compact_revision();
  const auto done = log.visit(etcd::KeyRange::all(), [&known](const snapshot::KeyEntry& entry) {
    known.changes_.emplace_back(entry.revision, known.hash_of(entry));
  });
  if (!done) return done.error();
  std::ranges::sort(known.changes_);
  if (log.compact_revision() == 0) return known;
  ETCDMON_TRY(const auto oldest, log.keys_at(etcd::KeyRange::all(), log.compact_revision()));
  for (const auto position : oldest) {
    const auto entry = log.at(position);
    known.unchanged_.emplace_back(hash_of_bytes(entry.key), entry.revision);
  }
  std::ranges::sort(known.unchanged_);
  return known;
}

KnownChanges KnownChanges::of(std::span<const snapshot::KeyEntry> keys, std::int64_t revision) {
  KnownChanges known;
  known.unchanged_until_ = revision;
  for (const auto& entry : keys) {
    known.changes_.emplace_back(entry.revision, known.hash_of(entry));
    known.unchanged_.emplace_back(hash_of_bytes(entry.key), entry.revision);
  }
  std::ranges::sort(known.changes_);
  std::ranges::sort(known.unchanged_);
  return known;
}

bool KnownChanges::contradict(std::span<const snapshot::KeyEntry> changes) const {
  if (changes.empty()) return false;
  const auto revision = changes.front().revision;
  const auto changes_unchanged_key = [&](const snapshot::KeyEntry& entry) {
    const auto hash = hash_of_bytes(entry.key);
    const auto found = std::ranges::lower_bound(unchanged_, std::pair(hash, std::int64_t{0}));
    return found != unchanged_.end() && found->first == hash && found->second < revision;
  };
  if (revision <= unchanged_until_ && std::ranges::any_of(changes, changes_unchanged_key))
    return true;
  const auto expected = std::ranges::equal_range(changes_, revision, {}, &Hashed::first);
  if (expected.empty()) return false;
  std::vector<Hashed> found;
  for (const auto& entry : changes) found.emplace_back(revision, hash_of(entry));
  std::ranges::sort(found);
  return !std::ranges::includes(found, expected);
}

ChangeLogReader::ChangeLogReader(const MonitorData& monitor, StoredFiles files,
                                 RevisionTimes& times, Reports reports)
    : monitor_(monitor),
      catalogue_({std::move(files.backups), std::move(files.segments)}, files.cluster),
      cluster_(files.cluster.id),
      scratch_directory_(std::move(files.scratch_directory)),
      times_(times),
      reports_(std::move(reports)) {
  const auto& all = catalogue_.files().backups;
  if (cluster_.none() && !all.empty()) cluster_ = all[0].cluster_id.value_or(ClusterId());
}

bool ChangeLogReader::is_selected(const backup::Stretch& stretch) const {
  if (earlier_) return earlier_->has(stretch);
  return (cluster_.none() || stretch.chain.cluster == cluster_) &&
         !catalogue_.precedes_restore(stretch);
}

std::vector<const backup::Stretch*> ChangeLogReader::stretches() const {
  std::vector<const backup::Stretch*> present;
  for (const auto& each : catalogue_.coverage().stretches)
    if (!failure_ && is_selected(each)) present.push_back(&each);
  return present;
}

std::vector<backup::BackupRecord> ChangeLogReader::backups() const {
  auto present = catalogue_.files().backups;
  std::erase_if(present, [this](const backup::BackupRecord& each) {
    if (earlier_) return !earlier_->has(each.taken_at);
    return !cluster_.none() && each.cluster_id && *each.cluster_id != cluster_;
  });
  return present;
}

void ChangeLogReader::set_present_history(KnownChanges known) {
  known_ = std::move(known);
  if (const auto present = stretches(); !present.empty())
    times_.set_log_end(present.back()->last, present.back()->until);
  WallTime until{};
  for (const auto& each : catalogue_.coverage().stretches) {
    // The commands search the earlier timelines, or name them.
    if (!is_selected(each) && !catalogue_.precedes_restore(each))
      until = std::max(until, each.until);
  }
  if (until == WallTime()) return;
  reports_.note(fmt::format(
      "The change log up to {} is not searched: it is from before a restore, or from another "
      "cluster. --at=TIME reads it.",
      to_rfc3339(until)));
}

Result<void> ChangeLogReader::check_history(const backup::StoredSegment& stored,
                                            const snapshot::Segment& segment) const {
  std::vector<snapshot::KeyEntry> changes;
  for (const auto& revision : segment.revisions()) {
    read_changes(revision, changes);
    if (!known_.contradict(changes)) continue;
    return Error{ErrorCode::kDataLoss,
                 fmt::format("{}: its revision {} is not the cluster's, so it is from before a "
                             "restore, or from another cluster with the same ID",
                             to_string(stored.name), revision.stamp.revision)};
  }
  return {};
}

void ChangeLogReader::show_progress(std::uint64_t done, std::uint64_t total) const {
  if (reports_.on_progress) reports_.on_progress(done, total);
}

// Sets `failure_` if no segment can be read, as with a bucket that is down.
Result<std::vector<backup::SegmentFault>> ChangeLogReader::walk(
    const std::vector<backup::SegmentPart>& parts, const backup::Walk& how,
    const backup::SegmentVisitor& visitor) {
  bool has_visitor_failed = false;
  const auto visit = [&](const backup::SegmentPart& part, const snapshot::Segment& segment) {
    auto next = visitor(part, segment);
    has_visitor_failed = !next;
    return next;
  };
  if (parts.empty()) return std::vector<backup::SegmentFault>();
  auto faults = backup::walk_segments(monitor_.files(), parts, how, visit);
  if (faults || has_visitor_failed || faults.error().code == ErrorCode::kCancelled) return faults;
  failure_ = unreadable_log(faults.error());
  return std::vector<backup::SegmentFault>();
}

// False: some were unusable, so all pointers into the catalogue are invalid.
Result<bool> ChangeLogReader::walk_needed(const std::vector<backup::SegmentPart>& parts,
                                          const backup::Walk& how,
                                          const backup::SegmentVisitor& visitor) {
  ETCDMON_TRY(const auto faults, walk(parts, how, visitor));
  if (failure_) reports_.problem(failure_->message);
  for (const auto& fault : faults) {
    reports_.problem("a segment of the change log is not used: " + fault.error.message);
    unusable_.push_back(fault.segment.name);
  }
  catalogue_.discard(faults);
  return faults.empty() && !failure_;
}

void ChangeLogReader::report_unproven(const backup::Stretch& stretch,
                                      RevisionRange revisions) const {
  const auto verdict = catalogue_.judge_changes(stretch, revisions.first, revisions.last);
  if (verdict.kind == backup::Recoverability::Kind::kUnproven) reports_.doubt(verdict.text);
}

void ChangeLogReader::add_times(const backup::Stretch& stretch, const snapshot::Segment& segment,
                                std::span<const std::int64_t> revisions) {
  // `history` asks for one revision at a time, so a call must not visit the whole segment.
  const auto begin = std::ranges::lower_bound(revisions, segment.first().revision);
  const auto end = std::ranges::upper_bound(revisions, segment.last().revision);
  if (begin == end) return;
  visit_with_times(stretch, segment, {*begin, *std::prev(end)},
                   [&](const snapshot::SegmentRevision& each, const ChangeTime& time) {
                     if (std::binary_search(begin, end, each.stamp.revision))
                       times_.add_logged(each.stamp.revision, time);
                   });
}

// Returns the backup that the changes continue; nullptr: a segment was unusable.
Result<const backup::BackupRecord*> ChangeLogReader::spool_changes(const backup::Stretch& stretch,
                                                                   RevisionRange revisions,
                                                                   bool is_checked,
                                                                   ChangeFilter& filter,
                                                                   ChangeSpoolWriter& spool) {
  const auto bases = bases_for(stretch, revisions);
  const auto segments = stretch.segments_of(bases.back()->revision + 1, revisions.last);
  if (segments.size() > kSegmentsWithoutNote)
    reports_.note(fmt::format("Reading {} segments of the change log.", segments.size()));
  std::uint64_t done = 0;
  std::uint64_t total = 0;
  for (const auto& each : segments) total += each.bytes;
  backup::Walk how;
  if (is_checked) how.check = std::bind_front(&ChangeLogReader::check_history, this);
  const auto add = [&](const backup::SegmentPart& part,
                       const snapshot::Segment& segment) -> Result<backup::Next> {
    const auto kept = spool_needed(segment, {part.first, part.last}, filter, spool);
    // The revisions of another history have other times.
    if (is_checked) add_times(stretch, segment, kept);
    done += part.segment.bytes;
    show_progress(std::min(done, total), total);
    if (const auto limited = spool.limit_memory(); !limited) return limited.error();
    return backup::Next::kContinue;
  };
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
    const auto last = base == nullptr ? revisions.last : base->revision;
    ETCDMON_TRY(const bool is_whole,
                walk_needed(backup::parts_of(stretch, next->revision + 1, last), how, add));
    if (!is_whole) return nullptr;
    base = next;
  }
  return base;
}

// `later`: nullptr if the stretch need not be of the present history. nullopt: a file was unusable.
Result<std::optional<KeyHistory::Part>> ChangeLogReader::join(const backup::Stretch& stretch,
                                                              const ChangeQuery& query,
                                                              const KeyHistory* later) {
  const auto last = std::min(query.revisions.last, stretch.last);
  ChangeFilter filter(query.needed, query.keys);
  if (later != nullptr) {
    const auto seeded = later->visit(query.keys, [&](const snapshot::KeyEntry& entry) {
      if (entry.is_deletion && entry.revision > last) filter.add_later_deletion(entry.key);
    });
    if (!seeded) return seeded.error();
  }
  SpaceRequest floor{.min_free = monitor_.storage_policy().min_free_space};
  for (const auto& each : stretch.backups)
    floor.database_bytes = std::max(floor.database_bytes, each.bytes);
  ChangeSpoolWriter spool(scratch_directory_, floor);
  const auto found =
      spool_changes(stretch, {query.revisions.first, last}, later != nullptr, filter, spool);
  show_progress(0, 0);
  if (!found) return found.error();
  if (*found == nullptr) return std::nullopt;
  const auto& base = **found;
  const auto file = open_database(monitor_, base.name);
  if (!file && file.error().code == ErrorCode::kCancelled) return file.error();
  if (!file || (*file)->log.revision() != base.revision) {
    const auto error =
        file ? Error{ErrorCode::kDataLoss, base.name + " does not have the revision in its record"}
             : file.error();
    reports_.problem("not all backups were searched: " + error.message);
    catalogue_.discard(base, error);
    return std::nullopt;
  }
  ETCDMON_TRY(auto changes, std::move(spool).finish());
  auto joined = **file;
  joined.log = JoinedLog(joined.log.base(), std::move(changes), last);
  return KeyHistory::Part{.file = std::make_shared<const DatabaseFile>(std::move(joined)),
                          .path = base.name,
                          .is_backup = true,
                          .is_excerpt = last < stretch.last};
}

// Retention deletes only the oldest segments of a chain, so a hole in it is a loss.
void ChangeLogReader::report_missing(RevisionRange revisions) {
  const auto all = stretches();
  for (std::size_t i = 1; i < all.size(); ++i) {
    const auto& before = *all[i - 1];
    const auto& after = *all[i];
    const RevisionRange hole{before.last + 1, after.first - 1};
    const auto usable_again = after.is_restorable() ? after.backups[0].revision : after.last;
    const bool was_reported = std::ranges::any_of(unusable_, [&](const backup::SegmentName& each) {
      return each.chain == after.chain && each.first <= hole.last && each.last >= hole.first;
    });
    if (after.chain != before.chain || was_reported || hole.first > revisions.last ||
        usable_again <= revisions.first || !reported_holes_.insert(hole.first).second)
      continue;
    reports_.problem(fmt::format(
        "the segment with the revisions {} to {} is missing from the change log, after {}",
        hole.first, hole.last, to_string(before.segments.back().name)));
  }
}

Result<std::vector<KeyHistory::Part>> ChangeLogReader::read(const ChangeQuery& query,
                                                            const KeyHistory& later) {
  report_missing(query.revisions);
  is_too_large_ = false;
  std::vector<KeyHistory::Part> parts;
  auto rest = query;
  while (!is_too_large_ && rest.revisions.first <= rest.revisions.last) {
    const auto all = stretches();
    const auto stretch = std::find_if(all.rbegin(), all.rend(), [&](const backup::Stretch* each) {
      return each->last >= rest.revisions.first && each->base_of(rest.revisions.last) != nullptr;
    });
    if (stretch == all.rend()) break;
    ETCDMON_TRY(auto part, join(**stretch, rest, &later));
    if (!part) continue;
    const auto begin = part->file->log.base().revision();
    report_unproven(**stretch, {begin + 1, part->file->log.revision()});
    parts.push_back(*std::move(part));
    if (begin <= rest.revisions.first) break;
    rest.revisions.last = begin - 1;
  }
  return parts;
}

Result<void> ChangeLogReader::read_times(std::span<const std::int64_t> revisions) {
  if (revisions.empty()) return {};
  for (const auto* const stretch : stretches()) {
    std::vector<backup::SegmentPart> needed;
    for (const auto& each : stretch->segments_of(revisions.front(), revisions.back())) {
      const auto next = std::ranges::lower_bound(revisions, each.name.first);
      if (next == revisions.end() || *next > each.name.last || untimed_.contains(each.name))
        continue;
      if (last_timed_ && last_timed_->first == each.name) {
        add_times(*stretch, last_timed_->second, revisions);
      } else {
        needed.push_back(whole(each));
      }
    }
    const auto add = [&](const backup::SegmentPart& part, const snapshot::Segment& segment) {
      add_times(*stretch, segment, revisions);
      last_timed_.emplace(part.segment.name, segment);
      return Result<backup::Next>(backup::Next::kContinue);
    };
    const backup::Walk how{.after_fault = backup::Walk::AfterFault::kContinue,
                           .check = std::bind_front(&ChangeLogReader::check_history, this)};
    ETCDMON_TRY(const auto faults, walk(needed, how, add));
    constexpr std::string_view kUntimed = "Warning: exact times are missing, because";
    for (const auto& fault : faults) {
      reports_.note(fmt::format("{} a segment of the change log is not used: {}", kUntimed,
                                fault.error.message));
      untimed_.insert(fault.segment.name);
    }
    if (!failure_) continue;
    // A later question that needs the segments reports this as its own problem.
    reports_.note(fmt::format("{} {}", kUntimed, std::exchange(failure_, {})->message));
    for (const auto& each : catalogue_.files().segments) untimed_.insert(each.name);
  }
  return {};
}

Result<void> ChangeLogReader::search_backwards(const backup::Stretch& stretch,
                                               const BackwardSearch& search) {
  const auto last = search.revisions.last;
  const auto parts =
      backup::parts_of(stretch, std::max(stretch.first, search.revisions.first), last);
  std::size_t count = 0;
  const auto add = [&](const snapshot::SegmentRevision& revision, const ChangeTime& time) {
    for (auto rest = revision.records; !rest.empty();) {
      const auto change = revision.take_change(rest);
      if (search.keys.has(change.key))
        search.on_change(change, times_.narrow(change.revision, time));
    }
  };
  const auto visit = [&](const backup::SegmentPart& part, const snapshot::Segment& segment) {
    ++count;
    if (count == kSegmentsWithoutNote && parts.size() > count)
      reports_.note(fmt::format("Searching up to {} older segments.", parts.size() - count));
    report_unproven(stretch, {part.first, part.last});
    visit_with_times(stretch, segment, {part.first, part.last}, add);
    const bool goes_on = search.on_reached(part.first, segment.find(part.first)->stamp.time);
    return Result<backup::Next>(goes_on ? backup::Next::kContinue : backup::Next::kStop);
  };
  const auto done = walk_needed(parts,
                                {.after_fault = backup::Walk::AfterFault::kStop,
                                 .check = std::bind_front(&ChangeLogReader::check_history, this),
                                 .on_progress = reports_.on_progress},
                                visit);
  show_progress(0, 0);
  if (!done) return done.error();
  return {};
}

Result<PastState> ChangeLogReader::state_at(WallTime time) {
  while (!failure_) {
    const auto verdict = backup::resolve(catalogue_, monitor_.files(), {.time = time});
    if (!verdict && verdict.error().code == ErrorCode::kCancelled) return verdict.error();
    if (!verdict) return unreadable_log(verdict.error());
    if (!verdict->is_readable()) {
      if (catalogue_.faults().empty()) report_missing(kAllRevisions);
      return Error{verdict->error().code, without_rev_flag(verdict->text)};
    }
    const ChangeQuery query{{verdict->revision, verdict->revision}, NeededChanges::kLast};
    ETCDMON_TRY(const auto part, join(*verdict->stretch, query, nullptr));
    if (!part) continue;
    if (!verdict->text.empty()) reports_.doubt(without_rev_flag(verdict->text));
    return PastState{.file = part->file,
                     .latest_revision = verdict->latest_revision,
                     .is_foreign = verdict->kind == backup::Recoverability::Kind::kForeign,
                     .is_before_restore = verdict->is_before_restore};
  }
  return Error{ErrorCode::kUnavailable, "the state at that time needs the change log"};
}

}  // namespace etcdmon::recovery
