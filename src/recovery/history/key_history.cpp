#include "recovery/history/key_history.hpp"

#include <algorithm>
#include <utility>

namespace etcdmon::recovery {

namespace {

std::size_t fingerprint_of(const snapshot::KeyEntry& entry) {
  const std::hash<std::string_view> hash;
  return (hash(entry.key) * 31 + hash(entry.value)) *
         (2 * static_cast<std::size_t>(entry.revision) + 1);
}

// Of the changes after `first` up to `last`, and of the values from up to `last` that were current
// then or at the log's compaction. Sorted.
Result<std::vector<std::size_t>> fingerprints_in(const snapshot::KeyLog& log, std::int64_t first,
                                                 std::int64_t last) {
  std::vector<std::size_t> found;
  const auto add_change = [&](const snapshot::KeyEntry& entry) {
    if (entry.revision > first && entry.revision <= last) found.push_back(fingerprint_of(entry));
  };
  const auto revision = std::max(last, log.compact_revision());
  ETCDMON_TRY(const auto current, log.keys_at(etcd::KeyRange::all(), revision, add_change));
  for (const auto position : current) {
    const auto entry = log.at(position);
    if (entry.revision <= last) found.push_back(fingerprint_of(entry));
  }
  std::ranges::sort(found);
  return found;
}

}  // namespace

Result<void> KeyHistory::visit(const etcd::KeyRange& range,
                               const snapshot::KeyLog::Visitor& visit) const {
  std::int64_t visited = 0;
  for (const auto& part : parts) {
    auto done = part.file->log.visit(range, [&](const snapshot::KeyEntry& entry) {
      if (entry.revision > visited) visit(entry);
    });
    if (!done) return done;
    visited = part.file->log.revision();
  }
  return {};
}

std::int64_t KeyHistory::end_of_gaps() const {
  std::int64_t end = 0;
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const auto compacted = parts[i].file->log.compact_revision();
    if (compacted > parts[i - 1].file->log.revision()) end = compacted;
  }
  return end;
}

const KeyHistory::Part& KeyHistory::part_at(std::int64_t revision) const {
  for (const auto& part : parts)
    if (revision != 0 && part.file->log.revision() >= revision) return part;
  return parts.back();
}

const KeyHistory::Part& KeyHistory::part_of(std::string_view key) const {
  const std::less<const char*> is_before;
  for (const auto& part : parts) {
    const auto bytes = part.file->mapping.bytes();
    if (!is_before(key.data(), bytes.data()) && is_before(key.data(), bytes.data() + bytes.size()))
      return part;
  }
  return parts.back();
}

bool KeyHistory::insert(Part part) {
  const auto age = [](const Part& each) {
    return std::pair(each.file->log.revision(), each.file->log.compact_revision());
  };
  const auto& log = part.file->log;
  const auto next = std::ranges::lower_bound(parts, age(part), {}, age);
  if (next == parts.end() || !is_continuation(log, next->file->log)) return false;
  if (log.compact_revision() == next->file->log.compact_revision()) return true;
  if (next != parts.begin() && !is_continuation(std::prev(next)->file->log, log)) return false;
  parts.insert(next, std::move(part));
  return true;
}

bool is_continuation(const snapshot::KeyLog& older, const snapshot::KeyLog& newer) {
  if (older.revision() > newer.revision() || older.compact_revision() > newer.compact_revision())
    return false;
  const auto before = fingerprints_in(older, newer.compact_revision(), older.revision());
  const auto after = fingerprints_in(newer, newer.compact_revision(), older.revision());
  return before && after && std::ranges::includes(*before, *after);
}

}  // namespace etcdmon::recovery
