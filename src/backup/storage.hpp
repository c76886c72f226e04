// backup/storage.hpp: where the backups of one cluster are stored.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "backup/record.hpp"
#include "backup/retention.hpp"
#include "backup/settings.hpp"

namespace etcdmon::backup {

class SegmentStore;

/// Only lists, changes and deletes backups that this program has written: those with a record.
///
/// Threads:  one; calls may block, so it belongs into a process or a thread of its own.
/// Lifetime: must outlive its coroutines.
class BackupStorage {
 public:
  virtual ~BackupStorage() = default;

  /// For people: "/var/backups/etcd/prod".
  virtual std::string location() const = 0;
  /// A local directory on which snapshots are written before they are added. It need not exist.
  virtual std::string work_directory() const = 0;

  /// nullopt: unlimited, or unknown while a backup is being taken or verified.
  virtual std::optional<std::uint64_t> free_bytes() const { return std::nullopt; }

  /// In the order of sort_by_age(). A backup whose file has changed is bad.
  virtual Task<Result<std::vector<BackupRecord>>> list() = 0;
  /// Moves or copies `file`, a snapshot in work_directory(), to its place. The backup appears in
  /// list() once it is complete.
  virtual Task<Result<void>> add(BackupRecord record, std::string file) = 0;
  /// After add() was cancelled: deletes what it has stored.
  virtual Task<> discard_unfinished() { co_return; }
  /// Deletes what killed processes have stored. What may still be in use stays.
  virtual Task<Result<void>> remove_leftovers(WallTime /*now*/) { co_return Result<void>{}; }
  /// Replaces the record of a backup.
  virtual Task<Result<void>> update(BackupRecord record) = 0;
  /// Deletes the snapshot and its record. Errors: kFailedPrecondition: another program has replaced
  /// the file.
  virtual Task<Result<void>> remove(BackupRecord record) = 0;
  /// The path of the snapshot, in `directory` if it must be downloaded or decompressed. An
  /// encrypted backup is returned as it is stored: after decrypting a compressed one, call
  /// decompress_file(). Errors: kNotFound; kDataLoss: the compressed file is damaged;
  /// kResourceExhausted.
  virtual Task<Result<std::string>> fetch(BackupRecord record, std::string directory) = 0;
  /// A shell command that downloads, decrypts and decompresses the snapshot to `path`; empty: it is
  /// a local file in location() that can be used as it is.
  virtual std::string download_command(const BackupRecord& record,
                                       const std::string& path) const = 0;
  /// Why the last request to the service failed; empty: it succeeded. Explains a time-out.
  virtual std::string trouble() const { return {}; }
  /// Whether the storage has reported that it keeps a version of a deleted backup.
  virtual bool keeps_deleted() const { return false; }
  /// The files that the last list() has left out although they are named like records: they are
  /// damaged, belong to another user, or have a later format.
  virtual std::vector<std::string> unreadable_records() const { return {}; }
};

/// A clause that names the newest of the storage's unreadable_records(); empty: there are none.
std::string describe_unreadable_records(const BackupStorage& storage);

/// Whether the name ends like that of a record: see backup_name().
bool is_named_like_record(std::string_view file);

inline constexpr std::string_view kKeepsDeleted =
    "the bucket has versioning, so it keeps deleted backups until a lifecycle rule expires their "
    "noncurrent versions";

/// For BackupStorage::fetch(): decompresses the stored `file` into `directory`, unless it is not
/// compressed, or is encrypted. Returns the path of the result.
Task<Result<std::string>> unpack(BackupRecord record, std::string file, std::string directory);
/// For BackupStorage::download_command(): makes the snapshot `path` from the stored `file`, and
/// keeps that. Empty: the file is the snapshot.
std::string unpack_command(const BackupRecord& record, const std::string& file,
                           const std::string& path);

struct Deletion {
  std::vector<std::string> names{};  ///< of the deleted backups
  std::string notice{};              ///< see clock_notice()
  std::string warning{};             ///< the change log or a record cannot be read
};
/// Also deletes expired segments, which no capture may be left to do. If they cannot be listed, it
/// keeps the backups that the last `changes.keep_for` may need, and warns. If a record cannot be
/// read, it keeps the segments that may continue its backup, and warns.
/// Errors: of the first file that could not be deleted.
Task<Result<Deletion>> delete_expired(BackupStorage& storage, SegmentStore& changes,
                                      BackupSettings settings, WallTime now, Uptime uptime);

/// Deletes what give_way() chooses, before the backup of a database of that size. Returns a clause
/// about it; empty: there was enough space, or nothing could be deleted.
Task<std::string> make_space(BackupStorage& storage, SegmentStore& changes, BackupSettings settings,
                             std::uint64_t database_bytes);

}  // namespace etcdmon::backup
