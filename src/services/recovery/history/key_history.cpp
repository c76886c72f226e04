#include "recovery/history/key_history.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "snapshot/excerpt.hpp"

namespace etcdmon::recovery {

namespace {

bool is_view_of(std::string_view bytes, std::string_view key) {
  const std::less<const char*> is_before;
  return !is_before(key.data(), bytes.data()) && is_before(key.data(), bytes.data() + bytes.size());
}

std::size_t fingerprint_of(const snapshot::KeyEntry& entry) {
  const std::hash<std::string_view> hash;
  return (hash(entry.key) * 31 + hash(entry.value)) *
         (2 * static_cast<std::size_t>(entry.revision) + 1);
}

using EntryFilter = std::function<bool(const snapshot::KeyEntry&)>;

// Of the changes after `first` up to `last`, and of the values from up to `last` that were current
// then or at the log's compaction. Sorted.
Result<std::vector<std::size_t>> fingerprints_in(const snapshot::KeyLog& log, std::int64_t first,
                                                 std::int64_t last, const EntryFilter& keeps) {
  std::vector<std::size_t> found;
  const auto add_change = [&](const snapshot::KeyEntry& entry) {
    if (entry.revision > first && entry.revision <= last && keeps(entry))
      found.push_back(fingerprint_of(entry));
  };
  const auto revision = std::max(last, log.compact_revision());
  ETCDMON_TRY(const auto current, log.keys_at(etcd::KeyRange::all(), revision, add_change));
  for (const auto position : current) {
    const auto entry = log.at(position);
    if (entry.revision <= last && keeps(entry)) found.push_back(fingerprint_of(entry));
  }
  std::ranges::sort(found);
  return found;
}

}  // namespace

std::string cluster_id_flag(ClusterId id) {
  return id.value == 0 ? std::string() : " --cluster-id=" + to_hex(id);
}

Result<void> KeyHistory::visit(const etcd::KeyRange& range,
                               const snapshot::KeyLog::Visitor& visit) const {
  std::int64_t visited = 0;
  std::unordered_map<std::string_view, std::int64_t> visited_of_key;
  for (const auto& part : parts) {
    auto done = part.file->log.visit(range, [&](const snapshot::KeyEntry& entry) {
      if (entry.revision <= visited) return;
      const auto own = visited_of_key.find(entry.key);
      if (own != visited_of_key.end() && entry.revision <= own->second) return;
      if (part.is_partial) visited_of_key[entry.key] = entry.revision;
      visit(entry);
    });
    if (!done) return done;
    if (!part.is_partial) visited = part.file->log.revision();
  }
  return {};
}

std::int64_t KeyHistory::end_of_gaps() const {
  std::int64_t end = 0;
  const Part* previous = nullptr;  // a partial one only if there is no other
  for (const auto& part : parts) {
    const auto compacted = part.file->log.compact_revision();
    if (previous != nullptr && compacted > previous->file->log.revision() && !previous->is_excerpt)
      end = compacted;
    if (previous == nullptr || previous->is_partial || !part.is_partial) previous = &part;
  }
  return end;
}

std::int64_t KeyHistory::unknown_before(std::int64_t revision) const {
  auto unknown = revision - 1;
  for (auto part = parts.rbegin(); part != parts.rend(); ++part) {
    const auto& log = part->file->log;
    if (log.revision() >= unknown) unknown = std::min(unknown, log.compact_revision());
  }
  return unknown;
}

bool KeyHistory::contains(std::int64_t first, std::int64_t last) const {
  return std::ranges::any_of(parts, [&](const Part& part) {
    return !part.is_partial && part.file->log.compact_revision() <= first &&
           last <= part.file->log.revision();
  });
}

const KeyHistory::Part& KeyHistory::part_at(std::int64_t revision) const {
  for (const auto& part : parts)
    if (revision != 0 && part.file->log.revision() >= revision) return part;
  return parts.back();
}

const KeyHistory::Part& KeyHistory::part_of(std::string_view key) const {
  for (const auto& part : parts) {
    if (is_view_of(part.file->mapping.bytes(), key) ||
        is_view_of(part.file->log.change_bytes(), key))
      return part;
  }
  return parts.back();
}

ValueSource KeyHistory::source_of(std::string_view key) const {
  const auto& part = part_of(key);
  if (is_view_of(part.file->log.change_bytes(), key)) return {.is_change_log = true};
  const bool is_saved = part.path.empty() && std::ranges::binary_search(saved.keys, key);
  return {.file = is_saved ? saved.path : part.path,
          .compact_revision = part.file->log.compact_revision()};
}

bool KeyHistory::insert(Part part) {
  const auto age = [](const Part& each) {
    return std::pair(each.file->log.revision(), each.file->log.compact_revision());
  };
  const auto file = part.file;
  const auto& log = file->log;
  const auto fits = [&log](const Part& other) {
    const auto& a = log.base();
    const auto& b = other.file->log.base();
    const bool is_older = std::pair(a.revision(), a.compact_revision()) <
                          std::pair(b.revision(), b.compact_revision());
    return is_older ? is_continuation(a, b) : is_continuation(b, a);
  };
  const auto next = std::ranges::lower_bound(parts, age(part), {}, age);
  if (next != parts.end() && !fits(*next)) return false;
  if (contains(log.compact_revision(), log.revision())) return true;
  if (next != parts.begin() && !fits(*std::prev(next))) return false;
  parts.insert(next, std::move(part));
  // The last part stays: it tells what the cluster has.
  const auto end = std::remove_if(parts.begin(), parts.end() - 1, [&](const Part& each) {
    return each.file != file && each.file->log.revision() <= log.revision() &&
           each.file->log.compact_revision() >= log.compact_revision();
  });
  parts.erase(end, parts.end() - 1);
  return true;
}

bool is_continuation(const snapshot::KeyLog& older, const snapshot::KeyLog& newer) {
  if (older.revision() > newer.revision() || older.compact_revision() > newer.compact_revision())
    return false;
  // An excerpt knows nothing about other keys, about a key after its last deletion, or about the
  // versions that it has skipped.
  const auto excerpt = snapshot::excerpt_facts_of(older);
  std::unordered_map<std::string_view, std::pair<std::int64_t, std::int64_t>> known;
  const auto add = [&](const snapshot::KeyEntry& entry) {
    const auto first = std::min(entry.revision, excerpt->skipped_until);
    known.try_emplace(entry.key, first, 0).first->second.second =
        entry.is_deletion ? entry.revision : older.revision();
  };
  if (excerpt && !older.visit(etcd::KeyRange::all(), add)) return false;
  const EntryFilter is_known = [&](const snapshot::KeyEntry& entry) {
    const auto found = known.find(entry.key);
    return !excerpt || (found != known.end() && entry.revision >= found->second.first &&
                        entry.revision <= found->second.second);
  };
  const auto before = fingerprints_in(older, newer.compact_revision(), older.revision(), is_known);
  const auto after = fingerprints_in(newer, newer.compact_revision(), older.revision(), is_known);
  return before && after && std::ranges::includes(*before, *after);
}

}  // namespace etcdmon::recovery
