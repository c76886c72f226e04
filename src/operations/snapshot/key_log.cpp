#include "snapshot/key_log.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include <fmt/format.h>

#include "snapshot/detail/stored_entry.hpp"

namespace etcdmon::snapshot {

namespace {

constexpr std::size_t kEntriesAhead = 32;

// The marker that a restore with --bump-revision leaves has no key, and is in no range.
bool is_in_range(std::string_view key, const etcd::KeyRange& range) {
  if (key.empty() || key < range.key) return false;
  if (range.end.empty()) return key == range.key;
  return key < range.end || range.end == std::string_view("\0", 1);
}

template <class Visit>
Result<void> visit_key_bucket(const BoltFile& file, const Visit& visit) {
  return file.visit_bucket(kKeyBucket, [&visit](const BoltFile::Item& item) -> Result<void> {
    ETCDMON_TRY(const auto entry, parse_key_entry(item.key, item.value));
    visit(entry, item.position);
    return {};
  });
}

struct PlacedEntry {
  KeyEntry entry{};
  KeyLog::Position position = 0;
};

}  // namespace

Result<KeyLog> KeyLog::read(std::string_view bytes) {
  ETCDMON_TRY(const auto file, BoltFile::read(bytes));
  KeyLog log(file);
  auto done = file.visit_bucket("meta", [&log](const BoltFile::Item& item) -> Result<void> {
    log.compact_revision_ = std::max(log.compact_revision_, compaction_in(item.key, item.value));
    return {};
  });
  log.revision_ = std::max(log.revision_, log.compact_revision_);
  const auto count = [&log](const KeyEntry& entry, Position) {
    ++log.entries_;
    if (log.missing_revision_ == 0 && entry.revision - 1 > log.revision_)
      log.missing_revision_ = log.revision_ + 1;
    log.revision_ = std::max(log.revision_, entry.revision);
  };
  if (done) done = visit_key_bucket(file, count);
  if (done) return log;
  if (done.error().code != ErrorCode::kNotFound) return done.error();
  return Error{ErrorCode::kInvalidArgument, "not an etcd database: " + done.error().message};
}

Result<std::int64_t> KeyLog::readable_revision(std::int64_t revision) const {
  if (revision <= 0) return revision_;
  if (revision >= compact_revision_ && revision <= revision_) return revision;
  return Error{ErrorCode::kOutOfRange,
               fmt::format("revision {} {}: the file has revisions {} to {}", revision,
                           revision > revision_ ? "is a future revision" : "has been compacted",
                           std::max<std::int64_t>(1, compact_revision_), revision_)};
}

Result<void> KeyLog::visit(const etcd::KeyRange& range, const Visitor& visit) const {
  return visit_key_bucket(file_, [&](KeyEntry entry, Position position) {
    entry.position = position;
    if (is_in_range(entry.key, range)) visit(entry);
  });
}

// A hash map would take 60 bytes for each key. Here the bits above each position hold a mark for a
// deletion and a hash of its key, so that sorting the numbers brings the entries of a key together.
Result<std::vector<KeyLog::Position>> KeyLog::keys_at(const etcd::KeyRange& range,
                                                      std::int64_t revision,
                                                      const Visitor& on_old) const {
  ETCDMON_TRY(const auto last, readable_revision(revision));
  const Position deletion = std::bit_ceil(size());
  const Position mask = deletion - 1;
  const Position hash_mask = ~(mask | deletion);
  std::vector<Position> found;
  found.reserve(entries_);  // only the part that is filled takes memory
  const auto done = visit_key_bucket(file_, [&](const KeyEntry& entry, Position position) {
    if (entry.revision > last || !is_in_range(entry.key, range)) return;
    const Position hash = std::hash<std::string_view>{}(entry.key);
    found.push_back((hash & hash_mask) | (entry.is_deletion ? deletion : 0) | position);
  });
  if (!done) return done.error();
  std::ranges::sort(found);
  const auto shares_hash_with_next = [&](std::size_t i) {
    return i + 1 < found.size() && ((found[i] ^ found[i + 1]) & hash_mask) == 0;
  };

  std::size_t kept = 0;
  std::size_t prefetched = 0;
  std::vector<PlacedEntry> newest;  // of the keys with the current hash
  for (std::size_t i = 0; i < found.size(); ++i) {
    // The only entry of a key need not be read.
    if (newest.empty() && !shares_hash_with_next(i) && (found[i] & deletion) == 0) {
      found[kept++] = found[i] & mask;
      continue;
    }
    // The entries are scattered over the file. Requested together, their cache misses overlap.
    if (i >= prefetched) {
      for (prefetched = i; prefetched < std::min(found.size(), i + kEntriesAhead); ++prefetched)
        __builtin_prefetch(file_.at(found[prefetched] & mask).value.data());
    }
    PlacedEntry next{at(found[i] & mask), found[i] & mask};
    const auto same = std::ranges::find(newest, next.entry.key,
                                        [](const PlacedEntry& each) { return each.entry.key; });
    if (same == newest.end()) {
      newest.push_back(next);
    } else {
      // The stored keys also order the changes within one transaction.
      if (file_.at(next.position).key > file_.at(same->position).key) std::swap(next, *same);
      if (on_old) on_old(next.entry);
    }
    if (shares_hash_with_next(i)) continue;
    for (const auto& [entry, position] : newest) {
      if (!entry.is_deletion) found[kept++] = position;
      if (entry.is_deletion && on_old) on_old(entry);
    }
    newest.clear();
  }
  found.resize(kept);
  return found;
}

KeyEntry KeyLog::at(Position position) const {
  const auto item = file_.at(position);
  return parse_key_entry(item.key, item.value).value_or(KeyEntry{});
}

}  // namespace etcdmon::snapshot
