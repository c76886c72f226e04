// HistoryReader::search_backwards(): visits changes from the newest to the oldest, across sources.
#include "recovery/history/history_reader.hpp"

namespace etcdmon::recovery {

namespace {

Result<void> search_snapshot(const snapshot::KeyLog& log, const RevisionTimes& times,
                             const BackwardSearch& search) {
  const auto revisions = search.revisions;
  auto done = log.visit(search.keys.range, [&](const snapshot::KeyEntry& entry) {
    if (entry.revision >= revisions.first && entry.revision <= revisions.last &&
        search.keys.has(entry.key))
      search.on_change(entry, times.of(entry.revision));
  });
  if (!done) return done;
  const auto time = times.of(revisions.first);
  search.on_reached(revisions.first, time ? std::optional(time->latest) : std::nullopt);
  return {};
}

}  // namespace

Result<SearchEnd> HistoryReader::search_backwards(const BackwardSearch& search) {
  // All stored changes are asked for now, so that a read in `on_gap` does not replace the list.
  const Need need{.kind = Need::Kind::kSearch,
                  .revisions = {search.revisions.first, kAllRevisions.last}};
  if (const auto prepared = read_files(need); !prepared) return prepared.error();
  SearchEnd end;
  bool goes_on = true;
  auto part = search;
  part.on_reached = [&](std::int64_t revision, std::optional<WallTime> time) {
    end.revision = revision;
    goes_on = !search.on_reached || search.on_reached(revision, time);
    return goes_on;
  };
  while (goes_on) {
    const auto step = plan_search_step(inventory(), search.revisions, end.revision);
    if (!step) break;
    part.revisions = step->revisions;
    Result<void> done;
    switch (step->source) {
      case SearchStep::Source::kChangeLog:
        done = stored_.log->search_backwards(*stored_.log->stretches()[step->index], part);
        break;
      case SearchStep::Source::kSnapshot:
        done = search_snapshot(history_->parts[step->index].file->log.base(), times_, part);
        break;
      case SearchStep::Source::kGap:
        end.gaps.push_back(step->revisions);
        end.revision = step->revisions.first;
        if (search.on_gap) done = search.on_gap(step->revisions, step->gap_began);
        break;
    }
    if (!done) return done.error();
  }
  for (const auto& gap : end.gaps)
    if (stored_.log) stored_.log->report_missing(gap);
  return end;
}

}  // namespace etcdmon::recovery
