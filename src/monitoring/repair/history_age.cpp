#include "repair/history_age.hpp"

namespace etcdmon::repair {

bool HistoryAge::add(std::int64_t revision, std::int64_t compacted_revision,
                     const CompactSettings& settings, WallTime now) {
  const bool clock_was_set_back = now < newer.at || now < compacted.at;
  // A restored backup begins at an older revision.
  const bool is_restored = revision < newer.revision;
  if (newer.revision == 0 || clock_was_set_back || is_restored) {
    compacted = {compacted_revision, now};
    older = {};
    newer = {revision, now};
    return true;
  }
  const bool was_compacted = compacted.revision != compacted_revision;
  if (was_compacted) compacted = {compacted_revision, now};
  if (now - newer.at < settings.keep) return was_compacted;
  older = newer;
  newer = {revision, now};
  return true;
}

std::int64_t HistoryAge::compactable(const CompactSettings& settings, WallTime now) const {
  const bool others_compact = now - compacted.at < settings.after;
  const bool is_worth_it =
      older.revision - compacted.revision >= static_cast<std::int64_t>(settings.min_revisions);
  return others_compact || older.revision == 0 || !is_worth_it ? 0 : older.revision;
}

}  // namespace etcdmon::repair
