#include "recovery/history/known_changes.hpp"

#include <algorithm>
#include <functional>

namespace etcdmon::recovery {

namespace {

std::size_t hash_of_bytes(std::string_view bytes) {
  return std::hash<std::string_view>{}(bytes);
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

}  // namespace etcdmon::recovery
