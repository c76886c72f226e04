#include "recovery/history/key_generations.hpp"

#include <algorithm>

#include "recovery/history/stored_object.hpp"

namespace etcdmon::recovery {

namespace {

struct IndexedEntry {
  const char* key_data = nullptr;
  std::uint32_t key_size = 0;
  std::uint32_t part = 0;
  snapshot::KeyLog::Position position = 0;

  std::string_view key() const { return {key_data, key_size}; }
};

// `visited`: the revision of the previous snapshot.
void add_to_generations(std::vector<KeyGeneration>& all, const snapshot::KeyEntry& entry,
                        std::int64_t visited) {
  auto* open = all.empty() || all.back().deleted_at != 0 ? nullptr : &all.back();
  if (entry.revision <= visited && !all.empty()) {
    if (open == nullptr || entry.is_deletion || open->versions.back().revision != entry.revision)
      return;
    // An older snapshot is not needed for a value that this one has too.
    open->versions.back() = entry;
    open->last_seen = 0;
    return;
  }
  if (open != nullptr) {
    const auto& known = open->versions.back();
    if (entry.is_deletion) {
      // A compaction can keep a deletion without the value before it.
      if (open->last_seen != 0 && entry.revision > open->last_seen + 1) return;
    } else if (known.create_revision != entry.create_revision) {
      open->last_seen = std::max(open->last_seen, known.revision);
      open = nullptr;
    } else if (entry.version > known.version + 1 && !is_terminating_object(known.value)) {
      open->outdated = open->versions.size();
    }
  }
  if (open == nullptr) open = &all.emplace_back(KeyGeneration{.key = entry.key});
  open->last_seen = 0;
  if (entry.is_deletion) {
    open->deleted_at = entry.revision;
  } else {
    open->versions.push_back(entry);
  }
}

}  // namespace

const snapshot::KeyEntry* KeyGeneration::first_terminating() const {
  auto first = versions.size();
  while (first > 0 && is_terminating_object(versions[first - 1].value)) --first;
  return first == versions.size() ? nullptr : &versions[first];
}

std::int64_t KeyGeneration::deletion_began() const {
  const auto* const first = first_terminating();
  return first == nullptr ? deleted_at : first->revision;
}

Candidate KeyGeneration::before(std::int64_t revision) const {
  Candidate candidate{{.key = key}, revision, deleted_at != 0 ? deleted_at : revision};
  if (versions.empty()) return candidate;
  auto count = versions.size();
  while (count > 0 && versions[count - 1].revision >= revision) --count;
  const auto& version = count == 0 ? versions.back() : versions[count - 1];
  candidate.key = version.key;
  candidate.value = version.value;
  candidate.revision = version.revision;
  candidate.has_lease = version.lease != 0;
  return candidate;
}

Candidate KeyGeneration::last_intact() const {
  auto candidate = before(deletion_began());
  if (outdated > 0 && candidate.revision < versions[outdated].revision) candidate.revision = 0;
  return candidate;
}

Result<void> trace_keys(const KeyHistory& history, const KeySet& keys, std::int64_t revision,
                        const std::function<void(std::span<const KeyGeneration>)>& visit) {
  const std::span parts(history.parts.data(), &history.part_at(revision) + 1);
  ETCDMON_TRY(const auto last, parts.back().file->log.readable_revision(revision));
  std::vector<IndexedEntry> index;
  for (std::uint32_t part = 0; part < parts.size(); ++part) {
    auto done = parts[part].file->log.visit(keys.range, [&](const snapshot::KeyEntry& entry) {
      if (entry.revision > last || (keys.filter && !keys.filter(entry.key))) return;
      index.push_back(
          {entry.key.data(), static_cast<std::uint32_t>(entry.key.size()), part, entry.position});
    });
    if (!done) return done;
  }
  std::stable_sort(index.begin(), index.end(),
                   [](const IndexedEntry& a, const IndexedEntry& b) { return a.key() < b.key(); });
  std::vector<KeyGeneration> all;
  for (auto next = index.begin(); next != index.end(); all.clear()) {
    const auto key = next->key();
    std::int64_t visited = 0;
    for (std::uint32_t part = 0; part < parts.size(); ++part) {
      const auto& log = parts[part].file->log;
      const auto has_next = [&] {
        return next != index.end() && next->part == part && next->key() == key;
      };
      const bool is_partial = parts[part].is_partial && part + 1 < parts.size();
      if (is_partial && !has_next()) continue;
      if (!all.empty() && all.back().exists()) all.back().last_seen = visited;
      snapshot::KeyEntry entry;
      for (; has_next(); ++next) {
        entry = log.at(next->position);
        add_to_generations(all, entry, visited);
      }
      visited =
          is_partial && entry.is_deletion ? std::max(visited, entry.revision) : log.revision();
    }
    visit(all);
  }
  return {};
}

}  // namespace etcdmon::recovery
