// HistoryReader::search_backwards(): visits changes from the newest to the oldest, across sources.
#include <algorithm>

#include "recovery/history/history_reader.hpp"

namespace etcdmon::recovery {

namespace {

// The newest one that has not compacted the changes of `revision`; it may end before them.
const KeyHistory::Part* snapshot_before(const KeyHistory& history, std::int64_t revision) {
  const auto part = std::find_if(history.parts.rbegin(), history.parts.rend(), [&](auto& each) {
    return !each.is_partial && each.file->log.compact_revision() < revision;
  });
  return part == history.parts.rend() ? nullptr : &*part;
}

// Visits the newest of the revisions that one snapshot has. Returns the next revision to search.
Result<std::int64_t> search_snapshots(const KeyHistory& history, const RevisionTimes& times,
                                      const BackwardSearch& search) {
  const auto [first, last] = search.revisions;
  const auto* const part = snapshot_before(history, last);
  if (part == nullptr) return first - 1;
  const auto& log = part->file->log.base();
  if (log.revision() < last) return std::max(log.revision(), first - 1);
  const auto begin = std::max(first, log.compact_revision() + 1);
  const auto done = log.visit(search.keys.range, [&](const snapshot::KeyEntry& entry) {
    if (entry.revision >= begin && entry.revision <= search.revisions.last &&
        search.keys.has(entry.key))
      search.on_change(entry, times.of(entry.revision));
  });
  if (!done) return done.error();
  const auto time = times.of(begin);
  search.on_reached(begin, time ? std::optional(time->latest) : std::nullopt);
  return begin - 1;
}

}  // namespace

Result<SearchEnd> HistoryReader::search_backwards(const BackwardSearch& search) {
  // All stored changes are asked for now, so that a read in `on_gap` does not replace the list.
  const Need need{.kind = Need::Kind::kSearch,
                  .revisions = {search.revisions.first, kAllRevisions.last}};
  if (const auto prepared = read_files(need); !prepared) return prepared.error();
  const auto stretches = [this] {
    return stored_.log ? stored_.log->stretches() : std::vector<const backup::Stretch*>();
  };
  auto next = history_->parts.empty() ? 0 : history_->newest().revision();
  if (const auto all = stretches(); !cluster_.file && !all.empty())
    next = std::max(next, all.back()->last);
  next = std::min(next, search.revisions.last);
  SearchEnd end;
  bool goes_on = true;
  auto step = search;
  step.on_reached = [&](std::int64_t revision, std::optional<WallTime> time) {
    end.revision = revision;
    next = revision - 1;
    goes_on = !search.on_reached || search.on_reached(revision, time);
    return goes_on;
  };
  // Revision 1 has no changes.
  while (goes_on && next >= std::max<std::int64_t>(2, search.revisions.first)) {
    const backup::Stretch* stretch = nullptr;
    for (const auto* const each : stretches())
      if (each->first <= next) stretch = each;
    const bool is_logged = stretch != nullptr && stretch->last >= next;
    const auto* const part = snapshot_before(*history_, next);
    // The part between the previous source and this one is missing.
    if (const RevisionRange gap{next + 1, end.revision - 1};
        gap.first <= gap.last &&
        (is_logged || (part != nullptr && part->file->log.base().revision() >= next))) {
      end.gaps.push_back(gap);
      end.revision = gap.first;
      const auto began = is_logged ? std::optional(stretch->until) : std::nullopt;
      if (const auto done = search.on_gap ? search.on_gap(gap, began) : Result<void>(); !done)
        return done.error();
      continue;
    }
    step.revisions = {search.revisions.first, next};
    if (is_logged) {
      if (const auto done = stored_.log->search_backwards(*stretch, step); !done)
        return done.error();
      continue;
    }
    if (stretch != nullptr)
      step.revisions.first = std::max(step.revisions.first, stretch->last + 1);
    ETCDMON_TRY(next, search_snapshots(*history_, times_, step));
  }
  for (const auto& gap : end.gaps)
    if (stored_.log) stored_.log->report_missing(gap);
  return end;
}

}  // namespace etcdmon::recovery
