// snapshot/key_log.hpp: the keys in a snapshot or database file, with their history, read without a
// server.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "etcd/kv.hpp"
#include "snapshot/bolt_file.hpp"

namespace etcdmon::snapshot {

/// One change of a key. A deletion has only `key` and `revision`.
struct KeyEntry {
  std::string_view key{};
  std::string_view value{};
  std::int64_t revision = 0;
  std::int64_t create_revision = 0;
  std::int64_t version = 0;
  std::int64_t lease = 0;
  bool is_deletion = false;
  std::uint64_t position = 0;  ///< for KeyLog::at(); set by KeyLog::visit()
};

/// etcd stores one entry for each change, ordered by revision.
///
/// Errors:   kDataLoss: damaged, with the place; kInvalidArgument: not a database of etcd.
/// Lifetime: the bytes must outlive it and all entries that it returns.
class KeyLog {
 public:
  using Visitor = std::function<void(const KeyEntry&)>;
  /// Identifies an entry in 8 bytes, since a file may have tens of millions.
  using Position = std::uint64_t;

  /// Checks all entries, so that damage is found before anything is printed.
  static Result<KeyLog> read(std::string_view bytes);

  /// That of a member that starts with this database.
  std::int64_t revision() const { return revision_; }
  /// The oldest revision that can be read; 0: the database was never compacted.
  std::int64_t compact_revision() const { return compact_revision_; }
  /// The first revision after the last compaction that has no entry; 0: none. etcd leaves no such
  /// gap, so it reveals damage in a file without a checksum.
  std::int64_t missing_revision() const { return missing_revision_; }
  /// Of the pages in use.
  std::uint64_t size() const { return file_.size(); }
  const BoltFile& file() const { return file_; }

  /// 0 becomes revision(). Errors: kOutOfRange: compacted, or in the future.
  Result<std::int64_t> readable_revision(std::int64_t revision) const;

  /// Calls `visit` for the entries of the keys in `range`, oldest first.
  Result<void> visit(const etcd::KeyRange& range, const Visitor& visit) const;
  /// The keys in `range` that exist at `revision`, in any order. Calls `on_old` for the other
  /// entries up to that revision. Errors: also those of readable_revision().
  Result<std::vector<Position>> keys_at(const etcd::KeyRange& range, std::int64_t revision,
                                        const Visitor& on_old = {}) const;
  KeyEntry at(Position position) const;

 private:
  explicit KeyLog(const BoltFile& file) : file_(file) {}

  BoltFile file_;
  std::size_t entries_ = 0;
  std::int64_t revision_ = 1;
  std::int64_t compact_revision_ = 0;
  std::int64_t missing_revision_ = 0;
};

}  // namespace etcdmon::snapshot
