#include "recovery/undo/selection.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

namespace etcdmon::recovery {

namespace {

Selection empty_selection(const KeyTarget& target) {
  return {.namespace_key = target.is_namespace() ? target.parent : std::string(),
          .includes_dependents = !target.parent.empty(),
          .roots = target.roots,
          .notes = target.notes};
}

}  // namespace

Result<std::vector<Candidate>> candidates_in(const KeyHistory& history, const etcd::KeyRange& range,
                                             std::int64_t revision) {
  std::vector<Candidate> sorted;
  const auto done = trace_keys(history, {range}, revision, [&](std::span<const KeyGeneration> all) {
    sorted.push_back(all.back().exists() ? all.back().before(0) : all.back().last_intact());
  });
  if (!done) return done.error();
  return sorted;
}

Result<Selection> select_existing(const KeyHistory& history, const KeyTarget& target,
                                  std::int64_t revision) {
  auto selection = empty_selection(target);
  selection.revision = revision == 0 ? history.newest().revision() : revision;
  std::size_t deleted = 0;
  const auto add = [&](std::span<const KeyGeneration> all) {
    if (all.back().exists()) {
      selection.keys.push_back(all.back().before(0));
    } else {
      ++deleted;
    }
  };
  if (const auto done = trace_keys(history, target.keys(), revision, add); !done)
    return done.error();
  if (deleted == 0) return selection;
  selection.notes.push_back(
      fmt::format("Not included: keys that were deleted up to revision {} ({}). --deletion or an "
                  "earlier --rev selects them.",
                  selection.revision, deleted));
  return selection;
}

Result<std::vector<std::string>> find_removed_keys(const KeyHistory& earlier,
                                                   const KeyHistory& present,
                                                   const KeyTarget& target) {
  ETCDMON_TRY(const auto last, select_existing(earlier, target, 0));
  std::set<std::string_view> removed;
  for (const auto& each : last.keys)
    if (!each.has_lease) removed.insert(each.key);
  const auto done = present.visit(target.keys().range, [&removed](const snapshot::KeyEntry& entry) {
    removed.erase(entry.key);
  });
  if (!done) return done.error();
  return std::vector<std::string>(removed.begin(), removed.end());
}

ChosenDeletions default_deletions(const KeyHistory& history, const KeyTarget& target,
                                  const DeletedKeys& deleted) {
  auto choices = deleted.choices(target.parent);
  if (const auto* const own = deleted.last_of(target.parent)) {
    std::erase_if(choices, [own](const Deletion* each) { return each->first < own->first; });
    const bool is_current = own->first > history.newest().compact_revision() && own->missing > 0;
    if (is_current || choices.empty() || choices.back() == own) return {{own}};
  }
  if (choices.empty()) return {{}, 0};
  auto part = history.parts.rbegin();
  while (part + 1 != history.parts.rend() &&
         part->file->log.compact_revision() >= choices.back()->last)
    ++part;
  // The change log may have a week of intended deletions.
  const bool is_logged = part->file->log.has_changes();
  const auto since = is_logged ? choices.back()->first - 1 : part->file->log.compact_revision();
  std::erase_if(choices, [since, is_logged, newest = choices.back()](const Deletion* each) {
    const bool is_older = is_logged || each->last <= since;
    return each != newest && is_older && each->restored == 0;
  });
  return {std::move(choices), since};
}

std::int64_t last_seen_revision(const KeyTarget& target, const DeletedKeys& deleted) {
  if (deleted.vanished.empty() || deleted.obstacle || !deleted.choices(target.parent).empty())
    return 0;
  return deleted.vanished.rbegin()->first;
}

std::vector<std::string> notes_on_gaps(const DeletedKeys& deleted, std::int64_t revision) {
  std::vector<std::string> notes;
  for (const auto& [last_seen, count] : deleted.vanished) {
    if (last_seen < revision) continue;
    notes.push_back(
        fmt::format("Not included: deleted keys whose last values were compacted ({}). undelete "
                    "--rev={} selects the values that they have in a saved file or backup.",
                    count, last_seen));
  }
  return notes;
}

Selection select_deleted(const KeyTarget& target, DeletedKeys& deleted,
                         const ChosenDeletions& chosen) {
  auto selection = empty_selection(target);
  const auto& deletions = chosen.deletions;
  auto& keys = selection.keys = std::move(deleted.keys);
  std::size_t kept = 0;
  for (auto key : keys) {
    const auto* const deletion = deleted.of(key);
    if (deletion != nullptr && std::ranges::binary_search(deletions, deletion)) {
      // The history may end with an old file, so the cluster decides.
      key.was_recreated = false;
    } else if (chosen.reports_since) {
      const bool is_reported = key.was_recreated || (deletion == nullptr && key.is_last);
      if (!is_reported || key.deleted_at < *chosen.reports_since) continue;
    } else if (deletion != nullptr || key.began < deletions.front()->first ||
               key.began > deletions.back()->last) {
      continue;
    }
    if (kept > 0 && keys[kept - 1].key == key.key) --kept;
    keys[kept++] = key;
  }
  keys.resize(kept);
  if (deletions.size() == 1 && deletions[0]->is_of(target.parent))
    selection.revision = deletions[0]->first - 1;
  auto since = deletions.empty() ? 0 : deletions[0]->first;
  for (const auto* const each : deletions) {
    if (each->cut_at == 0) continue;
    selection.cut_at = each->cut_at;
    // An older file may have the other keys.
    if (const auto gap = deleted.vanished.lower_bound(each->cut_at);
        gap != deleted.vanished.begin())
      since = std::min(since, std::prev(gap)->first);
  }
  for (auto& note : notes_on_gaps(deleted, since)) selection.notes.push_back(std::move(note));
  const auto others = std::ranges::count_if(deleted.deletions, [&](const Deletion& each) {
    return each.missing > 0 && !std::ranges::binary_search(deletions, &each);
  });
  if (others > 0) {
    selection.notes.push_back(
        fmt::format("Not included: other deletions ({}). `ctl deletions` lists them.", others));
  }
  return selection;
}

}  // namespace etcdmon::recovery
