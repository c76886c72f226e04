// snapshot/testing/model_store.hpp: etcd's store in memory, which makes snapshots and segments.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "snapshot/bolt_writer.hpp"
#include "snapshot/detail/stored_entry.hpp"
#include "snapshot/segment.hpp"

namespace etcdmon::snapshot::test {

inline constexpr WallTime kStoreStart{std::chrono::hours(480'000)};

inline void require(const Result<void>& done) {
  ETCDMON_ASSERT(done.has_value());
}

inline BoltWriter::Append append_to(std::string& file) {
  return [&file](std::string_view bytes) {
    file += bytes;
    return Result<void>();
  };
}

using Buckets = std::map<std::string, std::map<std::string, std::string>>;

inline std::string database_of(const Buckets& buckets) {
  std::string file;
  BoltWriter writer(append_to(file));
  for (const auto& [name, items] : buckets) {
    for (const auto& [key, value] : items) require(writer.add(key, value));
    require(writer.end_bucket(name));
  }
  const auto meta = writer.finish().value();
  return file.replace(0, meta.size(), meta);
}

inline Buckets buckets_in(std::string_view file) {
  Buckets buckets;
  require(BoltFile::read(file).value().visit(
      {[&buckets](std::string_view name) {
         buckets[std::string(name)];
         return Result<void>();
       },
       [&buckets](std::string_view name, std::string_view key, std::string_view value) {
         buckets[std::string(name)].emplace(key, value);
         return Result<void>();
       }}));
  return buckets;
}

/// Revision N arrives N seconds after kStoreStart.
class ModelStore {
 public:
  struct Write {
    std::string key{};
    std::optional<std::string> value{};  ///< nullopt: a deletion
    std::int64_t lease = 0;
  };

  static WallTime time_of(std::int64_t revision) {
    return kStoreStart + std::chrono::seconds(revision);
  }
  std::int64_t revision() const { return static_cast<std::int64_t>(history_.size()) + 1; }
  std::int64_t keys() const { return static_cast<std::int64_t>(live_.size()); }

  /// Deleting a key that does not exist changes nothing.
  void commit(const std::vector<Write>& writes) {
    std::vector<Change> changes;
    for (const auto& write : writes) {
      if (!write.value) {
        if (live_.erase(write.key) > 0) changes.push_back({write});
        continue;
      }
      auto& change = live_.try_emplace(write.key, Change{write, revision() + 1}).first->second;
      change.write = write;
      ++change.version;
      changes.push_back(change);
    }
    if (!changes.empty()) history_.push_back(std::move(changes));
  }
  void put(const std::string& key, const std::string& value, std::int64_t lease = 0) {
    commit({{key, value, lease}});
  }
  void delete_prefix(const std::string& prefix) {
    delete_if([&prefix](const Write& write) { return write.key.starts_with(prefix); });
  }
  void grant(std::int64_t id, std::int64_t ttl) { leases_[id] = ttl; }
  void expire(std::int64_t id) {
    leases_.erase(id);
    delete_if([id](const Write& write) { return write.lease == id; });
  }

  /// What a member has after a compaction at `compacted`; 0: none.
  Buckets buckets(std::int64_t compacted = 0) const {
    Buckets all{{"key", {}}, {"lease", {}}, {"meta", {{"consistent_index", "12345678"}}}};
    all["authUsers"]["root"] = "user";
    std::map<std::string, std::string> newest;  // the stored key, by name
    StoredItem item;
    for (std::int64_t number = 2; number <= revision(); ++number) {
      std::int64_t sub_revision = 0;
      for (const auto& entry : entries_of(number)) {
        item.set_change(entry, sub_revision++);
        if (number > compacted || !entry.is_deletion) all["key"][item.key] = item.value;
        if (number <= compacted)
          all["key"].erase(std::exchange(newest[std::string(entry.key)], item.key));
      }
    }
    for (const auto* const key : {"finishedCompactRev", "scheduledCompactRev"})
      if (compacted > 0) all["meta"][key] = stored_revision(compacted);
    for (const auto& [id, ttl] : leases_)
      all["lease"][stored_lease(id, ttl).key] = stored_lease(id, ttl).value;
    return all;
  }
  std::string snapshot(std::int64_t compacted = 0) const { return database_of(buckets(compacted)); }

  /// With the leases that exist now. `arrival`: all revisions arrived late, at this time.
  Segment segment(std::int64_t first, std::int64_t last,
                  std::optional<WallTime> arrival = std::nullopt) const {
    SegmentWriter writer({});
    for (auto number = first; number <= last; ++number) {
      require(writer.add_revision({number, arrival.value_or(time_of(number)), arrival.has_value()},
                                  entries_of(number)));
    }
    for (const auto& [id, ttl] : leases_) require(writer.add_lease({id, ttl}));
    return Segment::read(std::move(writer).finish()).value();
  }

 private:
  struct Change {
    Write write{};
    std::int64_t create_revision = 0;
    std::int64_t version = 0;
  };

  template <class Matches>
  void delete_if(const Matches& matches) {
    std::vector<Write> writes;
    for (const auto& [key, change] : live_)
      if (matches(change.write)) writes.push_back({key});
    commit(writes);
  }

  std::vector<KeyEntry> entries_of(std::int64_t number) const {
    std::vector<KeyEntry> entries;
    for (const auto& [write, created, version] :
         history_.at(static_cast<std::size_t>(number - 2))) {
      entries.push_back({.key = write.key,
                         .value = write.value ? std::string_view(*write.value) : std::string_view(),
                         .revision = number,
                         .create_revision = created,
                         .version = version,
                         .lease = write.lease,
                         .is_deletion = !write.value});
    }
    return entries;
  }

  std::vector<std::vector<Change>> history_;  ///< from revision 2 on
  std::map<std::string, Change> live_;
  std::map<std::int64_t, std::int64_t> leases_;
};

}  // namespace etcdmon::snapshot::test
